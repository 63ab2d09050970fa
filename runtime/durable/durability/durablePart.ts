import type { DurablePart } from "../../kernel/parts/durablePart.ts";
import { FileLog } from "../storage/fileLog.ts";
import { instanceDirectory } from "../storage/instanceDirectory.ts";
import { Durability } from "./durability.ts";
import { describeDisagreement } from "./sharedLogs.ts";

export { takeDataDirectory } from "./dataDirectory.ts";
export { readJournal } from "./readJournal.ts";

export const durablePart: DurablePart = {
  Durability,
  openLog: (data, instance, events) => new FileLog(instanceDirectory(data, instance), events),
  describeDisagreement,
};
