import { checkContainment } from "../../../../tools/verify/exhaustive/checkContainment.ts";
import { PossibleStates } from "../../../../tools/verify/exhaustive/possibleStates.ts";
import type { Containment } from "../../../../tools/verify/exhaustive/containmentVerdict.ts";
import { endingSystem, graphSystem, type LabelledGraph } from "./labelledGraph.ts";

/** A vending machine that chooses between coffee and tea when the coin is inserted. */
const EARLY: LabelledGraph = {
  edges: [
    [0, "coin", 1],
    [0, "coin", 2],
    [1, "coffee", 3],
    [2, "tea", 3],
  ],
};
/** A vending machine that chooses when it serves the drink. */
const LATE: LabelledGraph = {
  edges: [
    [0, "coin", 1],
    [1, "coffee", 3],
    [1, "tea", 3],
  ],
};

describe("histories", () => {
  it("are the same whether a choice is made early or late", () => {
    expect(check(EARLY, LATE).verdict).toBe("refines");
    expect(check(LATE, EARLY).verdict).toBe("refines");
  });

  it("that the original cannot produce are reported with the alternative events", () => {
    const { verdict, counterexample } = check(LATE, {
      edges: [
        [0, "coin", 1],
        [1, undefined, 2],
        [2, "tea", 3],
      ],
    });
    expect(verdict).toBe("counterexample");
    expect(counterexample).toMatchObject({
      kind: "impossible event",
      history: ["coin", "coffee"],
      steps: [
        { description: "0 coin 1", event: "coin" },
        { description: "1 coffee 3", event: "coffee" },
      ],
      instead: ["tea"],
    });
  });

  it("are reported with the fewest steps, not the fewest events", () => {
    const detour: LabelledGraph = {
      edges: [
        [0, undefined, 1],
        [1, undefined, 2],
        [2, "bad", 9],
        [0, "good", 3],
        [3, "bad", 9],
      ],
      quiescent: [0, 1, 2, 3],
    };
    const { counterexample } = check(detour, { edges: [[0, "good", 1]], quiescent: [0] });
    expect(counterexample?.history).toEqual(["good", "bad"]);
  });

  it("do not reveal how the original resolves nondeterminism", () => {
    // After each `a`, the original is either still in state 0 or able to produce `b`.
    const original: LabelledGraph = {
      edges: [
        [0, "a", 0],
        [0, "a", 1],
        [1, undefined, 2],
        [2, "b", 3],
      ],
      quiescent: [0],
    };
    expect(
      check(
        {
          edges: [
            [0, "a", 1],
            [1, "a", 2],
            [2, "b", 3],
          ],
        },
        original,
      ).verdict,
    ).toBe("refines");
    expect(check({ edges: [[0, "b", 1]] }, original).verdict).toBe("counterexample");
  });
});

describe("quiescence", () => {
  const answers: LabelledGraph = {
    edges: [
      [0, "ask", 1],
      [1, "answer", 2],
    ],
  };

  it("must be possible in the original wherever the rewritten system is quiescent", () => {
    const { counterexample } = check({ edges: [[0, "ask", 1]] }, answers);
    expect(counterexample).toMatchObject({ kind: "lost wake-up", history: ["ask"], instead: ["answer"] });
  });

  it("may follow a silent choice", () => {
    const mayForget: LabelledGraph = { edges: [...answers.edges, [1, undefined, 3]] };
    expect(check({ edges: [[0, "ask", 1]] }, mayForget).verdict).toBe("refines");
  });

  it("is not an event, so a timer may fire afterwards", () => {
    // The rewritten system is quiescent after `ask` until a timer fires. The original either stops or must answer.
    const waits: LabelledGraph = { edges: answers.edges, quiescent: [1] };
    const original: LabelledGraph = {
      edges: [
        [0, "ask", 1],
        [0, "ask", 2],
        [2, "answer", 3],
      ],
    };
    expect(check(waits, original).verdict).toBe("refines");
  });

  it("is indistinguishable from a livelock", () => {
    const round: LabelledGraph = {
      edges: [
        [0, "ask", 1],
        [1, undefined, 2],
        [2, undefined, 1],
      ],
    };
    expect(check(round, { edges: [[0, "ask", 1]] }).verdict).toBe("refines");
    expect(check({ edges: [[0, "ask", 1]] }, round).verdict).toBe("refines");
    expect(check(round, answers).counterexample).toMatchObject({ kind: "livelock", instead: ["answer"] });
  });

  it("is not reached in a silent loop that can still produce an event", () => {
    const slow: LabelledGraph = {
      edges: [
        [0, "ask", 1],
        [1, undefined, 1],
        [1, "answer", 2],
      ],
    };
    expect(check(slow, answers).verdict).toBe("refines");
    expect(check(answers, slow).verdict).toBe("refines");
  });
});

