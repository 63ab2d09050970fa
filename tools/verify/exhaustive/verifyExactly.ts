/**
 * Decides refinement for small configurations by model checking: all schedules of the rewritten system against all
 * schedules of the original.
 */
import {
  deploy,
  externalClientsOf,
  type Deployment,
  type RewrittenSystem,
  type SystemDefinition,
} from "../../../runtime/index.ts";
import {
  StateSpace,
  randomScheduler,
  simulate,
  withoutHostCalls,
  withTimeLimit,
  type StateSpaceOptions,
  type SimulatedRun,
} from "../../simulator/index.ts";
import { isIdle } from "../campaign/coverage.ts";
import { handlersOf, rejectedIn, type Rejected } from "../reach.ts";
import { saltRouting } from "../campaign/saltRouting.ts";
import type { ContainmentBounds } from "./bounds.ts";
import { checkContainment, type ContainmentProgress } from "./checkContainment.ts";
import type { Containment, ContainmentVerdict } from "./containmentVerdict.ts";
import { PossibleStates } from "./possibleStates.ts";

export interface ExactOptions {
  readonly system: SystemDefinition;
  /** If absent, the original is verified against itself. */
  readonly rewritten?: RewrittenSystem | undefined;
  /** The maximum number of clients. @defaultValue 2 */
  readonly clients?: number | undefined;
  /** The maximum number of operations per client. @defaultValue 2 */
  readonly operations?: number | undefined;
  /** The maximum number of operations that a client has in flight. @defaultValue `operations` */
  readonly window?: number | undefined;
  /** Partitions per partitioned component. @defaultValue the count in the routing table */
  readonly partitions?: number | undefined;
  /** The number of different mappings of keys to partitions to check. @defaultValue 3 */
  readonly salts?: number | undefined;
  /** The maximum number of firings per timer. @defaultValue 1 */
  readonly firings?: number | undefined;
  /** The maximum number of crashes and restarts. If positive, only histories are compared. @defaultValue 0 */
  readonly crashes?: number | undefined;
  /** Bounds for each check. The time limit is shared by all checks, and defaults to one minute. */
  readonly bounds?: ContainmentBounds | undefined;
  readonly onProgress?: ((progress: ExactProgress) => void) | undefined;
}

/** The parameters of one check. */
export interface ExactConfiguration {
  readonly clients: number;
  readonly operations: number;
  /** Selects the mapping of keys to partitions. */
  readonly salt: number;
}

export type ExactProgress = ContainmentProgress & { readonly configuration: ExactConfiguration };

export interface ExactCheck {
  readonly configuration: ExactConfiguration;
  readonly containment: Containment;
}

export interface ExactVerification {
  /** `refines` only if every check was complete. */
  readonly verdict: ContainmentVerdict;
  /** The checks from the smallest configuration up to the first counterexample. */
  readonly checks: readonly ExactCheck[];
  /** The message handlers, as `Role.handler`, that no checked run reached. The verdict does not cover them. */
  readonly unreachedHandlers: readonly string[];
  /** The messages that input validation rejected in a sample of the runs. */
  readonly rejected?: Rejected | undefined;
}

const DEFAULT_MILLISECONDS = 60_000;
/** The time after the limit in which the search must notice it and sample its runs. */
const GRACE_MILLISECONDS = 15_000;
/** The number of simulated runs that test whether a configuration exercises the rewrite. */
const SAMPLE_RUNS = 20;

const now = performance.now.bind(performance);

/**
 * Model checks that a rewritten system refines the original. This is what `riven verify --exact` runs. Configurations
 * are checked smallest first, because most violations already appear in small ones.
 *
 * @throws HostCallError if the system's code reads the clock or draws a random value.
 * @throws Error if the rewritten system does not match the original's roles, or if an activation outlasts the time
 * limit.
 */
export function verifyExactly(options: ExactOptions): ExactVerification {
  const milliseconds = options.bounds?.milliseconds ?? DEFAULT_MILLISECONDS;
  // The search reads the clock only between activations.
  const result = withTimeLimit(1.25 * milliseconds + GRACE_MILLISECONDS, () => search(options, milliseconds));
  if (result !== undefined) return result.value;
  throw new Error(
    "The search did not stop at its time limit, probably because an activation does not end. Run `riven verify` without --exact, which names the message.",
  );
}

