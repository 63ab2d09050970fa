/**
 * Finds the refused step that would gain most. The profile shows which steps are worth an edit, each is priced from a
 * sketch as if it were legal, and the compiler's refusal says what prevents it.
 */
import { guideTo, type Diagnostic, type ScalingEdit } from "../../../plugin/diagnostics/index.ts";
import {
  type BlockedStep,
  type BlockedSteps,
  columnsOfMessage,
  type ComponentRequest,
  countsVotes,
  findMissingStages,
  type OpenProject,
  proxyOf,
  sketchProxy,
  keepingOrder,
  keyedAccesses,
  mapsOf,
  sendsOf,
  type SharedField,
  sharedStateOf,
  type Sketch,
  sketchCollector,
  sketchDownstream,
  sketchPartitioning,
  stateMachineIn,
  tryPlan,
  uselessStepsOf,
} from "../../../plugin/internal.ts";
import {
  contains,
  type Effect,
  effectsIn,
  findHandler,
  type Handler,
  isSameSpan,
  memoise,
  overlap,
  type Span,
} from "../../../plugin/model/index.ts";
import { total } from "../../collections.ts";
import type { HandlerProfile } from "../measure/measurements.ts";
import { allocate, type Allocation, type Conditions, type Options, type RoleOption } from "./allocate.ts";
import { type ComponentLoad, scales } from "./price.ts";
import { activationsWith, handlerProfile, HOT, skewOf } from "./profile.ts";
import { entriesOf, guideOf, hasKnownRate, optionOf, type SearchedRole } from "./search.ts";

/** A smaller gain is within the error of the prices. */
export const LEAST_GAIN = 1.1;
/** Roles that are equally busy, as in a chain, gain only if each gets a step. */
const MOST_STEPS = 3;
/** This gain is worth an edit by itself, even where a legal plan already helps. */
const CLEAR_GAIN = 2;
/** A send is a broadcast if an activation makes it this often. */
const LEAST_FAN_OUT = 1.5;
/** An effect is the outcome of a vote if it occurs at most this often for one message from each voter. */
const ONCE_PER_VOTE = 1.25;
/** The shares of a component's work that must access state under a column, for it to be a likely or a possible key. */
const KEYED = { likely: 0.9, possible: 0.4 };
/** A column is no key if a greater share of the messages have one value in it. */
const MOST_SKEW = 0.5;

/** After any other edit, the refusal of a role's second step would describe code that has changed. */
const INDEPENDENT: readonly ScalingEdit[] = ["collector", "executor", "proxy-leader"];

export interface Outlook {
  readonly open: OpenProject;
  readonly roles: readonly SearchedRole[];
  /** The legal plans of each role, including those that need an unordered network. */
  readonly options: Options;
  readonly original: Allocation;
  readonly budget: number;
  /** A budget that leaves room for every step. */
  readonly horizon: number;
  readonly conditions: Conditions;
}

/** A component of a plan, with the handlers that keep it busy. */
interface Site {
  readonly searched: SearchedRole;
  readonly option: RoleOption;
  readonly load: ComponentLoad;
  readonly handlers: readonly { readonly handler: Handler; readonly counted: HandlerProfile }[];
}

interface Candidate {
  readonly edit: ScalingEdit;
  readonly request: ComponentRequest;
  readonly sketch: Sketch;
  readonly shared?: readonly SharedField[];
  /** The step would divide commands that the protocol may order on purpose, so any other step comes first. */
  readonly isDoubtful?: boolean;
}

