/**
 * The optimizer's passes, in order: profile, find candidates, enumerate legal plans, price and allocate. The optimizer
 * is not trusted. Its result is the text of an ordinary plan, which the compiler reads and checks like any other.
 */
import { basename } from "node:path";
import { setImmediate as yieldToSignals } from "node:timers/promises";
import { count, isError, type Diagnostic } from "../../../plugin/diagnostics/index.ts";
import {
  type BlockedSteps,
  type CompileResult,
  compileWithFix,
  compileWithPlan,
  declaresUnordered,
  type OpenProject,
  ordersOnlyByKey,
  planFile,
  type PlanFile,
  type Prediction,
  printCall,
  type Suggestion,
  type UnorderedMessages,
} from "../../../plugin/internal.ts";
import { predictedFunctions, type Protocol } from "../../../plugin/model/index.ts";
import { askForPredictors } from "./askForPredictors.ts";
import { total } from "../../collections.ts";
import { UsageError } from "../../usageError.ts";
import {
  allocate,
  curveOf,
  evaluate,
  fasterBeyond,
  rank,
  TOLERANCE,
  unchanged,
  type Allocation,
  type Conditions,
  type RoleOption,
} from "./allocate.ts";
import { findBlockedSteps, LEAST_GAIN, reorders } from "./blockedSteps.ts";
import { describeAllocation, plannedRoles, printComponent, printSpeedup } from "./describeAllocation.ts";
import type { Profile } from "../measure/measurements.ts";
import type { ProgramOptions } from "../measure/measuringProgram.ts";
import { FITTED_MACHINES } from "./fittedPrices.ts";
import { busiestPartition } from "./price.ts";
import { entriesOf, optionOf, searchRole, type ProfiledRole, type SearchedRole } from "./search.ts";
import { findLimit, searchIfUnordered, suggest, type Fixer } from "./suggest.ts";
import { RARE_ONE_IN } from "../../simulator/workload/generateDriver.ts";
import { separateStages } from "./separateStages.ts";

/** Ends a search in which the compiler refuses one plan after another. */
const MOST_CAVEATS = 10;
/** A candidate relieves its role if the role keeps at most this share of its work. */
const RELIEF = 0.95;
/** A smaller speedup is not worth a machine and a hop. */
const LEAST_SPEEDUP = TOLERANCE ** 2;
/** A plan whose correctness rests on an unproved claim must be this much faster than the best proved one. */
const LEAST_CLAIMED_GAIN = 1.5;
/** With more partitions than this, the few keys of generated clients load them unevenly. */
const EVEN_PARTITIONS = 16;
/** Without a budget, the curve extends to this many machines for each node, and to no fewer than `least`. */
const CURVE = { perNode: 8, least: 32 };

export interface Request {
  readonly open: OpenProject;
  readonly protocol: Protocol;
  /** The compilation of the existing plan, if there is a legal one. */
  readonly existing: CompileResult | undefined;
  readonly profile: Profile;
  readonly program: Pick<ProgramOptions, "workload" | "signal">;
  /** If undefined, the budget is the number of machines of the existing plan, or else the end of the curve. */
  readonly machines: number | "existing" | undefined;
  readonly inFlight: number;
  readonly oneAddress: boolean;
  /** Applies quick fixes in memory, which costs several compilations for each suggestion. */
  readonly triesFixes: boolean;
  /** The best plan may need a declaration that some messages have no order. @defaultValue true */
  readonly mayReorder?: boolean;
  readonly progress: (text: string) => void;
}

export interface Optimized {
  readonly prediction: Prediction;
  /** The best plan, which the compiler has accepted. Undefined if the existing plan is the best, or no plan helps. */
  readonly file: PlanFile | undefined;
  /** True if the existing plan is better than all that the search found. */
  readonly keepsExisting: boolean;
  /** A sentence that says how the existing plan violates the request, if it does. */
  readonly violation: string | undefined;
}

