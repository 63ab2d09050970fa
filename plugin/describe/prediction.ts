/**
 * The result of `riven plan`, as plain JSON. The latest result is stored, so that the viewer, the editor and
 * `riven deploy` can use it without measuring.
 */
import { createHash } from "node:crypto";
import { mkdirSync, readFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { folderWith } from "../../decorators/manifest.ts";
import type { Diagnostic } from "../diagnostics/diagnostic.ts";
import type { ScalingEdit } from "../diagnostics/guideTo.ts";
import { readText } from "../diagnostics/sourceFiles.ts";
import { replaceFiles } from "../emit/output/replaceFiles.ts";
import type { Protocol } from "../model/protocol.ts";
import type { Span } from "../model/span.ts";
import type { SharedField } from "../planner/sketchSteps.ts";
import type { UnorderedMessages } from "../model/unorderedMessages.ts";
import type { PrintedStage } from "../frontend/propose/printStages.ts";

export interface Prediction {
  /** The number of nodes, which is the number of machines that the original protocol needs. */
  readonly nodes: number;
  readonly budget: number;
  /** The name of the module that describes the workload, or null if the clients were generated. */
  readonly workload: string | null;
  readonly inFlight: number;
  readonly oneAddress: boolean;
  readonly original: PredictedPlan;
  readonly best: PredictedPlan;
  /** If no plan gains enough, the fastest legal one that the search found, as one call of `plan` for each role. */
  readonly closest?: {
    readonly speedup: number;
    readonly machines: number;
    readonly plans: readonly string[];
    readonly needsUnordered: boolean;
  };
  /** The plan in `riven.plan.ts`, if there is a legal one. */
  readonly existing: PredictedPlan | null;
  /** The priced speedup at each number of machines at which it rises. */
  readonly curve: readonly { readonly machines: number; readonly speedup: number }[];
  /** The priced speedup for one larger budget, or null if more machines would not help. */
  readonly withMoreMachines: { readonly machines: number; readonly speedup: number } | null;
  /** The legal moves that the best plan does not use. */
  readonly notChosen: readonly { readonly role: string; readonly moves: readonly string[] }[];
  /** The refused steps that would gain most, if any would gain clearly. */
  readonly blocked: BlockedSteps | null;
  /** The busy stages that no plan can move. */
  readonly refusedStages?: readonly Pick<BlockedStep, "role" | "moves" | "refusals">[];
  readonly limit: Limit | null;
  /** The largest gain comes first. */
  readonly suggestions: readonly Suggestion[];
  /** Facts about the workload and the search that limit the prediction, as sentences. */
  readonly caveats: readonly string[];
  /** Present if the best plan is correct only when some messages need no order, which its author must check. */
  readonly claim?: {
    readonly unordered: readonly UnorderedMessages[];
    /** The best plan that keeps the order, as one call of `plan` for each role. */
    readonly otherwise: { readonly speedup: number; readonly plans: readonly string[] };
  };
}

export interface PredictedPlan {
  readonly machines: number;
  /** The original's CPU time per command in its busiest process, divided by this plan's. */
  readonly speedup: number;
  /** The speedups that the extreme windows of the profile give. */
  readonly range: readonly [number, number];
  /** The commands per second that the busiest process allows, and that divided by the machines. */
  readonly throughput: { readonly total: number; readonly perProcess: number };
  readonly components: readonly PredictedComponent[];
  /** The index of the busiest component. */
  readonly bottleneck: number;
}

export interface PredictedComponent {
  readonly role: string;
  /** The number of the role's nodes, each of which has this component. */
  readonly nodes: number;
  readonly name: string;
  /** Empty for the main component and for a coordinator. */
  readonly moves: readonly string[];
  /** The routing key, or null if the component is not partitioned. */
  readonly by: string | null;
  readonly partitions: number;
  /** The CPU time per command of the busiest partition. */
  readonly microseconds: number;
  /** That time relative to the bottleneck's, from 0 to 1. */
  readonly load: number;
  /** The handler that takes the most time here, if any runs. */
  readonly busiestHandler: string | null;
  /** The handlers that may pause all partitions, apart from recovery. */
  readonly pauses: readonly {
    readonly handler: string;
    /** The pauses per command, the share of a partition's time that they take, and the entries that each one copies. */
    readonly rounds: number;
    readonly share: number;
    readonly entries: number;
  }[];
  /** The most frequent routing key, if it alone is more than half of a partition's fair share of the messages. */
  readonly hotKey: { readonly value: string; readonly share: number } | null;
  readonly imbalance?: Imbalance | undefined;
}

/** A few keys load one partition. */
export interface Imbalance {
  readonly handler: string;
  /** The share of the handler's messages that the partition gets, from 0 to 1. */
  readonly share: number;
  /** The partition's most frequent keys. Empty if a key is not one column of the message. */
  readonly keys: readonly { readonly value: string; readonly share: number }[];
}

/** Steps that an edit of the protocol could make legal. Their gain is priced as if they were. */
export interface BlockedSteps {
  /** There are several if equally busy components gain only together. */
  readonly steps: readonly BlockedStep[];
  /** The best plans with these steps, for the budget and for a larger one. */
  readonly withinBudget: { readonly machines: number; readonly speedup: number };
  readonly atMost: { readonly machines: number; readonly speedup: number };
  /** The figures include legal steps that the plan may take only if it declares the network unordered. */
  readonly needsUnordered: boolean;
}

export interface BlockedStep {
  readonly role: string;
  readonly edit: ScalingEdit;
  /** The component to create or to partition, and its moves. */
  readonly component: string;
  readonly moves: readonly string[];
  readonly by: string | null;
  readonly refusals: readonly Diagnostic[];
  /** For a collector, the state that ties its handler to the rest of the role. */
  readonly shared: readonly SharedField[];
  /** The stages with which the compiler has accepted the step, if Riven could write them. */
  readonly stages?: readonly Pick<PrintedStage, "name" | "span" | "instruction">[] | undefined;
  /** The section of the guide that shows the edit. */
  readonly guide: string;
}

/** A fact that keeps the bottleneck in one process. There may be others. */
export interface Limit {
  readonly message: string;
  /** The edit that would remove it, if Riven knows one. */
  readonly help?: string;
  /** Null if the fact comes from the profile, and not from a refusal. */
  readonly refusal: Diagnostic | null;
  readonly span: Span;
}

export interface Suggestion {
  readonly role: string;
  /** The quick fix or the option that was tried in memory, as an instruction. */
  readonly change: string;
  /** The code that is refused without the change. */
  readonly span: Span;
  /** The role's best plan after the change, and its priced speedup on the same budget. */
  readonly plan: string;
  readonly speedup: number;
  /** The component that would then be busiest, as `Role.component`. */
  readonly nextBottleneck: string;
}

/** Returns the predicted plan that has exactly these components, including coordinators, if there is one. */
export function findPredictedPlan(
  { existing, best, original }: Prediction,
  components: readonly Pick<PredictedComponent, "role" | "name" | "partitions">[],
): PredictedPlan | undefined {
  const print = (some: typeof components): string =>
    some
      .map(({ role, name, partitions }) => JSON.stringify([role, name, partitions]))
      .sort()
      .join();
  return [existing, best, original].find(
    (plan): plan is PredictedPlan => plan !== null && print(plan.components) === print(components),
  );
}

interface StoredPrediction {
  /** The digest of each module that declares roles, by absolute path. */
  readonly modules: { readonly [path: string]: string };
  readonly prediction: Prediction;
}

export function storePrediction(root: string, folder: string, { modules }: Protocol, prediction: Prediction): void {
  const digests = Object.fromEntries(modules.map(({ file, text }) => [join(root, file), hash(text)]));
  writeCached(folder, "prediction", null, { modules: digests, prediction } satisfies StoredPrediction);
}

/**
 * Returns the latest prediction for the protocol in a folder, unless a module that declares roles has changed since.
 *
 * @param textOf Returns the current text of a module. By default, it is read from the disk.
 */
export function readPrediction(
  folder: string,
  textOf: (path: string) => string | undefined = readText,
): Prediction | undefined {
  const stored = readCached(folder, "prediction", null) as StoredPrediction | undefined;
  const isCurrent = Object.entries(stored?.modules ?? {}).every(([path, digest]) => hash(textOf(path)) === digest);
  return isCurrent ? stored?.prediction : undefined;
}

/** Stores a value under `node_modules/.cache`, if the project has a writable one. */
export function writeCached(folder: string, kind: string, key: unknown, value: unknown): void {
  try {
    const path = cacheFile(folder, kind);
    mkdirSync(dirname(path), { recursive: true });
    replaceFiles("", [{ path, text: JSON.stringify({ digest: hash(key), value }) }]);
  } catch {
    // Without a cache, the next command measures again.
  }
}

/** Returns the value that was stored with an equal key. */
export function readCached(folder: string, kind: string, key: unknown): unknown {
  try {
    const entry = JSON.parse(readFileSync(cacheFile(folder, kind), "utf8")) as { digest: string; value: unknown };
    return entry.digest === hash(key) ? entry.value : undefined;
  } catch {
    return undefined;
  }
}

function cacheFile(folder: string, kind: string): string {
  const project = folderWith("node_modules", folder);
  if (project === undefined) throw new Error("There is no node_modules.");
  return join(project, "node_modules", ".cache", "riven", `${kind}-${hash(join(folder, ".")).slice(0, 16)}.json`);
}

/** Changes with the format of any stored value. */
const FORMAT = 4;

function hash(value: unknown): string {
  return createHash("sha256")
    .update(JSON.stringify([FORMAT, value]))
    .digest("hex");
}
