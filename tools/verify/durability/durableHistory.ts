/**
 * Checks the durability of a run against the durable reads and writes of the replayed original. The rewritten system
 * may omit a write, or log it on another component or too late.
 *
 * 1. No component releases a message of an activation until the rewritten system has on stable storage everything that
 *    the activation writes durably in the original, and every durable write that it read. The same applies to the log
 *    records of activations whose volatile writes it read, directly or transitively, because a crash that loses such a
 *    record must also lose its consequences. An early release is a violation even if no crash follows, because the run
 *    could have continued with one.
 *    A replicated activation, which runs on every partition, is durable once the coordinator has logged its decision,
 * because the coordinator retransmits it after a crash. Each partition is then responsible only for its own reads: if
 * another partition read state and lost it, that state was never observed and is read again. For the same reason,
 * dependencies do not propagate through the reads of a replicated activation.
 *    Likewise, an activation whose forwards are logged is durable once its sender's record is. A run in which one of them
 * is then lost or applied twice differs in its reads, or in its state at quiescence.
 *    What only a forwarded fragment read binds its instance instead of its activation: nothing that runs there from then on may
 *    release a message before that is stable. A crash then leaves no more than if the forward and the writer's input had been
 *    lost. A start or recovery handler has no input, so its record binds the whole activation.
 * 2. A crash preserves all durable writes of an activation or none. The original has one write-ahead log, of which a
 *    crash preserves a prefix. Activations whose records were lost must therefore follow those whose records survived.
 *    If this order contradicts the other edges, the run has a cycle.
 * 3. The journals are equal at the end. Every activation appended the same records as in the original, unless a crash
 *    interrupted it before it logged anything. In that case the same crash loses the original's record.
 */
import { decodePayload, type DeployedNode, type Deployment, printPayload } from "../../../runtime/index.ts";
import { CONTINUATIONS, INITIAL_PROMISES } from "../../simulator/observe/stateObserver.ts";
import { entry } from "../../collections.ts";
import {
  changesOf,
  type Activation,
  type Cell,
  type Fragment,
  type SimulatedRun,
  type Step,
} from "../../simulator/index.ts";
import { KnownValues } from "../knownValues.ts";
import {
  isAboveRoutingKey,
  isCoordinator,
  isLoan,
  isPerEntry,
  isUnloggedLoan,
  ownFragments,
  isRound,
} from "../replication.ts";

/** The durable writes of one activation in the original. */
interface DurableWrites {
  readonly fields: ReadonlySet<string>;
  readonly journals: boolean;
}

/** The effect of a crash on an activation's log records. `open` means that another activation logged its writes. */
type Fate = "survived" | "lost" | "torn" | "open";

export class DurableHistory {
  readonly #original: Deployment;
  readonly #rewritten: Deployment;
  readonly #activations: readonly Activation[];
  readonly #isStrict: boolean;
  readonly #written = new Map<Activation, DurableWrites>();
  /** The last writer of each durable cell, in the node's current incarnation. */
  readonly #writers = new Map<DeployedNode, Map<string, Activation>>();
  /** The activations whose log records each cell depends on, in the node's current incarnation. */
  readonly #dependencies = new Map<DeployedNode, Map<string, ReadonlySet<Activation>>>();
  /** The known cell values, in the node's current incarnation. */
  readonly #known = new Map<DeployedNode, KnownValues>();
  /** The cells that each stand for all continuations of one loop over entries, whatever their keys. */
  readonly #loops = new Set<Cell>();

  /**
   * @param isStrict True if each activation must log exactly the writes that it logs in the original. Otherwise another
   *   activation may log some of them, and only the fragments' own log positions determine what their messages must
   *   wait for.
   */
  constructor(original: Deployment, { deployment, activations }: SimulatedRun, isStrict: boolean) {
    this.#original = original;
    this.#rewritten = deployment;
    this.#activations = activations;
    this.#isStrict = isStrict;
  }

