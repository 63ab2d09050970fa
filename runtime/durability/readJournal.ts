import { decodePayload } from "../wire/codec/payloadDecoder.ts";
import type { InstanceAddress } from "../wire/address.ts";
import { instanceDirectory } from "../storage/instanceDirectory.ts";
import { readWholeLog } from "../storage/fileLog.ts";
import { decodeRecord } from "./durableRecord.ts";

/**
 * Reads the records that an instance has appended to a journal, oldest first. Handlers never read journals.
 *
 * @param data The data directory of the run.
 * @param journal The name of the field that holds the journal.
 * @returns the decoded records; none if the instance has no log.
 * @throws DamagedLogError when the log is damaged.
 * @example
 * const address = { role: "Vault", id: "vault-1", component: "main", partition: 0 };
 * const deposits = readJournal("data", address, "ledger");
 */
export function readJournal(data: string, instance: InstanceAddress, journal: string): readonly unknown[] {
  return readWholeLog(instanceDirectory(data, instance)).flatMap((bytes) => {
    const record = decodeRecord(bytes);
    if (record.kind === "snapshot") return [];
    return record.journals.filter((entry) => entry.journal === journal).map((entry) => decodePayload(entry.record));
  });
}
