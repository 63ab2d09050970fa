/** A model of the processes of one node and their connections, and a search that visits all of its states. */
import {
  advance,
  beginAgreement,
  nodeIncarnation,
  reportOf,
  type Agreement,
  type AgreementEvent,
  type NodeShape,
  type SiblingReport,
} from "../../../../runtime/tcp/cluster/agreement.ts";

export interface Model {
  readonly node: NodeShape;
  /** The number of crashes in one run. */
  readonly crashes: number;
  /** Begins in the state that the first start reaches, which leaves the search's time to the faults. */
  readonly isAgreed?: boolean;
  /** The process that may lose its connections and regain them, once and at any moment. */
  readonly suspects?: string;
  /** Replaces {@link advance}, to plant a bug. */
  readonly step?: typeof advance;
}

interface Message {
  /** The incarnations of the sender and of the receiver. A message for another incarnation is only a handshake. */
  readonly from: number;
  readonly to: number;
  readonly report: SiblingReport | null;
}

/** The lists are indexed like {@link NodeShape.processes}. */
export interface Sibling {
  agreement: Agreement;
  incarnation: number;
  /** The incarnation at the other end of each link, or 0. */
  links: readonly number[];
  /** The messages in flight from each sibling, oldest first. */
  inboxes: readonly (readonly Message[])[];
  /** True once a report of this process may have let the node run. It survives crashes. */
  hasJoined: boolean;
  /** The highest node incarnation in which this process has run. */
  highest: number;
  hasReusedIncarnation: boolean;
  hasStartedAgain: boolean;
}

interface World {
  readonly siblings: readonly Sibling[];
  crashesLeft: number;
  maySuspect: boolean;
}

export type Invariants = { readonly [name: string]: (siblings: readonly Sibling[]) => boolean };

export interface SearchResult {
  readonly states: number;
  /** The name of an invariant, and the shortest run that violates it. */
  readonly violation?: { readonly invariant: string; readonly run: readonly string[] };
}

/** Processes that restart each other forever have no end of states. */
const MAX_STATES = 200_000;

/** Visits every reachable state breadth first, up to the first one that violates an invariant. */
export function search(model: Model, invariants: Invariants): SearchResult {
  const initial = initialWorld(model);
  // The iteration of a map includes the entries that are added meanwhile.
  const visited = new Map([[keyOf(initial), { world: initial, run: [] as readonly string[] }]]);
  for (const { world, run } of visited.values()) {
    for (const [invariant, holds] of Object.entries(invariants)) {
      if (!holds(world.siblings)) return { states: visited.size, violation: { invariant, run } };
    }
    if (visited.size > MAX_STATES) throw new Error(`The search does not end. One of its runs is: ${run.join("; ")}`);
    for (const { name, perform } of movesOf(model, world)) {
      const next = { ...world, siblings: world.siblings.map((sibling) => ({ ...sibling })) };
      perform(next);
      const key = keyOf(next);
      if (!visited.has(key)) visited.set(key, { world: next, run: [...run, name] });
    }
  }
  return { states: visited.size };
}

function keyOf(world: World): string {
  return JSON.stringify(world);
}

function initialWorld({ node, crashes, isAgreed = false, suspects }: Model): World {
  const siblings = node.processes.map((name): Sibling => ({
    agreement: beginAgreement(node, name, 0, false),
    incarnation: 0,
    links: [],
    inboxes: node.processes.map(() => []),
    hasJoined: false,
    highest: 0,
    hasReusedIncarnation: false,
    hasStartedAgain: false,
  }));
  const world = { siblings, crashesLeft: crashes, maySuspect: suspects !== undefined };
  for (const [index, sibling] of siblings.entries()) {
    if (isAgreed) runInFirstView(sibling);
    else restart(world, index);
  }
  return world;
}

function runInFirstView(sibling: Sibling): void {
  const { node, self } = sibling.agreement;
  const view = node.volatile.map(() => 1);
  const report: SiblingReport = { view, phase: "running", recovers: false };
  const reports = node.processes.map((name) => (name === self ? null : report));
  sibling.agreement = { node, self, view, reports, isRunning: true, recovers: false };
  sibling.incarnation = 1;
  sibling.links = node.processes.map((name) => (name === self ? 0 : 1));
  sibling.hasJoined = true;
  sibling.highest = nodeIncarnation(sibling.agreement);
}

