/** The trials refuse these plans too, which would hide a fault of the proof. */
import { checkFixture, readFixture } from "../../../support/fixtures.ts";
import { applySource } from "../../../support/protocolInMemory.ts";

jest.mock("../../../../plugin/analysis/reordering/findDivergence.ts", () => ({ findDivergence: () => undefined }));

function codesOf(name: string, edit = (text: string): string => text): readonly string[] {
  const files = Object.entries(readFixture(name).files).map(([path, text]) => [path, edit(text)] as const);
  return [...new Set(checkFixture({ files: Object.fromEntries(files) }).errors.map(({ code }) => code))];
}

test.each([
  ["own-vote-preset-and-an-exact-quorum", "RVN220"],
  ["preset-false-entry-exists-or-is-set", "RVN220"],
  ["preset-false-entry-is-never-marked", "RVN220"],
  ["property-exists-or-is-set-for-a-share-of-five", "RVN220"],
  ["row-made-with-a-member-counts-exactly", "RVN220"],
  ["snapshot-counted-for-a-share-of-five", "RVN220"],
  ["sum-of-a-missing-row-for-a-share-of-five", "RVN220"],
  ["whole-message-relayed-with-further-properties", "RVN222"],
  ["whole-message-with-further-properties", "RVN222"],
])("the proof alone refuses %s", (name, code) => {
  expect(codesOf(name)).toEqual([code]);
});

test.each([
  ["own-vote-preset-and-an-exact-quorum", "row.size ===", "row.size >="],
  ["property-exists-or-is-set-for-a-share-of-five", '"a" in this.flags', "this.flags.a"],
  ["sum-of-a-missing-row-for-a-share-of-five", "this.open ?", 'this.open && this.t.has("x") ?'],
  ["whole-message-relayed-with-further-properties", "; x: number", ""],
  ["whole-message-with-further-properties", ", x: m.x", ""],
])("the proof accepts the safe twin of %s", (name, unsafe, safe) => {
  expect(codesOf(name, (text) => text.replaceAll(unsafe, safe))).toEqual([]);
});

test.each([
  ["number", ["RVN218"]],
  ["string", []],
])("the proof decides a shared dependency whose key is printed from a string and from a %s", (type, codes) => {
  const once =
    "const key = String(m.id); if (!this.done.has(key)) { this.done.add(key); this.log.noted({ text: m.text }); }";
  const { diagnostics } = applySource(
    `import { Determines } from "riven";
    @Role({ external: true }) export abstract class Client { abstract told(m: { count: number }): void; }
    @Role() export class Log { @On() noted(m: { text: string }): void {} }
    @Role() export class Desk {
      private count = 0;
      private done = new Set<string>();
      private readonly log = peer(() => Log);
      @Determines("id", "text", { sharedWith: ["echo"] })
      @On() put(m: { id: ${type}; text: string }, from: Ref<Client>): void { from.told({ count: this.count++ }); ${once} }
      @On() echo(m: { id: string; text: string }): void { ${once} }
    }`,
    'plan(Desk, { notes: { moves: ["echo", "done"] } })',
  );
  expect(diagnostics.filter(({ severity }) => severity === "error").map(({ code }) => code)).toEqual(codes);
});

function codesOfDesk(members: string, moves: readonly string[] = []): readonly string[] {
  const { diagnostics } = applySource(
    `import { Determines } from "riven";
    @Role({ external: true }) export abstract class Client { abstract told(m: { count: number }): void; }
    @Role() export class Log { @On() noted(m: { value: unknown }): void {} }
    @Role() export class Desk {
      private count = 0;
      private done = new Set<string>();
      private readonly log = peer(() => Log);
      ${members}
      // A direct input of the component excludes the rules that keep the order of forwards.
      private seen = new Set<string>();
      @On() see(m: { id: string }): void { this.seen.add(m.id); }
    }`,
    `plan(Desk, { notes: { moves: ${JSON.stringify(["done", "see", ...moves])} } })`,
  );
  return diagnostics.filter(({ severity }) => severity === "error").map(({ code }) => code);
}

