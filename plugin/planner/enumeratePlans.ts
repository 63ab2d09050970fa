/**
 * The optimizer's third pass: enumerates the legal plans of a role. It combines the candidates, and then finds a key
 * for each component. The number of partitions does not affect legality, so it is left open.
 */
import { printKey, routableKeys } from "../analysis/keys/keyTerms.ts";
import { freshName } from "../analysis/slicing/freshNames.ts";
import type { Diagnostic } from "../diagnostics/diagnostic.ts";
import type { Component } from "../model/component.ts";
import { printKeySegment } from "../model/printKeySegment.ts";
import { findHandler, type Protocol, type Role } from "../model/protocol.ts";
import { memoise } from "../model/term.ts";
import type { ComponentCandidate, Heat } from "./findCandidates.ts";
import {
  codeOf,
  identifySplit,
  isLegal,
  keepingOrder,
  stageRequests,
  tryPlan,
  type ComponentRequest,
  type Trial,
} from "./trial.ts";
import { aheadSteps, sendsOf } from "./steps.ts";
import { unrewritten } from "./applyPlans.ts";

/** The facts about the workload that guide the search. */
export interface Guide {
  readonly heat: Heat;
  /** Returns the share of a handler's messages that have the most frequent value of a column, from 0 to 1. */
  readonly skew: (handler: string, column: string) => number;
  /** Tests whether the profile tells how often a handler runs. No other handler is named in `borrows`. */
  readonly hasKnownRate: (handler: string) => boolean;
  /** Estimates the load of the busiest process, given many machines. Only the order of the results matters. */
  readonly cost: (components: readonly Component[], only?: string) => number;
  /** The handlers that must stay in the main component, which must then stay unpartitioned. */
  readonly entries: readonly string[];
  /** Tests whether a pure function takes enough time to be computed ahead. */
  readonly isCostly?: (name: string) => boolean;
  /** Gives `order: "any"` to a component that has no key without it, or only one that costs more. */
  readonly mayGiveUpOrder?: boolean;
  /** The plan declares the network unordered. */
  readonly isUnordered: boolean;
  readonly beforeTrial?: () => void;
}

export interface LegalPlans {
  /** Each plan partitions as many components as it can. The first one decouples nothing. */
  readonly plans: readonly Trial[];
  /** True if there were too many plans to try them all. */
  readonly isTruncated: boolean;
  /** The first refusal that the declaration of an unordered network would have removed. */
  readonly reordering: Diagnostic | undefined;
}

/** Beyond this number of trials, only the cheapest plans are extended, and only while that lowers the cost. */
const MANY_TRIALS = 1000;
const EXTENDED = 20;
/** A truncated search finds keys for this many plans with each number of components. */
const KEPT = 10;
/** The number of columns that are tried as the key of a component, besides the compiler's choice. */
const COLUMNS_TRIED = 3;
/** Another column replaces the compiler's choice only if its hottest value has a share that is this much smaller. */
const HARMLESS_SKEW = 0.05;
/** Stands for any number of partitions above one. */
const INTO = 2;
const BY_SENDER = "from.id";

export function enumeratePlans(
  protocol: Protocol,
  role: Role,
  candidates: readonly ComponentCandidate[],
  guide: Guide,
): LegalPlans {
  let reordering: Diagnostic | undefined;
  const attempt = (requests: readonly ComponentRequest[]): Attempted => {
    guide.beforeTrial?.();
    const trial = tryPlan(protocol, role, requests);
    if (guide.isUnordered || !isLegal(trial)) return { ...trial, onlyReorders: false };
    const ordered = keepingOrder(protocol, role, trial);
    reordering ??= ordered.refusals[0];
    return { ...ordered, onlyReorders: !isLegal(ordered) };
  };
  const isEntry = (component: Component): boolean =>
    (component.ahead ?? component).handlers.some((name) => guide.entries.includes(name));
  // Two plans may differ only in which part is `main`, so this test must precede the removal of duplicates.
  const keepsEntries = ({ components }: Trial): boolean =>
    components.filter(isEntry).every(({ name }) => name === "main");
  const splits = new Map<string, Trial>();
  const costOf = memoise((trial: Trial) => guide.cost(trial.components));
  let isTruncated = false;
  let trials = 0;
  let level = [{ chosen: [] as readonly ComponentCandidate[], next: 0, trial: attempt([{ name: "main" }]) }];
  while (level.length > 0) {
    const earlier = [...splits.values()];
    level = level.filter(({ trial }) => {
      const isNew = isLegal(trial) && keepsEntries(trial) && !splits.has(identifySplit(trial));
      if (isNew) splits.set(identifySplit(trial), trial);
      return isNew;
    });
    trials = level.reduce((sum, { next }) => sum + candidates.length - next, trials);
    if (trials > MANY_TRIALS) {
      isTruncated = true;
      const lowest = Math.min(...earlier.map(costOf));
      level = level
        .filter(({ trial }) => costOf(trial) < lowest)
        .sort((a, b) => costOf(a.trial) - costOf(b.trial))
        .slice(0, EXTENDED);
    }
    level = level.flatMap(({ chosen, next }) =>
      candidates.slice(next).map((candidate, i) => {
        const more = [...chosen, candidate];
        return { chosen: more, next: next + i + 1, trial: attempt(named(protocol, role, more)) };
      }),
    );
  }
  const keys = new Map<string, Key | undefined>();
  const all = [...splits.values()];
  // A small budget needs a plan with few components, which the cheapest plans are not.
  const isKept = (trial: Trial): boolean =>
    all
      .filter(({ components }) => components.length === trial.components.length)
      .sort((a, b) => costOf(a) - costOf(b))
      .indexOf(trial) < KEPT;
  const plans = (isTruncated ? all.filter(isKept) : all).flatMap((trial) => {
    const keyed = trial.components.flatMap((component) => {
      if (isEntry(component)) return [];
      const code = codeOf(component, trial.components);
      if (!keys.has(code)) keys.set(code, findKey(role, trial, component, guide, attempt));
      const key = keys.get(code);
      return key === undefined ? [] : [[component.name, key] as const];
    });
    return partitionMost(trial, keyed, attempt);
  });
  // A front may be illegal only because of a partitioning, so the unpartitioned role is tried as well.
  const fronted = withFronts(role, [...all.slice(0, 1), ...plans], guide, attempt).filter(keepsEntries);
  // The role can always run as written, but no trial leaves the stages with their callers, and any plan may be refused.
  const hasWhole = all[0]?.components.length === 1;
  const whole = hasWhole ? [] : [{ requests: [{ name: "main" }], ...unrewritten(role), refusals: [] }];
  return { plans: [...whole, ...plans, ...fronted], isTruncated, reordering };
}