  /** Records a replayed activation. Returns a violation as a clause that continues the activation's description. */
  add(activation: Activation, replayed: Step): string | undefined {
    if (isUnloggedLoan(this.#rewritten, activation) && replayed.wroteRecord) {
      // The original has logged writes that cancel out, as in `delete(k)` and `set(k, v)`, so nothing waits for them. If
      // they do not cancel, the states differ.
      return this.add(activation, { ...replayed, accesses: [], wroteRecord: false });
    }
    const step = this.#withoutLocalContainers(activation, replayed);
    const durable = this.#durableFields(activation);
    const changed = step.wroteRecord ? changesOf(step.accesses).filter(({ cell }) => durable.has(cell.field)) : [];
    const written: DurableWrites = {
      fields: new Set(changed.map(({ cell }) => cell.field)),
      journals: step.appended.length > 0,
    };
    if (step.wroteRecord) this.#written.set(activation, written);
    const problem = this.#isStrict
      ? ((hasAllEntries(activation) ? compareJournals([activation], step.appended) : undefined) ??
        this.#findEarlyRelease(activation, written) ??
        (!isRound(this.#rewritten, activation)
          ? (this.#findUnstableRead(activation, step, durable) ??
            this.#findUnstableDependency(activation, step) ??
            this.#findReleaseAfterRead(activation, step))
          : findEarlyFragmentRelease(activation)))
      : (this.#findEarlyRelease(activation, ownWrites(activation, written)) ?? findEarlyFragmentRelease(activation));
    const writers = this.#writersOf(activation.node);
    // A reader need not wait for a write that repeats the value.
    const differing = this.#knownOf(activation.node).changed(step.accesses);
    for (const { cell } of changed) if (differing.has(cell.name)) writers.set(cell.name, activation);
    if (this.#isStrict) this.#propagateDependencies(activation, step, differing);
    return problem;
  }

  /**
   * Records a crash. Returns how many of the original's log records survive, or a violation.
   *
   * @param writers The activation that wrote each record of the original's log, in order.
   */
  crash(
    node: DeployedNode,
    writers: readonly (Activation | undefined)[],
  ): number | { readonly activation: Activation; readonly reason: string } {
    this.#writersOf(node).clear();
    this.#dependencies.delete(node);
    let surviving = 0;
    let lost: Activation | undefined;
    for (const [index, activation] of writers.entries()) {
      const fate = activation === undefined ? "survived" : this.#fateOf(activation);
      if (activation !== undefined && fate === "torn")
        return { activation, reason: "and only some of its durable writes survived a crash" };
      if (fate === "open") continue;
      if (fate === "lost") lost ??= activation;
      else if (lost === undefined) surviving = index + 1;
      else
        return {
          activation: lost,
          reason: "and a crash lost its durable write, although a write that the original logs later survived",
        };
    }
    this.#knownOf(node).retain(surviving === writers.length ? this.#durableFields({ node }) : new Set());
    return surviving;
  }

  #fateOf(activation: Activation): Fate {
    // A loan whose decision was lost is not replayed. The partitions store only the net change of any other, and
    // the original's record makes no difference if there is none.
    if (isLoan(this.#rewritten, activation)) return isUnloggedLoan(this.#rewritten, activation) ? "open" : "survived";
    const ran = ownFragments(this.#rewritten, [...activation.fragments, ...activation.undone]);
    const fragments = ran.filter(({ durability }) => durability.wroteRecord);
    const surviving = fragments.filter(({ durability }) => !durability.lost);
    if (fragments.length === 0 && !this.#isStrict) return "open";
    if (surviving.length === 0) return "lost";
    if (!this.#isStrict) return surviving.length === fragments.length ? "survived" : "torn";
    const written = this.#written.get(activation);
    const isWhole = surviving.length === fragments.length && written !== undefined && this.#covers(surviving, written);
    return isWhole ? "survived" : "torn";
  }

  #findEarlyRelease(activation: Activation, written: DurableWrites): string | undefined {
    const first = firstRelease(activation);
    if (first === undefined || this.#wasDecidedBy(activation, first)) return undefined;
    const stable = stableBy(activation, first);
    const missing = [...written.fields].find((field) => !stable.some((fragment) => wrote(fragment, field)));
    if (missing !== undefined) return `and released a message before its write to ${missing} was on stable storage`;
    if (written.journals && !stable.some(({ durability }) => durability.appended.length > 0))
      return "and released a message before its journal entry was on stable storage";
    return undefined;
  }

  /** Omits a keyed activation's accesses to the containers and the promises that each partition creates for itself. */
  #withoutLocalContainers(activation: Activation, step: Step): Step {
    for (const { cell } of isPerEntry(this.#rewritten, activation) ? step.accesses : [])
      if (cell.field === CONTINUATIONS) this.#loops.add(cell);
    if (isRound(this.#rewritten, activation)) return step;
    const accesses = step.accesses.filter(
      (access) =>
        access.cell.field !== INITIAL_PROMISES &&
        !this.#loops.has(access.cell) &&
        !activation.fragments.some(({ instance }) => isAboveRoutingKey(this.#rewritten, { ...access, instance })),
    );
    return { ...step, accesses };
  }

  #findUnstableRead(activation: Activation, step: Step, durable: ReadonlySet<string>): string | undefined {
    const first = firstRelease(activation);
    if (first === undefined) return undefined;
    const writers = this.#writersOf(activation.node);
    if (writers.size === 0) return undefined;
    for (const { cell } of readsOf(step)) {
      if (!durable.has(cell.field)) continue;
      const writer = innermost(cell, writers);
      if (writer === undefined || writer === activation || this.#wasDecidedBy(writer, first)) continue;
      if (bindsInstanceOnly(activation, cell, writer)) continue;
      if (!stableBy(writer, first).some((fragment) => wrote(fragment, cell.field)))
        return `and released a message before ${cell.name}, which it read, was on stable storage`;
    }
    return undefined;
  }

  /** Finds a message that was released before the log record of an activation that it depends on was stable. */
  #findUnstableDependency(activation: Activation, step: Step): string | undefined {
    const first = firstRelease(activation);
    if (first === undefined) return undefined;
    for (const { cell } of readsOf(step)) {
      for (const earlier of this.#dependenciesAt(activation.node, cell)) {
        const written = earlier === activation ? undefined : this.#written.get(earlier);
        if (written === undefined || this.#wasDecidedBy(earlier, first)) continue;
        if (bindsInstanceOnly(activation, cell, earlier)) continue;
        if (!this.#covers(stableBy(earlier, first), written))
          return `and released a message before the log record of an earlier ${earlier.handler}, whose effect it read in ${cell.name}, was on stable storage`;
      }
    }
    return undefined;
  }

  /** Finds a message that an instance released while a record was unstable that a forwarded fragment had read there. */
  #findReleaseAfterRead(activation: Activation, step: Step): string | undefined {
    const forwarded = forwardedFragments(activation);
    if (forwarded.length === 0) return undefined;
    for (const { cell } of readsOf(step)) {
      const writer = innermost(cell, this.#writersOf(activation.node));
      for (const earlier of new Set([...this.#dependenciesAt(activation.node, cell), writer ?? activation])) {
        const written = earlier === activation ? undefined : this.#written.get(earlier);
        if (written === undefined || !bindsInstanceOnly(activation, cell, earlier)) continue;
        const isStable = (at: number): boolean =>
          hasLoggedForwards(earlier, at) || this.#covers(stableBy(earlier, at), written);
        const isRevealed = forwarded
          .filter((reader) => accessed(reader, cell) && !isStable(reader.at))
          .flatMap((reader) => this.#fragmentsSince(reader))
          .some(({ sent }) => sent.some(({ sentAt }) => !isStable(sentAt)));
        if (isRevealed)
          return `and the instance that read ${cell.name} for it released a message before the log record of an earlier ${earlier.handler} was on stable storage`;
      }
    }
    return undefined;
  }

  /** Returns a fragment, and those that its instance ran later in the same incarnation. */
  #fragmentsSince(first: Fragment): readonly Fragment[] {
    const isLater = ({ instance, incarnation, at }: Fragment): boolean =>
      instance === first.instance && incarnation === first.incarnation && at > first.at;
    return [first, ...this.#activations.flatMap(({ fragments }) => fragments.filter(isLater))];
  }

  /**
   * Makes every cell that the activation changed depend on its log record, if any, and on the dependencies of its
   * reads.
   */
  #propagateDependencies(activation: Activation, step: Step, changed: ReadonlySet<string>): void {
    const isReplicated = isRound(this.#rewritten, activation);
    const read = isReplicated ? [] : readsOf(step);
    const dependencies = new Set(
      read.flatMap(({ cell }) =>
        [...this.#dependenciesAt(activation.node, cell)].filter(
          (earlier) => !bindsInstanceOnly(activation, cell, earlier),
        ),
      ),
    );
    if (step.wroteRecord) dependencies.add(activation);
    if (dependencies.size === 0) return;
    const cells = entry(this.#dependencies, activation.node, () => new Map());
    for (const { cell, kind } of changesOf(step.accesses)) {
      if (!changed.has(cell.name)) continue;
      if (kind === "write") cells.set(cell.name, dependencies);
      if (kind === "commute")
        cells.set(cell.name, new Set([...this.#dependenciesAt(activation.node, cell), ...dependencies]));
    }
  }

  #dependenciesAt(node: DeployedNode, cell: Cell): ReadonlySet<Activation> {
    return innermost(cell, this.#dependencies.get(node)) ?? NO_DEPENDENCIES;
  }

  /**
   * Tests whether a coordinator had logged its decision by `step`, or a sender its forwards. It then retransmits them to
   * instances that crash.
   */
  #wasDecidedBy(activation: Activation, step: number): boolean {
    return stableBy(activation, step).some(
      ({ instance, durability }) => durability.logsForwards || isCoordinator(this.#rewritten, instance),
    );
  }

  #covers(fragments: readonly Fragment[], { fields, journals }: DurableWrites): boolean {
    return (
      [...fields].every((field) => fragments.some((fragment) => wrote(fragment, field))) &&
      (!journals || fragments.some(({ durability }) => durability.appended.length > 0))
    );
  }

  #writersOf(node: DeployedNode): Map<string, Activation> {
    return entry(this.#writers, node, () => new Map());
  }

  #knownOf(node: DeployedNode): KnownValues {
    return entry(this.#known, node, () => new KnownValues());
  }

  #durableFields({ node }: Pick<Activation, "node">): ReadonlySet<string> {
    return new Set(this.#original.roles.get(node.role)?.components.flatMap(({ durable }) => durable));
  }
}

const NO_DEPENDENCIES: ReadonlySet<Activation> = new Set();

/**
 * Tests whether an activation left a read to a forward, and the original could have lost the input of the cell's
 * writer.
 */
function bindsInstanceOnly(activation: Activation, cell: Cell, { cause }: Activation): boolean {
  if (cause.kind === "start" || cause.kind === "recover") return false;
  const forwarded = forwardedFragments(activation);
  if (activation.lostForwards === 0 && !forwarded.some((fragment) => accessed(fragment, cell))) return false;
  return activation.fragments.every(
    (fragment) => forwarded.includes(fragment) || fragment.accesses.every((one) => one.cell.field !== cell.field),
  );
}

/** Returns the fragments that ran on another instance than the first. */
function forwardedFragments({ fragments, undone }: Activation): readonly Fragment[] {
  if (fragments.length + undone.length < 2) return [];
  const all = [...fragments, ...undone].sort((a, b) => a.at - b.at);
  return all.filter(({ instance }) => instance !== all[0]?.instance);
}

function accessed({ accesses }: Fragment, { name }: Cell): boolean {
  return accesses.some(({ cell }) => cell.name === name);
}

/** Restricts the original's durable writes to those that the activation's own fragments made. */
function ownWrites({ fragments }: Activation, { fields, journals }: DurableWrites): DurableWrites {
  return {
    fields: new Set([...fields].filter((field) => fragments.some((fragment) => wrote(fragment, field)))),
    journals: journals && fragments.some(({ durability }) => durability.appended.length > 0),
  };
}

function findEarlyFragmentRelease({ fragments }: Activation): string | undefined {
  const early = fragments.some(
    ({ sent, durability: { position, stableAt } }) =>
      position !== undefined && sent.some(({ sentAt: left }) => stableAt === undefined || stableAt > left),
  );
  return early ? "and released a message before the state that it wrote or read was on stable storage" : undefined;
}

/** Returns the step at which the activation's first message was released. */
function firstRelease({ fragments }: Activation): number | undefined {
  const steps = fragments.flatMap(({ sent }) => sent.map(({ sentAt: left }) => left));
  return steps.length === 0 ? undefined : Math.min(...steps);
}

function stableBy({ fragments }: Activation, step: number): readonly Fragment[] {
  return fragments.filter(
    ({ durability: { wroteRecord, stableAt } }) => wroteRecord && stableAt !== undefined && stableAt <= step,
  );
}

function hasLoggedForwards(activation: Activation, step: number): boolean {
  return stableBy(activation, step).some(({ durability }) => durability.logsForwards);
}

/** Returns false only if a crash interrupted the activation before it logged anything. */
export function hasWritten({ isInterrupted, fragments, undone }: Activation): boolean {
  return !isInterrupted || [...fragments, ...undone].some(({ durability }) => durability.wroteRecord);
}

/** A logged forward whose record a crash has lost never runs, and the original loses its entries with that record. */
function hasAllEntries(activation: Activation): boolean {
  return (
    hasWritten(activation) && !activation.fragments.some(({ durability }) => durability.logsForwards && durability.lost)
  );
}

/** A message need not wait for a write that its activation has only logged. */
function readsOf({ accesses }: Step): Step["accesses"] {
  return accesses.filter(({ kind, mayBeLogged }) => kind === "read" && mayBeLogged !== true);
}

function wrote({ accesses }: Fragment, field: string): boolean {
  return accesses.some(({ cell, kind }) => kind !== "read" && cell.field === field);
}

/** Finds the entry of a cell, or else that of its innermost container. */
function innermost<T>(cell: Cell, entries: ReadonlyMap<string, T> | undefined): T | undefined {
  return entries?.get(cell.name) ?? (cell.parent && innermost(cell.parent, entries));
}

export function compareJournals(activations: readonly Activation[], appended: Step["appended"]): string | undefined {
  const rewritten = activations
    .flatMap(({ fragments }) => fragments.flatMap(({ durability }) => durability.appended))
    .map(printEntry)
    .sort();
  const original = appended.map(printEntry).sort();
  if (rewritten.join("\n") === original.join("\n")) return undefined;
  return `and appended ${listOf(rewritten)} to its journals; the original appends ${listOf(original)}`;
}

function printEntry({ journal, record }: Step["appended"][number]): string {
  return `${journal}: ${printPayload(decodePayload(record))}`;
}

function listOf(entries: readonly string[]): string {
  return entries.length === 0 ? "nothing" : entries.join(", ");
}
