/**
 * What the frontend makes of fixtures, samples and the protocols in unit tests, kept in a file: analysis, planner and rules
 * work on plain data alone, so a mutant of theirs is judged in milliseconds, with no TypeScript in sight.
 */
import type { ProtocolSchema } from "../../decorators/schema.ts";
import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { deserialize, serialize } from "node:v8";
import type { EmittedFile } from "../../plugin/emit/text/emittedFile.ts";
import type { Diagnostic } from "../../plugin/diagnostics/diagnostic.ts";
import type { SourceModel } from "../support/readSource.ts";
import type { ExpectedDiagnostic } from "../support/expectedDiagnostics.ts";

export interface Fixture extends SourceModel {
  /** What was read. */
  readonly text: string;
  /** Of the rules; none when it is to be accepted. */
  readonly expected: readonly ExpectedDiagnostic[];
  /** Whether the rules decide what becomes of it: the language forbids others, or they would not type-check. */
  readonly judges: boolean;
}

/** One side of the example of a diagnostic. */
export interface Example extends SourceModel {
  /** What was read. */
  readonly text: string;
  /** The rules' diagnostics, as the pages have them; undefined: somebody else had something to say before. */
  readonly diagnostics: readonly Diagnostic[] | undefined;
}

export interface Sample extends SourceModel {
  readonly folder: string;
  /** Digest of the types of all messages, which only TypeScript can tell. */
  readonly messages: string;
  readonly schema: ProtocolSchema;
  readonly committed: readonly EmittedFile[];
}

export interface Recordings {
  readonly fixtures: ReadonlyMap<string, Fixture>;
  /** By the code of the diagnostic, and its side. */
  readonly examples: ReadonlyMap<string, Example>;
  readonly samples: ReadonlyMap<string, Sample>;
  /** In unit tests, by `sourceKey`. */
  readonly sources: ReadonlyMap<string, SourceModel>;
  /** The unit tests that these are from. */
  readonly tests: string;
}

/** Below node_modules, which the sandboxes of Stryker share. */
const FILE = join("node_modules", ".cache", "riven", "recordings.bin");

export function sourceKey(source: string, plan: string | undefined): string {
  return JSON.stringify([source, plan]);
}

export function writeRecordings({ fixtures, samples, sources, tests, examples }: Recordings): void {
  mkdirSync(dirname(FILE), { recursive: true });
  writeFileSync(FILE, serialize([pack(fixtures), pack(samples), pack(sources), tests, pack(examples)]));
}

/** @throws Error when nobody has written them: `npm run test:long -- mutation` does. */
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

/** One by one: what a protocol shares with itself stays shared, what it shares with others does not. */
function pack(all: ReadonlyMap<string, unknown>): Packed {
  return new Map([...all].map(([name, one]) => [name, serialize(one)]));
}

function unpack<T>(packed: Packed): ReadonlyMap<string, T> {
  return new Map([...packed].map(([name, one]) => [name, deserialize(one) as T]));
}
