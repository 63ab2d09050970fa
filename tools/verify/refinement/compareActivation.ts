/** Compares an activation of the rewritten system with its replay in the original. */
import { coordinationKind, type DeployedInstance, type Deployment } from "../../../runtime/index.ts";
import { total } from "../../collections.ts";
import { enclosing, changesOf, type Access, type Activation, type Cell, type Step } from "../../simulator/index.ts";
import { withoutOrder, type UnspecifiedOrders } from "./unspecifiedOrders.ts";
import {
  broadcastOf,
  isAboveRoutingKey,
  isLoan,
  isPerEntry,
  isReplicatedCell,
  isShare,
  isPartition,
  replicationOf,
} from "../replication.ts";
import { type SealedMessages, type Sent, asSent } from "./sealedMessages.ts";
import { mayHaveLostSends } from "./visibleRun.ts";

export type Difference =
  /** Only one system threw. `at` is the failing instance if it was the rewritten system. */
  | { readonly kind: "crash"; readonly at: DeployedInstance | undefined; readonly error: unknown }
  /** The original sent messages that the rewritten system never sent, and nothing else differs. */
  | { readonly kind: "missing"; readonly messages: readonly string[] }
  | { readonly kind: "messages"; readonly missing: readonly string[]; readonly extra: readonly string[] }
  | {
      readonly kind: "read";
      readonly cell: string;
      readonly rewritten: string;
      readonly original: string;
      /** The values are those that the activation has left. */
      readonly isFinal?: true;
    };

/**
 * Returns the first difference in failures, messages or reads.
 *
 * @param deployment The rewritten system.
 * @param sealed Records which message of the original corresponds to each sealed message.
 * @param unspecified The iteration orders that may differ.
 */
export function compareActivation(
  deployment: Deployment,
  activation: Activation,
  original: Step,
  sealed: SealedMessages,
  unspecified: UnspecifiedOrders,
): Difference | undefined {
  const failed = activation.fragments.find(({ failure }) => failure !== undefined);
  // The fragment that would have thrown may be the one that was lost.
  const mayHaveLostFailure = failed === undefined && activation.lostForwards > 0;
  const failsAlone = (failed === undefined) !== (original.failure === undefined);
  if (failsAlone && !mayHaveLostFailure && !continuesLoop(deployment, activation, original)) {
    return { kind: "crash", at: failed?.instance, error: (failed?.failure ?? original.failure)?.error };
  }
  const difference = compareMessages(activation, original, sealed);
  const isExplained = difference?.kind === "missing" && mayHaveLostSends(activation);
  const accesses = original.accesses.filter(({ mayBeLogged }) => mayBeLogged !== true);
  return (
    (isExplained ? undefined : difference) ??
    compareReads(deployment, activation, { ...original, accesses }, (cell) => unspecified.has(activation, cell))
  );
}

/**
 * After `await Promise.all(iterations)`, the original reports only the first rejection as unhandled, and each partition
 * its own first. No other node can tell.
 */
function continuesLoop(deployment: Deployment, { node }: Activation, { accesses }: Step): boolean {
  return accesses.some(
    ({ continuationOf: handler }) => handler !== undefined && isPerEntry(deployment, { node, handler }),
  );
}

function compareMessages(activation: Activation, original: Step, sealed: SealedMessages): Difference | undefined {
  const rewritten = activation.fragments.flatMap(({ sent }) => sent);
  const expected = original.sent.map(asSent);
  if (areIdentical(rewritten, expected)) return undefined;
  const print = (message: Sent): string =>
    `${message.to.role}/${message.to.id}.${message.handler}(${sealed.print(activation, message)})` +
    (message.ask === undefined ? "" : ` for request ${message.ask.id}`);
  const extra = rewritten.map((message) => ({ message, text: print(message) }));
  const missing: string[] = [];
  for (const message of expected) {
    const text = print(message);
    const index = extra.findIndex((sent) => sent.text === text);
    const [same] = index < 0 ? [] : extra.splice(index, 1);
    if (same === undefined) missing.push(text);
    else sealed.match(same.message, message.payload);
  }
  if (extra.length === 0) return missing.length === 0 ? undefined : { kind: "missing", messages: missing };
  return { kind: "messages", missing, extra: extra.map(({ text }) => text) };
}

/** Handles the common case without decoding payloads. */
function areIdentical(a: readonly Sent[], b: readonly Sent[]): boolean {
  return (
    a.length === b.length &&
    a.every((sent, index) => {
      const other = b[index];
      return (
        other !== undefined &&
        sent.handler === other.handler &&
        sent.ask?.id === other.ask?.id &&
        sent.to.id === other.to.id &&
        sent.to.role === other.to.role &&
        Buffer.compare(sent.payload, other.payload) === 0
      );
    })
  );
}

