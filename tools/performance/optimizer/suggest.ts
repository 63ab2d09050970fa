/**
 * Suggests changes to the bottleneck's role. Each has been made in memory: the rules have accepted the result, and its
 * speedup is priced like that of any plan.
 */
import type { Diagnostic } from "../../../plugin/diagnostics/index.ts";
import {
  adviseLoopOverEntries,
  type ComponentRequest,
  describeFragments,
  keepingOrder,
  type Limit,
  named,
  printCall,
  type Suggestion,
  tryPlan,
} from "../../../plugin/internal.ts";
import { type Component, contains, findHandler, type Protocol } from "../../../plugin/model/index.ts";
import { total } from "../../collections.ts";
import { allocate, type Allocation, type Conditions, type Options, type Process, type RoleOption } from "./allocate.ts";
import { LEAST_GAIN } from "./blockedSteps.ts";
import { requestsOf } from "./describeAllocation.ts";
import { type Pause, pausesOf } from "./pauses.ts";
import { type ComponentLoad, scales } from "./price.ts";
import { activationsWith, handlerProfile, skewOf } from "./profile.ts";
import { hasKnownRate, optionOf, searchRole, type SearchedRole } from "./search.ts";

/** The number of keys, and of refused moves, for which a quick fix is sought. */
const FIXES_TRIED = 3;

/** This option gives up a guarantee, so only the author may choose it. */
const GIVE_UP_ORDER =
  'Write `order: "any"` in the plan. Handlers then see the entries in any order, not in that of their insertion.';

/** Only the author knows whether this is true. */
const DECLARE_UNORDERED =
  "Write this plan if the messages that it reorders need no order. riven check then lists them.";

/** Applies a quick fix in memory that makes a role's refused plan legal, and returns the changed protocol. */
export type Fixer = (
  role: string,
  requests: readonly ComponentRequest[],
) => { readonly title: string; readonly refusal: Diagnostic; readonly protocol: Protocol } | undefined;

export interface Situation {
  readonly roles: readonly SearchedRole[];
  /** The legal plans of each role if the network were declared unordered. */
  readonly unordered: Options;
  /** The best legal allocation. */
  readonly best: Allocation;
  /** The speedup that is reported for `best`. Gains are relative to it. */
  readonly speedup: number;
  readonly budget: number;
  readonly conditions: Conditions;
  readonly fix?: Fixer | undefined;
}

interface Bottleneck {
  readonly index: number;
  readonly searched: SearchedRole;
  readonly load: ComponentLoad;
  readonly components: readonly Component[];
  /** Returns the chosen plan, with this component partitioned. */
  readonly partitioned: (options: Omit<ComponentRequest, "name">) => readonly ComponentRequest[];
}

export function suggest(situation: Situation): readonly Suggestion[] {
  const { roles, unordered, best, speedup, budget, conditions, fix } = situation;
  const bottleneck = bottleneckOf(roles, best);
  if (bottleneck === undefined) return [];
  const { index, searched, partitioned } = bottleneck;
  const { protocol, role } = searched;
  const ifAllFaster = (options: readonly (readonly RoleOption[])[]): readonly Allocation[] =>
    allocate(options, budget, conditions, false)
      .slice(0, 1)
      .filter(({ peak }) => best.peak / peak >= LEAST_GAIN);
  const ifFaster = (own: readonly RoleOption[]): readonly Allocation[] =>
    ifAllFaster(roles.map(({ options }) => options).with(index, own));
  const outcomeOf = (allocation: Allocation): Omit<Suggestion, "change" | "span"> => {
    const { load, name } = busiestOf(allocation);
    const choice = allocation.choices[index];
    const plan = printCall(role.name, choice ? requestsOf(choice) : []);
    return {
      role: role.name,
      plan,
      speedup: (speedup * best.peak) / allocation.peak,
      nextBottleneck: `${load.role}.${name}`,
    };
  };
  const borrows = role.handlers.map(({ name }) => name).filter((name) => hasKnownRate(searched, name));
  const isLegalInAnyOrder = tryPlan(protocol, role, partitioned({ order: "any", borrows })).refusals.length === 0;
  const span = tryPlan(protocol, role, partitioned({})).refusals[0]?.span ?? role.nameSpan;
  const faster =
    isLegalInAnyOrder && !scales(bottleneck.load)
      ? ifFaster(searchRole(searched, undefined, { mayGiveUpOrder: true }).options)
      : [];
  const declarations = faster.map((allocation) => ({ ...outcomeOf(allocation), change: GIVE_UP_ORDER, span }));
  const reordering = searched.reordering ?? roles.find((other) => other.reordering !== undefined)?.reordering;
  if (reordering !== undefined) {
    for (const allocation of ifAllFaster(unordered))
      declarations.push({ ...outcomeOf(allocation), change: DECLARE_UNORDERED, span: reordering.span });
  }
  declarations.sort((a, b) => b.speedup - a.speedup);
  const promising =
    fix === undefined ? [] : refusedPlans(bottleneck, (option) => ifFaster([...searched.options, option]).length > 0);
  for (const requests of promising) {
    const fixed = fix?.(role.name, requests);
    const changed = fixed?.protocol.roles.find(({ name }) => name === role.name);
    if (fixed === undefined || changed === undefined) continue;
    const [allocation] = ifFaster(searchRole({ ...searched, protocol: fixed.protocol, role: changed }).options);
    if (allocation === undefined) continue;
    const suggestion = { ...outcomeOf(allocation), change: `${fixed.title}.`, span: fixed.refusal.span };
    return [...declarations, suggestion].sort((a, b) => b.speedup - a.speedup);
  }
  return declarations;
}