/** Returns the refused step that would gain most, and those of equally busy roles. Returns null if none would gain. */
export function findBlockedSteps(outlook: Outlook): BlockedSteps | null {
  const { roles, original, budget, horizon, conditions } = outlook;
  const bestOf = (options: Options, machines: number): Allocation =>
    allocate(options, machines, conditions, false)[0] ?? original;
  const gainOf = ({ machines, peak }: Allocation) => ({ machines, speedup: original.peak / peak });
  const legal = bestOf(outlook.options, horizon);
  const needsUnordered = roles.some((searched, i) => reorders(searched, legal.choices[i]?.option));
  let blocked: BlockedSteps | null = null;
  let [options, current, steps] = [outlook.options, legal, [] as readonly BlockedStep[]];
  while (steps.length < MOST_STEPS && legal.peak / current.peak < CLEAR_GAIN) {
    const taken = steps;
    const mayFollow = (role: string, edit: ScalingEdit): boolean =>
      taken.every((step) => step.role !== role || areIndependent(step.edit, edit));
    const edited = taken.map(({ role }) => role).filter((role) => !INDEPENDENT.some((edit) => mayFollow(role, edit)));
    const bottleneck = bottleneckOf(roles, current, edited);
    const found = bottleneck && bestRefused(outlook.open, bottleneck, suppliedColumns(roles), mayFollow);
    if (bottleneck === undefined || found === undefined) break;
    const { searched } = bottleneck;
    steps = [...steps, found.step];
    options = options.map((own, i) => (roles[i] === searched ? withSketch(searched, own, found.sketch) : own));
    current = bestOf(options, horizon);
    const reached: number = (blocked?.atMost ?? gainOf(legal)).speedup;
    if (gainOf(current).speedup >= reached * LEAST_GAIN)
      blocked = { steps, withinBudget: gainOf(bestOf(options, budget)), atMost: gainOf(current), needsUnordered };
  }
  return blocked;
}

function areIndependent(first: ScalingEdit, second: ScalingEdit): boolean {
  return (
    first !== second &&
    [first, second].includes("executor") &&
    INDEPENDENT.includes(first) &&
    INDEPENDENT.includes(second)
  );
}

/** Tests whether an option needs a declaration that some messages have no order. */
export function reorders({ protocol, role, isUnordered }: SearchedRole, option: RoleOption | undefined): boolean {
  return !isUnordered && option !== undefined && keepingOrder(protocol, role, option.trial).refusals.length > 0;
}

/** Finds the busiest component that more machines would not relieve. */
function bottleneckOf(
  roles: readonly SearchedRole[],
  { processes, peak, choices }: Allocation,
  exceptRoles: readonly string[],
): Site | undefined {
  // An allocation gives a divisible component just enough partitions, so that may be slightly busier than the true limit.
  const { load } =
    processes
      .filter((process) => !scales(process.load) && process.microseconds * LEAST_GAIN >= peak)
      .filter((process) => !exceptRoles.includes(process.load.role))
      .sort((a, b) => b.microseconds - a.microseconds)[0] ?? {};
  const index = roles.findIndex(({ role }) => role.name === load?.role);
  const [searched, option] = [roles[index], choices[index]?.option];
  if (load === undefined || searched === undefined || option === undefined) return undefined;
  return siteOf(searched, option, load);
}

function siteOf(searched: SearchedRole, option: RoleOption, load: ComponentLoad): Site {
  const handlers = [...new Set(load.tasks.map(({ handler }) => handler))].flatMap((name) => {
    const [handler, counted] = [findHandler(searched.role, name), handlerProfile(searched.profile, name)];
    return handler !== undefined && counted !== undefined && counted.activations > HOT ? [{ handler, counted }] : [];
  });
  return { searched, option, load, handlers };
}

function withSketch(searched: SearchedRole, options: readonly RoleOption[], sketch: Sketch): readonly RoleOption[] {
  const sketched = options.flatMap(({ trial }) => {
    const components = sketch(trial.components);
    return components === undefined ? [] : [optionOf(searched, { ...trial, components })];
  });
  return [...options, ...sketched];
}