/**
 * Compares the cells that both systems read. It compares the value before the activation's own first write and, if the
 * activation has a single fragment and so cannot have interleaved with others, the last value read. A cell that only
 * one system read is irrelevant, because both sent the same messages.
 */
function compareReads(
  deployment: Deployment,
  activation: Activation,
  original: Step,
  isUnspecified: IsUnspecified,
): Difference | undefined {
  const { cause, fragments } = activation;
  if (isLoan(deployment, activation)) return compareLent(deployment, activation, original);
  if (replicationOf(deployment, activation) !== undefined)
    return comparePartitionReads(deployment, activation, original, isUnspecified);
  const isPartitionedRecovery =
    cause.kind === "recover" &&
    fragments.some(({ instance, handler }) => handler === activation.handler && isPartition(deployment, instance));
  if (isPartitionedRecovery) return comparePartitionReads(deployment, activation, original, isUnspecified);
  const accesses = fragments
    // A broadcast sees the size and the order of one partition's entries.
    .flatMap((fragment) =>
      broadcastOf(deployment, fragment)
        ? fragment.accesses.filter(({ cell }) => cell.aspect === "value")
        : fragment.accesses,
    )
    .filter((access) => access.kind !== "read" || !isAboveRoutingKey(deployment, access));
  // A membrane learns the aliases of a container as handlers use them, so after a restart it reports a write under
  // fewer paths.
  const changed = new Set(changesOf(original.accesses).map(({ cell }) => cell.name));
  const firstChange = fragments.length > 1 ? -1 : accesses.findIndex(({ kind }) => kind !== "read");
  const isComparable = ({ cell, kind }: Access, at: number): boolean =>
    firstChange < 0 || at < firstChange || kind !== "read" || !changed.has(cell.name);
  const difference = firstDifference(
    readsBeforeChanges(accesses.filter(isComparable)),
    readsBeforeChanges(original.accesses),
    isUnspecified,
  );
  if (difference !== undefined || fragments.length > 1) return difference;
  return lastReadDifference(accesses, original.accesses, isUnspecified);
}

/** Compares the values that the partitions have lent with those that the original reads before its first write. */
function compareLent(deployment: Deployment, { fragments }: Activation, { accesses }: Step): Difference | undefined {
  const lent = fragments
    .filter(({ handler }) => coordinationKind(handler) !== "commit")
    .flatMap((fragment) => fragment.accesses)
    // Every partition looks for each key, and all but its owner find nothing.
    .filter(({ value }) => value !== "undefined" && value !== "false")
    .filter((one) => one.cell.aspect === "value" && !isAboveRoutingKey(deployment, one));
  const firstWrite = accesses.findIndex(({ kind }) => kind !== "read");
  const expected = readsBeforeChanges(firstWrite < 0 ? accesses : accesses.slice(0, firstWrite));
  return firstDifference(readsBeforeChanges(lent), expected, () => false);
}

/**
 * Compares the reads of a handler that ran on every partition. Each partition must read the same values from replicated
 * state as the original, and sees only its own keys of other collections. The number of reads of a replica depends on
 * how many entries the partition has, so those reads are compared by version.
 */
function comparePartitionReads(
  deployment: Deployment,
  { fragments }: Activation,
  original: Step,
  isUnspecified: IsUnspecified,
): Difference | undefined {
  for (const { instance, accesses, incarnation } of fragments) {
    const isReplica = ({ cell }: Access): boolean => isReplicatedCell(deployment, instance, cell);
    const own = accesses.filter(
      (access) => access.cell.aspect === "value" && !isReplica(access) && !isShare(deployment, access),
    );
    const difference =
      firstVersionDifference(accesses.filter(isReplica), original.accesses.filter(isReplica), isUnspecified) ??
      firstDifference(readsBeforeChanges(own), readsBeforeChanges(original.accesses), isUnspecified) ??
      lastReadDifference(own, original.accesses, isUnspecified) ??
      // After a restart, a partition also discards what a repeated round has put into volatile state.
      (incarnation === 0 ? extraWrite(deployment, own, original.accesses) : undefined);
    if (difference !== undefined) return difference;
  }
  return undefined;
}

/**
 * Finds a cell that a partition has changed, and that the original has only read. A sweep of at most 100 entries would
 * otherwise pass, unless a client happened to ask for the 101st before the next sweep.
 */