/** Adds the plans that reorder messages. They come last, so that they lose a tie. */
export function searchIfUnordered(searched: SearchedRole): SearchedRole {
  if (searched.reordering === undefined) return searched;
  const all = searchRole({ ...searched, isUnordered: true });
  const identify = ({ trial }: RoleOption): string => printCall(searched.role.name, trial.requests);
  const known = new Set(searched.options.map(identify));
  return { ...all, options: [...searched.options, ...all.options.filter((option) => !known.has(identify(option)))] };
}

function bottleneckOf(roles: readonly SearchedRole[], best: Allocation): Bottleneck | undefined {
  const { load } = busiestOf(best);
  const index = roles.findIndex(({ role }) => role.name === load.role);
  const [searched, chosen] = [roles[index], best.choices[index]];
  if (searched === undefined || chosen === undefined) return undefined;
  const partitioned: Bottleneck["partitioned"] = (options) =>
    requestsOf(chosen).map((one) => (one.name === load.name ? { ...one, ...options, into: 2 } : one));
  return { index, searched, load, components: chosen.option.trial.components, partitioned };
}

function busiestOf({ processes }: Allocation): Process {
  return processes.reduce((a, b) => (b.microseconds > a.microseconds ? b : a));
}

/** Lists the plans for which a quick fix is worth seeking. A fix for a partitioning needs to know the key. */
function refusedPlans(
  { searched, load, partitioned }: Bottleneck,
  wouldGain: (option: RoleOption) => boolean,
): readonly (readonly ComponentRequest[])[] {
  const { protocol, role, profile, candidates } = searched;
  const columns = (scales(load) ? [] : load.tasks)
    .flatMap(({ handler }) =>
      Object.keys(handlerProfile(profile, handler)?.columns ?? {}).map((by) => ({
        by,
        skew: skewOf(profile, handler, by),
      })),
    )
    .sort((a, b) => a.skew - b.skew)
    .map(({ by }) => by);
  const partitionings = [...new Set(columns)]
    .slice(0, FIXES_TRIED)
    .map((by) => partitioned({ by }))
    .filter((requests) => tryPlan(protocol, role, requests).refusals.length > 0);
  const moves = candidates.refused
    .map((candidate) => tryPlan(protocol, role, named(protocol, role, [candidate]), true))
    .filter((forced) => forced.components.length > 1 && wouldGain(optionOf(searched, forced)));
  return [...partitionings, ...moves.slice(0, FIXES_TRIED).map(({ requests }) => requests)];
}

/**
 * Says why the busiest component has one partition, unless only the budget or `--one-address` is the reason.
 *
 * @param namesEdit The output shows a refused step. A log that has no key is then not what the author should change.
 */
