/** Recognises the data directory of one process of a cluster, which holds only a part of the system's state. */
import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { parseJson } from "./fileOperations.ts";

export const PROCESS_FILE = "process.json";

/** The process name of a directory that `riven cluster gather` has filled with the state of all processes. */
export const GATHERED = "(gathered)";

export function holdsOneProcess(directory: string): boolean {
  const file = join(directory, PROCESS_FILE);
  return existsSync(file) && Reflect.get(Object(parseJson(readFileSync(file, "utf8"))), "process") !== GATHERED;
}

/**
 * Guards a command that treats a directory as the whole system, and would write logs that no process reads.
 *
 * @throws Error when the directory belongs to one process.
 */
export function requireWholeSystem(directory: string): void {
  if (!holdsOneProcess(directory)) return;
  throw new Error(
    `${directory} holds only one process of a cluster. Nothing was changed. Stop all processes, and collect their ` +
      "directories with riven cluster gather. Use the result here, and distribute it again with riven cluster scatter.",
  );
}
