/** A constructor may log its class, but may neither change a class nor depend on that of the role. */
import { COUNT, expectTwins, filesOf, type Service, type Twins } from "../../../support/keyedService.ts";
import { loadProtocol } from "../../../support/startedProtocol.ts";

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

it.each([
  "Object.getPrototypeOf(new Keys())",
  "Reflect.getPrototypeOf(class extends Keys {}.prototype)",
  "(Reflect.get(new Keys(), 'constructor') as any).prototype",
  "Reflect.apply(Object.getPrototypeOf, null, [new Keys()])",
])("leaves it to the runtime to stop a constructor that changes `%s`", (prototype) => {
  const files = filesOf(constructing(`(${prototype} as { of: unknown }).of = () => "all";`));
  const { modules, start } = loadProtocol({ name: "service", files });
  const check = start();
  const { ServiceMain } = modules.load("rewritten/service.main.ts") as { readonly ServiceMain: new () => object };
  expect(() => check(() => new ServiceMain())).toThrow(
    /Keys.prototype\S* of rewritten\/service.main.ts (is frozen|has changed)/,
  );
});
