/** Describes a compiled protocol to the verifier. */
import { join } from "node:path";
import type { ProtocolSchema, WorkloadSpec } from "../../decorators/schema.ts";
import {
  type CompileResult,
  deriveWorkload,
  findModule,
  nearestConfig,
  outputIndex,
  provedAmong,
  readImportedFiles,
  readInputFiles,
  roleModules,
} from "../../plugin/internal.ts";
import type { Protocol } from "../../plugin/model/index.ts";
import type { VerificationJob } from "../verify/worker/job.ts";
import { recordedWorkloads } from "./recordedTests.ts";

/** The budget scales with the number of handlers, because a larger protocol has longer runs and more paths. */
const BUDGET = { perHandler: 1500, min: 7500, max: 36_000 };
const SHRINK_RUNS = 300;

/** Where the output is to run. On threads, a plain service uses none of its components. */
export type Destination = "threads" | "cluster";

/** Like {@link jobForOutput}, but also checks the invariants of a protocol that runs as written. */
export function jobForBuild(compiled: CompileResult, destination?: Destination): VerificationJob | undefined {
  const job = jobForOutput(compiled, destination);
  const isComplete = job !== undefined && job.isPartial !== true;
  if (isComplete || compiled.files.length === 0 || !mayHaveInvariants(compiled.folder)) return job;
  // The invariants of `run.ts` describe the whole system, including its plain services.
  return compiled.plans.length > 0
    ? jobForOutput(compiled, "cluster")
    : describeJob(compiled, [], { onlyInvariants: true });
}

/**
 * Only loading `run.ts` tells whether its system has invariants, and that takes a process. A protocol whose modules
 * have neither of these words needs none.
 */
function mayHaveInvariants(folder: string): boolean {
  const run = findModule(folder, "run.ts");
  const texts = [...readInputFiles(folder).values(), ...(run === undefined ? [] : readImportedFiles(run).values())];
  return texts.some((text = "") => /\b(?:Invariant|invariants)\b/.test(text));
}

/** Returns undefined if nothing that runs at the destination is rewritten. */
export function jobForOutput(
  compiled: CompileResult,
  destination: Destination = "threads",
): VerificationJob | undefined {
  const plain = destination === "threads" ? provedAmong(compiled.services).map(({ name }) => name) : [];
  return compiled.plans.every(({ role }) => plain.includes(role)) ? undefined : describeJob(compiled, plain);
}

/** @param plain The services that the job leaves out. */
function describeJob(
  { root, folder, protocol, files, schema }: CompileResult,
  plain: readonly string[],
  scope: Pick<VerificationJob, "onlyInvariants"> = {},
): VerificationJob | undefined {
  if (schema === undefined || files.length === 0 || protocol.roles.length === 0) return undefined;
  const roles = Object.fromEntries(Object.entries(schema.roles).filter(([name]) => !plain.includes(name)));
  const overlay = Object.fromEntries(files.map(({ path, text }) => [join(root, path), text]));
  return {
    ...jobFor(folder, specFor(folder, protocol, { ...schema, roles }), roleModules(root, protocol)),
    rewrittenModule: outputIndex(folder, (path) => Object.hasOwn(overlay, path)),
    overlay,
    // A `run.ts` lists the nodes of a cluster, among which are the plain services.
    ...(plain.some((name) => Object.hasOwn(schema.roles, name)) && { isPartial: true, runModule: undefined }),
    budget: buildBudget(protocol),
    shrink: SHRINK_RUNS,
    ...scope,
  };
}

/** Describes the clients of a protocol: those to generate, and the recorded ones. */
export function specFor(folder: string, protocol: Protocol, schema: ProtocolSchema): WorkloadSpec {
  const recorded = recordedWorkloads(folder, protocol, schema);
  return { ...deriveWorkload(folder, protocol, schema), ...(recorded.length > 0 && { recorded }) };
}

/** Returns the number of steps that a build simulates. `npm run bench -- latency` measures what they cost. */
export function buildBudget({ roles }: Protocol): number {
  const handlers = roles.flatMap((role) => (role.external ? [] : role.handlers)).length;
  return Math.min(BUDGET.max, Math.max(BUDGET.min, BUDGET.perHandler * handlers));
}

export function jobFor(
  folder: string,
  spec: WorkloadSpec,
  modules: readonly string[],
): Omit<VerificationJob, "overlay" | "budget" | "shrink"> {
  return {
    spec,
    tsconfig: nearestConfig(folder),
    roleModules: modules,
    runModule: findModule(folder, "run.ts"),
    rewrittenModule: outputIndex(folder),
  };
}
