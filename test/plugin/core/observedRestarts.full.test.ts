/** A component restarts alone only if no code can tell its restored state from the state before the crash. */
import { verifySystem } from "../../../tools/verify/index.ts";
import { checkFixture, removeScratchFolder } from "../../support/fixtures.ts";
import { loadGenerated } from "../../support/generatedClients.ts";
import { codesOf, restartOf, serverFixture } from "../../support/serverFixture.ts";

afterAll(removeScratchFolder);

const BY_KEY = '{ main: { by: "k", into: 3 } }';
const TOP = `type Item = { n: number }; type Put = { k: string; item: Item };
  const size = pure((value: object): number => Reflect.ownKeys(value).length);`;

/** Stores `stored` twice under a key, and answers with `use` of the pair `v`. */
const storing = (stored: string, use: string): string => `@Durable() private readonly all = new Map<string, Item[]>();
  @On() go(m: Put, from: Ref<Client>): void {
    const v = this.all.get(m.k);
    const item = ${stored};
    if (v === undefined) this.all.set(m.k, [item, item]);
    else from.got({ text: String(${use}) });
  }`;

describe("a partition", () => {
  it.each([
    ["alone", "reads a received object", "m.item", "v[0]!.n + JSON.stringify(v)"],
    ["alone", "compares copies", "{ ...m.item }", "v[0] === v[1]"],
    ["alone", "passes copies to an unanalysed function", "{ ...m.item }", "size(v)"],
    ["together", "compares received objects", "m.item", "v[0] === v[1]"],
    ["together", "searches for a received object", "m.item", "v.lastIndexOf(v[0]!)"],
    ["together", "passes a received object to an unanalysed function", "m.item", "size(v)"],
    ["together", "passes its clone to an unanalysed function", "m.item", "size(structuredClone(v))"],
  ])("restarts %s if it %s", (expected, _, stored, use) => {
    expect(restartOf(storing(stored, use), BY_KEY, TOP)).toBe(expected);
  });

  it.each([
    [true, 0],
    [false, 1],
  ])(
    "is verified under faults only with its mark (marked: %s)",
    async (isMarked, violations) => {
      const use = "((c) => ((c[0]!.n = 5), c[1]!.n))(structuredClone([v[0]!, ONE]))";
      const fixture = serverFixture(storing("ONE", use), BY_KEY, `${TOP} const ONE: Item = { n: 1 };`);
      const checked = checkFixture(fixture);
      const files = checked.files.map((file) =>
        isMarked ? file : { ...file, text: file.text.replace("observesRestart: true,", "") },
      );
      const { workloads, rewritten } = await loadGenerated(fixture, { ...checked, files });
      const found = workloads.flatMap(
        ({ system }) => verifySystem({ system, rewritten, faults: true, seeds: 300 }).violations,
      );
      expect(Math.min(found.length, 1)).toBe(violations);
    },
    120_000,
  );
});

describe("a constant that a `pure` function may return", () => {
  const CONSTANTS = `${TOP} const GOLD: Item = Object.freeze({ n: 1 });
    const gold = pure((): Item => Reflect.get([GOLD], 0));
    const box = pure((): { n?: number } => Reflect.get([{ gold: GOLD }], 0) as object);`;
  const cloning = (other: string): string =>
    `((c) => ((c.a.n = 5), c.b.n))(structuredClone({ a: v[0]!, b: ${other} }))`;

  it.each([
    ["GOLD", "v[0] === gold()", "RVN179"],
    ["GOLD", cloning("gold()"), "together"],
    ["gold()", cloning("GOLD"), "together"],
    ["(box() as { gold: Item }).gold", "v[0] === GOLD", "RVN315"],
  ])("keeps a partition that stores %s and evaluates %s from restarting alone", (stored, use, expected) => {
    expect(restartOf(storing(stored, use), BY_KEY, CONSTANTS)).toBe(expected);
  });
});

describe("an initial object of a durable field", () => {
  const MOVED = '{ side: { moves: ["go"] } }';
  const HELPER = `${TOP} class Rack { counts = new Map<string, number>(); a = { n: 1 }; b = Object.freeze({ n: 1 }); c = this.b; clear() { this.counts.clear(); } }`;
  const RACK = `@Durable() private readonly rack = new Rack(); @On() count(m: Put): void { this.rack.counts.set(m.k, 1); }`;

  it("is not compared by identity, because a partition starts with a copy", () => {
    const members = (use: string): string =>
      `${storing("{ n: 0 }", use)} constructor() { const item = Object.freeze({ n: 1 }); this.all.set("a", [item, item]); }`;
    expect(codesOf(members("v[0] === v[1]"), BY_KEY, TOP)).toEqual(["RVN315"]);
    expect(codesOf(members("v[0]!.n === v[1]!.n"), BY_KEY, TOP)).toEqual([]);
  });

  it.each([
    ["this.rack.a", "v[0] === this.rack.a", "RVN212"],
    ["{ n: 0 }", "this.rack.b === this.rack.c", "RVN212"],
    ["this.rack.a", "v[0]!.n === this.rack.a.n", "RVN183"],
  ])("in a helper that a component constructs again: stores %s, evaluates %s", (stored, use, code) => {
    expect(codesOf(RACK + storing(stored, use), MOVED, HELPER)).toEqual([code]);
  });
});

describe("an activation that a restart may finish", () => {
  const EPOCH = "@Durable() private epoch = 0; @On() begin(_m: object): void { this.epoch++; }";
  const replicated = (stored: string, use: string): string => EPOCH + storing(stored, `this.epoch + String(${use})`);

  it("does not run on all partitions if code compares received objects", () => {
    expect(codesOf(replicated("m.item", "v[0] === v[1]"), BY_KEY, TOP)).toEqual(["RVN336"]);
    expect(codesOf(replicated("{ ...m.item }", "v[0] === v[1]"), BY_KEY, TOP)).toEqual([]);
    expect(codesOf(replicated("m.item", "size(v)"), BY_KEY, TOP)).toEqual([]);
  });

  it("does not run on all partitions if code compares a stored part of the configuration", () => {
    const members = `private readonly tiers = [{ n: 0 }]; ${replicated("this.tiers[0]!", "v[0] === this.tiers[0]")}`;
    expect(codesOf(members, BY_KEY, TOP)).toEqual(["RVN179", "RVN336"]);
  });
});