/** Extends each plan by a front for the costly functions, where that is legal. */
function withFronts(role: Role, plans: readonly Trial[], { isCostly }: Guide, attempt: Attempt): readonly Trial[] {
  const front = { name: "front", into: INTO };
  const ahead = aheadSteps(role)
    .flatMap((step) => step.ahead)
    .filter((predictor) => {
      if (!predictor.functions.some(({ name }) => isCostly?.(name))) return false;
      const alone = attempt([{ ...front, ahead: [predictor] }]);
      return isLegal(alone) || alone.onlyReorders;
    });
  if (ahead.length === 0) return [];
  const extend = ({ requests }: Trial): Trial => {
    const inTurn = attempt([...requests, { ...front, ahead }]);
    return inTurn.onlyReorders ? attempt([...requests, { ...front, ahead, by: BY_SENDER }]) : inTurn;
  };
  return [...new Set(plans)].map(extend).filter(isLegal);
}

type Key = Pick<ComponentRequest, "by" | "borrows" | "order">;
type Attempt = (requests: readonly ComponentRequest[]) => Attempted;

interface Attempted extends Trial {
  /** The trial is refused only for the order of messages, which another key may keep. */
  readonly onlyReorders: boolean;
}

/** Returns the legal key that spreads a component's load best, or undefined if it has none. */
function findKey(role: Role, trial: Trial, component: Component, guide: Guide, attempt: Attempt): Key | undefined {
  const { name, handlers, forwards } = component;
  const hot = [...handlers, ...forwards.map(({ handler }) => handler)].filter(guide.heat.handler);
  const messages = hot
    .flatMap((handlerName) => findHandler(role, handlerName) ?? [])
    .filter(({ trigger }) => trigger.kind === "message" || trigger.kind === "stage");
  if (messages.length === 0) return undefined;
  const measured = { borrows: handlers.filter(guide.hasKnownRate) };
  const partitioned = (key: Key): Attempted => attempt(withKeys(trial, [[name, { ...measured, ...key }]]));
  const isUseful = (keyed: Trial): boolean => isLegal(keyed) && !borrowsForHotKey(role, keyed, name, guide.heat);
  const costOf = (keyed: Trial): number => (isUseful(keyed) ? guide.cost(keyed.components, name) : Infinity);
  // The compiler finds a key if there is one, so its refusal saves a trial for every column.
  const plain = partitioned({});
  const anyOrder: Key = { order: "any" };
  const unordered = guide.mayGiveUpOrder === true ? partitioned(anyOrder) : plain;
  const [automatic, options] = costOf(unordered) < costOf(plain) ? [unordered, anyOrder] : [plain, {}];
  if (!isUseful(automatic) && !automatic.onlyReorders) return undefined;
  const routes = automatic.components.find((built) => built.name === name)?.partitioning?.keys ?? {};
  const chosen = Object.values(routes).flatMap((key) => key.map((segment) => printKeySegment(segment)));
  const mayKeepOrder = (by: string): boolean => automatic.onlyReorders && by === BY_SENDER;
  const columns = [...new Set(messages.flatMap(routableKeys).map(printKey))]
    .map((by) => ({ by, skew: Math.max(...messages.map((handler) => guide.skew(handler.name, by))) }))
    .filter(({ skew }) => skew < 1)
    .map(({ by, skew }) => ({ by, rank: chosen.includes(by) ? skew - HARMLESS_SKEW : skew }))
    .sort((a, b) => a.rank - b.rank)
    .filter(({ by }, i) => i < COLUMNS_TRIED || chosen.includes(by) || mayKeepOrder(by));
  let best: { readonly key: Key; readonly cost: number } = { key: { ...options }, cost: costOf(automatic) };
  for (const { by } of columns) {
    const explicit = partitioned({ ...options, by });
    if (!isUseful(explicit)) continue;
    // A plan that names its key is easier to read, so the first column wins a tie.
    if (costOf(explicit) > best.cost * (best.key.by === undefined ? 1.01 : 0.99)) continue;
    best = { key: { ...options, by }, cost: costOf(explicit) };
    // Borrowing makes many keys legal, and the one with the least skew may pause the partitions most often.
    if (explicit.components.every(({ partitioning }) => partitioning?.replication?.borrowing === undefined)) break;
  }
  return isUseful(automatic) || best.key.by !== undefined ? { ...measured, ...best.key } : undefined;
}

