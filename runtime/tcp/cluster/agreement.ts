/**
 * The restart agreement, by which the processes of one node (siblings) lose all of its volatile state or none. It is a
 * state machine without I/O, so a test can visit all of its states.
 *
 * A **view** assigns an incarnation to each volatile process, and each process incarnation runs in at most one view.
 * Two processes never run in different views: a process reports a later view only after it has stopped running, and a
 * view is used only after all processes have reported it.
 *
 * The processes also agree on whether the node starts or **recovers**. It recovers if a volatile process has a past:
 * its log comes from an incarnation that has been connected to all siblings, so that the node may have run. Each
 * process incarnation learns that about itself before it reports anything, so the answer is the same for all that run
 * in one view.
 */

export interface NodeShape {
  readonly processes: readonly string[];
  /** The processes whose crash loses state. */
  readonly volatile: readonly string[];
  /** True if the whole node is suspended while one of its processes is silent, so that another can take over. */
  readonly stopsTogether: boolean;
  /** True if the plan lets each process lose its state separately. None then counts as volatile. */
  readonly restartsAlone?: boolean;
}

/** The faults that a running process observes. They suspend processes, and never end a view. */
export interface Trouble {
  /** Its own disk makes no progress. */
  readonly isStalled?: true;
  /** A silent sibling for which the whole node must wait. */
  readonly misses?: string;
}

/** What a process tells its siblings on connecting and after every change. */
export interface SiblingReport extends Trouble {
  /**
   * The latest known incarnation of each volatile process, in the order of {@link NodeShape.volatile}; 0 if unknown.
   */
  readonly view: readonly number[];
  /** `connected` means that the process has a report from every sibling. */
  readonly phase: "waiting" | "connected" | "running";
  /** See {@link Agreement.recovers}. */
  readonly recovers: boolean;
}

/** The state of one process incarnation. */
export interface Agreement {
  readonly node: NodeShape;
  readonly self: string;
  readonly view: readonly number[];
  /** The latest report of each connected sibling, in the order of {@link NodeShape.processes}. */
  readonly reports: readonly (SiblingReport | null)[];
  readonly isRunning: boolean;
  /**
   * True if the node runs its recovery handlers in this view. Until the process runs, it speaks only of its own past.
   */
  readonly recovers: boolean;
}

export interface AgreementEvent {
  readonly from: string;
  /** Null when the connection has closed. */
  readonly report: SiblingReport | null;
}

/** Returns the state of a process that has just recovered from its log. */
export function beginAgreement(node: NodeShape, self: string, incarnation: number, hasPast: boolean): Agreement {
  const view = node.volatile.map((name) => (name === self ? incarnation : 0));
  // Any other process may restart within a view, and would then give another answer.
  const recovers = hasPast && (node.restartsAlone === true || node.volatile.includes(self));
  return runIfAgreed({ node, self, view, reports: node.processes.map(() => null), isRunning: false, recovers });
}

/** Returns the next state, or `restart` if the process must discard its hosts and begin its next incarnation. */
export function advance(state: Agreement, { from, report }: AgreementEvent): Agreement | "restart" {
  const { node, self, isRunning } = state;
  const view = state.view.map((known, index) =>
    node.volatile[index] === self ? known : Math.max(known, report?.view[index] ?? 0),
  );
  if (isRunning && !isSameView(view, state.view)) return "restart";
  const reports = state.reports.map((known, index) => (node.processes[index] === from ? report : known));
  return runIfAgreed({ ...state, view, reports });
}

export function reportOf(state: Agreement): SiblingReport {
  const { view, isRunning, recovers } = state;
  if (isRunning) return { view, phase: "running", recovers };
  const isConnected = siblingsOf(state).every(({ report }) => report !== null);
  return { view, phase: isConnected ? "connected" : "waiting", recovers };
}

/** Tests whether a running process may exchange messages with a sibling. */
export function runsWith(state: Agreement, sibling: string): boolean {
  const report = state.reports[state.node.processes.indexOf(sibling)];
  return state.isRunning && report?.phase === "running" && isSameView(report.view, state.view);
}

/** Returns the node incarnation, which increases with every view that the siblings agree on. */
export function nodeIncarnation({ view }: Agreement): number {
  return view.reduce((sum, incarnation) => sum + incarnation, 0);
}

/** Lists the siblings that keep a waiting process from running. */
export function awaitedSiblings(state: Agreement): readonly string[] {
  const siblings = siblingsOf(state);
  const absent = siblings.filter(({ report }) => report === null);
  return (absent.length > 0 ? absent : siblings.filter(({ report }) => !agrees(state, report))).map(({ name }) => name);
}

function runIfAgreed(state: Agreement): Agreement {
  const { node, isRunning } = state;
  if (isRunning) return state;
  const siblings = siblingsOf(state);
  // A volatile sibling that runs in this view proves that all have reported it, and that no later view is in use.
  // Where all restart alone, any running sibling proves that this process has the build and arguments of all that run.
  const { restartsAlone = false, volatile } = node;
  const isProven = siblings.some(({ name, report }) => {
    const canProve = restartsAlone || volatile.includes(name);
    return canProve && report?.phase === "running" && agrees(state, report);
  });
  const isStateless = volatile.length === 0 && !restartsAlone;
  const mayRunAlone = !node.stopsTogether && (isStateless || isProven);
  const agreeing = siblings.filter(({ report }) => agrees(state, report));
  if (!mayRunAlone && agreeing.length < siblings.length) return state;
  const recovers = state.recovers || agreeing.some(({ report }) => report?.recovers === true);
  return { ...state, isRunning: true, recovers };
}

/** Requiring every pair of siblings to be connected keeps a node from running for three seconds at a time. */
function agrees({ view }: Agreement, report: SiblingReport | null): boolean {
  return report !== null && report.phase !== "waiting" && isSameView(report.view, view);
}

function siblingsOf({ node, self, reports }: Agreement): readonly { name: string; report: SiblingReport | null }[] {
  return node.processes.flatMap((name, index) => (name === self ? [] : [{ name, report: reports[index] ?? null }]));
}

function isSameView(view: readonly number[], other: readonly number[]): boolean {
  return view.every((incarnation, index) => incarnation === other[index]);
}