export function findLimit(roles: readonly SearchedRole[], best: Allocation, namesEdit: boolean): Limit | null {
  const bottleneck = bottleneckOf(roles, best);
  if (bottleneck === undefined) return null;
  const { searched, load, partitioned } = bottleneck;
  const { protocol, role } = searched;
  const [ofAnyPlan] = tryPlan(protocol, role, [{ name: "main" }]).refusals;
  if (ofAnyPlan !== undefined) return { message: ofAnyPlan.message, refusal: ofAnyPlan, span: ofAnyPlan.span };
  if (scales(load) || best.processes.some((one) => one.load === load && one.partitions > 1)) return null;
  const loop = findLoopOverKeys(bottleneck);
  if (loop !== undefined) return loop;
  const [pause] = load.coordinator?.pauses.toSorted((a, b) => b.rounds - a.rounds) ?? [];
  if (pause !== undefined) {
    const message = describePause(pause);
    return { message, refusal: null, span: pause.cause ?? (findHandler(role, pause.handler) ?? role).nameSpan };
  }
  if (namesEdit) return null;
  const trial = tryPlan(protocol, role, partitioned({}));
  const [refusal] = (searched.isUnordered ? trial : keepingOrder(protocol, role, trial)).refusals;
  if (refusal === undefined) return null;
  const { message, span } = refusal;
  // A trial's requests are located at the role's name, so a refusal there is about a plan that the author has not seen.
  const refused = contains(role.nameSpan, span) ? null : { message, refusal, span };
  return findSequentialWork(bottleneck) ?? findUnmeasuredLoan(bottleneck) ?? refused;
}

/** Lists the pauses of the loans that would make a partitioning legal, the most frequent first. */
function loansOf({ searched: { protocol, role, profile }, load, partitioned }: Bottleneck): readonly Pause[] {
  const trial = tryPlan(protocol, role, partitioned({ borrows: role.handlers.map(({ name }) => name) }));
  if (trial.refusals.length > 0) return [];
  const { partitioning } = trial.components.find(({ name }) => name === load.name) ?? {};
  return pausesOf(partitioning, profile)
    .filter(({ kind }) => kind !== "replicated")
    .toSorted((a, b) => b.rounds - a.rounds);
}

function describePause({ handler, rounds }: Pause): string {
  return `\`${handler}\` would pause all partitions ${String(Number((100 * rounds).toPrecision(2)))} times in 100 commands`;
}

/** Finds the loop for which the most frequent loan is taken, if another loop would need none. */
function findLoopOverKeys(bottleneck: Bottleneck): Limit | undefined {
  const [loan] = loansOf(bottleneck);
  if (loan === undefined || loan.rounds === 0) return undefined;
  const loop = adviseLoopOverEntries(findHandler(bottleneck.searched.role, loan.handler));
  return loop && { message: describePause(loan), refusal: null, ...loop };
}

/** Finds a handler that the search could not name in `borrows`, because nothing says that it is rare. */
function findUnmeasuredLoan(bottleneck: Bottleneck): Limit | undefined {
  const { searched } = bottleneck;
  for (const { handler, cause = searched.role.nameSpan } of loansOf(bottleneck)) {
    if (hasKnownRate(searched, handler)) continue;
    const message = `\`${handler}\` would borrow, and the load must call it to show how often`;
    return { message, refusal: null, span: cause };
  }
  return undefined;
}

/** Finds state without a key that most commands change. The first refusal may only concern a rare election. */
function findSequentialWork({ searched: { role, profile }, load, components }: Bottleneck): Limit | undefined {
  const changes = describeFragments(role, components)
    .filter(({ component }) => component === load.name)
    .flatMap(({ handler, writes }) => {
      const counted = handlerProfile(profile, handler);
      const keyless = (findHandler(role, handler)?.body?.effects ?? [])
        .filter((effect) => effect.kind === "write")
        .filter(({ cell, operation }) => cell.keys.length <= (operation === "append" ? 1 : 0));
      return writes.flatMap((field) => {
        const span = keyless.find(({ cell }) => cell.field === field)?.span;
        return span && counted ? [{ field, span, rate: activationsWith(counted, [`change ${field}`]) }] : [];
      });
    });
  const isCollection = (field: string): boolean =>
    role.fields.some(({ name, is }) => name === field && is.kind === "state" && ["map", "set"].includes(is.shape.kind));
  const rateOf = (field: string): number => total(changes, (one) => (one.field === field ? one.rate : 0));
  const change = changes
    .toSorted((a, b) => b.rate - a.rate)
    .find(({ field }) => !isCollection(field) && rateOf(field) > 0.5);
  return (
    change && {
      message: `most commands change \`${change.field}\`, which has no key`,
      refusal: null,
      span: change.span,
    }
  );
}
