/**
 * The conflict order, defined on the logical cells of the original wherever their replicas or partitions reside.
 * Activation a precedes b if b observed or overwrote a write of a, or if a accessed a cell without observing a write of
 * b. Commuting accesses are exempt, as are changes to an iteration order that is never read.
 *
 * Each incarnation of a node has its own cells. Restart edges already order the incarnations (messageOrder.ts), and the
 * replay checks the values of durable cells. An iteration order that is read only in a later incarnation still counts
 * as read from the beginning.
 */
import type { DeployedInstance } from "../../../../runtime/index.ts";
import { INITIAL_PROMISES } from "../../../simulator/observe/stateObserver.ts";
import { entry } from "../../../collections.ts";
import type { Access, Activation, Cell, Fragment, SimulatedRun } from "../../../simulator/index.ts";
import type { ActivationGraph, ActivationAccess } from "./activationGraph.ts";
import { ignoredAt } from "../visibleRun.ts";
import { broadcastOf, isAboveRoutingKey, isPartitionedState, isRound } from "../../replication.ts";

/**
 * Adds the conflict edges, and returns the number of activations that have one.
 *
 * @param isOrderInsensitive Selects the instances whose accesses are not ordered among each other.
 */
export function addConflictOrder(
  graph: ActivationGraph,
  run: SimulatedRun,
  isOrderInsensitive: IsOrderInsensitive = () => false,
): number {
  const conflicting = new Set<number>();
  const orders = ordersRead(run);
  const broadcasts = run.activations.flatMap(({ fragments }) =>
    fragments.filter((one) => broadcastOf(run.deployment, one)),
  );
  const ofBroadcasts = new Set(broadcasts.flatMap(({ accesses }) => accesses));
  const isLocalView = (touch: ActivationAccess): boolean =>
    ofBroadcasts.has(touch.access) ||
    touch.access.mayBeLogged === true ||
    // A partition that has restarted alone recovers only its own keys.
    (touch.activation.cause.kind === "recover" && run.shards.has(touch.access.instance)) ||
    // The replay finds a promise that two instances should have shared.
    touch.access.cell.field === INITIAL_PROMISES ||
    isAboveRoutingKey(run.deployment, touch.access) ||
    (isPartitionedState(run.deployment, touch.access) && isRound(run.deployment, touch.activation));
  for (const byCell of touchesByCell(run)) {
    for (const cell of byCell.keys()) {
      if (cell.aspect !== "order" || orders.has(cell))
        addConflictsAt(touchesOf(cell, byCell), graph, conflicting, isOrderInsensitive, isLocalView);
    }
  }
  return conflicting.size;
}

export type IsOrderInsensitive = (instance: DeployedInstance) => boolean;

function addConflictsAt(
  touches: readonly ActivationAccess[] | undefined,
  graph: ActivationGraph,
  conflicting: Set<number>,
  isOrderInsensitive: IsOrderInsensitive,
  isLocalView: (touch: ActivationAccess) => boolean,
): void {
  if (touches === undefined) return;
  const add = (first: ActivationAccess, second: ActivationAccess, seen: boolean): void => {
    if (first.activation === second.activation) return;
    if (isOrderInsensitive(first.access.instance) && isOrderInsensitive(second.access.instance)) return;
    graph.order(first.activation, second.activation, { kind: "conflict", first, second, seen });
    conflicting.add(first.activation.id).add(second.activation.id);
  };
  const isIgnored = ({ activation }: ActivationAccess): boolean => ignoredAt(activation) !== undefined;
  const effective = touches.filter((touch) => !isIgnored(touch));
  if (isOneInstance(effective)) orderOnOneInstance(effective, add);
  else orderAcrossInstances(effective, add, isLocalView);
  // An ignored message takes effect before it has run, so it precedes the later writes, and follows no earlier one.
  for (const first of touches.filter(isIgnored)) {
    const { instance, sequence } = first.access;
    const later = effective.filter(({ access }) => access.instance === instance && access.sequence > sequence);
    for (const second of later.filter(({ access }) => access.kind !== "read"))
      graph.order(first.activation, second.activation, { kind: "conflict", first, second, seen: true });
  }
}

type AddEdge = (first: ActivationAccess, second: ActivationAccess, seen: boolean) => void;

/** Returns the iteration orders that are read anywhere in the run. */
function ordersRead({ activations }: SimulatedRun): ReadonlySet<Cell> {
  const orders = new Set<Cell>();
  for (const { fragments } of activations) {
    for (const { accesses } of fragments) {
      for (const { cell, kind } of accesses) if (kind === "read" && cell.aspect === "order") orders.add(cell);
    }
  }
  return orders;
}

type TouchesByCell = ReadonlyMap<Cell, readonly ActivationAccess[]>;

