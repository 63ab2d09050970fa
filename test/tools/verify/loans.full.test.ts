import type { InterceptorFactory } from "../../../tools/simulator/index.ts";
import { verifySystem, type VerifyOptions } from "../../../tools/verify/index.ts";
import { bank, OPERATIONS, type Sketch } from "../../fixtures/verify/lendingBank.bound.ts";
import * as mutants from "../../support/runtimeMutants.ts";
import { byTier } from "../../support/tier.ts";

const SIZE = { clients: 3, operations: 5 };
const LISTING: Sketch = { operations: [...OPERATIONS, "list"] };
const ANY_ORDER: Sketch = { ...LISTING, component: { order: "any" } };
const WRITERS: Sketch = { operations: ["charge", "charge", "transfer"], ids: "ab" };
const ON_DISK: Sketch = { ...WRITERS, isDurable: true };
const READING: Sketch = { operations: ["charge", "compare"], ids: "ab", isDurable: true };
const SHARING: Sketch = {
  operations: ["charge", "charge", "compare", "compare", "transfer"],
  ids: "ab",
  isDurable: true,
};

describe.each([false, true])("accepts loans, escalation and shares (faults: %s)", (faults) => {
  it.each<[string, Sketch]>([
    ["in memory", {}],
    ["on disk", { isDurable: true }],
    ["in any order", ANY_ORDER],
    ["in any order, on disk", { ...ANY_ORDER, isDurable: true }],
    ["the workload of the mutants", ON_DISK],
    ["readers that share rounds with writers", SHARING],
  ])("%s", (_name, sketch) => {
    const { verdict, violations, coverage } = verifySystem({
      ...bank(sketch),
      ...SIZE,
      seeds: byTier({ standard: 10, nightly: 25 }),
      faults,
    });
    expect(violations.map(({ seed, summary, trace }) => [seed, summary, ...trace])).toEqual([]);
    expect(verdict).toBe("refines");
    expect(Math.min(coverage.coordination.decided, coverage.coordination.stopped)).toBeGreaterThan(20);
    if (faults && sketch.isDurable === true) expect(coverage.coordination.repeated).toBeGreaterThan(5);
  });
});

it("accepts an escalation that races with another message", () => {
  const program = bank({ operations: ["deposit", "close"], ids: "c" });
  const { verdict } = verifySystem({ ...program, clients: 2, operations: 2, partitions: 2, seeds: 40 });
  expect(verdict).toBe("refines");
});

/** A fault can have several symptoms, so the search continues after a violation that shows another one. */
function expectSymptom(options: VerifyOptions, symptom: RegExp): void {
  const summaries: string[] = [];
  for (let firstSeed = 1; firstSeed <= 150; firstSeed++) {
    const [violation] = verifySystem({ ...options, firstSeed, seeds: 1 }).violations;
    if (violation === undefined) continue;
    summaries.push(violation.summary);
    if (symptom.test(violation.summary)) break;
  }
  expect(summaries).toContainEqual(expect.stringMatching(symptom));
}

describe("catches", () => {
  const STALE =
    /has a cycle|must run the latter first|missed a change|different messages|the original reads|has stored/;
  const EARLY = /had already been sent|on stable storage/;
  const DISAGREEING = /but its coordinator has decided/;
  it.each<[string, Sketch, InterceptorFactory | undefined, RegExp]>([
    ["an order that is not given up", LISTING, undefined, STALE],
    [
      "a sum that is merged as a maximum",
      { component: { merges: { "stats.deposits": "max", "stats.largest": "max" } } },
      undefined,
      STALE,
    ],
    ["stale copies in a shared round", { operations: ["transfer"], ids: "ab" }, mutants.keepsStaleCopies, STALE],
    ["a writer that does not freeze", WRITERS, mutants.servesWhileLending("transfer", "charge"), STALE],
    [
      "a reader that does not freeze",
      { operations: ["charge", "audit"] },
      mutants.servesWhileLending("audit", "charge"),
      STALE,
    ],
    ["a vote before its sync", ON_DISK, mutants.leavesBeforeSync("vote"), EARLY],
    ["a reader that reveals an unsynced write", READING, mutants.leavesBeforeSync("vote"), EARLY],
    ["a reply before its sync", ON_DISK, mutants.leavesBeforeSync("reply"), EARLY],
    [
      "a commit before its sync",
      ON_DISK,
      mutants.leavesBeforeSync("commit"),
      /had already been sent|on stable storage|but its coordinator has decided/,
    ],
    ["a decision that is not repeated", ON_DISK, mutants.forgetsDecisions, DISAGREEING],
    ["a decision that is applied twice", ON_DISK, mutants.appliesLoansTwice, STALE],
    ["a partition that serves before the repeat", ON_DISK, mutants.servesBeforeRepeat, STALE],
  ])("%s", (_name, sketch, interceptor, symptom) => {
    expectSymptom({ ...bank(sketch), ...SIZE, interceptor, operations: 10, faults: sketch.isDurable }, symptom);
  });
});
