/**
 * The file in which `riven verify -- COMMAND` keeps the recorded tests of a folder. The calls may hold keys and
 * rows of a database, so its folder hides itself from git and npm.
 */
import { existsSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import type { Json } from "../../decorators/schema.ts";
import {
  decodeValue,
  type HandleAnswer,
  type RecordedCall,
  type RecordedInstance,
  type TestRecording,
} from "../../runtime/recording/index.ts";
import { errorText } from "../errorText.ts";
import { asBoolean, asString, listOf, type Parser, recordOf, wholeNumber } from "../verify/counterexample/parsers.ts";

export const RECORDING_FILE = "riven-recording/calls.json";

const FORMAT = 1;
/** Further tests are kept only if they complete another handler. */
const USUAL_TESTS = 8;

/** Returns no tests if there is no file, and the reason if it is damaged. */
export function readRecordingFile(folder: string): {
  readonly tests: readonly TestRecording[];
  readonly damage?: string;
} {
  const path = join(folder, RECORDING_FILE);
  if (!existsSync(path)) return { tests: [] };
  try {
    return { tests: asFile(JSON.parse(readFileSync(path, "utf8")), "recording").tests };
  } catch (error) {
    return { tests: [], damage: errorText(error) };
  }
}

export function writeRecordingFile(folder: string, tests: readonly TestRecording[]): void {
  const path = join(folder, RECORDING_FILE);
  mkdirSync(dirname(path), { recursive: true });
  writeFileSync(join(dirname(path), ".gitignore"), "*\n");
  writeFileSync(path, `${JSON.stringify({ format: FORMAT, tests }, undefined, 2)}\n`, { mode: 0o600 });
}

/** Selects a few tests that together complete every handler which any test has completed. */
export function selectTests(tests: readonly TestRecording[]): readonly TestRecording[] {
  const completedIn = ({ instances, calls }: TestRecording): ReadonlySet<string> =>
    new Set(calls.filter(({ returned }) => returned).map((call) => `${instances[call.instance]?.role} ${call.method}`));
  // Sorted, so that the order in which a runner's processes finish does not change the file.
  const distinct = [...new Map(tests.map((test) => [JSON.stringify(test), test]))].sort(([a], [b]) => (a < b ? -1 : 1));
  let rest = distinct.map(([, test]) => ({ test, gain: completedIn(test) }));
  const kept: TestRecording[] = [];
  for (;;) {
    const [best, ...others] = rest.sort(
      (a, b) => b.gain.size - a.gain.size || b.test.calls.length - a.test.calls.length,
    );
    if (best === undefined || (kept.length >= USUAL_TESTS && best.gain.size === 0)) return kept;
    kept.push(best.test);
    rest = others.map(({ test, gain }) => ({ test, gain: gain.difference(best.gain) }));
  }
}

const asValue: Parser<Json> = (value, path) => {
  try {
    decodeValue(value as Json);
    return value as Json;
  } catch (error) {
    throw new Error(`${path} cannot be decoded: ${errorText(error)}`, { cause: error });
  }
};

const asFile = recordOf({
  format: wholeNumber(FORMAT, FORMAT),
  tests: listOf(
    recordOf<TestRecording>({
      instances: listOf(
        recordOf<RecordedInstance>({
          role: asString,
          args: listOf(asValue),
          answers: listOf(recordOf<HandleAnswer>({ method: asString, question: asString, value: asValue })),
        }),
      ),
      calls: listOf(
        recordOf<RecordedCall>({
          instance: wholeNumber(0),
          method: asString,
          args: listOf(asValue),
          sender: (value, path) => (value === undefined ? undefined : asString(value, path)),
          returned: asBoolean,
          ids: listOf(asString),
        }),
      ),
    }),
  ),
});
