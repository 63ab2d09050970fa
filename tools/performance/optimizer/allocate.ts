/**
 * The fifth pass: chooses a plan for each role and a number of partitions for each component, within a budget of
 * machines.
 *
 * Given a bound on the busiest process, each role needs a minimum number of machines, whatever the other roles do.
 * Bisection on the bound is therefore exact without the flush term, which couples neighbours. Moving single machines
 * then accounts for that term.
 */
import { MAX_PARTITIONS } from "../../../decorators/conventions.ts";
import type { Trial } from "../../../plugin/internal.ts";
import { total } from "../../collections.ts";
import type { Calibration } from "../measure/measurements.ts";
import { busiestPartition, flushCost, pauseCost, type ComponentLoad } from "./price.ts";

/** A plan is as fast as the fastest if its busiest process is slower by at most this factor. The fewest machines then win. */
export const TOLERANCE = 1.03;
/** The largest budget. */
export const MOST_MACHINES = 1024;
const BISECTIONS = 24;

/** A way to decouple a role, with the load of each of its components. */
export interface RoleOption {
  readonly role: string;
  readonly nodes: number;
  readonly trial: Trial;
  readonly loads: readonly ComponentLoad[];
}

/** The options of each role. The first option of a role decouples nothing. */
export type Options = readonly (readonly RoleOption[])[];

export interface Choice {
  readonly option: RoleOption;
  /** The number of partitions of each component. */
  readonly partitions: readonly number[];
}

export interface Conditions {
  readonly calibration: Calibration;
  /** The commands in flight, and the messages that one of them takes in sequence in the original protocol. */
  readonly inFlight: number;
  readonly hops: number;
}

/** The busiest partition of a component, or its coordinator. */
export interface Process {
  readonly load: ComponentLoad;
  readonly name: string;
  readonly partitions: number;
  /** The CPU time per command, of which `flush` does not fall with the partition's share of the work. */
  readonly microseconds: number;
  readonly flush: number;
}

export interface Allocation {
  readonly choices: readonly Choice[];
  readonly machines: number;
  readonly hops: number;
  readonly processes: readonly Process[];
  /** The CPU time per command of the busiest process. */
  readonly peak: number;
}

/** Prices a complete plan. */
export function evaluate(choices: readonly Choice[], conditions: Conditions): Allocation {
  const { calibration, inFlight, hops: original } = conditions;
  const placed = choices.flatMap(({ option, partitions }) =>
    option.loads.map((load, i) => ({ load, partitions: partitions[i] ?? 1 })),
  );
  const hops = original + total(placed, ({ load }) => load.upstream.length);
  // Each link takes one write per iteration of the event loop.
  const flushOf = (links: number, messages: number): number =>
    flushCost(links / Math.max(1, inFlight / hops), messages, calibration);
  const processes = placed.flatMap(({ load, partitions }): readonly Process[] => {
    const toClients = [...load.sends.keys(), ...[...load.receives.values()].flatMap(Object.keys)].some(
      (name) => !placed.some((other) => other.load.role === name.split(".")[0]),
    );
    const links =
      Number(toClients) +
      total(placed, (other) => {
        const { nodes, sharesKey } = linkBetween(load, other.load);
        // A partition is the key's hash modulo the count, so a common divisor limits the pairs that ever meet.
        return (nodes * other.partitions) / (sharesKey ? greatestCommonDivisor(partitions, other.partitions) : 1);
      });
    const flush = flushOf(links, busiestPartition(load, partitions, calibration).messages);
    const own = {
      load,
      name: load.name,
      partitions,
      microseconds: workOf(load, partitions, conditions) + flush,
      flush,
    };
    if (load.coordinator === undefined || !hasCoordinator(load, partitions)) return [own];
    const microseconds = pauseCost(load.coordinator.pauses, partitions, calibration);
    return [own, { load, name: load.coordinator.name, partitions: 1, microseconds, flush: 0 }];
  });
  return {
    choices,
    hops,
    processes,
    machines: total(choices, machinesOf),
    peak: Math.max(...processes.map((one) => one.microseconds)),
  };
}

function workOf(load: ComponentLoad, partitions: number, { calibration }: Conditions): number {
  return busiestPartition(load, partitions, calibration).microseconds;
}

interface Link {
  /** The number of nodes whose component `b` exchanges hot messages with one instance of `a`. */
  readonly nodes: number;
  /** True if each of these messages is routed by the key of the partition that sends it. */
  readonly sharesKey: boolean;
}

const knownLinks = new WeakMap<ComponentLoad, Map<ComponentLoad, Link>>();

function linkBetween(a: ComponentLoad, b: ComponentLoad): Link {
  const known = knownLinks.get(a)?.get(b);
  if (known !== undefined) return known;
  let nodes = Number(a.role === b.role && (a.upstream.includes(b.name) || b.upstream.includes(a.name)));
  for (const [message, receivers] of a.sends) if (b.receives.has(message)) nodes = Math.max(nodes, receivers);
  for (const [message, senders] of a.receives) if (b.sends.has(message)) nodes = Math.max(nodes, senders[b.role] ?? 0);
  const kept = [...keysKept(a, b), ...keysKept(b, a)];
  const link = { nodes, sharesKey: kept.length > 0 && kept.every(Boolean) };
  knownLinks.set(a, (knownLinks.get(a) ?? new Map<ComponentLoad, Link>()).set(b, link));
  return link;
}