/**
 * Groups the accesses by incarnation and cell. If a replicated activation or a logged forward is applied after a restart,
 * it belongs to the incarnation that has logged it.
 */
function touchesByCell({ activations, deployment }: SimulatedRun): Iterable<TouchesByCell> {
  const incarnations = new Map<number, Map<Cell, ActivationAccess[]>>();
  for (const activation of activations) {
    const isReplicated = isRound(deployment, activation);
    const isLogged = activation.fragments.some(({ durability }) => durability.logsForwards);
    for (const fragment of activation.fragments) {
      const { incarnation } = isReplicated || isLogged ? activation : fragment;
      const { accesses } = isReplicated ? firstRunOf(fragment, activation) : fragment;
      const byCell = entry(incarnations, incarnation, () => new Map());
      for (const access of accesses) entry(byCell, access.cell, () => []).push({ activation, access });
    }
  }
  return incarnations.values();
}

/**
 * A crash may lose a partition's record of a round, with those of the messages that it has handled since. The round is
 * then repeated, but took effect before those messages.
 */
function firstRunOf(fragment: Fragment, { redone }: Activation): Fragment {
  return (
    redone.find(({ instance, handler }) => instance === fragment.instance && handler === fragment.handler) ?? fragment
  );
}

/** Returns the accesses to a cell and the writes to its containers, in order, or undefined if all are reads. */
function touchesOf(cell: Cell, byCell: TouchesByCell): readonly ActivationAccess[] | undefined {
  const own = byCell.get(cell) ?? [];
  const touches = [...own];
  for (let container = cell.parent; container !== undefined; container = container.parent) {
    for (const touch of byCell.get(container) ?? []) if (touch.access.kind === "write") touches.push(touch);
  }
  if (touches.every(({ access }) => access.kind === "read")) return undefined;
  return touches.sort((a, b) => a.access.sequence - b.access.sequence);
}

function isOneInstance(touches: readonly ActivationAccess[]): boolean {
  return touches.every(({ access }) => access.instance === touches[0]?.access.instance);
}

function conflict(a: Access, b: Access): boolean {
  return a.kind !== b.kind || a.kind === "write";
}

/**
 * Orders accesses on a single instance, which happened in one sequence. Consecutive accesses that do not conflict form
 * a block. Each block conflicts with the next as a whole, so edges between adjacent blocks imply all others.
 */
function orderOnOneInstance(touches: readonly ActivationAccess[], add: AddEdge): void {
  let previous: ActivationAccess[] = [];
  let block: ActivationAccess[] = [];
  for (const touch of touches) {
    const [first] = block;
    if (first !== undefined && conflict(first.access, touch.access)) {
      previous = block;
      block = [];
    }
    for (const earlier of previous) add(earlier, touch, true);
    block.push(touch);
  }
}

/**
 * Orders accesses on several instances, where a write is visible only on its own instance.
 *
 * A replicated activation sees only the local keys of partitioned state. It therefore gets no edge for missing a write
 * on another partition: another of its fragments ran there, or would have run but for a crash.
 *
 * @param isLocalView Tests whether an access is by a replicated activation to partitioned state, is to a container
 *   that each partition has a copy of, or may only be logged.
 */
function orderAcrossInstances(
  touches: readonly ActivationAccess[],
  add: AddEdge,
  isLocalView: (touch: ActivationAccess) => boolean,
): void {
  for (const current of touches) {
    for (const [, writes] of conflictingWrites(current, touches)) {
      const here = writes.filter(({ access }) => access.instance === current.access.instance);
      const before = here.find(({ access }) => access.sequence < current.access.sequence);
      const after = here.find(({ access }) => access.sequence > current.access.sequence);
      if (before !== undefined) add(before, current, true);
      if (after !== undefined) add(current, after, true);
      const elsewhere = writes.find((write) => !areBothInsertions(current.access, write.access));
      if (here.length > 0 || elsewhere === undefined || isLocalView(current) || isLocalView(elsewhere)) continue;
      add(current, elsewhere, false);
    }
  }
}

/** Tests for insertions on different instances, whose relative order no activation can have read. */
function areBothInsertions(a: Access, b: Access): boolean {
  return a.kind !== "read" && a.cell.aspect === "order" && b.cell.aspect === "order";
}

/** Returns the writes of other activations that conflict with an access, by activation. */
function conflictingWrites(
  current: ActivationAccess,
  touches: readonly ActivationAccess[],
): ReadonlyMap<number, readonly ActivationAccess[]> {
  const writes = touches.filter(
    ({ activation, access }) =>
      access.kind !== "read" && activation !== current.activation && conflict(current.access, access),
  );
  return Map.groupBy(writes, ({ activation }) => activation.id);
}
