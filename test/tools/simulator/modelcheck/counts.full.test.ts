/** Reproduces the published state counts of well-known models. */
import { modelCheck, type ModelCheckResult, type ModelCheckOptions } from "../../../../tools/simulator/index.ts";
import { dieHard } from "../../../fixtures/modelcheck/dieHard.ts";
import { increment } from "../../../fixtures/modelcheck/increment.ts";
import { paxosRegister } from "../../../fixtures/modelcheck/paxosRegister.ts";
import { linearizabilityTester } from "../../../fixtures/modelcheck/registerClient.ts";
import { sharedRegister } from "../../../fixtures/modelcheck/sharedRegister.ts";
import { singleCopyRegister } from "../../../fixtures/modelcheck/singleCopyRegister.ts";
import { twoPhaseCommit } from "../../../fixtures/modelcheck/twoPhaseCommit.ts";

type Counts = Pick<ModelCheckResult, "verdict" | "distinct" | "generated" | "depth">;

function counts({ verdict, distinct, generated, depth }: ModelCheckResult): Counts {
  return { verdict, distinct, generated, depth };
}

/**
 * The semantics of Stateright (examples/*.rs, `unique_state_count`). The network is unordered and does not duplicate.
 * Each client puts at startup, and gets in the step that delivers the reply. States include the data of a
 * `LinearizabilityTester`. A delivery that changes no actor and sends nothing is not a transition, and its message
 * stays in flight.
 */
const STATERIGHT: ModelCheckOptions = {
  clients: 2,
  operations: 2,
  issue: "eager",
  deliveries: "effective",
  history: linearizabilityTester,
};

describe("the state count matches Stateright's", () => {
  it.each([
    ["single-copy-register, 2 clients and 1 server", singleCopyRegister(1), 93],
    ["linearizable-register (ABD), 2 clients and 2 servers", sharedRegister(2), 544],
    ["paxos, 2 clients and 3 servers", paxosRegister(3), 16_668],
  ])("in %s", (_, system, distinct) => {
    for (const exact of [false, true]) {
      const result = modelCheck(system, { ...STATERIGHT, exact });
      expect(counts(result)).toMatchObject({ verdict: "exhausted", distinct });
      expect(result.collisionProbability).toBeLessThan(1e-10);
    }
  });
});

/**
 * TLC counts the initial state as depth 1. Where a TLA+ action is disabled, the corresponding timer still fires without
 * effect. The generated counts are therefore comparable only for DieHard, whose actions are always enabled.
 */
const TLA: ModelCheckOptions = { clients: 1, operations: 0, firings: Infinity };

describe("the state count matches TLC's", () => {
  it("in DieHard: 97 generated, 16 distinct, depth 8", () => {
    expect(counts(modelCheck(dieHard(), TLA))).toEqual({ verdict: "exhausted", distinct: 16, generated: 97, depth: 7 });
  });

  it("in TwoPhase with 3 resource managers, as in Stateright's 2pc: 288 distinct, depth 11", () => {
    expect(counts(modelCheck(twoPhaseCommit(3), TLA))).toMatchObject({
      verdict: "exhausted",
      distinct: 288,
      depth: 10,
    });
  });
});

describe("Stateright's increment", () => {
  it("has 13 states with 2 threads", () => {
    expect(modelCheck(increment(2).system, TLA)).toMatchObject({ verdict: "exhausted", distinct: 13 });
  });

  it("loses an increment when both threads read before either writes", () => {
    const { system, fin } = increment(2);
    const { verdict, violation } = modelCheck(system, { ...TLA, invariants: [fin] });
    expect(verdict).toBe("violated");
    expect(violation?.invariant).toBe(fin.name);
    expect(violation?.trace.map(({ description }) => description.replace(/^.* expires /, ""))).toEqual([
      "all instances start",
      'step["0"]',
      'step["1"]',
      'step["0"]',
      'step["1"]',
    ]);
  });
});
