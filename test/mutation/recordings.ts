/**
 * Caches the frontend's output for fixtures, samples and unit tests in a file. The analyses, planner and rules work on
 * plain data, so a mutant can be tested in milliseconds without the TypeScript compiler.
 */
import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { deserialize, serialize } from "node:v8";
import type { Rewrite } from "../../plugin/model/component.ts";
import type { Diagnostic } from "../../plugin/diagnostics/diagnostic.ts";
import type { SourceModel } from "../support/readSource.ts";
import type { ExpectedDiagnostic } from "../support/expectedDiagnostics.ts";

export interface Fixture extends SourceModel {
  /** The source text. */
  readonly text: string;
  /** The diagnostics expected from the rules; empty for an accepted fixture. */
  readonly expected: readonly ExpectedDiagnostic[];
  /** True if the rules decide the verdict, rather than a language or type error. */
  readonly testsRules: boolean;
}

/** The incorrect or corrected version of a diagnostic's example. */
export interface Example extends SourceModel {
  /** The source text. */
  readonly text: string;
  /** The rules' diagnostics as the page shows them, or undefined if an earlier pass reported one. */
  readonly diagnostics: readonly Diagnostic[] | undefined;
}

export interface Sample extends SourceModel {
  readonly rewrite: Rewrite;
}

export interface Recordings {
  readonly fixtures: ReadonlyMap<string, Fixture>;
  /** By diagnostic code and version. */
  readonly examples: ReadonlyMap<string, Example>;
  readonly samples: ReadonlyMap<string, Sample>;
  /** The protocols of unit tests, by `sourceKey`. */
  readonly sources: ReadonlyMap<string, SourceModel>;
  /** The unit tests that were recorded. */
  readonly tests: string;
}

/** The path is under node_modules, which Stryker's sandboxes share. */
const FILE = join("node_modules", ".cache", "riven", "recordings.bin");

export function sourceKey(source: string, plan: string | undefined): string {
  return JSON.stringify([source, plan]);
}

export function writeRecordings({ fixtures, samples, sources, tests, examples }: Recordings): void {
  mkdirSync(dirname(FILE), { recursive: true });
  writeFileSync(FILE, serialize([pack(fixtures), pack(samples), pack(sources), tests, pack(examples)]));
}

/** @throws Error if there are no recordings. `npm run test:mutation` writes them. */
export function readRecordings(): Recordings {
  const [fixtures, samples, sources, tests, examples = new Map()] = deserialize(readFileSync(FILE)) as readonly [
    Packed,
    Packed,
    Packed,
    string,
    Packed?,
  ];
  return {
    fixtures: unpack(fixtures),
    samples: unpack(samples),
    sources: unpack(sources),
    tests,
    examples: unpack(examples),
  };
}

type Packed = ReadonlyMap<string, Buffer>;

/** Serializes entries separately, which preserves sharing within a protocol but not between protocols. */
function pack(all: ReadonlyMap<string, unknown>): Packed {
  return new Map([...all].map(([name, one]) => [name, serialize(one)]));
}

function unpack<T>(packed: Packed): ReadonlyMap<string, T> {
  return new Map([...packed].map(([name, one]) => [name, deserialize(one) as T]));
}