it("does not treat a state that a limit cut off as an end", () => {
  const answers = endingSystem({
    edges: [
      [0, "ask", 1],
      [1, "answer", 2],
    ],
  });
  const cutOff = graphSystem({ edges: [[0, "ask", 1]] });
  expect(checkContainment({ rewritten: cutOff, original: new PossibleStates(answers) }).verdict).toBe("refines");
  expect(
    checkContainment({ rewritten: endingSystem({ edges: [[0, "ask", 1]] }), original: new PossibleStates(cutOff) })
      .counterexample?.kind,
  ).toBe("lost wake-up");
});

describe("coverage", () => {
  /** Counts up to 20, and shows each number. */
  const counter: LabelledGraph = { edges: Array.from({ length: 20 }, (_, n) => [n, String(n), n + 1] as const) };

  it("counts the explored pairs, states and events", () => {
    const { coverage } = check(counter, counter);
    expect(coverage).toEqual({
      pairs: 21,
      subsumed: 0,
      rewrittenStates: 21,
      originalStates: 21,
      sets: 21,
      largestSet: 1,
      events: 20,
      depth: 20,
      isComplete: true,
    });
  });

  it.each([
    ["10 pairs", { pairs: 10 }],
    ["10 states", { states: 10 }],
    ["0 states after one history", { setSize: 0 }],
  ])("ends at a bound of %s", (bound, bounds) => {
    const containment = checkContainment({
      rewritten: endingSystem(counter),
      original: new PossibleStates(endingSystem(counter)),
      bounds,
    });
    expect(containment).toMatchObject({ verdict: "bound reached", bound, coverage: { isComplete: false } });
    expect(containment.coverage.depth).toBeLessThan(11);
  });

  it("reports that no external event occurred", () => {
    expect(check({ edges: [[0, undefined, 1]] }, { edges: [] }).verdict).toBe("nothing exercised");
  });

  it("skips subsumed pairs", () => {
    // After x the original can be in fewer states than after y.
    const original: LabelledGraph = {
      edges: [
        [0, "x", 1],
        [0, "y", 1],
        [0, "y", 2],
        [1, "z", 3],
        [2, "z", 3],
      ],
    };
    const rewritten: LabelledGraph = {
      edges: [
        [0, "x", 1],
        [0, "y", 1],
        [1, "z", 2],
      ],
    };
    expect(check(rewritten, original).coverage).toMatchObject({ pairs: 3, subsumed: 1 });
  });

  it("is reported as progress during the search", () => {
    const long: LabelledGraph = { edges: Array.from({ length: 2500 }, (_, n) => [n, "tick", n + 1] as const) };
    const depths: number[] = [];
    const system = endingSystem(long);
    const onProgress = ({ coverage }: { coverage: { depth: number } }): number => depths.push(coverage.depth);
    checkContainment({ rewritten: system, original: new PossibleStates(system), onProgress });
    expect(depths).toHaveLength(2);
  });
});

function check(rewritten: LabelledGraph, original: LabelledGraph): Containment {
  return checkContainment({ rewritten: endingSystem(rewritten), original: new PossibleStates(endingSystem(original)) });
}
