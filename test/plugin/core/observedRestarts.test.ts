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

  it("restarts with the others if it stores a record of the application, which may be frozen", () => {
    const members = (copy: string): string => `${storing("{ n: 0 }", "v[0]!.n++")}
      constructor(first: Item) { this.all.set("a", [${copy}]); }`;
    expect(restartOf(members("first"), BY_KEY, TOP)).toBe("together");
    expect(restartOf(members("{ n: first.n }"), BY_KEY, TOP)).toBe("alone");
  });

  it.each([
    [true, 0],
    [false, 1],
  ])(
    "is verified under faults only with its mark (marked: %s)",
    async (isMarked, violations) => {
      const fixture = serverFixture(storing("m.item", "v[0] === v[1]"), BY_KEY, TOP);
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
    expect(codesOf(members, BY_KEY, TOP)).toEqual(["RVN336"]);
  });

  it("has no logged forward if code compares received objects", () => {
    const members = (stored: string): string => `${storing(stored, "v[0] === v[1]")}
      @Durable() private readonly last = new Map<string, number>();
      @On() note(m: Put): void { this.last.set(m.k, m.item.n); this.all.delete(m.k); }`;
    const moved = '{ store: { moves: ["last"], hold: true } }';
    expect(codesOf(members("m.item"), moved, TOP)).not.toEqual([]);
    expect(codesOf(members("{ ...m.item }"), moved, TOP)).toEqual([]);
  });
});
