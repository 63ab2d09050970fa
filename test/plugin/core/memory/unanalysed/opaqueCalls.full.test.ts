/** Opaque code may call or replace whatever it can reach. */
import { observeResults } from "../../../../../plugin/core/interpreter/execute.ts";
import { bodyOf } from "../../analysed.ts";
import { codesOf } from "../../../../support/serverFixture.ts";

it("keeps a method with the opaque code that may override it", () => {
  const members = `private get price(): number { return 1; }
    @On() set(): void { Object.defineProperty(this, "price", { value: 2 }); }
    @On() get(_m: { id: string }, from: Ref<Client>): void { from.got({ text: String(this.price) }); }`;
  expect(codesOf(members, '{ out: { moves: ["get"] } }')).toEqual(["RVN212"]);
});

it("stops following an opaque recursion whose closures each call creates anew", () => {
  const make = "const make = () => (k: number): number => (k < 2 ? 1 : make()(k - 1) + make()(k - 2));";
  let results = 0;
  observeResults(() => (results += 1));
  const { opaque } = bodyOf(`@On() h(m: { n: number }): void { ${make} make()(m.n); }`);
  observeResults(undefined);
  expect(opaque).not.toEqual([]);
  expect(results).toBeLessThan(50_000);
});

describe("a recursion that is not followed", () => {
  const codesAfter = (members: string, top = ""): readonly string[] =>
    codesOf(
      `${members} @On() run(): void { Reflect.ownKeys({}); this.walk(0); }
      @On() get(_m: { id: string }, from: Ref<Client>): void { from.got({ text: String(TOTAL.n) }); }`,
      '{ out: { moves: ["get"] } }',
      `const TOTAL = { n: 0 }; ${top}`,
    );
  const walk = (leaf: string): string => `private walk(d: number): void { if (d === 0) this.walk(1); else ${leaf}; }`;

  it.each([
    ["another method", `${walk("this.leaf()")} private leaf(): void { TOTAL.n++; }`, ""],
    [
      "a helper",
      `${walk("this.helper.leaf()")} private helper = new Helper();`,
      "class Helper { leaf() { TOTAL.n++; } }",
    ],
    [
      "a closure of the constructor",
      "private walk = (() => { const go = (d: number): void => { if (d === 0) go(1); else TOTAL.n++; }; return go; })();",
      "",
    ],
  ])("may change a module's object through %s", (_, members, top) => {
    expect(codesAfter(members, top)).toContain("RVN212");
  });

  it("leaves a table alone that the role only reads", () => {
    expect(codesAfter(`${walk("this.leaf()")} private leaf(): number { return TOTAL.n; }`)).toEqual([]);
  });
});