/** Returns the refused step that relieves the bottleneck most. */
function bestRefused(
  open: OpenProject,
  bottleneck: Site,
  supplied: readonly string[],
  mayFollow: (role: string, edit: ScalingEdit) => boolean,
): { readonly step: BlockedStep; readonly sketch: Sketch } | undefined {
  const { searched } = bottleneck;
  const { cost } = guideOf(searched);
  const costAt = ({ option: { trial }, load }: Site, sketch?: Sketch): number =>
    cost(sketch?.(trial.components) ?? trial.components, load.name);
  const decouplings = [collectors, broadcasters, executors].flatMap((list) => list(bottleneck));
  // The best legal plan may divide a role in an odd way that is needless once the whole role has a key.
  const wholeRole = searched.options
    .slice(0, 1)
    .flatMap((whole) => whole.loads.map((load) => siteOf(searched, whole, load)));
  const keyed = [...wholeRole, bottleneck].flatMap((site) =>
    partitionings(site, supplied).map((step) => ({ ...step, site })),
  );
  const relieving = [...decouplings.map((step) => ({ ...step, site: bottleneck })), ...keyed.slice(0, 1)]
    .filter(({ edit }) => mayFollow(searched.role.name, edit))
    .map((candidate) => ({ ...candidate, left: costAt(candidate.site, candidate.sketch) }))
    .filter(({ left }) => costAt(bottleneck) / left >= LEAST_GAIN)
    .sort((a, b) => Number(a.isDoubtful === true) - Number(b.isDoubtful === true) || a.left - b.left);
  const { protocol, role } = searched;
  const stagesOf = memoise(({ edit, request: { name, moves = [] } }: Candidate) =>
    edit === "partitions" || edit === "collector"
      ? undefined
      : findMissingStages(open, protocol, { role, request: { name, moves } }),
  );
  for (const candidate of relieving) {
    const { edit, request, sketch, site, left, shared = [] } = candidate;
    const refusals = refusalsOf(site, candidate, left);
    if (refusals.length === 0) continue;
    const stages = stagesOf(candidate);
    // An edit that Riven has checked beats one that it can only describe. A proxy leader has no other kind.
    const rival = edit === "collector" ? "proxy-leader" : edit;
    const hasRival = (): boolean => relieving.some((other) => other.edit === rival && stagesOf(other) !== undefined);
    if (stages === undefined && (edit === "proxy-leader" || hasRival())) continue;
    const { name: component, moves = [], by = null } = request;
    return {
      step: { role: searched.role.name, edit, component, moves, by, refusals, shared, stages, guide: guideTo(edit) },
      sketch,
    };
  }
  return undefined;
}

/** @param left The cost that the candidate promises to leave. */
function refusalsOf({ searched, option }: Site, { edit, request }: Candidate, left: number): readonly Diagnostic[] {
  const { protocol, role, profile } = searched;
  // A trial's requests are located at the role's name, so a refusal there is about a plan that the author has not seen.
  const submit = (requests: readonly ComponentRequest[]): readonly Diagnostic[] => {
    const trial = tryPlan(protocol, role, requests);
    // A send may move without its loop, which is legal and saves nothing.
    const isLegalSend = edit === "broadcaster" && trial.refusals.length === 0;
    const blockers = isLegalSend ? uselessStepsOf(protocol, role, trial) : trial.refusals;
    // Handlers that share a helper are refused at the same place.
    return blockers.filter(
      ({ span }, i) =>
        !contains(role.nameSpan, span) && blockers.findIndex((other) => isSameSpan(other.span, span)) === i,
    );
  };
  if (edit !== "partitions") return submit([{ name: "main" }, { name: request.name, moves: request.moves ?? [] }]);
  const partitioned = (options: Pick<ComponentRequest, "borrows" | "by">): readonly ComponentRequest[] =>
    option.trial.requests.map((planned) => {
      const { by: _by, borrows: _borrows, ...whole } = planned;
      return planned.name === request.name ? { ...whole, ...options, into: 2 } : planned;
    });
  // No edit is needed if the handlers that span keys are rare enough to borrow.
  const lent = tryPlan(protocol, role, partitioned({ borrows: role.handlers.map(({ name }) => name) }));
  if (lent.refusals.length === 0 && guideOf(searched).cost(lent.components, request.name) < left * CLEAR_GAIN)
    return [];
  const idle = role.handlers
    .filter(({ name, trigger }) => trigger.kind === "message" && !profile.ran.includes(name))
    .map(({ name }) => name)
    .filter((name) => hasKnownRate(searched, name));
  // Left to choose, the compiler may explain why another key fails.
  const refusalsIf = (key: Pick<ComponentRequest, "by">): readonly Diagnostic[] => {
    // A handler that never ran, and may borrow, is not what prevents the step.
    const others = idle.length === 0 ? [] : submit(partitioned({ ...key, borrows: idle }));
    return others.length > 0 ? others : submit(partitioned(key));
  };
  const ofKey = request.by === undefined ? [] : refusalsIf({ by: request.by });
  const ofAnyKey = refusalsIf({});
  const refusals = ofKey.length > 0 && ofAnyKey.length > 0 ? ofKey : ofAnyKey;
  const isRare = ({ name }: Handler): boolean => (handlerProfile(profile, name)?.activations ?? 0) <= HOT;
  const frequent = role.handlers.filter((handler) => !isRare(handler)).flatMap(placesIn);
  const common = refusals.filter(({ span }) => frequent.some((place) => overlap(place, span)));
  return common.length > 0 ? common : refusals;
}

