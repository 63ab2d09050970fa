/** Generates components whose handlers update state and send messages that depend on it. */
import * as fc from "fast-check";
import { CONDITIONS, ONCE } from "./conditions.ts";
import { FIELDS } from "./state.ts";
import { TOPICS, type Topic } from "./topics.ts";
import { WRITES } from "./writes.ts";

export interface GeneratedComponent {
  /** The body of each handler. */
  readonly bodies: readonly string[];
  /** For each handler, true if its messages are forwards. */
  readonly forwarded: readonly boolean[];
}

/** Generates a component that focuses on one or two fields, because independent statements would rarely interact. */
export function arbitraryComponent(): fc.Arbitrary<GeneratedComponent> {
  const fields = fc.shuffledSubarray(
    Object.keys(FIELDS).filter((field) => WRITES.some((write) => uses(write, field))),
    { minLength: 1, maxLength: 2 },
  );
  return fc.oneof(fields.chain(bodiesAbout), fc.constantFrom(...TOPICS).chain(nearTwins)).chain((bodies) =>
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
    {
      weight: 3,
      arbitrary: fc
        .record({ ...partsOfSend(condition), style: fc.constantFrom("&&", "return", "nested") })
        .map(printSend),
    },
    { weight: 1, arbitrary: sendToMembers(fields, condition) },
  );
  const always = fc
    .tuple(condition, content)
    .map(([guard, sent]) => `if (${guard}) ${send(sent.replace("KEY", "m.id"))}`);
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
  const chosen = all.filter((text) => fields.some((field) => uses(text, field)));
  const any = fc.constantFrom(...all);
  if (chosen.length === 0) return any;
  return fc.oneof({ weight: 14, arbitrary: fc.constantFrom(...chosen) }, { weight: 1, arbitrary: any });
}

const DERIVED_KEYS = ["`x:${m.id}`", "`y:${m.id}`", "m.id.toUpperCase()"];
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
      "from.id",
      ...DERIVED_KEYS,
    ),
  },
);
const content = fc.oneof(
  { weight: 8, arbitrary: fc.constantFrom("m.id", "KEY", "'x'") },
  {
    weight: 1,
    arbitrary: fc.constantFrom("m.client", "String(this.names.get(m.id))", "String(this.entries.get(m.id)?.n)"),
  },
);

function send(sent: string): string {
  return `this.only.take({ id: ${sent} });`;
}

/** The parts of a fire-once send. */
interface OnceSend {
  readonly conditions: readonly string[];
  readonly once: (typeof ONCE)[number];
  readonly key: string;
  readonly content: string;
  /** The statement that sends the message `M`. */
  readonly delivery: string;
  /** The head of a loop around the test. */
  readonly loop: string;
  readonly style: "&&" | "return" | "nested" | "mark first" | "test again";
}

function partsOfSend(condition: fc.Arbitrary<string>): {
  readonly [Part in keyof OnceSend]: fc.Arbitrary<OnceSend[Part]>;
} {
  return {
    conditions: fc.array(condition, { maxLength: 2 }),
    once: fc.constantFrom(...ONCE),
    key,
    content,
    delivery: mostly(
      "this.only.take(M);",
      "from.take(M);",
      "this.only.take(M); this.only.take(M);",
      "for (const o of this.others) o.take(M);",
      "for (const _ of this.ids) this.only.take(M);",
    ),
    loop: mostly("", "for (const _ of this.absentees)", "for (const peer of this.others)"),
    style: fc.constantFrom("&&", "return", "nested", "&&", "return", "nested", "mark first", "test again"),
  };
}

function printSend({ conditions, once, key, content, delivery, loop, style }: OnceSend): string {
  const [test = "", set = ""] = once.map((text) => text.replaceAll("K", key));
  const all = conditions.length === 0 ? "true" : conditions.join(" && ");
  const message = `{ id: ${content.replace("KEY", key)} }`;
  const sent = (loop.includes("peer") ? "peer.take(M);" : delivery).replaceAll("M", message);
  const body = {
    "&&": `if (${all} && ${test}) { ${set} ${sent} }`,
    return: `if (!(${all}) || !(${test})) return; ${sent} ${set}`,
    nested: `if (${test}) { if (${all}) { ${set} ${sent} } }`,
    "mark first": `if (${all}) { if (${test}) { ${set} } if (${test}) { ${sent} } }`,
    "test again": `if (${all} && ${test}) { ${set} if (before) { ${sent} } }`,
  }[style];
  return loop === "" ? body : `${loop} { ${body} }`;
}

/**
 * Generates handlers that write and then run one fire-once send. Some differ from the others in a single part of it, which the
 * analysis must notice when it compares their rules.
 */
function nearTwins(topic: Topic): fc.Arbitrary<readonly string[]> {
  const condition = fc.constantFrom(...topic.conditions);
  const writes = fc.constantFrom(...topic.writes);
  const isKeyed = topic.conditions.some((text) => text.includes("m.id")) || topic.writes.includes("");
  const parts = {
    ...partsOfSend(condition),
    conditions: fc.tuple(condition),
    once: fc.constantFrom(...ONCE.filter(([test]) => uses(test, "done") || uses(test, "rec"))),
    key: isKeyed ? mostly("m.id", "from.id", ...DERIVED_KEYS) : fc.constant("'all'"),
    content: fc.constantFrom("KEY", "'x'"),
  };
  const difference = fc.oneof(
    fc.constant({}),
    fc.oneof(...Object.entries(parts).map(([name, part]) => fc.record({ [name]: part as fc.Arbitrary<unknown> }))),
  );
  return fc
    .tuple(fc.record(parts), fc.array(fc.tuple(writes, difference), { minLength: 1, maxLength: 3 }))
    .map(([shared, handlers]) =>
      handlers.map(([write, changed]) => {
        const own: OnceSend = { ...shared, ...changed };
        const before = own.style === "test again" ? [`const before = ${own.conditions[0] ?? "true"};`] : [];
        return [...before, write, printSend(own)].join("\n");
      }),
    );
}

function mostly(usual: string, ...others: readonly string[]): fc.Arbitrary<string> {
  return fc.oneof({ weight: 3, arbitrary: fc.constant(usual) }, { weight: 1, arbitrary: fc.constantFrom(...others) });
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
      "  private readonly absentees: string[] = [];",
      "  private get ids() { return this.others.ids; }",
      ...fieldsIn(bodies.join("\n")),
      ...bodies.map((body, h) => `  @On() ${handlerName(h)}(m: ${MESSAGE}, from: Ref<Other>) {\n${body}\n}`),
      "}",
    ].join("\n"),
  );
  return [
    'import { Counter, MaxReg, Tally } from "riven";',
    "@Role() export class Other { @On() take(m: { id: string }): void {} }",
    ...classes,
  ].join("\n");
}

function uses(code: string, field: string): boolean {
  return new RegExp(`this\\.${field}\\b`).test(code);
}

function fieldsIn(code: string): readonly string[] {
  return Object.entries(FIELDS)
    .filter(([name]) => uses(code, name))
    .map(([name, { type, initial }]) => `  private ${name}: ${type} = ${initial};`);
}

const MESSAGE = "{ id: string; client: string; n: number; ok: boolean; q?: number }";

export function roleName(index: number): string {
  return `Generated${String(index)}`;
}

export function handlerName(index: number): string {
  return `h${String(index)}`;
}
