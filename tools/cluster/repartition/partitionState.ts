/** The state that replaying one partition's log produces. */
import {
  DurableState,
  encodeRecord,
  FieldSlot,
  type JournalEntry,
  findLog,
  listJournalEntries,
  replayFields,
} from "../../../runtime/index.ts";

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
  const log = findLog(directory);
  if (log === undefined || log.last === 0) return undefined;
  return { fields: replayFields(log), journals: listJournalEntries(log) };
}

/**
 * Encodes a state as log records: the pieces of a snapshot, then the journal entries.
 *
 * @throws TypeError when a field holds a value that cannot be stored.
 */
export function encodePartitionState({ fields, journals }: PartitionState): readonly Uint8Array[] {
  const state = new DurableState([...fields.keys()]);
  for (const [name, value] of fields) state.adopt(new FieldSlot(name, value));
  const pieces = [state.encodePiece()];
  while (state.isDrafting) pieces.push(state.encodePiece());
  return [
    ...pieces,
    // The original grouping of entries is not retained, so each gets its own record.
    ...journals.map((entry) => encodeRecord({ kind: "changes", changes: [], journals: [entry] })),
  ];
}
