/** State that no chain of declared properties reaches from the role. */
import { checkFixture } from "../../support/fixtures.ts";
import { codesOf, expectVerified, serverFixture } from "../../support/serverFixture.ts";

const BY_KEY = '{ main: { by: "key", into: 3 } }';
const MOVE_GET = '{ out: { moves: ["get"] } }';
const handler = (name: string, value: string): string =>
  `@On() ${name}(m: { key: string }, from: Ref<Client>): void { from.got({ text: String(${value}) }); }`;

describe("an object that the class of a helper has captured", () => {
  const members = `private readonly ids = createIds(); ${handler("get", "this.ids.next()")}`;
  const factory = (start: string, next: string): string => `function createIds(): { next(): number } {
    const last = { id: ${start} }; class Ids { next(): number { return ${next}; } } return new Ids(); }`;

  it.each([
    ["0", "++last.id"],
    ["Math.random()", "last.id"],
  ])("is state if it starts as `%s` and a method evaluates `%s`", (start, next) =>
    expect(codesOf(members, BY_KEY, factory(start, next))).toEqual(["RVN301"]),
  );

  it("keeps its users in one component", () =>
    expect(codesOf(members + handler("put", "this.ids.next()"), MOVE_GET, factory("0", "++last.id"))).toEqual([
      "RVN212",
    ]));

  it("is configuration if nothing changes it", () => expectVerified(members, BY_KEY, factory("7", "last.id")));
});

describe("an object that the constructor stores under a computed key", () => {
  it("may be in two fields", () => {
    const members = `private x!: number[]; private y!: number[];
      constructor() { const list: number[] = []; for (const name of ["x", "y"] as const) this[name] = list; }
      ${handler("put", "this.x.push(1)")} ${handler("get", "this.y.length")}`;
    expect(codesOf(members, MOVE_GET)).toContain("RVN201");
  });

  const closure = (result: string): string => `declare next: () => number;
    constructor() { const list = [1]; this["_next".slice(1) as "next"] = () => ${result}; }
    ${handler("get", "this.next()")}`;

  it("may be a closure with state", () => expect(codesOf(closure("list.push(1)"), BY_KEY)).toEqual(["RVN301"]));

  it("may be a closure without state", () => expectVerified(closure("list.length"), BY_KEY));

  it("makes its users opaque if it changes and the role has no field", () => {
    const fixture = serverFixture(closure("list.push(1)"), BY_KEY);
    const text = fixture.files["protocol.ts"]?.replace("private readonly clients = peers(() => Client);", "") ?? "";
    const { errors } = checkFixture({ ...fixture, files: { ...fixture.files, "protocol.ts": text } });
    expect(errors.map(({ code }) => code)).toEqual(["RVN315"]);
  });
});

describe("`Object.freeze` in a handler", () => {
  const lock = (created: string, value: string): string => `private readonly data; private readonly lock;
    constructor() { const data = ${created}; this.data = data; this.lock = () => typeof Object.freeze(data); }
    ${handler("put", "this.lock()")} ${handler("get", value)}`;

  it("is a write to an object that a closure reaches", () =>
    expect(codesOf(lock("{ n: 0 }", "++this.data.n"), MOVE_GET)).toEqual(["RVN212"]));

  it("is harmless if nothing writes the object", () => expectVerified(lock("{ n: 0 }", "this.data.n"), MOVE_GET));

  it("is opaque for a regular expression of a module", () => {
    const members = handler("put", "typeof Object.freeze(SPACE)") + handler("get", 'm.key.replace(SPACE, "-")');
    expect(codesOf(members, BY_KEY, "const SPACE = / /g;")).toContain("RVN315");
  });

  it("keeps the partitioning of an entry that the handler has built", () =>
    expectVerified(
      `private readonly entries = new Map<string, { n: number }>();
      @On() put(m: { key: string }, from: Ref<Client>): void {
        const entry = structuredClone(this.entries.get(m.key) ?? { n: 0 }); entry.n++;
        this.entries.set(m.key, Object.freeze(entry)); from.got({ text: String(entry.n) }); }`,
      BY_KEY,
    ));
});
