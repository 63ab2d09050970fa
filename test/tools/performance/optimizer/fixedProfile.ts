/** Runs the optimizer in this process, with real counts and fixed times, so that its results are deterministic. */
import { join } from "node:path";
import { coloursFor, sourceFiles } from "../../../../plugin/diagnostics/index.ts";
import { compileProject, type OpenProject, openProject, type Prediction } from "../../../../plugin/internal.ts";
import { deploy, type SystemDefinition } from "../../../../runtime/index.ts";
import type { Prices, Profile, Variant, Workload } from "../../../../tools/performance/measure/measurements.ts";
import { takeProfile } from "../../../../tools/performance/measure/takeProfile.ts";
import { optimizeWithStages } from "../../../../tools/performance/optimizer/optimizeWithStages.ts";
import type { Optimized, Request } from "../../../../tools/performance/optimizer/optimize.ts";
import { programOf } from "../../../../tools/performance/optimizer/profile.ts";
import { generateSystem } from "../../../../tools/simulator/workload/generateSystem.ts";
import { renderPrediction } from "../../../../tools/cli/plan/renderPrediction.ts";

/** The tests have prices of their own, so that a new fit of the shipped prices changes none of their results. */
export const FIXED_PRICES: Prices = {
  message: 1,
  hundredBytes: 0.5,
  stateOperation: 0.15,
  timer: 0.3,
  record: 2,
  transportedMessage: 0.45,
  transportedHundredBytes: 0.25,
  writtenRecord: 0.5,
  flush: 1,
  loanStep: 750,
  lentValue: 2,
  callOnMain: 15,
  callOnWorker: 26,
};

export const CALIBRATION = { message: 1, flush: 20, prices: FIXED_PRICES };

/** Replaces the timed runs by one that affords a number of commands. */
export function untimed(commands: number): Parameters<typeof takeProfile>[2] {
  return () => ({ commands, totalMicroseconds: 1, of: () => new Map(), rangeOf: () => [0.9, 1.1] });
}

/**
 * An activation takes one microsecond for each message, a fifth for each state operation, and `extra` by handler. For a
 * pure function, `extra` is its part of that time. A stage adds its own.
 */
export function fixedProfile(
  system: SystemDefinition,
  extra: { readonly [handler: string]: number } = {},
  variants: readonly Variant[] = [],
  parts: readonly string[] = [],
): Profile {
  const counted = takeProfile(deploy(system, { clients: 16 }), { variants, parts }, untimed(3000));
  const sum = (values: readonly number[]): number => values.reduce((a, b) => a + b, 0);
  const roles = mapValues(counted.roles, (role) => ({
    ...role,
    handlers: mapValues(role.handlers, (handler, name) => ({
      ...handler,
      pure: mapValues(handler.pure ?? {}, (one, called) => ({
        ...one,
        microseconds: one.calls * (extra[called] ?? 0),
      })),
      stages: mapValues(handler.stages ?? {}, (one, stage) => ({
        ...one,
        microseconds: one.calls * (extra[stage] ?? 0),
      })),
      microseconds:
        sum(Object.entries(handler.stages ?? {}).map(([stage, { calls }]) => calls * (extra[stage] ?? 0))) +
        handler.activations * (1 + (extra[name] ?? 0)) +
        sum(Object.values(handler.sends).map(({ messages }) => messages)) +
        sum(Object.values(handler.operations)) / 5,
    })),
  }));
  return { ...counted, roles, calibration: CALIBRATION, hasGeneratedClients: system.generated !== undefined };
}

function mapValues<T>(
  record: { readonly [key: string]: T },
  change: (value: T, key: string) => T,
): { [key: string]: T } {
  return Object.fromEntries(Object.entries(record).map(([key, value]) => [key, change(value, key)]));
}

export function openFolder(folder: string): OpenProject {
  const opened = openProject(folder);
  if (opened.diagnostics !== undefined) throw new Error(`${folder} cannot be opened.`);
  return opened.project;
}

export type Planner = (options: Partial<Request>) => Promise<Optimized>;

/** @param system The system, or the module of the roles if the clients are to be generated. */
export function plannerFor(
  open: OpenProject,
  system: SystemDefinition | { readonly module: object },
  extra?: { readonly [handler: string]: number },
): Planner {
  const compiled = compileProject(open, { emit: false });
  const movesStages = compiled.protocol.roles.some(({ encapsulations }) => encapsulations !== undefined);
  const { protocol } = movesStages ? compileProject({ ...open, plan: undefined }, { emit: false }) : compiled;
  const program = programOf(open, protocol, 16);
  const { spec } = program.workload.generated as NonNullable<Workload["generated"]>;
  const profile = fixedProfile(
    "module" in system ? generateSystem(spec, [system.module], "load") : system,
    extra,
    program.workload.variants,
    program.workload.parts,
  );
  const existing = compiled.plans.length === 0 ? undefined : compiled;
  const defaults = {
    machines: 16,
    inFlight: 2048,
    oneAddress: false,
    triesFixes: false,
    progress: () => undefined,
  };
  return (options) => optimizeWithStages({ open, protocol, existing, program, profile, ...defaults, ...options });
}

/** Prints each component as `Role.name: moves by key × partitions`. */
export function componentsOf({ prediction }: Optimized): readonly string[] {
  return prediction.best.components.map(
    ({ role, name, moves, by, partitions }) =>
      `${role}.${name}${moves.length === 0 ? "" : `: ${moves.join(", ")}`}${by === null ? "" : ` by ${by} × ${String(partitions)}`}`,
  );
}

export function fixtureFolder(name: string): string {
  return join(__dirname, "../../../fixtures/optimizer", name);
}

/** Plans a fixture with generated clients. */
export async function plannerOfFixture(name: string, extra?: { readonly [handler: string]: number }): Promise<Planner> {
  const module = (await import(join(fixtureFolder(name), "protocol.ts"))) as object;
  return plannerFor(openFolder(fixtureFolder(name)), { module }, extra);
}

/** Returns the output of `riven plan` on one line. */
export function render(prediction: Prediction, root = process.cwd()): string {
  const options = { showsCurve: false, sources: sourceFiles(root, root), colours: coloursFor(false) };
  return renderPrediction(prediction, options).replaceAll(/\s+/g, " ");
}
