import { decodePayload } from "../../kernel/wire/codec/payloadDecoder.ts";
import type { InstanceAddress } from "../../kernel/wire/address.ts";
import { instanceDirectory } from "../storage/instanceDirectory.ts";
import { readWholeLog } from "../storage/fileLog.ts";
import { decodeRecord } from "./durableRecord.ts";

/** Implements `readJournal` of `riven/runtime`, which documents it. */
export function readJournal(data: string, instance: InstanceAddress, journal: string): readonly unknown[] {
  return readWholeLog(instanceDirectory(data, instance)).flatMap((bytes) => {
    const record = decodeRecord(bytes);
    if (record.kind === "snapshot") return [];
    return record.journals.filter((entry) => entry.journal === journal).map((entry) => decodePayload(entry.record));
  });
}