/** Lists the places of a handler's code, including those in the methods that it calls. */
function placesIn(handler: Handler): readonly Span[] {
  return [handler, ...effectsIn(handler), ...(handler.body?.reads ?? [])].map(({ span }) => span);
}

/** Lists the handlers that count the messages of several servers, and act only once for all of them. */
function collectors({ searched: { protocol, role, profile }, handlers }: Site): readonly Candidate[] {
  return handlers.flatMap(({ handler, counted }): readonly Candidate[] => {
    if (!countsVotes(handler)) return [];
    const servers = protocol.roles.filter(({ external }) => !external);
    const voters = total(servers, ({ name }) => counted.senders[name] ?? 0);
    const isOutcome = (effect: Effect): boolean =>
      rateOf(counted, effect) <= (ONCE_PER_VOTE * counted.activations) / voters;
    const effects = effectsIn(handler).filter(isOutcome);
    const onlyCounts = effectsIn(handler).every((effect) => effect.kind !== "send" || isOutcome(effect));
    if (voters < 2 || !onlyCounts || !effects.some((effect) => rateOf(counted, effect) > 0)) return [];
    const by = [...keyedAccesses(role, handler).map((access) => access.by), ...columnsOfMessage(handler)].find(
      (column) => column !== "from.id" && skewOf(profile, handler.name, column) <= MOST_SKEW,
    );
    const request = { name: "collector", moves: [handler.name], ...(by !== undefined && { by }) };
    const sketch = sketchCollector(request.name, { handler, effects }, by);
    const { sends, parts } = proxyOf(protocol, role, handler);
    const proxy = { ...request, name: "proxy", moves: [handler.name, ...sends] };
    return [
      { edit: "collector", request, sketch, shared: sharedStateOf(role, handler) },
      { edit: "proxy-leader", request: proxy, sketch: sketchProxy(proxy.name, handler, parts, by) },
    ];
  });
}

/** Returns the activations per command that have an effect like this one. The profile does not tell timers apart. */
function rateOf(counted: HandlerProfile, effect: Effect): number {
  switch (effect.kind) {
    case "write":
      return activationsWith(counted, [`write ${effect.cell.field}`]);
    case "send":
      return activationsWith(
        counted,
        effect.roles.map((to) => `send ${to}.${effect.message}`),
      );
    case "append":
    case "timer":
      return 0;
  }
}

function broadcasters({ handlers }: Site): readonly Candidate[] {
  return handlers.flatMap(({ handler, counted }) =>
    sendsOf([handler]).flatMap(({ name, effect }): readonly Candidate[] => {
      const messages = total(effect.roles, (to) => counted.sends[`${to}.${effect.message}`]?.messages ?? 0);
      if (messages <= LEAST_FAN_OUT * rateOf(counted, effect)) return [];
      const sketch = sketchDownstream("broadcaster", [{ handler, effects: [effect] }]);
      return [{ edit: "broadcaster", request: { name: "broadcaster", moves: [name] }, sketch }];
    }),
  );
}

function executors({ searched: { protocol, role }, handlers }: Site): readonly Candidate[] {
  const isChanged = (field: string): boolean =>
    handlers.some(({ counted }) => activationsWith(counted, [`change ${field}`]) > HOT);
  return mapsOf(role)
    .filter(isChanged)
    .flatMap((field) => stateMachineIn(protocol, role, field) ?? [])
    .map(({ fields, parts }) => ({
      edit: "executor",
      request: { name: "executor", moves: fields },
      sketch: sketchDownstream("executor", parts, { channel: "ordered", isSketchedExecutor: true }),
    }));
}