/** @throws UsageError when the budget is below the number of nodes. */
export async function optimize(request: Request): Promise<Optimized> {
  const { open, protocol, profile, program, inFlight, oneAddress, progress } = request;
  const conditions: Conditions = { calibration: profile.calibration, inFlight, hops: profile.hops };
  const limits = { oneAddress, isUnordered: declaresUnordered(open) };
  const profiled = profiledRoles(protocol, profile, limits);
  const nodes = total(profiled, (one) => one.profile.nodes);
  const existing = priceExistingPlan(request, limits, conditions);
  const widest = Math.max(CURVE.least, CURVE.perNode * nodes);
  const budget = request.machines === "existing" ? (existing?.machines ?? nodes) : (request.machines ?? widest);
  if (budget < nodes) throw tooFewMachines(budget, profiled);

  const ordered: SearchedRole[] = [];
  let trials = 0;
  for (const one of profiled) {
    await yieldToSignals();
    program.signal?.throwIfAborted();
    ordered.push(
      searchRole(one, () => progress(`searching the plans of ${one.role.name}: ${count(++trials, "trial")} ...`)),
    );
  }
  const caveats = [...caveatsOf(ordered, profile, program.workload.generated?.spec.rare)];
  const original = unchanged(optionsOf(ordered), conditions);
  const bestOf = (searched: readonly SearchedRole[]): Accepted | undefined =>
    firstAccepted(request, original, allocate(optionsOf(searched), budget, conditions), caveats);
  const keeping = preferred(original, [bestOf(ordered)?.plan ?? original]);
  const unordered = ordered.map(searchIfUnordered);
  const mayReorder = request.mayReorder !== false && ordered.some(({ reordering }) => reordering !== undefined);
  const faster = mayReorder ? bestOf(unordered) : undefined;
  const claimed = faster !== undefined && keeping.peak / faster.plan.peak >= LEAST_CLAIMED_GAIN ? faster : undefined;
  const [roles, found] = claimed === undefined ? [ordered, keeping] : [unordered, claimed.plan];
  const options = optionsOf(roles);
  const horizon = request.machines === undefined ? widest : Math.max(widest, 2 * budget);
  const curve = curveOf(options, horizon, conditions);
  const current = existing !== undefined && signatureOf(existing) === signatureOf(found) ? found : existing;
  const violation = existing && violationOf(existing, budget, profiled);
  // An author may know a plan that the search does not.
  const winner = current === undefined || violation !== undefined ? found : preferred(original, [current, found]);
  const best = describeAllocation(winner, original, profile);

  progress("looking for the next change ...");
  await yieldToSignals();
  program.signal?.throwIfAborted();
  const fix = request.triesFixes ? fixerFor(open, protocol) : undefined;
  const speedupOf = ({ peak }: Allocation): number => original.peak / peak;
  const last = curve.at(-1) ?? found;
  const worthwhile = Math.min(found.peak, winner.peak) / LEAST_SPEEDUP;
  const larger =
    last.machines > budget && last.peak < worthwhile ? last : fasterBeyond(options, horizon, worthwhile, conditions);
  if (Math.max(best.machines, larger?.machines ?? 0) > FITTED_MACHINES)
    caveats.push(
      `Figures for more than ${String(FITTED_MACHINES)} machines are extrapolated, and their range does not cover that error.`,
    );
  if (budget === nodes && larger === undefined)
    caveats.push("The budget leaves no machine for a rewrite. Raise it to see what prevents one.");
  if (best.range[0] < 1) caveats.push("The range includes a slowdown, so measure this plan with riven bench first.");
  if (
    existing !== undefined &&
    routedCalls(existing, profiled).length === 0 &&
    routedCalls(winner, profiled).length > 0
  )
    caveats.push(
      "Unlike the existing plan, this plan needs clients that can route. If they cannot, pass --one-address.",
    );
  if (profile.hasGeneratedClients && winner.processes.some(({ partitions }) => partitions > EVEN_PARTITIONS))
    caveats.push(
      "The few keys of the generated clients cannot load this many partitions evenly. Describe the real keys.",
    );
  const isWhole = (_: unknown, i: number): boolean => winner.choices[i]?.partitions.every((n) => n === 1) === true;
  caveats.push(...profiled.filter(isWhole).flatMap(askForPredictors));
  const entries = winner === found ? (claimed?.unordered ?? []) : [];
  if (winner === found && entries.length === 0) caveats.push(...caveatsOfOrder(found, profiled));
  const situation = { roles, best: found, speedup: speedupOf(found), budget, conditions, fix };
  const suggestions = suggest({ ...situation, unordered: optionsOf(unordered) });
  const outlook = { open, roles, original, budget, horizon, conditions };
  const refused = findBlockedSteps({ ...outlook, options: optionsOf(unordered) });
  const blocked = refused !== null && isWorthAnEdit(refused, best.speedup, suggestions) ? refused : null;
  const prediction: Prediction = {
    nodes,
    budget,
    workload: profile.hasGeneratedClients ? null : basename(program.workload.systemModule ?? ""),
    inFlight,
    oneAddress,
    original: describeAllocation(original, original, profile),
    best,
    ...(winner === original && closestOf(unordered, ordered, original, horizon, conditions)),
    existing: current === undefined ? null : current === winner ? best : describeAllocation(current, original, profile),
    curve: curve
      .map((point) => ({ machines: point.machines, speedup: speedupOf(point) }))
      .filter(({ speedup }, i) => i === 0 || speedup >= LEAST_SPEEDUP),
    withMoreMachines:
      larger !== undefined && larger.machines > budget
        ? { machines: larger.machines, speedup: speedupOf(larger) }
        : null,
    notChosen: notChosen(roles, winner),
    blocked,
    limit: winner === found ? findLimit(roles, found, blocked !== null) : null,
    suggestions: suggestions.filter(({ speedup }) => speedup > best.speedup),
    ...(entries.length > 0 && {
      claim: { unordered: entries, otherwise: { speedup: speedupOf(keeping), plans: printPlans(protocol, keeping) } },
    }),
    caveats,
  };
  const text = { summary: summaryOf(prediction), roles: plannedRoles(protocol, found, best), unordered: entries };
  const keepsExisting = winner !== found && winner !== original;
  const file = keepsExisting || winner === original ? undefined : planFile(open, protocol, text);
  return { prediction, file, keepsExisting, violation };
}

