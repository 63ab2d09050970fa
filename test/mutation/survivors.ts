/**
 * The committed results of mutation testing: counts per file, and every survivor that changes more than wording. Each
 * survivor has a hand-written explanation, which is preserved when its file is tested again.
 */
import { createHash } from "node:crypto";
import { readFileSync, writeFileSync } from "node:fs";
import type { MutantResult } from "@stryker-mutator/api/core";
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

/** @param before The previous outcome, whose explanations are preserved. */
export function outcomeOf(
  file: string,
  mutants: readonly MutantResult[],
  notes: ReadonlyMap<string, Note>,
  before: Outcome | undefined,
): Outcome {
  const lines = readFileSync(file, "utf8").split("\n");
  const patience = process.env["RIVEN_MUTATION_PATIENCE"];
  const survivors = mutants
    .filter(({ status }) => status === "Survived" || status === "NoCoverage")
    .map((mutant): Survivor => {
      const code = oneLine(textAt(lines, mutant.location));
      const instead = oneLine(mutant.replacement);
      const changes = notes.get(mutant.id)?.changes ?? "unreached";
      const same = before?.survivors.find((one) => one.code === code && one.instead === instead);
      const { line, column } = mutant.location.start;
      const isKnown = patience === undefined || changes === "constant" || changes === "unreached";
      return { at: `${line}:${column}`, code, instead, ...(isKnown ? { changes } : {}), why: same?.why ?? "" };
    });
  const usableExamples = survivors.filter(({ changes }) => changes !== "words" && changes !== "proofs");
  return {
    ...(patience === undefined ? {} : { patience: Number(patience) }),
    when: new Date().toISOString().slice(0, "2026-11-23".length),
    hash: hashOf(file),
    killed: mutants.filter(({ status }) => status === "Killed" || status === "Timeout").length,
    words: survivors.length - usableExamples.length,
    survivors: usableExamples.toSorted((a, b) => a.at.localeCompare(b.at, "en", { numeric: true })),
  };
}

/** Lines and columns count from 1. */
function textAt(lines: readonly string[], { start, end }: MutantResult["location"]): string {
  const text = lines.slice(start.line - 1, end.line).join("\n");
  const after = (lines[end.line - 1] ?? "").length - (end.column - 1);
  return text.slice(start.column - 1, text.length - after);
}

/** Abbreviates code to a recognisable length. */
function oneLine(code: string): string {
  const line = code.replace(/\s+/g, " ");
  return line.length <= LONGEST ? line : `${line.slice(0, LONGEST)}…`;
}

const LONGEST = 160;
