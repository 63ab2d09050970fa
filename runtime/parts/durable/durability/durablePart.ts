import type { DurablePart } from "../../../host/interfaces/durablePart.ts";
import { FileLog } from "../storage/fileLog.ts";
import { instanceDirectory } from "../storage/instanceDirectory.ts";
import { Durability } from "./durability.ts";
import { Journals } from "../../../state/journals.ts";
import { inspectOwnLogs } from "./inspectData.ts";
import { inspectedLogs, takeOnce } from "./inspectedLogs.ts";
import { describeDisagreement } from "./sharedLogs.ts";
import { createStorageCheck } from "./storageCheck.ts";

export const durablePart: DurablePart = {
  Durability,
  Journals,
  createStorageCheck,
  inspectOwnLogs,
  openLog: (data, instance, events) => {
    const directory = instanceDirectory(data, instance);
    return new FileLog(directory, { ...events, stored: takeOnce(inspectedLogs, directory) });
  },
  describeDisagreement,
};
