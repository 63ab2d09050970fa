/** Checks the restart agreement in every state that a small node can reach. */
import {
  advance,
  beginAgreement,
  type Agreement,
  type NodeShape,
  type SiblingReport,
} from "../../../../runtime/tcp/cluster/agreement.ts";
import { nightlyOnly } from "../../../support/tier.ts";
import { search, type Invariants, type Model, type Sibling } from "./siblingModel.ts";

function runningIn(siblings: readonly Sibling[]): readonly Agreement[] {
  return siblings.map(({ agreement }) => agreement).filter(({ isRunning }) => isRunning);
}

const INVARIANTS = {
  "no two processes run in different views": (siblings) =>
    new Set(runningIn(siblings).map(({ view }) => view.join())).size <= 1,
  "all running processes start, or all recover": (siblings) =>
    new Set(runningIn(siblings).map(({ recovers }) => recovers)).size <= 1,
  "no volatile process starts after it has run": (siblings) =>
    siblings.every(({ hasStartedAgain }) => !hasStartedAgain),
  "a volatile process runs in ever higher node incarnations": (siblings) =>
    siblings.every(({ hasReusedIncarnation }) => !hasReusedIncarnation),
  "when no message is in flight, all processes run in the current view": (siblings) => {
    if (siblings.some(({ inboxes }) => inboxes.flat().length > 0)) return true;
    const volatile = siblings.filter(({ agreement }) => agreement.node.volatile.includes(agreement.self));
    const currentView = volatile.map(({ incarnation }) => incarnation).join();
    return siblings.every(({ agreement }) => agreement.isRunning && agreement.view.join() === currentView);
  },
} satisfies Invariants;

const shape = (processes: string, volatile: string, stopsTogether: boolean): NodeShape => ({
  processes: processes.split(""),
  volatile: volatile.split(""),
  stopsTogether,
});

/** Returns a faulty `advance`, which changes each next state. */
function altering(change: (before: Agreement, after: Agreement) => Agreement): typeof advance {
  return (before, event) => {
    const after = advance(before, event);
    return after === "restart" ? after : change(before, after);
  };
}

describe("the restart agreement", () => {
  it.each<readonly [string, Model]>([
    ["two volatile processes", { node: shape("ab", "ab", false), crashes: 2 }],
    ["a volatile and a stateless process", { node: shape("ab", "a", false), crashes: 3 }],
    ["two processes that stop together", { node: shape("ab", "a", true), crashes: 2, suspects: "b" }],
    ...nightlyOnly<readonly [string, Model]>([
      "three processes of which one is volatile",
      { node: shape("abc", "a", false), crashes: 1, isAgreed: true },
    ]),
  ])("holds in every state of %s", (_, model) => {
    const { violation, states } = search(model, INVARIANTS);
    expect(violation).toBeUndefined();
    expect(states).toBeGreaterThan(100);
  });

  it.each<readonly [string, typeof advance, keyof typeof INVARIANTS]>([
    [
      "keeps running after a sibling has lost its state",
      (state, event) => {
        const after = advance(state, event);
        return after === "restart" ? state : after;
      },
      "when no message is in flight, all processes run in the current view",
    ],
    [
      "runs without waiting for its siblings",
      altering((_, after) => ({ ...after, isRunning: true })),
      "no two processes run in different views",
    ],
    [
      "decides by its own log whether the node recovers",
      altering((before, after) => ({ ...after, recovers: before.recovers })),
      "all running processes start, or all recover",
    ],
  ])("is violated by a process that %s", (_, step, invariant) => {
    const { violation } = search({ node: shape("ab", "ab", false), crashes: 1, step }, INVARIANTS);
    expect(violation).toMatchObject({ invariant });
  });

  it("lets a process that restarts alone run beside one running sibling, but not by itself", () => {
    const waiting = beginAgreement({ ...shape("abc", "", false), restartsAlone: true }, "a", 2, true);
    const hearing = (phase: SiblingReport["phase"]) =>
      advance(waiting, { from: "b", report: { view: [], phase, recovers: false } });
    expect([waiting, hearing("waiting"), hearing("running")]).toMatchObject([
      { isRunning: false },
      { isRunning: false },
      { isRunning: true, recovers: true },
    ]);
  });

  it.each([false, true])("keeps a process in its view when a connection closes (stopsTogether: %s)", (together) => {
    const running = { ...beginAgreement(shape("ab", "ab", together), "a", 1, false), isRunning: true };
    expect(advance(running, { from: "b", report: null })).toEqual(running);
  });
});