/** The existing plan has an analysis of its own, because it may move other stages. */
function priceExistingPlan(
  { existing, profile }: Request,
  limits: Parameters<typeof profiledRoles>[2],
  conditions: Conditions,
): Allocation | undefined {
  return existing && priceExisting(profiledRoles(existing.protocol, profile, limits), existing, conditions);
}

function optionsOf(roles: readonly SearchedRole[]): readonly (readonly RoleOption[])[] {
  return roles.map(({ options }) => options);
}

function printPlans(protocol: Protocol, allocation: Allocation): readonly string[] {
  return plannedRoles(protocol, allocation).map(({ role, components }) => printCall(role.name, components));
}

/**
 * Describes the fastest plan that changes anything, if there is one.
 *
 * @param ordered The same roles, as the existing declaration of the network leaves them.
 */
function closestOf(
  roles: readonly SearchedRole[],
  ordered: readonly SearchedRole[],
  original: Allocation,
  budget: number,
  conditions: Conditions,
): Pick<Prediction, "closest"> {
  // An allocation drops the partitions that gain nothing, and may then be the original.
  const inTwo = roles.flatMap(({ options }, i) =>
    options.map((option) => {
      const partitions = option.loads.map(({ isDivisible }) => (isDivisible ? 2 : 1));
      return evaluate(original.choices.with(i, { option, partitions }), conditions);
    }),
  );
  const all = [...allocate(optionsOf(roles), budget, conditions, false), ...inTwo];
  const [plan] = rank(all.filter(({ machines }) => machines > original.machines));
  const [first] = roles;
  if (plan === undefined || first === undefined) return {};
  const needsUnordered = ordered.some((role, i) => reorders(role, plan.choices[i]?.option));
  const plans = printPlans(first.protocol, plan);
  return { closest: { speedup: original.peak / plan.peak, machines: plan.machines, plans, needsUnordered } };
}

/** Tests whether refused steps promise more than the best plan, and than a partitioning that Riven has tried. */
function isWorthAnEdit(
  { steps, withinBudget, atMost }: BlockedSteps,
  speedup: number,
  tried: readonly Suggestion[],
): boolean {
  const onlyPartitions = steps.every(({ edit }) => edit === "partitions");
  const isMatched = tried.some((change) => change.speedup * LEAST_GAIN >= withinBudget.speedup);
  return atMost.speedup >= speedup * LEAST_GAIN && !(onlyPartitions && isMatched);
}

