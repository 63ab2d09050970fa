import { decodePayload } from "../../../wire/codec/payloadDecoder.ts";
import type { InstanceAddress } from "../../../wire/address.ts";
import { instanceDirectory } from "../storage/instanceDirectory.ts";
import type { JournalEntry } from "../../../state/journals.ts";
import { findLog, type StoredLog } from "../storage/storedLog.ts";
import { journalEntriesOf } from "./durableRecord.ts";

/** Implements `readJournal` of `riven/runtime`, which documents it. */
export function readJournal(data: string, instance: InstanceAddress, journal: string): readonly unknown[] {
  const log = findLog(instanceDirectory(data, instance));
  const entries = log === undefined ? [] : listJournalEntries(log);
  return entries.filter((entry) => entry.journal === journal).map((entry) => decodePayload(entry.record));
}

/** Lists the entries of all journals in a log, oldest first. */
export function listJournalEntries(log: StoredLog): readonly JournalEntry[] {
  return [log.earlier(), log].flatMap((records) => Array.from(records, journalEntriesOf).flat());
}