/** Tests whether a frequent request for one key would always borrow, as one with `this.seq++` does. */
function borrowsForHotKey(role: Role, { components }: Trial, component: string, heat: Heat): boolean {
  const { partitioning } = components.find(({ name }) => name === component) ?? {};
  return Object.entries(partitioning?.replication?.borrowing?.handlers ?? {}).some(([name, { resemblesKeyed }]) => {
    const isRareMessage = !heat.handler(name) && findHandler(role, name)?.trigger.kind === "message";
    return resemblesKeyed === true && !isRareMessage;
  });
}

/** Partitions all keyed components. If the composition rules refuse that, returns the largest legal subsets. */
function partitionMost(trial: Trial, keyed: readonly (readonly [string, Key])[], attempt: Attempt): readonly Trial[] {
  const subsets = keyed
    .reduce<(typeof keyed)[]>((sets, entry) => sets.flatMap((set) => [[...set, entry], set]), [[]])
    .sort((a, b) => b.length - a.length);
  const found: { readonly set: typeof keyed; readonly plan: Trial }[] = [];
  for (const set of subsets) {
    if (found.some((larger) => set.every((entry) => larger.set.includes(entry)))) continue;
    const plan = set.length === 0 ? trial : attempt(withKeys(trial, set));
    if (isLegal(plan)) found.push({ set, plan });
  }
  return found.map(({ plan }) => plan);
}

function withKeys({ requests }: Trial, keyed: readonly (readonly [string, Key])[]): readonly ComponentRequest[] {
  const keys = new Map(keyed);
  return requests.map((request) =>
    keys.has(request.name) ? { ...request, ...keys.get(request.name), into: INTO } : request,
  );
}

/** Returns the requests for a main component and the candidates, with names that describe them. */
export function named(
  protocol: Protocol,
  role: Role,
  candidates: readonly ComponentCandidate[],
): readonly ComponentRequest[] {
  // The class of a component is named after the role and the component, and must differ from every role.
  const suffixes = protocol.roles.flatMap(({ name }) =>
    name.startsWith(role.name) ? [name.slice(role.name.length)] : [],
  );
  const taken = new Set([
    "main",
    "coordinator",
    ...stageRequests(role).map(({ name }) => name),
    ...suffixes.map((suffix) => suffix.charAt(0).toLowerCase() + suffix.slice(1)),
  ]);
  const requests = candidates.map(({ step: { moves, hold }, component }) => {
    const hasCuts = component?.forwards.some(({ handOff }) => handOff !== undefined) === true;
    const name = freshName([...(hasCuts ? ["proxy"] : []), ...namesFor(protocol, role, moves)], taken);
    taken.add(name);
    return { name, moves, ...(hold && { hold }) };
  });
  return [{ name: "main" }, ...requests];
}

function namesFor(protocol: Protocol, role: Role, moves: readonly string[]): readonly string[] {
  const word = (name: string): string =>
    name
      .replace(/[^a-zA-Z0-9]+(.?)/g, (_, next: string) => next.toUpperCase())
      .replace(/^[A-Z0-9]+/, (start) => start.toLowerCase());
  const handlers = moves.flatMap((move) => findHandler(role, move) ?? []);
  const handler = handlers.find(({ trigger }) => trigger.kind === "message") ?? findHandler(role, moves[0] ?? "");
  if (handler !== undefined) {
    const isReply = sendsOf(protocol.roles.flatMap((sender) => sender.handlers)).some(
      ({ effect }) =>
        effect.destination.kind === "reply" && effect.message === handler.name && effect.roles.includes(role.name),
    );
    return isReply ? ["collector", `${word(handler.name)}Collector`] : [`${word(handler.name)}Handler`];
  }
  const send = sendsOf(role.handlers).find(({ name }) => moves.includes(name))?.effect;
  if (send === undefined) return [`${word(moves[0] ?? "")}Store`];
  const own = `${word(send.message)}Sender`;
  return send.destination.kind === "all" ? ["broadcaster", own] : [own];
}
