/**
 * The interface to the optional part that stores durable fields and journals.
 *
 * A protocol needs it for `@Durable() promised = 0`. After `this.promised = m.ballot; from.promise(m)`, the message
 * then waits until the write is on disk. The host has only these types.
 */
import type { Journals } from "../../state/journals.ts";
import type { FieldSlot } from "../../state/changes.ts";
import type { TrackedState } from "../../state/membrane.ts";
import type { RecordState, RuntimeState } from "../../state/runtimeState.ts";
import type { Deployment } from "../../system/deployment.ts";
import type { DeployedInstance, InstanceAddress } from "../../wire/address.ts";

export interface DurablePart {
  /**
   * @param fields The durable fields of the class.
   * @param own The runtime's entries in the same log.
   */
  readonly Durability: new (
    fields: readonly string[],
    storage: Storage,
    journals: Journals,
    own: readonly RuntimeState[],
    ofRecords: RecordState | undefined,
  ) => ActivationLog;
  /**
   * Returns a function that throws what the log of a component would throw for a value.
   *
   * @param listed The classes that `@Durable` lists.
   * @param initial The initial values of the durable fields.
   */
  readonly createStorageCheck: (
    listed: readonly { readonly prototype: unknown }[],
    initial: readonly unknown[],
  ) => (value: unknown) => void;
  readonly Journals: new () => Journals;
  /** Reads the logs of some instances, and returns what the holder of the directory needs to know about them. */
  inspectOwnLogs(
    deployment: Deployment,
    data: string,
    instances: readonly DeployedInstance[],
  ): ReadonlyMap<string, unknown>;
  /** Opens the log of an instance in a data directory. */
  openLog(data: string, instance: InstanceAddress, events: LogEvents): OpenLog;
  /** Explains how to repair a log that does not belong with that of a sibling. */
  describeDisagreement(instance: InstanceAddress, problem: string): string;
}

/** Logs the activations of one instance, and tells when their records are stable. */
export interface ActivationLog {
  readonly state: DurableFields;
  /**
   * Restores the fields from the log, and appends the first record of this incarnation. Every output waits for that
   * record, because the recovered ones may never have been synced.
   *
   * @param trim See `DurableState.restore`.
   * @param thaws Restores frozen records as writable ones.
   * @returns whether an earlier incarnation left any records.
   * @throws Error when the log is damaged, or does not fit the class.
   */
  recover(trim?: (field: string, initial: unknown) => boolean, thaws?: boolean): boolean;
  begin(): void;
  /**
   * Adds the changes of a handler that has returned to the record of the turn. Nothing may fail after that.
   *
   * @throws TypeError when a value cannot be stored. The caller must then roll the activation back.
   */
  prepare(): void;
  /** Discards the changes of a failed activation, and encodes those of the runtime's own entries, which stand. */
  rollback(): void;
  /** Ends the latest activation, once its state has been committed. A long turn may end a record here. */
  commit(): void;
  /**
   * Appends the record of a turn, and calls `release` once all records so far are stable, which may be at once. The calls
   * keep their order.
   */
  endTurn(release: () => void): void;
  /** Encodes the changes that no record holds yet, without appending them. The simulator attributes them to activations. */
  peekRecord(): Uint8Array | undefined;
  /** Raises the limit on the record of the running activation. See `SizeLimits`. */
  logsLoan(): void;
}

/** The durable fields of an instance, as its membrane sees them. */
export interface DurableFields extends ContainerLog {
  readonly names: readonly string[];
  /** Durable fields that have no slot yet. */
  readonly missing: readonly string[];
  /**
   * Between two activations, tests whether other code has changed durable state through a view. The log would miss that
   * change.
   */
  readonly isChangedFromOutside: boolean;
  /** Registers the slot of a field, if the field is durable. */
  adopt(slot: FieldSlot): void;
  /**
   * Restricts instances to the listed classes and those of the fields' current values, which recovery can find again.
   */
  learnClasses(listed: readonly { readonly prototype: unknown }[]): void;
  /**
   * Freezes all data that the log restores or stores from now on.
   *
   * @throws Error unless `frozen` lists every durable field.
   */
  freezeData(frozen: readonly string[]): void;
  /** Logs small frozen records by reference from now on, so that recovery restores their aliases. */
  keepAliases(): void;
  /** Refuses or revokes the second names that a constructor has given to durable containers. */
  guardAliases(className: string, fields: ReadonlyMap<string, unknown>, hasContinuations?: boolean): void;
  /** Takes all further changes from `tracker`. Returns the check for writes through overlapping byte arrays. */
  watch(tracker: TrackedState): { check(): void; rollback(): void };
}

/**
 * The write-ahead log of one instance. The simulator implements it in memory, so that it can schedule syncs and lose
 * unsynced records in a crash.
 */
export interface Storage {
  /**
   * Returns the records of earlier incarnations from the last snapshot on, oldest first: every synced record, and a
   * prefix of the others. It is called once, before the first append. The result can be iterated repeatedly.
   *
   * @throws Error when the log is damaged.
   */
  recover(): Iterable<Uint8Array>;
  /** Returns the retained changes that precede those of {@link recover}. */
  earlier?(): Iterable<Uint8Array>;

  /** Appends a record. The caller must not change the bytes afterwards. */
  append(record: Uint8Array): void;

  /** Appends a record that supersedes all earlier ones for {@link recover}. */
  snapshot(record: Uint8Array, options: SnapshotOptions): void;

  /**
   * Appends a piece of a snapshot. With the last one, the pieces supersede all other records so far; until then,
   * {@link recover} ignores them. A storage without this method receives whole snapshots.
   */
  piece?(record: Uint8Array, kind: "first piece" | "piece" | "last piece", options: SnapshotOptions): void;

  /**
   * Calls `done` once all records appended so far are on stable storage. Callbacks run asynchronously, in call order.
   * If the sync fails, `done` is never called; the storage notifies its owner, and the instance must stop.
   */
  sync(done: () => void): void;
}

export interface SnapshotOptions {
  /** Retains the superseded records, because they may contain journal entries. */
  readonly keepEarlier: boolean;
}

export interface LogEvents {
  /** Is called when a write or sync fails. No further sync completes, and the instance must stop. */
  readonly onFailure: (error: Error) => void;
  /** Receives the duration of each sync, in milliseconds. */
  readonly onSync?: ((milliseconds: number) => void) | undefined;
}

/** A log on a disk. */
export interface OpenLog extends Storage {
  readonly counters: { readonly syncs: number };
  readonly isSyncing: boolean;
  /** Resolves when no sync is pending. */
  idle(): Promise<void>;
  close(): Promise<void>;
}

/** The part of the durable state that held containers need. */
export interface ContainerLog {
  has(container: object): boolean;
  /**
   * Counts towards the next snapshot, which drops the containers that have left the state, which then need no
   * comparison.
   */
  charged: number;
  /** Receives each container that enters the log. */
  onAdded: ((container: object) => void) | undefined;
}
