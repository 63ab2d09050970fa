/** Stores the details of surviving mutants that Stryker's results cannot hold, as JSON lines. */
import { appendFileSync, existsSync, readFileSync } from "node:fs";
import type { Difference } from "./differences.ts";

export interface Note {
  readonly mutant: string;
  /** The largest change to any fixture's output. `constant`: the expression had the mutant's value in all tests. */
  readonly changes: Difference | "constant";
  readonly fixture: string | undefined;
}

/** The environment variable that gives the file's path to Stryker's processes. */
const VARIABLE = "RIVEN_MUTATION_NOTES";

export function noteIn(file: string): void {
  process.env[VARIABLE] = file;
}

export function writeNote(note: Note): void {
  appendFileSync(process.env[VARIABLE] ?? "", `${JSON.stringify(note)}\n`);
}

/** Returns the last note for each mutant. */
export function readNotes(): ReadonlyMap<string, Note> {
  const file = process.env[VARIABLE] ?? "";
  const lines = existsSync(file) ? readFileSync(file, "utf8").trimEnd().split("\n") : [];
  return new Map(lines.map((line) => JSON.parse(line) as Note).map((note) => [note.mutant, note]));
}
