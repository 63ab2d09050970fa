/** Objects that change in ways which their descriptions once missed. */
import { observeResults } from "../../../plugin/core/interpreter/execute.ts";
import { codesOf } from "../../support/serverFixture.ts";
import { bodyOf } from "./analysed.ts";

/** Counts the sends that the analysis finds behind `hit()`. The check for skipped state does not cover sends. */
function sendsOf(statements: string): number {
  const { effects, opaque } = bodyOf(`
    private readonly lists = new Map<string, unknown[]>();
    @On() h(m: { id: string }, _from: Ref<Other>): void {
      const { only } = this;
      const hit = (): void => only.take({ id: m.id });
      ${statements}
    }`);
  expect(opaque).toEqual([]);
  return effects.filter(({ kind }) => kind === "send").length;
}

it.each([
  "const l: unknown[] = [1]; for (const x of l) { if (x === null) hit(); this.lists.set(m.id, l); l.push(null); }",
  "const l: unknown[] = [1]; for (const x of l) { if (x === null) hit(); void (async () => l.push(null))(); }",
  `const l = [1, null]; const box: { l?: unknown[] } = {}; queueMicrotask(() => box);
   l.sort(() => ((box.l = l), -1)); if (box.l?.[0] === null) hit();`,
])("follows a list that the heap takes over while it is traversed: %s", (statements) => {
  expect(sendsOf(statements)).toBe(1);
});

it("finds the holes that follow a truncation in an earlier iteration", () => {
  const statements = `const l = [1]; for (const x of [0, 1]) { l[1] = 2; if (x === 0) l.length = 0; }
    for (const x of l) if (x === undefined) hit();`;
  expect(sendsOf(statements)).toBe(1);
});

it("sees a write to bytes at another index of a view", () => {
  const statements = `const all = new Uint8Array(4); const body = all.subarray(1);
    if (body[0] !== 0) return; all[1] = 7; if (body[0] !== 0) hit();`;
  expect(sendsOf(statements)).toBe(1);
});

it.each([
  "const job = { acked: false, tries: 0, ...m }; queueMicrotask(() => job.tries++);",
  "let job = { acked: false }; for (const _ of [1]) job = { acked: false, ...m };",
  "const job: { id: string; acked?: boolean } = { ...m }; queueMicrotask(() => (job.acked = false));",
])("keeps the undeclared properties of a message in its copy: %s", (statements) => {
  expect(sendsOf(`${statements} if (job.acked) hit();`)).toBe(1);
});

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