const noteOnce = (name: string, type: string, key: string, value: string): string =>
  `@On() ${name}(m: ${type}, from: Ref<Client>): void {
    from.told({ count: this.count++ });
    const key = ${key};
    if (!this.done.has(key)) { this.done.add(key); this.log.noted({ value: ${value} }); }
  }`;

const EDGE = ["{ x: number; y: number }", "`${m.e.x}/${m.e.y}`"] as const;

test.each([
  ["in the same way", EDGE, EDGE, true],
  ["in another order", EDGE, [EDGE[0], "`${m.e.y}/${m.e.x}`"], false],
  ["under another name", ["{ user: string }", "m.e.user"], ["{ group: string }", "m.e.group"], false],
  ["with another type", ["{ id: number }", "`${m.e.id}`"], ["{ id: string }", "`${m.e.id}`"], false],
] as const)("the proof decides an object whose columns two handlers put into a key %s", (_, first, second, isSafe) => {
  const handlers = [first, second].map(([type, key], i) => noteOnce(`put${String(i)}`, `{ e: ${type} }`, key, "m.e"));
  expect(codesOfDesk(handlers.join("\n")).length === 0).toBe(isSafe);
});

test.each([
  ["a.b", "{ a: { b: string } }", "m.a.b", []],
  ["a.b", '{ a: { b: string }; "a.b": string }', 'm["a.b"]', ["RVN222"]],
  ["from.id", "{ from: { id: string } }", "m.from.id", ["RVN222"]],
])("the proof decides whether a dependency of %s in %s covers %s", (column, type, value, codes) => {
  const handler = noteOnce("put", `{ slot: string } & ${type}`, "m.slot", value);
  expect(codesOfDesk(`@Determines("slot", "${column}") ${handler}`)).toEqual(codes);
});

/** A handler that votes in two tables, and notes `value` once when both have a quorum. */
const noteOnQuorum = (name: string, [mark, first, second]: readonly string[], value: string): string =>
  `@On() ${name}(m: { s: number; t: number; text: string; voter: string }, from: Ref<Client>): void {
    from.told({ count: this.count++ });
    const value = ${value};
    const votes = this.votes.get(${first ?? ""}) ?? new Set<string>();
    this.votes.set(${first ?? ""}, votes.add(m.voter));
    const acks = this.acks.get(${second ?? ""}) ?? new Set<string>();
    this.acks.set(${second ?? ""}, acks.add(m.voter));
    if (votes.size < 3 || acks.size < 3 || this.done.has(${mark ?? ""})) return;
    this.done.add(${mark ?? ""});
    this.log.noted({ value });
  }`;

const TABLES = "private votes = new Map<string, Set<string>>(); private acks = new Map<string, Set<string>>();";
const isAccepted = (members: string): boolean => codesOfDesk(TABLES + members, ["votes", "acks"]).length === 0;

test.each([
  ["m.s + 1", true],
  ["m.s + 2", false],
])("the proof compares m.s + 1 with %s if two keys each contain the value", (value, isSafe) => {
  const keys = ["`${m.s}`", "`${m.s}/${value}`", "`${value}:${m.s}`"];
  expect(isAccepted(noteOnQuorum("put", keys, "m.s + 1") + noteOnQuorum("echo", keys, value))).toBe(isSafe);
});

const [FORWARDS, BACKWARDS] = ["`${m.s}/${m.t}`", "`${m.t}/${m.s}`"];

test.each([
  ["the same cells", [FORWARDS, BACKWARDS, BACKWARDS], true],
  ["exchanged cells", [BACKWARDS, FORWARDS, FORWARDS], false],
])("the proof decides a shared dependency whose columns form the keys of %s", (_, keys, isSafe) => {
  const first = noteOnQuorum("put", [FORWARDS, BACKWARDS, BACKWARDS], "m.text");
  const declaration = '@Determines(["s", "t"], "text", { sharedWith: ["echo"] })';
  expect(isAccepted(declaration + first + noteOnQuorum("echo", keys, "m.text"))).toBe(isSafe);
});
