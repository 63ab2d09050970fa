/** Converts Stryker's results for one file to the form in which they are committed. */
import { readFileSync } from "node:fs";
import type { MutantResult } from "@stryker-mutator/api/core";
import type { Note } from "../notes.ts";
import { hashOf, type Outcome, type Survivor } from "../survivors.ts";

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
