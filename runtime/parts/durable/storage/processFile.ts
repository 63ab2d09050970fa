/** Recognises the data directory of one process of a cluster, which holds only a part of the system's state. */
import { existsSync, readdirSync, readFileSync, statSync } from "node:fs";
import { join } from "node:path";
import { parseJson } from "./fileOperations.ts";

export const PROCESS_FILE = "process.json";

/** Exists while a data command replaces the content of the directory. */
export const PREPARED_FILE = "@next/prepared.json";

/** The process name of a directory with the state of all processes, such as a backup. */
export const GATHERED = "(gathered)";

export function holdsOneProcess(directory: string): boolean {
  const file = join(directory, PROCESS_FILE);
  return existsSync(file) && Reflect.get(Object(parseJson(readFileSync(file, "utf8"))), "process") !== GATHERED;
}

/** Tests whether the directory of a process is directly inside this one. */
export function holdsProcesses(directory: string): boolean {
  const entries = statSync(directory, { throwIfNoEntry: false })?.isDirectory() === true ? readdirSync(directory) : [];
  return entries.some((entry) => holdsOneProcess(join(directory, entry)));
}

/**
 * Guards a command that treats a directory as the whole system, and would write logs that no process reads.
 *
 * @throws Error when the directory belongs to one process, or contains such directories.
 */
export function requireWholeSystem(directory: string): void {
  const isOne = holdsOneProcess(directory);
  if (!isOne && !holdsProcesses(directory)) return;
  throw new Error(
    `${directory} holds ${isOne ? "only one process" : "the directories of the processes"} of a cluster. Nothing was changed. ` +
      "Use riven migrate to convert its data, or riven backup to copy it into one directory.",
  );
}