function extraWrite(
  deployment: Deployment,
  own: readonly Access[],
  original: readonly Access[],
): Difference | undefined {
  const written = own.filter((access) => access.kind === "write" && !isAboveRoutingKey(deployment, access));
  if (written.length === 0) return undefined;
  const changed = new Set(changesOf(original).map(({ cell }) => cell.name));
  const extra = written
    .filter(({ cell }) => !isWithin(cell, changed))
    .map(({ cell, value }) => [cell.name, value] as const);
  const difference = firstDifference(new Map(extra), readsBeforeChanges(original), () => true);
  return difference?.kind === "read" ? { ...difference, isFinal: true } : undefined;
}

/** Compares the reads that follow the same number of the activation's own writes. */
function firstVersionDifference(
  rewritten: readonly Access[],
  original: readonly Access[],
  isUnspecified: IsUnspecified,
): Difference | undefined {
  const expected = readsByVersion(original);
  for (const [i, reads] of readsByVersion(rewritten).entries()) {
    const difference = firstDifference(reads, expected[i] ?? new Map(), isUnspecified);
    if (difference !== undefined) return difference;
  }
  return undefined;
}

/** Groups reads by version: version n of a cell is its value after the activation has changed it n times. */
function readsByVersion(accesses: readonly Access[]): readonly Observed[] {
  const versions: Map<string, string>[] = [];
  const changes = new Map<string, number>();
  for (const { cell, kind, value } of accesses) {
    const changesSoFar = changesAround(cell, changes);
    if (kind !== "read") changes.set(cell.name, (changes.get(cell.name) ?? 0) + 1);
    else (versions[changesSoFar] ??= new Map()).set(cell.name, value);
  }
  return Array.from(versions, (version: Observed | undefined) => version ?? new Map());
}

/** Counts the activation's writes to a cell and to its containers. */
function changesAround(cell: Cell, changes: ReadonlyMap<string, number>): number {
  return total(enclosing(cell), ({ name }) => changes.get(name) ?? 0);
}

type Observed = ReadonlyMap<string, string>;
type IsUnspecified = (cell: string) => boolean;

function firstDifference(
  rewritten: Observed,
  original: Observed,
  isUnspecified: IsUnspecified,
): Difference | undefined {
  for (const [cell, value] of original) {
    const observed = rewritten.get(cell);
    if (observed === undefined || observed === value) continue;
    if (isUnspecified(cell) && withoutOrder(observed) === withoutOrder(value)) continue;
    return { kind: "read", cell, rewritten: observed, original: value };
  }
  return undefined;
}

function readsBeforeChanges(accesses: readonly Access[]): Observed {
  const observed = new Map<string, string>();
  const changed = new Set<string>();
  for (const { cell, kind, value } of accesses) {
    if (kind !== "read") changed.add(cell.name);
    else if (!observed.has(cell.name) && !isWithin(cell, changed)) observed.set(cell.name, value);
  }
  return observed;
}

/**
 * Compares the last reads of a cell if equally many changes follow them. A forward may carry an operand that the
 * original never evaluates, as in an empty loop, so that one system's last read precedes a write and the other's
 * follows it.
 */
function lastReadDifference(
  rewritten: readonly Access[],
  original: readonly Access[],
  isUnspecified: IsUnspecified,
): Difference | undefined {
  const [observed, expected] = [lastReads(rewritten), lastReads(original)];
  const comparable = [...expected].filter(([cell, { later }]) => observed.get(cell)?.later === later);
  const valuesOf = (reads: Iterable<readonly [string, LastRead]>): Observed =>
    new Map([...reads].map(([cell, { value }]) => [cell, value]));
  return firstDifference(valuesOf(observed), valuesOf(comparable), isUnspecified);
}

interface LastRead {
  readonly value: string;
  /** The number of the activation's changes to the cell after the read. */
  readonly later: number;
}

function lastReads(accesses: readonly Access[]): ReadonlyMap<string, LastRead> {
  const reads = new Map<string, LastRead>();
  const changes = new Map<string, number>();
  for (const { cell, kind, value } of accesses.toReversed()) {
    if (kind !== "read") changes.set(cell.name, (changes.get(cell.name) ?? 0) + 1);
    else if (!reads.has(cell.name)) reads.set(cell.name, { value, later: changesAround(cell, changes) });
  }
  return new Map([...reads].reverse());
}

/** Tests whether the activation has written this cell or one of its containers. */
function isWithin(cell: Cell, changed: ReadonlySet<string>): boolean {
  return enclosing(cell).some(({ name }) => changed.has(name));
}
