/**
 * Runs a longer version of the crash tests:
 *
 *     npm run test:nightly -- crashes --kills 200 --seed 7 --sample kvs
 *
 * By default it runs the original and the rewrite of every sample that survives crashes, with a random seed that it prints. It exits with
 * code 1 at the first failure and prints the seed that reproduces it.
 */
import { randomInt } from "node:crypto";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { parseArgs } from "node:util";
import { loadSample, SAMPLES, VOLATILE } from "../sampleNames.ts";
import { surviveCrashes } from "./crashRun.ts";

const EXCLUDED: ReadonlySet<string> = new Set([
  ...VOLATILE,
  "twopc-postgres", // It needs a database, so test/samples/postgres kills its processes.
  "viewstamped", // It has no recovery protocol, so the original too stalls once most replicas have forgotten their logs.
]);
const DEFAULT_SAMPLES = SAMPLES.filter((name) => !EXCLUDED.has(name));

const { values } = parseArgs({
  options: {
    kills: { type: "string", default: "10" },
    seed: { type: "string", default: String(randomInt(2 ** 31)) },
    sample: { type: "string", multiple: true, default: DEFAULT_SAMPLES },
  },
});
const kills = wholeNumber("kills", values.kills);
const seed = wholeNumber("seed", values.seed);
const unknown = values.sample.filter((name) => !SAMPLES.some((known) => known === name));
if (unknown.length > 0) fail(`There is no sample ${unknown.join(", ")}. There are: ${SAMPLES.join(", ")}.`, 2);

for (const sample of values.sample) {
  const { system, rewritten } = await loadSample(sample);
  for (const form of [undefined, rewritten]) {
    const name = `${sample}, ${form === undefined ? "as written" : "rewritten"}, seed ${seed}`;
    const data = mkdtempSync(join(tmpdir(), "riven-crashes-"));
    try {
      await surviveCrashes({
        sample,
        system,
        rewritten: form,
        data: join(data, "run"),
        seed,
        kills,
        progress: (kill, victims) => process.stderr.write(`${name}: ${kill} of ${kills}, ${victims.join(" with ")}\n`),
      });
      process.stdout.write(`${name}: survived ${kills} kills\n`);
    } catch (error) {
      fail(error instanceof Error ? error.message : String(error), 1);
    } finally {
      rmSync(data, { recursive: true, force: true });
    }
  }
}

function wholeNumber(option: string, text: string): number {
  const number = Number(text);
  if (text !== "" && Number.isSafeInteger(number) && number >= 0) return number;
  return fail(`--${option} takes a whole number, not ${JSON.stringify(text)}.`, 2);
}

function fail(message: string, code: number): never {
  process.stderr.write(`${message}\n`);
  process.exit(code);
}
