/** The place and the help of a refusal that concerns a computed key. */
import { checkFixture } from "../../../../support/fixtures.ts";
import { codesOf, headlinesOf, refusalsOf, serverFixture } from "../../../../support/serverFixture.ts";

const BY_ID = '{ main: { by: "id", into: 3 } }';

it("marks the access whose key differs from that of the plan", () => {
  const members = `private readonly rooms = new Map<string, number>();
    @Ask() create(m: { id: string }): void { this.rooms.set(m.id, 1); }
    @Ask() get(m: { id: string }): number { return this.rooms.get(m.id.toUpperCase()) ?? 0; }`;
  expect(refusalsOf(members, "{ main: { by: (m) => m.id.toUpperCase(), into: 3 } }")).toEqual([
    'RVN304 at "this.rooms.set(m.id, 1)"',
  ]);
});

it("reports only the key if senders cannot evaluate a function that it calls", () => {
  const top =
    'export function spell(id: string) { let all = ""; for (const one of id) all += one.repeat(id.length - 9); return all; }';
  const members = `private readonly all = new Set<string>(); @Ask() put(m: { id: string }): void { this.all.add(spell(m.id)); }`;
  expect(headlinesOf(members, "{ main: { by: (m) => spell(m.id), into: 3 } }", top)).toEqual([
    "senders cannot evaluate this key",
  ]);
});

it.each([
  ["", true],
  ["@Durable()", false],
])("advises a JSON key for an ambiguous key of a `%s` field only if that would be accepted", (decorator, isAdvised) => {
  const members = (key: string): string => `${decorator} private readonly seen = new Set<string>();
    @On() see(m: { id: string; item: string }): void { this.seen.add(${key}); }`;
  const [error] = checkFixture(serverFixture(members('m.id + ":" + m.item'), BY_ID)).errors;
  expect([error?.code, error?.help?.includes("JSON.stringify")]).toEqual(["RVN321", isAdvised]);
  expect(codesOf(members("JSON.stringify([m.id, m.item])"), BY_ID)).toEqual(isAdvised ? [] : ["RVN321"]);
});

it("blames the handler whose key includes the clock, also if the plan names no key", () => {
  const members = `private readonly counts = new Map<string, number>();
    @Ask() increment(m: { key: string }): void { this.counts.set(m.key, (this.counts.get(m.key) ?? 0) + 1); }
    @Ask() window(m: { key: string }): number { return this.counts.get(\`\${m.key}:\${Math.floor(Date.now())}\`) ?? 0; }`;
  expect(refusalsOf(members, "{ main: { into: 3 } }")).toEqual([expect.stringContaining("Date.now()")]);
});

describe("a key function of one handler", () => {
  const members = (other: string): string => `private readonly counts = new Map<string, number>();
    @Ask({ parameters: ["name"] }) add(name: string): void { this.counts.set(name.toLowerCase(), 1); }
    @Ask({ parameters: ["name", "id"] }) get(name: ${other}, id: string): number { return this.counts.get(id) ?? 0; }`;
  const plan = (get: string): string => `{ main: { into: 3, by: { add: (m) => m.name.toLowerCase(), get: ${get} } } }`;

  it.each(["string | undefined", "number"])("ignores that another handler's parameter of that name is `%s`", (type) => {
    expect(codesOf(members(type), plan('"id"'))).toEqual([]);
  });

  it("must not fail on that handler's own parameter", () => {
    expect(headlinesOf(members("string | undefined"), plan("(m) => m.name.toLowerCase()"))).toEqual([
      "senders cannot evaluate this key",
    ]);
  });

  it("cannot use a parameter of another handler", () => {
    const components = '{ main: { into: 3, by: { add: (m) => m.id.toLowerCase(), get: "id" } } }';
    expect(headlinesOf(members("string"), components)).toEqual(["senders cannot evaluate this key"]);
  });
});