/** Asks the profile, because the types let a client call every handler that does not declare its sender. */
function hearsFromClients({ protocol, profile }: SearchedRole, { name }: Handler): boolean {
  const isServer = (sender: string): boolean => protocol.roles.some((role) => role.name === sender && !role.external);
  return Object.keys(handlerProfile(profile, name)?.senders ?? {}).some((sender) => !isServer(sender));
}

function suppliedColumns(roles: readonly SearchedRole[]): readonly string[] {
  return roles
    .flatMap((searched) => searched.role.handlers.filter((handler) => hearsFromClients(searched, handler)))
    .flatMap(columnsOfMessage)
    .map(lastName);
}

function lastName(column: string): string {
  return column.slice(column.lastIndexOf(".") + 1);
}

/** Lists the columns that clients supply, and under which much of the component's work accesses state. The most used comes first. */
function partitionings(site: Site, supplied: readonly string[]): readonly Candidate[] {
  const { searched, option, load, handlers } = site;
  const { role, profile } = searched;
  if (handlers.some(({ handler }) => entriesOf(searched).includes(handler.name))) return [];
  const accesses = handlers.flatMap(({ handler }) =>
    keyedAccesses(role, handler).filter(
      ({ by }) => supplied.includes(lastName(by)) && skewOf(profile, handler.name, by) <= MOST_SKEW,
    ),
  );
  const mapsUnder = (column: string): readonly string[] => [
    ...new Set(accesses.filter(({ by }) => by === column).map(({ field }) => field)),
  ];
  // This includes a handler whose message lacks the column, as in `lots.get(pending.get(m.id).lot)`.
  const usesOf = (fields: readonly string[], among = handlers): number =>
    total(among, ({ counted }) => total(fields, (field) => counted.operations[field] ?? 0));
  // A table of pending commands, which another server's answer clears, can move into the entries of the other state.
  const pending = handlers
    .filter(({ handler }) => !hearsFromClients(searched, handler))
    .flatMap(({ handler }) => effectsIn(handler))
    .flatMap((effect) =>
      effect.kind === "write" && effect.operation === "delete" && effect.cell.keys.length === 1
        ? [effect.cell.field]
        : [],
    );
  const lastingUses = (column: string): number => usesOf(mapsUnder(column).filter((field) => !pending.includes(field)));
  const columns = [...new Set(accesses.map(({ by }) => by))].sort(
    (a, b) => lastingUses(b) - lastingUses(a) || usesOf(mapsUnder(b)) - usesOf(mapsUnder(a)),
  );
  const ofClients = handlers.filter(({ handler }) => hearsFromClients(searched, handler));
  const machines = executors(site)
    .flatMap(({ request }) => request.moves?.slice(0, 1) ?? [])
    .filter((field) => !pending.includes(field) || usesOf([field], ofClients) === 0);
  const work = total(load.tasks, ({ microseconds }) => microseconds);
  return columns.flatMap((by): readonly Candidate[] => {
    const users = handlers.filter((own) => usesOf(mapsUnder(by), [own]) > 0).map(({ handler }) => handler.name);
    const keyed = load.tasks.filter((task) => users.includes(task.handler));
    const share = total(keyed, ({ microseconds }) => microseconds) / work;
    // Every protocol with a table of clients accesses that under `from.id`.
    const isSender = by === "from.id";
    if (share < (isSender ? KEYED.likely : KEYED.possible)) return [];
    const sketch = sketchPartitioning(load.name, by);
    const request = { name: load.name, ...option.trial.requests.find(({ name }) => name === load.name), by };
    // The sessions of a replicated log have their own rows, but share its state machine.
    const sharesMachine = machines.some((field) => !mapsUnder(by).includes(field));
    return [{ edit: "partitions", request, sketch, isDoubtful: isSender || sharesMachine || share < KEYED.likely }];
  });
}