/** Returns the best of the plans that help, or else the original. Among equals, it returns the first. */
function preferred(original: Allocation, plans: readonly Allocation[]): Allocation {
  const helping = plans.filter(({ peak }) => original.peak / peak >= LEAST_SPEEDUP);
  return rank(helping)[0] ?? original;
}

function violationOf(existing: Allocation, budget: number, roles: readonly ProfiledRole[]): string | undefined {
  if (existing.machines > budget)
    return `The existing plan needs ${String(existing.machines)} machines, and the budget is ${String(budget)}.`;
  const routed = roles.some(({ oneAddress }) => oneAddress) ? routedCalls(existing, roles) : [];
  if (routed.length === 0) return undefined;
  return `The existing plan violates --one-address, because clients must route their calls to ${routed.join(", ")}.`;
}

function caveatsOfOrder({ choices }: Allocation, roles: readonly ProfiledRole[]): readonly string[] {
  return roles.flatMap(({ protocol, role, isUnordered }, i) => {
    const { option, partitions = [] } = choices[i] ?? {};
    const isPartitioned = partitions.some((number) => number > 1);
    if (isUnordered || option === undefined || !isPartitioned) return [];
    if (!ordersOnlyByKey(protocol, role, option.trial)) return [];
    return `Check that clients need the messages through ${role.name} in order only within each key.`;
  });
}

/** Lists the handlers that clients call, and that a plan moves or partitions. */
function routedCalls({ choices }: Allocation, roles: readonly ProfiledRole[]): readonly string[] {
  return roles.flatMap((one, i) => {
    const entries = entriesOf({ ...one, oneAddress: true });
    const { option, partitions = [] } = choices[i] ?? {};
    return (option?.trial.components ?? [])
      .filter(({ name }, j) => name !== "main" || partitions[j] !== 1)
      .flatMap((component) => (component.ahead ?? component).handlers.filter((name) => entries.includes(name)))
      .map((name) => `${one.role.name}.${name}`);
  });
}

interface Accepted {
  readonly plan: Allocation;
  /** The declaration that the plan's file needs. */
  readonly unordered: readonly UnorderedMessages[];
}

/** Returns the first plan that the static checker accepts, whatever its trials said. Each refusal adds a caveat. */
function firstAccepted(
  { open, protocol, progress }: Request,
  original: Allocation,
  ranked: readonly Allocation[],
  caveats: string[],
): Accepted | undefined {
  for (const plan of ranked) {
    if (signatureOf(plan) === signatureOf(original)) continue;
    if (plan.peak > original.peak * TOLERANCE || caveats.length > MOST_CAVEATS) break;
    progress("checking a plan ...");
    const errorWith = (unordered: Accepted["unordered"]): Diagnostic | undefined => {
      const file = planFile(open, protocol, { summary: [], roles: plannedRoles(protocol, plan), unordered });
      return compileWithPlan(open, protocol, file).diagnostics.find(isError);
    };
    const first = errorWith([]);
    const unordered = first?.undeclared ?? [];
    const error = unordered.length === 0 ? first : errorWith(unordered);
    if (error === undefined) return { plan, unordered };
    caveats.push(`A plan was skipped, because the compiler refused it: ${error.message} (${error.code}).`);
  }
  return undefined;
}

export function profiledRoles(
  protocol: Protocol,
  { roles, calibration }: Profile,
  limits: Pick<ProfiledRole, "oneAddress" | "isUnordered">,
): readonly ProfiledRole[] {
  return protocol.roles.flatMap((role) => {
    const profile = Object.hasOwn(roles, role.name) ? roles[role.name] : undefined;
    return profile === undefined
      ? []
      : [{ protocol, role, profile: separateStages(role, profile), calibration, ...limits }];
  });
}

/** Prices a compiled plan with its own numbers of partitions. */
export function priceExisting(
  roles: readonly ProfiledRole[],
  { rewrite, plans }: CompileResult,
  conditions: Conditions,
): Allocation {
  const choices = roles.map((profiled) => {
    const { name } = profiled.role;
    const components = rewrite.roles.find(({ role }) => role === name)?.components ?? [];
    const requests = (plans.find(({ role }) => role === name)?.components ?? []).map((one) => ({
      name: one.name,
      ...(one.moves && { moves: one.moves.map(({ text }) => text) }),
    }));
    return {
      option: optionOf(profiled, { requests, components, refusals: [] }),
      partitions: components.map(({ partitioning }) => partitioning?.partitions ?? 1),
    };
  });
  return evaluate(choices, conditions);
}

