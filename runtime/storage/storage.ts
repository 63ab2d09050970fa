/**
 * The write-ahead log of one instance. The simulator implements it in memory, so that it can schedule syncs and lose
 * unsynced records in a crash.
 */
export interface Storage {
  /**
   * Returns the records of earlier incarnations from the last snapshot on, oldest first: every synced record, and a
   * prefix of the others. It is called once, before the first append.
   *
   * @throws Error when the log is damaged.
   */
  recover(): readonly Uint8Array[];
  /** Returns the retained records that precede those of {@link recover}. */
  earlier?(): readonly Uint8Array[];

  /** Appends a record. The caller must not change the bytes afterwards. */
  append(record: Uint8Array): void;

  /** Appends a record that supersedes all earlier ones for {@link recover}. */
  snapshot(record: Uint8Array, options: SnapshotOptions): void;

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
