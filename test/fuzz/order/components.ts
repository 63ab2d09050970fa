/** Generates components whose handlers update state and send messages that depend on it. */
import fc from "fast-check";
import { CONDITIONS, ONCE } from "./conditions.ts";
import { FIELDS } from "./state.ts";
import { WRITES } from "./writes.ts";

export interface GeneratedComponent {
  /** The body of each handler. */
  readonly bodies: readonly string[];
  /** For each handler, true if its messages are at-least-once forwards. */
  readonly forwarded: readonly boolean[];
}

/** Generates a component that focuses on one or two fields, because independent statements would rarely interact. */
export function arbitraryComponent(): fc.Arbitrary<GeneratedComponent> {
  return fc
    .shuffledSubarray(Object.keys(FIELDS), { minLength: 1, maxLength: 2 })
    .chain((fields) => bodiesAbout(fields))
    .chain((bodies) =>
      fc.record({
        bodies: fc.constant(bodies),
        forwarded: fc.array(fc.boolean(), { minLength: bodies.length, maxLength: bodies.length }),
      }),
    );
}

function bodiesAbout(fields: readonly string[]): fc.Arbitrary<readonly string[]> {
  const write = mostlyAbout(fields, WRITES);
  const condition = mostlyAbout(fields, CONDITIONS);
  const writes = (least: number): fc.Arbitrary<readonly string[]> =>
    fc.array(write, { minLength: least, maxLength: 2 });
  const once = fc.oneof(
    { weight: 3, arbitrary: sendOnce(condition) },
    { weight: 1, arbitrary: sendToMembers(fields, condition) },
  );
  const always = fc.tuple(condition, content).map(([guard, sent]) => `if (${guard}) ${send(sent)}`);
  const several = <T>(one: fc.Arbitrary<T>): fc.Arbitrary<readonly T[]> =>
    fc.array(one, { minLength: 1, maxLength: 3 });
  const allTest = fc
    .tuple(several(writes(1)), once)
    .map(([all, last]) => all.map((statements) => [...statements, last].join("\n")));
  const someTest = several(
    fc.tuple(writes(0), fc.option(fc.oneof(once, always))).map(([all, last]) => [...all, last ?? ""].join("\n")),
  );
  return fc.oneof({ weight: 3, arbitrary: allTest }, { weight: 1, arbitrary: someTest });
}

function mostlyAbout(fields: readonly string[], all: readonly string[]): fc.Arbitrary<string> {
  const chosen = all.filter((text) => fields.some((field) => new RegExp(`this\\.${field}\\b`).test(text)));
  const any = fc.constantFrom(...all);
  if (chosen.length === 0) return any;
  return fc.oneof({ weight: 14, arbitrary: fc.constantFrom(...chosen) }, { weight: 1, arbitrary: any });
}

const key = fc.oneof(
  { weight: 8, arbitrary: fc.constant("m.id") },
  {
    weight: 1,
    arbitrary: fc.constantFrom(
      "m.client",
      "'all'",
      "JSON.stringify([m.id, m.client])",
      "`${m.n}/${m.id}`",
      "m.id + m.client",
    ),
  },
);
const content = fc.oneof(
  { weight: 8, arbitrary: fc.constantFrom("m.id", "'x'") },
  {
    weight: 1,
    arbitrary: fc.constantFrom("m.client", "String(this.names.get(m.id))", "String(this.entries.get(m.id)?.n)"),
  },
);

function send(sent: string): string {
  return `this.only.take({ id: ${sent} });`;
}

/** Generates a fire-once send in one of three equivalent styles. */
function sendOnce(condition: fc.Arbitrary<string>): fc.Arbitrary<string> {
  return fc
    .tuple(
      fc.array(condition, { maxLength: 2 }),
      fc.constantFrom(...ONCE),
      key,
      content,
      fc.constantFrom("&&", "return", "nested"),
    )
    .map(([conditions, [ask, mark], of, sent, style]) => {
      const [test, set] = [ask, mark].map((text) => text.replaceAll("K", of));
      const all = conditions.length === 0 ? "true" : conditions.join(" && ");
      switch (style) {
        case "return":
          return `if (!(${all}) || !(${test ?? ""})) return; ${send(sent)} ${set ?? ""}`;
        case "nested":
          return `if (${test ?? ""}) { if (${all}) { ${set ?? ""} ${send(sent)} } }`;
        case "&&":
          return `if (${all} && ${test ?? ""}) { ${set ?? ""} ${send(sent)} }`;
      }
    });
}

/** Loops over the members of a collection. */
const LOOPS = [
  "for (const e of this.ready)",
  "for (const e of this.seen)",
  "for (const e of [...this.over])",
  "for (const e of this.names.keys())",
  "for (const e of this.highs.keys())",
  "for (const e of this.votes.get(m.id) ?? [])",
  "for (const e of this.ids)",
];

/** Generates a send per member of a collection, with the bugs that make it depend on the order. */
function sendToMembers(fields: readonly string[], condition: fc.Arbitrary<string>): fc.Arbitrary<string> {
  const mostly = (usual: string, ...others: readonly string[]): fc.Arbitrary<string> =>
    fc.oneof({ weight: 3, arbitrary: fc.constant(usual) }, { weight: 1, arbitrary: fc.constantFrom(...others) });
  return fc
    .tuple(
      mostlyAbout(fields, LOOPS),
      mostly("", "this.over.add(e);", "this.seen.add(e);"),
      fc.oneof(
        fc.constant("true"),
        condition,
        fc.constantFrom("this.over.has(e)", "this.over.size >= 2", "e !== m.id"),
      ),
      mostly("e", "m.id", "'all'", "JSON.stringify([m.id, e])"),
      mostly("e", "m.id", "'x'", "String(this.names.get(e))"),
      mostly("", "break;", "return;"),
    )
    .map(
      ([loop, before, test, mark, sent, after]) =>
        `${loop} { ${before} if (${test} && !this.done.has(${mark})) { this.done.add(${mark}); ${send(sent)} ${after} } }`,
    );
}

/** Prints all components as roles of one file, because reading a file costs more than analysing it. */
export function printRoles(components: readonly GeneratedComponent[]): string {
  const classes = components.map(({ bodies }, i) =>
    [
      `@Role() export class ${roleName(i)} {`,
      "  private readonly others = peers(() => Other);",
      "  private readonly only = peer(() => Other);",
      "  private get ids() { return this.others.ids; }",
      ...fieldsIn(bodies.join("\n")),
      ...bodies.map((body, h) => `  @On() ${handlerName(h)}(m: ${MESSAGE}, from: Ref<Other>) {\n${body}\n}`),
      "}",
    ].join("\n"),
  );
  return ["@Role() export class Other { @On() take(m: { id: string }): void {} }", ...classes].join("\n");
}

function fieldsIn(code: string): readonly string[] {
  return Object.entries(FIELDS)
    .filter(([name]) => new RegExp(`this\\.${name}\\b`).test(code))
    .map(([name, { type, initial }]) => `  private ${name}: ${type} = ${initial};`);
}

const MESSAGE = "{ id: string; client: string; n: number; ok: boolean; q?: number }";

export function roleName(index: number): string {
  return `Generated${String(index)}`;
}

export function handlerName(index: number): string {
  return `h${String(index)}`;
}