/** Identifies the code, the keys and the partitions of each component. */
function signatureOf({ choices }: Allocation): string {
  return JSON.stringify(
    choices.map(({ option, partitions }) =>
      option.trial.components
        .map(({ name, handlers, forwards, ahead, partitioning }, i) =>
          JSON.stringify([
            name,
            ahead === undefined ? handlers : [ahead.handlers, predictedFunctions(ahead.predictors)],
            forwards.map(({ handler, effects }) => [handler, effects]),
            partitions[i],
            partitions[i] !== 1 && partitioning?.keys,
          ]),
        )
        .sort(),
    ),
  );
}

function tooFewMachines(budget: number, roles: readonly ProfiledRole[]): UsageError {
  const nodes = total(roles, ({ profile }) => profile.nodes);
  const each = roles.map(({ role, profile }) => `${String(profile.nodes)} of ${role.name}`).join(", ");
  return new UsageError(
    `A budget of ${count(budget, "machine")} is too small: the system has ${count(nodes, "node")} (${each}).`,
    `Every node needs a machine, including standbys. Use --machines ${String(nodes + 1)} or more to leave room for a rewrite.`,
  );
}

function fixerFor(open: OpenProject, protocol: Protocol): Fixer {
  return (name, components) => {
    const roles = protocol.roles.filter((role) => role.name === name).map((role) => ({ role, components }));
    return compileWithFix(open, planFile(open, protocol, { summary: [], roles }));
  };
}

/** Lists the unused candidates that would relieve their role. Others are not worth mentioning. */
function notChosen(roles: readonly SearchedRole[], { choices }: Allocation): Prediction["notChosen"] {
  return roles.flatMap(({ role, options: [whole, ...options], calibration }, i) => {
    if (whole === undefined || whole.loads.every(({ isDivisible }) => isDivisible)) return [];
    const used = choices[i]?.option.trial.requests.flatMap(({ moves = [] }) => moves) ?? [];
    const peakOf = ({ loads }: RoleOption): number =>
      Math.max(...loads.map((load) => (load.isDivisible ? 0 : busiestPartition(load, 1, calibration).microseconds)));
    return options
      .filter((option) => option.loads.length === 2 && peakOf(option) < peakOf(whole) * RELIEF)
      .map(({ trial }) => ({ role: role.name, moves: trial.requests.flatMap(({ moves = [] }) => moves) }))
      .filter(({ moves }) => moves.length > 0 && !moves.some((move) => used.includes(move)));
  });
}

export function* caveatsOf(
  roles: readonly (ProfiledRole & { readonly isTruncated?: boolean })[],
  { problem, coversPeriod, hasGeneratedClients }: Profile,
  rare: readonly string[] | undefined,
): Generator<string> {
  if (hasGeneratedClients && rare !== undefined)
    yield `These handlers name no key, so generated clients give them only 1 in ${String(RARE_ONE_IN)} calls: ${rare.join(", ")}.`;
  const idle = roles.flatMap(({ role, profile }) =>
    role.handlers
      .filter(({ name, trigger }) => trigger.kind !== "recover" && !profile.ran.includes(name))
      .map(({ name }) => `${role.name}.${name}`),
  );
  if (idle.length > 0) yield `These handlers never ran, and count as free: ${idle.join(", ")}.`;
  if (!coversPeriod && !hasGeneratedClients)
    yield "The profile saw fewer than 100 operations of each client. If the driver's mix depends on `n`, pass --clients 6.";
  if (problem !== undefined) yield `The profile includes ${problem}`;
  for (const { role, isTruncated } of roles) {
    if (isTruncated === true)
      yield `${role.name} has too many legal plans to try them all, so only the cheapest were extended.`;
  }
}

function summaryOf({ best, budget, workload, inFlight, oneAddress }: Prediction): readonly string[] {
  const load = `${workload ?? "generated clients"}, ${String(inFlight)} commands in flight`;
  return [
    `Predicted speedup: ${printSpeedup(best)}, of a budget of ${String(budget)}. Bottleneck: ${printComponent(best, best.bottleneck)}.`,
    `Workload: ${load}${oneAddress ? ", one address for clients" : ""}.`,
  ];
}
