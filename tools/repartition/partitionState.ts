/** The state that replaying one partition's log produces. */
import {
  decodeRecord,
  DurableReplay,
  DurableState,
  encodeRecord,
  FieldSlot,
  type JournalEntry,
  readWholeLog,
} from "../../runtime/index.ts";

export interface PartitionState {
  readonly fields: ReadonlyMap<string, unknown>;
  /** Oldest first. */
  readonly journals: readonly JournalEntry[];
}

/**
 * Replays the log in a directory.
 *
 * @returns undefined when the partition has never run.
 * @throws DamagedLogError when the log is damaged.
 * @throws Error when its records are inconsistent.
 */
export function readPartitionState(directory: string): PartitionState | undefined {
  const records = readWholeLog(directory).map(decodeRecord);
  if (records.length === 0) return undefined;
  const replay = new DurableReplay();
  for (const record of records) replay.apply(record);
  return {
    fields: new Map([...replay.fields].map(([name, value]) => [String(name), value])),
    journals: records.flatMap((record) => (record.kind === "changes" ? record.journals : [])),
  };
}

/**
 * Encodes a state as log records: a snapshot, then the journal entries.
 *
 * @throws TypeError or RangeError when a field holds a value that cannot be stored.
 */
export function encodePartitionState({ fields, journals }: PartitionState): readonly Uint8Array[] {
  const state = new DurableState([...fields.keys()]);
  for (const [name, value] of fields) state.adopt(new FieldSlot(name, value));
  return [
    state.encodeCheckedSnapshot(),
    // The original grouping of entries is not retained, so each gets its own record.
    ...journals.map((entry) => encodeRecord({ kind: "changes", changes: [], journals: [entry] })),
  ];
}
