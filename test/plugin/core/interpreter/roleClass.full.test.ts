/** A constructor may log its class, but may neither change a class nor depend on that of the role. */
import { COUNT, expectTwins, type Service, type Twins } from "../../../support/keyedService.ts";

const LOGGER = 'import { Logger } from "@nestjs/common";';

const constructing = (statement: string): Service => ({
  top: "class Keys { of(k: string): string { return k; } }",
  fields: `constructor() { ${statement} } of(k: string): string { return new Keys().of(k); }`,
  body: "this.counts.set(this.of(m.k), m.n); return this.counts.get(this.of(m.k));",
});

it.each<Twins>([
  [
    "a logger that is named after the class of the role",
    {
      top: LOGGER,
      fields: "private readonly log = new Logger(this.constructor.name);",
      body: `this.log.log(1); ${COUNT} return 0;`,
    },
    { fields: "private readonly label = this.constructor.name;", body: `${COUNT} return this.label;` },
    "RVN315",
  ],
  ...[
    "new.target.prototype",
    "(() => new.target)().prototype",
    "Object.getPrototypeOf(class extends (new.target as any) {}.prototype)",
    "this.constructor.prototype",
    "Object.getPrototypeOf(new Keys())",
    "Reflect.getPrototypeOf(class extends Keys {}.prototype)",
  ].map((prototype): Twins => [
    `a constructor that leaves \`${prototype}\` alone`,
    constructing("console.log(new.target.name);"),
    constructing(`(${prototype} as { of: unknown }).of = () => "all";`),
    "RVN315",
  ]),
  ...[
    "if (this.constructor !== Service) throw new Error('final');",
    "if (new.target.name !== 'Service') throw new Error('final');",
    "if (![`${new.target.name}!`].includes('Service!')) throw new Error('final');",
    "({ Service: [1] } as Record<string, number[]>)[new.target.name]!.length;",
    "const { name } = new.target; [...(function* () { if (name !== 'Service') throw new Error('final'); })()];",
    "(Reflect.get(new Keys(), 'constructor') as any).prototype.of = () => 'all';",
    "Reflect.apply(Object.getPrototypeOf, null, [new Keys()]).of = () => 'all';",
  ].map((statement): Twins => [
    `a constructor that only logs its class, unlike \`${statement}\``,
    constructing(
      "if ((new.target as unknown) === Keys) throw new Error('abstract'); console.log(`${new.target.name}!`);",
    ),
    constructing(statement),
    "RVN315",
  ]),
  [
    "the name of a role's class, unless a static member replaces it",
    constructing("console.log(new.target.name);"),
    { fields: "static name: any = {}; constructor() { console.log(new.target.name); }", body: `${COUNT} return 0;` },
    "RVN315",
  ],
])("accepts %s, and reports its twin", expectTwins);
