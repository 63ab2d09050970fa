/**
 * The committed results of mutation testing: counts per file, and every survivor that changes more than wording. Each
 * survivor has a hand-written explanation, which is preserved when its file is tested again.
 */
import { createHash } from "node:crypto";
import { readFileSync, writeFileSync } from "node:fs";
import type { Note } from "./notes.ts";

export interface Survivor {
  /** Line and column. */
  readonly at: string;
  readonly code: string;
  readonly instead: string;
  /**
   * The largest change to any fixture's output. `constant`: the expression had the mutant's value in all tests.
   * `unreached`: no test executes it. Absent if the time limit expired before all tests had run.
   */
  readonly changes?: Note["changes"] | "unreached";
  /** Explains why no test needs to kill the mutant. Empty if it is unreviewed or reveals a missing test. */
  readonly why: string;
}

export interface Outcome {
  readonly when: string;
  /** The hash of the mutated file's text. */
  readonly hash: string;
  /** The time limit per mutant in milliseconds, if any. With a limit, a later test might kill some survivors. */
  readonly patience?: number;
  readonly killed: number;
  /** The number of survivors that change only the wording of diagnostics or proofs. */
  readonly words: number;
  readonly survivors: readonly Survivor[];
}

export interface Outcomes {
  readonly [file: string]: Outcome;
}

export const LIST = "test/mutation/survivors.json";

export function readOutcomes(): Outcomes {
  return JSON.parse(readFileSync(LIST, "utf8")) as Outcomes;
}

export function writeOutcome(file: string, outcome: Outcome): void {
  const all = Object.entries({ ...readOutcomes(), [file]: outcome }).sort(([a], [b]) => (a < b ? -1 : 1));
  writeFileSync(LIST, `${JSON.stringify(Object.fromEntries(all), null, 2)}\n`);
}

export function hashOf(file: string): string {
  return createHash("sha256").update(readFileSync(file)).digest("hex").slice(0, 12);
}
