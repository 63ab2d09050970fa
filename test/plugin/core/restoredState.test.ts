/** The log does not store every value, and does not restore all of one. A plan must not depend on the difference. */
import { removeScratchFolder } from "../../support/fixtures.ts";
import { codesOf, expectVerified } from "../../support/serverFixture.ts";

afterAll(removeScratchFolder);

const BY_KEY = '{ main: { by: "k", into: 3 } }';

/** Stores `value` at the first message for a key, and answers the later ones with `use` of the stored `v`. */
function storing(type: string, value: string, use: string, decorator = "@Durable()"): string {
  return `${decorator} private readonly all = new Map<string, ${type}>();
    @On() go(m: { k: string; list: string[] }, from: Ref<Client>): void {
      const v = this.all.get(m.k);
      if (v === undefined) this.all.set(m.k, ${value});
      else from.got({ text: String(${use}) });
    }`;
}

describe("a change that a restart makes to a durable object", () => {
  const BYTES = "{ whole: Uint8Array; part: Uint8Array }";
  const OVERLAPPING = "((whole) => ({ whole, part: whole.subarray(1) }))(new Uint8Array(4))";

  describe.each([
    ["a received list becomes writable", "string[]", "m.list", 'v.push("x")'],
    ["a received list accepts an empty push", "string[]", "m.list", "v.push()"],
    ["a frozen record becomes writable", "{ n: number; l: string[] }", "Object.freeze({ n: 0, l: [] })", "v.n++"],
    ["a match loses its index", "string[]", '"ab".match(/b/) ?? []', "Object.keys(v).length"],
    ["overlapping bytes become writable", BYTES, OVERLAPPING, "(v.whole[1] = 1)"],
  ])("%s", (_, type, value, use) => {
    it("refuses the plan", () => {
      expect(codesOf(storing(type, value, use), BY_KEY)).toContain("RVN315");
    });

    it("does not concern volatile state", () => {
      expect(codesOf(storing(type, value, use, ""), BY_KEY)).toEqual([]);
    });
  });

  it.each([
    ["a received list that is only read", "string[]", "m.list", "v.length"],
    ["a copy of a received list", "string[]", "[...m.list]", 'v.push("x")'],
  ])("accepts %s", async (_, type, value, use) => {
    await expectVerified(storing(type, value, use), BY_KEY);
  });

  it("accepts a view in a handler that stores no bytes", async () => {
    const members = `@Durable() private readonly all = new Map<string, Uint8Array>();
      @On() create(m: { k: string }): void { this.all.set(m.k, new Uint8Array(4)); }
      @On() go(m: { k: string }, from: Ref<Client>): void {
        const page = this.all.get(m.k);
        if (page === undefined) return;
        page[0] = 1;
        from.got({ text: page.subarray(1).join() });
      }`;
    await expectVerified(members, BY_KEY);
  });
});

describe("a write that the log refuses", () => {
  const MOVED = '{ store: { moves: ["all"], hold: true } }';
  const writing = (options: string, value: string): string => `private n = 0;
    @Durable(${options}) private readonly all = new Map<string, unknown>();
    @On() go(m: { k: string }, from: Ref<Client>): void {
      this.n++;
      from.got({ text: String(this.n) });
      this.all.set(m.k, ${value});
    }`;
  const CLASSES = "class A { n = 0; get(): number { return this.n; } } class B extends A {}";

  it("is not that of a typed array", () => expectVerified(writing("", "new Float64Array(2)"), MOVED));

  it.each(["() => [A].filter(() => false)", "(): (typeof A)[] => [B]"])("does not take %s to list A", (classes) => {
    expect(codesOf(writing(`{ classes: ${classes} }`, "new A()"), MOVED, CLASSES)).toContain("RVN181");
  });

  it.each(["classes: () => [B, A] as const", "classes() { return [A]; }"])("takes %s to list A", (option) => {
    expect(codesOf(writing(`{ ${option} }`, "new A()"), MOVED, CLASSES)).not.toContain("RVN181");
  });
});