interface Move {
  readonly name: string;
  readonly perform: (world: World) => void;
}

function movesOf(model: Model, { siblings, crashesLeft, maySuspect }: World): readonly Move[] {
  const moves: Move[] = [];
  for (const [index, { agreement, inboxes }] of siblings.entries()) {
    const { node, self } = agreement;
    for (const [sender, senderName] of node.processes.entries()) {
      if (at(inboxes, sender).length === 0) continue;
      moves.push({ name: `${self} hears ${senderName}`, perform: (world) => hear(model, world, index, sender) });
    }
    if (crashesLeft > 0) {
      moves.push({ name: `${self} crashes`, perform: (world) => crash(world, index) });
      moves.push({
        name: `${self} crashes, and its messages are lost`,
        perform: (world) => crashAndLose(world, index),
      });
    }
    if (maySuspect && model.suspects === self)
      moves.push({ name: `${self} reconnects`, perform: (world) => reconnect(model, world, index) });
  }
  return moves;
}

function crash(world: World, index: number): void {
  world.crashesLeft--;
  restart(world, index);
}

function crashAndLose(world: World, index: number): void {
  for (const sibling of world.siblings) sibling.inboxes = sibling.inboxes.with(index, []);
  crash(world, index);
}

function restart(world: World, index: number): void {
  const sibling = at(world.siblings, index);
  const { node, self } = sibling.agreement;
  sibling.incarnation++;
  sibling.links = node.processes.map(() => 0);
  sibling.agreement = beginAgreement(node, self, sibling.incarnation, sibling.hasJoined);
  for (const receiver of node.processes.keys()) if (receiver !== index) tell(world, index, receiver);
}

function reconnect(model: Model, world: World, index: number): void {
  world.maySuspect = false;
  const { node, reports } = at(world.siblings, index).agreement;
  for (const from of node.processes) apply(model, world, index, { from, report: null });
  for (const [sender, from] of node.processes.entries())
    apply(model, world, index, { from, report: reports[sender] ?? null });
}

function hear(model: Model, world: World, index: number, sender: number): void {
  const sibling = at(world.siblings, index);
  const inbox = at(sibling.inboxes, sender);
  const message = at(inbox, 0);
  sibling.inboxes = sibling.inboxes.with(sender, inbox.slice(1));
  const linked = at(sibling.links, sender);
  if (message.from < linked) return;

  const { incarnation } = sibling;
  const reportBefore = JSON.stringify(reportOf(sibling.agreement));
  const from = at(model.node.processes, sender);
  const isNewLink = message.from > linked;
  sibling.links = sibling.links.with(sender, message.from);
  if (isNewLink) apply(model, world, index, { from, report: null });
  if (message.to === incarnation) apply(model, world, index, { from, report: message.report });
  if (sibling.incarnation !== incarnation) return;

  const hasChanged = JSON.stringify(reportOf(sibling.agreement)) !== reportBefore;
  for (const [receiver, link] of sibling.links.entries()) {
    const needsReport = hasChanged || (isNewLink && receiver === sender);
    if (link !== 0 && needsReport) tell(world, index, receiver);
  }
}

function tell(world: World, sender: number, receiver: number): void {
  const { agreement, incarnation, links } = at(world.siblings, sender);
  const to = at(links, receiver);
  const message = { from: incarnation, to, report: to === 0 ? null : reportOf(agreement) };
  const target = at(world.siblings, receiver);
  target.inboxes = target.inboxes.with(sender, [...at(target.inboxes, sender), message]);
}

function apply({ node, step = advance }: Model, world: World, index: number, event: AgreementEvent): void {
  const sibling = at(world.siblings, index);
  const before = sibling.agreement;
  const after = step(before, event);
  if (after === "restart") {
    restart(world, index);
    return;
  }
  sibling.agreement = after;
  sibling.hasJoined ||= reportOf(after).phase !== "waiting";
  const beginsToRun = after.isRunning && !before.isRunning;
  if (!beginsToRun || !node.volatile.includes(after.self)) return;
  sibling.hasStartedAgain ||= sibling.highest > 0 && !after.recovers;
  sibling.hasReusedIncarnation ||= nodeIncarnation(after) <= sibling.highest;
  sibling.highest = nodeIncarnation(after);
}

function at<T>(list: readonly T[], index: number): T {
  const element = list[index];
  if (element === undefined) throw new RangeError(`There is no element ${String(index)}.`);
  return element;
}
