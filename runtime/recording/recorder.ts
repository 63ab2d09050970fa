/**
 * Records what a program does while `riven verify -- COMMAND` runs it. Each process and thread appends to a file of its
 * own, with one line of JSON for each entry, so a process that is killed loses at most its last line.
 */
import { randomUUID } from "node:crypto";
import { existsSync, openSync, readdirSync, readFileSync, writeSync } from "node:fs";
import { join } from "node:path";

/** The environment variable that names the directory of the recording. */
export const RECORDING_VARIABLE = "RIVEN_RECORDING";

/** The part that records a kind of entry defines its other properties. */
export interface RecordedEntry {
  readonly kind: string;
}

export interface Recorder<Entry extends RecordedEntry> {
  write(entry: Entry): void;
}

/** Returns undefined unless this process is being recorded. */
export function openRecorder(): Recorder<RecordedEntry> | undefined {
  const directory = process.env[RECORDING_VARIABLE];
  if (directory === undefined || directory === "") return undefined;
  const file = join(directory, `${randomUUID()}.jsonl`);
  // A simulation within a test traps the exports of `node:fs`.
  const [open, write] = [openSync, writeSync];
  let descriptor: number | undefined;
  // The calls may hold keys and other secrets.
  return { write: (entry) => void write((descriptor ??= open(file, "a", 0o600)), `${JSON.stringify(entry)}\n`) };
}

/** Lists the entries of all processes. Those of one process keep their order. */
export function readRecording(directory: string): readonly RecordedEntry[] {
  const files = existsSync(directory) ? readdirSync(directory).filter((name) => name.endsWith(".jsonl")) : [];
  return files.sort().flatMap((name) => {
    const completeLines = readFileSync(join(directory, name), "utf8").split("\n").slice(0, -1);
    return completeLines.map((line) => JSON.parse(line) as RecordedEntry);
  });
}