/** Tests, for each hot message between two components, whether the receiver routes it by the sender's key. */
function keysKept({ keyCopies }: ComponentLoad, { routedBy }: ComponentLoad): readonly boolean[] {
  return keyCopies
    .filter(([route]) => routedBy.has(route))
    .map(([route, columns]) => columns.some((column) => column === routedBy.get(route)));
}

function greatestCommonDivisor(a: number, b: number): number {
  return b === 0 ? a : greatestCommonDivisor(b, a % b);
}

function hasCoordinator({ coordinator }: ComponentLoad, partitions: number): boolean {
  return coordinator !== undefined && (partitions > 1 || coordinator.isAlways);
}

function machinesOf({ option, partitions }: Choice): number {
  const coordinators = option.loads.filter((load, i) => hasCoordinator(load, partitions[i] ?? 1)).length;
  return option.nodes * (total(partitions, (count) => count) + coordinators);
}

/** Returns the original protocol. */
export function unchanged(options: Options, conditions: Conditions): Allocation {
  return evaluate(
    options.flatMap(([option]) => (option === undefined ? [] : [{ option, partitions: [1] }])),
    conditions,
  );
}

/**
 * Returns the best allocation for each way to decouple the roles, the preferred one first.
 *
 * @param isThorough Also starts the search from every option of every role, not only from the cheapest.
 */
export function allocate(
  options: Options,
  budget: number,
  conditions: Conditions,
  isThorough = true,
): readonly Allocation[] {
  const restricted = isThorough ? options.flatMap((own, i) => own.map((option) => options.with(i, [option]))) : [];
  // With the flush term, fewer machines can be faster, and they favour plans with fewer components.
  const smaller = isThorough
    ? [0.8, 0.6, 0.4, 0.2].map((share) => bisect(options, Math.floor(budget * share), conditions))
    : [];
  const starts = [...[options, ...restricted].map((some) => bisect(some, budget, conditions)), ...smaller];
  const distinct = new Map(
    starts.flatMap((choices) => (choices === undefined ? [] : [[identify(options, choices, true), choices] as const])),
  );
  const improved = [...distinct.values()].map((choices) => improve(evaluate(choices, conditions), budget, conditions));
  const fastest = Math.min(...improved.map(({ peak }) => peak));
  // The options that reach the fastest speed may need more machines than others that come close enough.
  const smallest = fewestMachines(options, fastest * TOLERANCE, budget, conditions);
  const close = smallest === undefined ? [] : [evaluate(smallest, conditions)];
  const trimmed = [...improved, ...close].map((one) =>
    trim(one, one.peak <= fastest * TOLERANCE ? fastest * TOLERANCE : one.peak, conditions),
  );
  const ranked = rank([...trimmed, unchanged(options, conditions)], fastest);
  const ids = ranked.map(({ choices }) => identify(options, choices, false));
  return ranked.filter((_, i) => ids.indexOf(ids[i] ?? "") === i);
}

/** Sorts by speed. Among the fastest, it prefers the fewest machines, then the fewest hops, then no coordinator. */
export function rank(
  all: readonly Allocation[],
  fastest = Math.min(...all.map(({ peak }) => peak)),
): readonly Allocation[] {
  const speed = ({ peak }: Allocation): number => Math.max(peak, fastest * TOLERANCE);
  const coordinators = ({ processes }: Allocation): number =>
    processes.filter(({ name, load }) => name !== load.name).length;
  return all.toSorted(
    (a, b) =>
      speed(a) - speed(b) ||
      a.machines - b.machines ||
      a.hops - b.hops ||
      coordinators(a) - coordinators(b) ||
      a.peak - b.peak,
  );
}

function identify(options: Options, choices: readonly Choice[], withPartitions: boolean): string {
  return JSON.stringify(
    choices.map(({ option, partitions }, i) => [options[i]?.indexOf(option), withPartitions && partitions]),
  );
}

/**
 * Finds the lowest bound that the budget can meet, without the flush term. Returns undefined if the plans do not fit.
 */
function bisect(options: Options, budget: number, conditions: Conditions): readonly Choice[] | undefined {
  const meet = (bound: number): readonly Choice[] | undefined => fewestMachines(options, bound, budget, conditions);
  let [low, high] = [
    0,
    Math.max(...options.flat().flatMap(({ loads }) => loads.map((load) => workOf(load, 1, conditions)))),
  ];
  let best = meet(high);
  for (let step = 0; step < BISECTIONS && best !== undefined; step++) {
    const middle = (low + high) / 2;
    const met = meet(middle);
    [low, high, best] = met === undefined ? [middle, high, best] : [low, middle, met];
  }
  return best;
}

