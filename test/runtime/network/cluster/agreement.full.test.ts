/** Model-checks the restart agreement with Riven's own explorer. Each node of the model is one sibling process. */
import { Durable, Every, Fifo, On, OnRecover, OnStart, peers, Role, self, type Ref, type Snapshot } from "riven";
import { instances, system } from "riven/runtime";
import { modelCheck, type ModelCheckOptions } from "riven/testing";
import {
  advance,
  beginAgreement,
  nodeIncarnation,
  reportOf,
  type Agreement,
  type AgreementEvent,
  type NodeShape,
  type Report,
} from "../../../../runtime/network/cluster/agreement.ts";
import { byTier, longOnly } from "../../../support/tier.ts";

interface Model {
  readonly node: NodeShape;
  /** Begins in the state that the first start reaches, which leaves the search's budget to the faults. */
  readonly isAgreed?: boolean;
  /** The process that may lose its connections and regain them, at any moment. */
  readonly suspects?: string;
  readonly step?: typeof advance;
}

const copy = <T>(value: T): T => JSON.parse(JSON.stringify(value)) as T;
let model: Model;

@Role()
class Sibling {
  private readonly self = self();
  private readonly siblings = peers(() => Sibling);
  @Durable() incarnation = 0;
  /** The highest node incarnation in which this process has run. Only the invariants read it. */
  @Durable() highest = 0;
  /** True once a report of this process may have let the node run. */
  @Durable() hasJoined = false;
  state: Agreement | null = null;
  /** The incarnation at the other end of each link, or 0. */
  links: number[] = [];
  reusedIncarnation = false;
  startedAgain = false;

  @OnStart() boot(): void {
    if (model.isAgreed !== true) {
      this.begin();
      return;
    }
    const { node } = model;
    const view = node.volatile.map(() => 1);
    const reports = node.processes.map((name) =>
      name === this.self.id ? null : ({ view, phase: "running", recovers: false } as const),
    );
    [this.incarnation, this.highest, this.links] = [1, view.length, node.processes.map(() => 1)];
    this.hasJoined = true;
    this.state = copy({ node, self: this.self.id, view, reports, isRunning: true, recovers: false });
  }

  @OnRecover() begin(): void {
    this.incarnation++;
    this.links = model.node.processes.map(() => 0);
    this.state = copy(beginAgreement(model.node, this.self.id, this.incarnation, this.hasJoined));
    for (const sibling of this.siblings.others) this.tell(sibling);
  }

  /** A message for another incarnation of this process is only a handshake. */
  @Fifo() @On() hear(m: { from: number; to: number; report: Report }, from: Ref<Sibling>): void {
    const index = model.node.processes.indexOf(from.id);
    const [known = 0, before, { incarnation }] = [this.links[index], JSON.stringify(this.report), this];
    if (m.from < known) return;
    this.links[index] = m.from;
    if (m.from > known) this.apply({ from: from.id, report: null });
    if (m.to === incarnation) this.apply({ from: from.id, report: m.report });
    if (this.incarnation !== incarnation) return;
    const isChanged = JSON.stringify(this.report) !== before;
    for (const sibling of this.siblings.others) {
      const isLinked = this.links[model.node.processes.indexOf(sibling.id)] !== 0;
      if (isLinked && (isChanged || (sibling.id === from.id && m.from > known))) this.tell(sibling);
    }
  }

  @Every(3000) suspect(): void {
    if (model.suspects !== this.self.id) return;
    const { node, reports } = copy(this.state as Agreement);
    for (const from of node.processes) this.apply({ from, report: null });
    for (const [index, from] of node.processes.entries()) this.apply({ from, report: reports[index] ?? null });
  }

  get report(): Report {
    return copy(reportOf(this.state as Agreement));
  }

  private tell(sibling: Ref<Sibling>): void {
    const to = this.links[model.node.processes.indexOf(sibling.id)] ?? 0;
    // Only the report on an established link counts, so a handshake carries a constant.
    sibling.hear({
      from: this.incarnation,
      to,
      report: to === 0 ? { view: [], phase: "waiting", recovers: false } : this.report,
    });
  }

  private apply(event: AgreementEvent): void {
    const before = copy(this.state as Agreement);
    const after = (model.step ?? advance)(before, event);
    if (after === "restart") {
      this.begin();
      return;
    }
    this.state = copy(after);
    this.hasJoined ||= reportOf(after).phase !== "waiting";
    if (!after.isRunning || before.isRunning || !model.node.volatile.includes(this.self.id)) return;
    this.startedAgain ||= this.highest > 0 && !after.recovers;
    this.reusedIncarnation ||= nodeIncarnation(after) <= this.highest;
    this.highest = nodeIncarnation(after);
  }
}

