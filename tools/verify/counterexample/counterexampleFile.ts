/** The versioned JSON format of a saved counterexample. */
import type { Choices, Concern, FaultOptions } from "../../simulator/index.ts";
import { MAX_CLIENTS, MAX_OPERATIONS, MAX_PARTITIONS } from "../campaign/limits.ts";
import type { Problem, ViolationKind } from "../verdict.ts";
import { WORKLOADS, type WorkloadName } from "../campaign/workloads.ts";
import type { Counterexample } from "./counterexample.ts";
import type { RunSetup } from "./recordedRun.ts";

export interface CounterexampleFile extends Counterexample {
  /** The protocol's folder, relative to the file, with forward slashes. */
  readonly protocol: string;
  readonly workload: WorkloadName;
}

const FORMAT = "riven counterexample";
const VERSION = 1;
const CONCERNS: readonly Concern[] = ["schedule", "network", "workload", "faults"];
const KINDS: { readonly [K in ViolationKind]: true } = {
  cycle: true,
  "replay mismatch": true,
  "lost wake-up": true,
  invariant: true,
  durability: true,
  assumption: true,
  ownership: true,
  crash: true,
};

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
  const file = new JsonCursor(parseJson(text), "");
  if (file.at("format").value !== FORMAT) throw new Error(`it has no "format": "${FORMAT}".`);
  const version = file.at("version").value;
  if (version !== VERSION)
    throw new Error(`it has version ${String(version)}, and this Riven reads version ${String(VERSION)}.`);
  return {
    protocol: file.at("protocol").text(),
    workload: parseWorkload(file.at("workload").value),
    setup: parseSetup(file.at("setup")),
    choices: parseChoices(file.at("choices")),
    problem: parseProblem(file.at("verdict")),
  };
}

function parseWorkload(value: unknown): WorkloadName {
  const found = WORKLOADS.find((name) => name === (value ?? "declared"));
  if (found === undefined) throw new Error(`its workload is none of ${WORKLOADS.join(", ")}.`);
  return found;
}

function parseJson(text: string): unknown {
  try {
    return JSON.parse(text) as unknown;
  } catch (error) {
    throw new Error(`it is not JSON: ${error instanceof Error ? error.message : String(error)}`);
  }
}

function parseSetup(setup: JsonCursor): RunSetup {
  const partitions = setup.at("partitions");
  return {
    seed: setup.at("seed").wholeNumber(0),
    clients: setup.at("clients").wholeNumber(1, MAX_CLIENTS),
    operations: setup.at("operations").wholeNumber(1, MAX_OPERATIONS),
    partitions: partitions.value === null ? undefined : partitions.wholeNumber(1, MAX_PARTITIONS),
    faults: parseFaults(setup.at("faults")),
  };
}

/** Accepts a boolean for all faults, or an object with one boolean per kind of fault. */
function parseFaults(faults: JsonCursor): FaultOptions {
  if (typeof faults.value === "boolean") return faults.value;
  return Object.fromEntries(faults.entries().map(([name, value]) => [name, value.boolean()]));
}

function parseChoices(choices: JsonCursor): Choices {
  const [schedule, network, workload, faults] = CONCERNS.map((concern) =>
    choices
      .at(concern)
      .items()
      .map((item) => item.wholeNumber(0)),
  );
  return { schedule: schedule ?? [], network: network ?? [], workload: workload ?? [], faults: faults ?? [] };
}

function parseProblem(verdict: JsonCursor): Problem {
  const kind = verdict.at("kind");
  const known = (Object.keys(KINDS) as ViolationKind[]).find((one) => one === kind.value);
  if (known === undefined) throw kind.mismatch(`one of ${Object.keys(KINDS).join(", ")}`);
  return {
    kind: known,
    summary: verdict.at("summary").text(),
    trace: verdict
      .at("trace")
      .items()
      .map((item) => item.text()),
  };
}

/** A value in a JSON document, with its path for error messages. */
class JsonCursor {
  constructor(
    readonly value: unknown,
    readonly path: string,
  ) {}

  at(name: string): JsonCursor {
    const path = this.path === "" ? name : `${this.path}.${name}`;
    return new JsonCursor(this.#record()[name], path);
  }

  entries(): readonly (readonly [string, JsonCursor])[] {
    return Object.keys(this.#record()).map((name) => [name, this.at(name)]);
  }

  items(): readonly JsonCursor[] {
    if (!Array.isArray(this.value)) throw this.mismatch("a list");
    return this.value.map((item: unknown, i) => new JsonCursor(item, `${this.path}[${String(i)}]`));
  }

  text(): string {
    if (typeof this.value !== "string") throw this.mismatch("a string");
    return this.value;
  }

  boolean(): boolean {
    if (typeof this.value !== "boolean") throw this.mismatch("true or false");
    return this.value;
  }

  wholeNumber(least: number, most = Number.MAX_SAFE_INTEGER): number {
    const { value } = this;
    if (typeof value === "number" && Number.isSafeInteger(value) && value >= least && value <= most) return value;
    const isBounded = most < Number.MAX_SAFE_INTEGER;
    throw this.mismatch(
      `a whole number${isBounded ? ` from ${String(least)} to ${String(most)}` : `, ${String(least)} or more`}`,
    );
  }

  mismatch(expected: string): Error {
    return new Error(`${this.path === "" ? "it" : this.path} is not ${expected}.`);
  }

  #record(): { readonly [name: string]: unknown } {
    if (typeof this.value !== "object" || this.value === null || Array.isArray(this.value))
      throw this.mismatch("an object");
    return this.value as { readonly [name: string]: unknown };
  }
}