/** Finds the smallest plan that meets a bound, without the flush term. Returns undefined if it exceeds the budget. */
function fewestMachines(
  options: Options,
  bound: number,
  budget: number,
  conditions: Conditions,
): readonly Choice[] | undefined {
  const choices = options.flatMap((own) =>
    own
      .flatMap((option): readonly Choice[] => {
        const most = Math.min(MAX_PARTITIONS, budget / option.nodes);
        const partitions = option.loads.map((load) => fewestPartitions(load, bound, most, conditions));
        return partitions.includes(Infinity) ? [] : [{ option, partitions }];
      })
      .sort((a, b) => machinesOf(a) - machinesOf(b))
      .slice(0, 1),
  );
  return choices.length === options.length && total(choices, machinesOf) <= budget ? choices : undefined;
}

/** Hot keys make the load uneven in the number of partitions, so every number is tried. */
function fewestPartitions(load: ComponentLoad, bound: number, most: number, conditions: Conditions): number {
  for (let partitions = 1; partitions <= (load.isDivisible ? most : 1); partitions++)
    if (workOf(load, partitions, conditions) <= bound) return partitions;
  return Infinity;
}

/** Adds, removes or moves one partition at a time, or aligns the counts, while that lowers the highest loads. */
function improve(start: Allocation, budget: number, conditions: Conditions): Allocation {
  // Unlike the maximum, this norm also falls when one of two equally busy components is relieved.
  const norm = ({ processes }: Allocation): number =>
    total(processes, ({ microseconds }) => (microseconds / start.peak) ** 32);
  for (let current = start; ;) {
    const fewer = neighbours(current.choices, -1);
    const [best] = [
      ...fewer,
      ...[current.choices, ...fewer].flatMap((choices) => neighbours(choices, 1)),
      ...aligned(current.choices),
    ]
      .filter((choices) => total(choices, machinesOf) <= budget)
      .map((choices) => evaluate(choices, conditions))
      .sort((a, b) => norm(a) - norm(b));
    if (best === undefined || norm(best) > norm(current) * 0.99) return current;
    current = best;
  }
}

/** Removes partitions while the busiest process stays within a bound. */
function trim(start: Allocation, bound: number, conditions: Conditions): Allocation {
  const [smaller] = neighbours(start.choices, -1)
    .map((choices) => evaluate(choices, conditions))
    .filter(({ peak }) => peak <= bound)
    .sort((a, b) => a.machines - b.machines || a.peak - b.peak);
  return smaller === undefined ? start : trim(smaller, bound, conditions);
}

function neighbours(choices: readonly Choice[], change: 1 | -1): readonly (readonly Choice[])[] {
  return choices.flatMap(({ option, partitions }, role) =>
    partitions.flatMap((count, i) =>
      option.loads[i]?.isDivisible === true && count + change >= 1 && count + change <= MAX_PARTITIONS
        ? [choices.with(role, { option, partitions: partitions.with(i, count + change) })]
        : [],
    ),
  );
}

/**
 * Rounds all counts to multiples of a number near one of them, which saves links between components that share a key.
 */
function aligned(choices: readonly Choice[]): readonly (readonly Choice[])[] {
  const counts = choices.flatMap(({ partitions }) => partitions).filter((count) => count > 1);
  const units = counts.length < 2 ? [] : [...new Set(counts.flatMap((count) => [count - 1, count, count + 1]))];
  return units.flatMap((unit) =>
    [Math.floor, Math.round].map((round) =>
      choices.map(({ option, partitions }) => ({
        option,
        partitions: partitions.map((count) =>
          count === 1 ? 1 : Math.min(MAX_PARTITIONS, Math.max(1, round(count / unit)) * unit),
        ),
      })),
    ),
  );
}

/** Returns the preferred allocation for increasing budgets, wherever it is faster than all smaller ones. */
export function curveOf(options: Options, mostMachines: number, conditions: Conditions): readonly Allocation[] {
  const curve = [unchanged(options, conditions)];
  for (let budget = curve[0]?.machines ?? 0; budget < mostMachines;) {
    budget = Math.min(mostMachines, Math.max(budget + 1, Math.floor(budget * 1.05)));
    const [best] = allocate(options, budget, conditions, false);
    if (best === undefined || best.peak * TOLERANCE >= (curve.at(-1)?.peak ?? 0)) continue;
    while ((curve.at(-1)?.machines ?? 0) >= best.machines) curve.pop();
    curve.push(best);
  }
  return curve;
}

/** Doubles a budget until an allocation is faster than `peak`. A role with many nodes may gain only in large steps. */
export function fasterBeyond(
  options: Options,
  budget: number,
  peak: number,
  conditions: Conditions,
): Allocation | undefined {
  if (budget >= MOST_MACHINES) return undefined;
  const doubled = Math.min(MOST_MACHINES, 2 * budget);
  const [best] = allocate(options, doubled, conditions, false);
  return best !== undefined && best.peak < peak ? best : fasterBeyond(options, doubled, peak, conditions);
}
