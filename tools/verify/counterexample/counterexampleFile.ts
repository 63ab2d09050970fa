/** The versioned JSON format of a saved counterexample. */
import { errorText } from "../../errorText.ts";
import type { Choices, FaultOptions } from "../../simulator/index.ts";
import { MAX_CLIENTS, MAX_OPERATIONS, MAX_PARTITIONS } from "../campaign/limits.ts";
import { isWorkloadName, type WorkloadName } from "../campaign/workloadNames.ts";
import type { Counterexample } from "./counterexample.ts";
import { asBoolean, asObject, asString, expecting, listOf, oneOf, recordOf, wholeNumber } from "./parsers.ts";
import type { RunSetup } from "./recordedRun.ts";
import { VIOLATION_KINDS } from "../verdict.ts";

const asWorkloadName = expecting<WorkloadName>(
  "the name of a workload",
  (name) => typeof name === "string" && isWorkloadName(name),
);

export interface CounterexampleFile extends Counterexample {
  /** The protocol's folder, relative to the file, with forward slashes. */
  readonly protocol: string;
  readonly workload: WorkloadName;
}

const FORMAT = "riven counterexample";
const VERSION = 1;

export function printCounterexampleFile({ protocol, workload, setup, choices, problem }: CounterexampleFile): string {
  const { seed, clients, operations, partitions, faults } = setup;
  const { kind, summary, trace } = problem;
  const content = {
    format: FORMAT,
    version: VERSION,
    protocol,
    ...(workload !== "declared" && { workload }),
    setup: { seed, clients, operations, partitions: partitions ?? null, faults },
    choices,
    verdict: { kind, summary, trace },
  };
  // Print each list of choices on one line; otherwise the choices would dominate the file.
  const text = JSON.stringify(content, undefined, 2).replace(/\[\n[\s\d,]*\]/g, (list) =>
    list.replace(/\s+/g, "").replace(/,/g, ", "),
  );
  return `${text}\n`;
}

/** @throws Error if the text is not a counterexample of this version. The message names the offending field. */
export function parseCounterexampleFile(text: string): CounterexampleFile {
  const file = asObject(parseJson(text), "it");
  if (file["format"] !== FORMAT) throw new Error(`it has no "format": "${FORMAT}".`);
  if (file["version"] !== VERSION)
    throw new Error(`it has version ${String(file["version"])}, and this Riven reads version ${String(VERSION)}.`);
  return {
    protocol: asString(file["protocol"], "protocol"),
    workload: asWorkloadName(file["workload"] ?? "declared", "workload"),
    setup: asSetup(file["setup"], "setup"),
    choices: asChoices(file["choices"], "choices"),
    problem: asProblem(file["verdict"], "verdict"),
  };
}

const asNumbers = listOf(wholeNumber(0));
const asChoices = recordOf<Choices>({
  schedule: asNumbers,
  network: asNumbers,
  workload: asNumbers,
  faults: asNumbers,
  // A file of an earlier release may lack these.
  batches: (value, path) => asNumbers(value ?? [], path),
  drivers: (value, path) => asNumbers(value ?? [], path),
});
const asSetup = recordOf<RunSetup>({
  seed: wholeNumber(0),
  clients: wholeNumber(1, MAX_CLIENTS),
  operations: wholeNumber(1, MAX_OPERATIONS),
  partitions: (value, path) => (value === null ? undefined : wholeNumber(1, MAX_PARTITIONS)(value, path)),
  faults: asFaults,
});
const asProblem = recordOf({ kind: oneOf(VIOLATION_KINDS), summary: asString, trace: listOf(asString) });

/** Accepts a boolean for all faults, or an object with one boolean per kind of fault. */
function asFaults(value: unknown, path: string): FaultOptions {
  if (typeof value === "boolean") return value;
  const kinds = Object.entries(asObject(value, path));
  return Object.fromEntries(kinds.map(([kind, isOn]) => [kind, asBoolean(isOn, `${path}.${kind}`)]));
}

function parseJson(text: string): unknown {
  try {
    return JSON.parse(text) as unknown;
  } catch (error) {
    throw new Error(`it is not JSON: ${errorText(error)}`);
  }
}