function search(options: ExactOptions, milliseconds: number): ExactVerification {
  const { bounds, onProgress } = options;
  const configurations = listConfigurations(options);
  const deadline = now() + milliseconds;
  const checks: ExactCheck[] = [];
  const delivered = new Set<string>();
  let systems: Systems | undefined;
  for (const [done, configuration] of configurations.entries()) {
    systems = deploySystems(options, configuration, systems);
    const rewritten = explore(systems.rewritten, systems.stateSpace);
    const containment = checkContainment({
      rewritten,
      original: systems.specification,
      // A crash may lose messages in flight to or from a node. Histories cannot distinguish loss from delay, but ends
      // can.
      comparesEnds: (options.crashes ?? 0) === 0,
      bounds: { ...bounds, milliseconds: Math.max(0, deadline - now()) / (configurations.length - done) },
      within: withoutHostCalls,
      onProgress: onProgress && ((progress) => onProgress({ configuration, ...progress })),
    });
    checks.push({ configuration, containment });
    for (const handler of rewritten.delivered) delivered.add(handler);
    if (containment.verdict === "counterexample") break;
  }
  const isRefuted = checks.at(-1)?.containment.verdict === "counterexample";
  const components = Object.values(options.rewritten?.routing.roles ?? {}).flatMap((role) =>
    Object.values(role.components),
  );
  if (isRefuted && components.some(({ order }) => order === "any")) {
    throw new Error(
      'The systems differ, but the search cannot tell whether `order: "any"` allows that. Run `riven verify` without --exact.',
    );
  }
  const samples = systems === undefined || isRefuted ? [] : sampleRuns(systems);
  const unreachedHandlers = (systems === undefined ? [] : handlersOf(systems.rewritten))
    .filter(({ name, kind }) => kind === "message" && !delivered.has(name))
    .map(({ name }) => name);
  // The runs that were checked must complete operations, on paths that were rewritten.
  const verdict = verdictOf(checks, !samples.every(isIdle));
  return { verdict, checks, unreachedHandlers, rejected: rejectedIn(samples) };
}

function verdictOf(checks: readonly ExactCheck[], isExercised: boolean): ContainmentVerdict {
  const verdicts = checks.map(({ containment }) => containment.verdict);
  if (verdicts.includes("counterexample")) return "counterexample";
  if (verdicts.includes("bound reached")) return "bound reached";
  return verdicts.includes("refines") && isExercised ? "refines" : "nothing exercised";
}

/** Lists the configurations by increasing total number of operations, each with every salt. */
function listConfigurations({
  clients = 2,
  operations = 2,
  salts = 3,
  system,
  rewritten,
}: ExactOptions): readonly ExactConfiguration[] {
  // A system that lists all of its clients ignores their requested number.
  const listed = externalClientsOf(system).map(({ nodes }) =>
    typeof nodes === "object" ? nodes.length : (nodes ?? 0),
  );
  const counts = listed.length === 0 || listed.includes(0) ? upTo(clients) : [Math.max(...listed)];
  const sizes = counts.flatMap((n) => upTo(operations).map((m) => ({ clients: n, operations: m })));
  sizes.sort((a, b) => a.clients * a.operations - b.clients * b.operations);
  return sizes.flatMap((size) => upTo(rewritten === undefined ? 1 : salts).map((n) => ({ ...size, salt: n - 1 })));
}

function upTo(last: number): readonly number[] {
  return Array.from({ length: last }, (_, index) => index + 1);
}

interface Systems {
  readonly configuration: ExactConfiguration;
  readonly rewritten: Deployment;
  readonly stateSpace: StateSpaceOptions;
  readonly specification: PossibleStates;
}

/** @param before The previous deployment, whose explored original is reused if the size is the same. */
function deploySystems(
  { system, rewritten, partitions, window, firings = 1, crashes = 0 }: ExactOptions,
  configuration: ExactConfiguration,
  before: Systems | undefined,
): Systems {
  const { clients, operations, salt } = configuration;
  const deployed = deploy(system, { clients, partitions, rewritten: rewritten && saltRouting(rewritten, salt) });
  const components = [...deployed.roles.values()].flatMap((role) => role.components);
  if (crashes > 0 && components.some(({ route }) => route.restart === "alone"))
    throw new Error(
      'The search crashes only whole nodes, so it cannot check `restart: "alone"`. Omit --crashes, or --exact.',
    );
  const stateSpace = { operations, window: window ?? operations, firings, faults: { crashes } };
  const isKnown = before?.configuration.clients === clients && before.configuration.operations === operations;
  const explored = (): PossibleStates => {
    // The original's timers may fire arbitrarily often. It suffices to match the firings of all partitions together.
    const timers = { firings: firings * maxInstancesPerTimer(deployed) };
    return new PossibleStates(
      explore(deploy(system, { clients, schema: deployed.schema }), { ...stateSpace, ...timers }),
    );
  };
  return { configuration, rewritten: deployed, stateSpace, specification: isKnown ? before.specification : explored() };
}

function explore(deployment: Deployment, stateSpace: StateSpaceOptions): StateSpace {
  return withoutHostCalls(() => new StateSpace(deployment, stateSpace));
}

/** Returns the largest number of instances of one node that run the same timer. */
function maxInstancesPerTimer({ roles }: Deployment): number {
  const counts = [...roles.values()].flatMap(({ timers, components }) =>
    [...timers.values()].map(({ component }) => components.find(({ name }) => name === component)?.partitions ?? 1),
  );
  const continuing = [...roles.values()].map(({ components }) =>
    components.reduce((sum, { route, partitions }) => sum + (route.continues === undefined ? 0 : partitions), 0),
  );
  return Math.max(1, ...counts, ...continuing);
}

/** Simulates some of the runs that were checked. */
function sampleRuns({ rewritten, stateSpace: { operations = 1 } }: Systems): readonly SimulatedRun[] {
  const seeds = Array.from({ length: SAMPLE_RUNS }, (_, seed) => seed);
  return seeds.map((seed) => simulate({ deployment: rewritten, operations, scheduler: randomScheduler(seed) }));
}