const statesOf = (nodes: Snapshot): readonly Agreement[] =>
  nodes.all(Sibling).flatMap(({ state }) => copy(state) ?? []);

const INVARIANTS = [
  {
    name: "no two processes run in different views",
    always: (nodes: Snapshot) =>
      new Set(statesOf(nodes).flatMap(({ isRunning, view }) => (isRunning ? [view.join()] : []))).size <= 1,
  },
  {
    name: "all running processes start, or all recover",
    always: (nodes: Snapshot) =>
      new Set(statesOf(nodes).flatMap(({ isRunning, recovers }) => (isRunning ? [recovers] : []))).size <= 1,
  },
  {
    name: "no volatile process starts after it has run",
    always: (nodes: Snapshot) => nodes.all(Sibling).every(({ startedAgain }) => !startedAgain),
  },
  {
    name: "a volatile process runs in ever higher node incarnations",
    always: (nodes: Snapshot) => nodes.all(Sibling).every(({ reusedIncarnation }) => !reusedIncarnation),
  },
  {
    name: "once every process has every current report, all of them run in the current view",
    always: (nodes: Snapshot) => {
      const [all, states] = [nodes.all(Sibling), statesOf(nodes)];
      const knows = (one: number, other: number): boolean =>
        all[one]?.links[other] === all[other]?.incarnation &&
        JSON.stringify(states[one]?.reports[other]) === JSON.stringify(reportOf(states[other] as Agreement));
      if (states.length < all.length || !states.every((_, a) => states.every((__, b) => a === b || knows(a, b))))
        return true;
      const current = model.node.volatile.map((name) => all.find(({ id }) => id === name)?.incarnation).join();
      return states.every(({ isRunning, view }) => isRunning && view.join() === current);
    },
  },
];

function check(checked: Model, options: ModelCheckOptions) {
  model = checked;
  const siblings = system({
    name: "siblings",
    roles: [instances(Sibling, checked.node.processes)],
    clients: [],
    invariants: INVARIANTS,
  });
  const firings = checked.suspects === undefined ? 0 : 1;
  return modelCheck(siblings, { history: "omitted", firings, bound: { states: 3_000_000 }, ...options });
}

const shape = (processes: string, volatile: string, stopsTogether: boolean): NodeShape => ({
  processes: processes.split(""),
  volatile: volatile.split(""),
  stopsTogether,
});

describe("the restart agreement", () => {
  it.each<readonly [string, Model, number]>([
    [
      "two volatile processes, from their first start",
      { node: shape("ab", "ab", false) },
      byTier({ standard: 1, long: 2 }),
    ],
    ["a volatile and a stateless process", { node: shape("ab", "a", false) }, byTier({ standard: 2, long: 3 })],
    [
      "two processes that stop together",
      { node: shape("ab", "a", true), suspects: "b" },
      byTier({ standard: 1, long: 2 }),
    ],
    ...longOnly<readonly [string, Model, number]>([
      "three processes of which one is volatile",
      { node: shape("abc", "a", false), isAgreed: true },
      1,
    ]),
  ])("holds in every state of %s", (_, checked, crashes) => {
    const { verdict, violation, distinct } = check(checked, { faults: { crashes } });
    expect(violation).toBeUndefined();
    expect(verdict).toBe("exhausted");
    expect(distinct).toBeGreaterThan(100);
  });

  it.each<readonly [string, typeof advance]>([
    [
      "keeps running after a sibling has lost its state",
      (state, event) => {
        const after = advance({ ...state, isRunning: false }, event) as Agreement;
        return state.isRunning ? { ...state, reports: after.reports } : after;
      },
    ],
    [
      "runs without waiting for its siblings",
      (state, event) =>
        ((after) => (after === "restart" ? after : { ...after, isRunning: true }))(advance(state, event)),
    ],
    [
      "decides by its own log whether the node recovers",
      (state, event) =>
        ((after) => (after === "restart" ? after : { ...after, recovers: state.recovers }))(advance(state, event)),
    ],
  ])("is violated by a process that %s", (_, step) => {
    expect(check({ node: shape("ab", "ab", false), step }, { faults: { crashes: 1 } }).verdict).toBe("violated");
  });

  it("lets a process that restarts alone run beside one running sibling, but not by itself", () => {
    const waiting = beginAgreement({ ...shape("abc", "", false), restartsAlone: true }, "a", 2, true);
    const hearing = (phase: Report["phase"]) =>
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
