/**
 * The fourth pass: predicts the CPU time per command of a component's busiest partition.
 *
 *     share(n) × work + flush × min(links ÷ commands per event-loop iteration, messages ÷ 2) + pauses
 *
 * The work of a handler is its measured time, plus the transport's price for its messages. If a plan splits the
 * handler, the prices of its effects divide the time among the fragments, and each forward adds a message at both ends.
 */
import { describeFragments, type HandlerFragment, type Imbalance } from "../../../plugin/internal.ts";
import {
  type Component,
  findHandler,
  messageOf,
  predictedFunctions,
  type Role,
  rotates,
  runEverywhere,
} from "../../../plugin/model/index.ts";
import { partitionOf, replyHandler, resumptionOf } from "../../../runtime/index.ts";
import { CONTINUATIONS } from "../../simulator/observe/stateObserver.ts";
import { total } from "../../collections.ts";
import type { Calibration, HandlerProfile, HotValue, Prices, PureCalls, RoleProfile } from "../measure/measurements.ts";
import { PRICES } from "./fittedPrices.ts";
import { activationsWith, handlerProfile, HOT, hotValues } from "./profile.ts";
import { pausesOf, type Pause } from "./pauses.ts";

/** A forward on a stateful channel is also numbered, retained and acknowledged. */
const STATEFUL = 1.7;

/**
 * The profile does not time single functions, so their division among fragments is a guess, and gets this margin.
 * Otherwise `verify(…); reply(sign(…))` would seem to split in equal halves, and beat a partitioning whose shares have
 * been counted.
 */
const GUESSED_SHARE = 1.25;

/**
 * The handlers of a durable protocol take up to this multiple of their prices. Until a stage lets the profile measure
 * a state machine, the time beyond that counts as the state machine's.
 */
const USUAL_EXCESS = 4;

/** The way in which work is distributed over partitions. */
type Spread =
  /** By the hash of keys. The keys that are not hot spread evenly. */
  | { readonly kind: "keys"; readonly hot: readonly HotValue[] }
  /** By unknown keys, of which the most frequent has this share. */
  | { readonly kind: "hottest"; readonly share: number }
  | { readonly kind: "all" };

const EVEN: Spread = { kind: "hottest", share: 0 };
const FIRST: Spread = { kind: "hottest", share: 1 };

interface Task {
  readonly handler: string;
  readonly microseconds: number;
  /** The messages sent and received. */
  readonly messages: number;
  readonly spread: Spread;
}

/** The load of one component of a role's busiest node, per command. */
export interface ComponentLoad {
  readonly role: string;
  readonly name: string;
  readonly isDivisible: boolean;
  readonly tasks: readonly Task[];
  /** Present if partitions need a coordinator. A plan that asks for a single partition has one too. */
  readonly coordinator:
    { readonly name: string; readonly pauses: readonly Pause[]; readonly isAlways: boolean } | undefined;
  /** The hot messages that the component sends, as `Role.message`, with the number of nodes that receive each. */
  readonly sends: ReadonlyMap<string, number>;
  /** The hot messages that it receives, with the number of nodes of each role that send them. */
  readonly receives: ReadonlyMap<string, { readonly [role: string]: number }>;
  /** The components that send it hot forwards. */
  readonly upstream: readonly string[];
  /** The column that routes each hot message or forward to a partition, if a single column does. */
  readonly routedBy: ReadonlyMap<string, string | undefined>;
  /** The columns that hold the sending partition's key, for each hot message or forward that the component sends. */
  readonly keyCopies: readonly (readonly [route: string, columns: readonly string[]])[];
}

/** Tests whether more partitions would keep relieving a component. */
export function scales({ isDivisible, coordinator }: ComponentLoad): boolean {
  return isDivisible && (coordinator?.pauses ?? []).every(({ rounds }) => rounds === 0);
}

const knownFragments = new WeakMap<readonly Component[], readonly HandlerFragment[]>();

export function loadsOf(
  role: Role,
  profile: RoleProfile,
  calibration: Calibration,
  components: readonly Component[],
): readonly ComponentLoad[] {
  const fragments = knownFragments.getOrInsertComputed(components, () => describeFragments(role, components));
  const priced = role.handlers.flatMap(({ name }) => {
    const handler = handlerProfile(profile, name);
    const own = fragments.filter((fragment) => fragment.handler === name);
    if (handler === undefined) return [];
    const front = components.find(({ ahead }) => ahead?.handlers.includes(name));
    const parts = priceFragments(handler, own, calibration);
    return front === undefined ? parts : withFront(role, front, parts, calibration);
  });
  return components.map((component): ComponentLoad => {
    const own = priced.filter(({ fragment }) => fragment.component === component.name);
    const replication = component.partitioning?.replication;
    const isReplicated = ({ fragment }: Priced): boolean =>
      Object.hasOwn(runEverywhere(component.partitioning), fragment.forward?.name ?? fragment.handler);
    const keyed = own
      .filter((one) => keyOf(component, one.fragment) !== undefined)
      .sort((a, b) => b.microseconds - a.microseconds)[0];
    const pauses = pausesOf(component.partitioning, profile).filter(
      ({ handler }) => findHandler(role, handler)?.trigger.kind !== "recover",
    );
    const loans = pauses.filter(({ kind }) => kind !== "replicated");
    const mostlyBorrows = total(loans, ({ rounds }) => rounds) > total(own, ({ activations }) => activations) / 2;
    const tasks = own.flatMap((one): readonly Task[] => {
      const { fragment, handler, microseconds, messages } = one;
      const task = { handler: fragment.handler, microseconds, messages };
      const entries = keyed === undefined ? FIRST : spreadOf(component, keyed);
      if (isReplicated(one)) {
        // Each partition runs the whole handler, but iterates only over its own entries.
        const divided = microseconds * shareOfEntries(handler, replication?.fields ?? [], calibration);
        return [
          { ...task, microseconds: microseconds - divided, spread: { kind: "all" } },
          { ...task, microseconds: divided, messages: 0, spread: entries },
        ];
      }
      const loan = loans.find((pause) => pause.handler === fragment.handler);
      if (loan !== undefined) {
        // All partitions wait while the coordinator runs the handler.
        const lent = microseconds * Math.min(1, loan.rounds / handler.activations);
        return [
          {
            ...task,
            microseconds: microseconds - lent,
            spread: loan.kind === "borrows" ? entries : spreadOf(component, one),
          },
          { ...task, microseconds: lent, messages: 0, spread: { kind: "all" } },
        ];
      }
      // A one-shot timer fires on the partition that set it.
      const isTimer = fragment.forward === undefined && findHandler(role, fragment.handler)?.trigger.kind === "after";
      return [{ ...task, spread: isTimer ? entries : spreadOf(component, one) }];
    });
    const hot = own.filter(({ activations }) => activations > HOT);
    const forwarded = priced.filter(
      ({ fragment, activations }) => fragment.forward?.from === component.name && activations > HOT,
    );
    return {
      role: role.name,
      name: component.name,
      isDivisible: component.partitioning !== undefined && !mostlyBorrows,
      tasks,
      coordinator: replication && {
        name: replication.coordinator,
        isAlways: component.partitioning.partitions === 1,
        pauses,
      },
      sends: new Map(own.flatMap(({ sends }) => sends)),
      receives: new Map(
        hot.flatMap(({ fragment, handler, via }) =>
          (fragment.forward ?? via) ? [] : [[routeOf(role, fragment), handler.senders]],
        ),
      ),
      upstream: [...new Set(hot.flatMap(({ fragment, via }) => fragment.forward?.from ?? via ?? []))],
      routedBy: new Map(hot.map(({ fragment }) => [routeOf(role, fragment), columnOf(component, fragment)])),
      keyCopies: [
        ...own.flatMap(({ fragment, handler, sends }) =>
          sends.map(([message]) => {
            const copies = handler.sends[message]?.copies.filter(([from]) => from === columnOf(component, fragment));
            return [message, copies?.map(([, to]) => to) ?? []] as const;
          }),
        ),
        ...forwarded.map(({ fragment }) => {
          const column = columnOf(component, { ...fragment, forward: undefined });
          return [routeOf(role, fragment), column === undefined ? [] : [column]] as const;
        }),
      ],
    };
  });
}

/** Names the message or the forward that runs a fragment. */
function routeOf(role: Role, { forward, handler }: HandlerFragment): string {
  return `${role.name}.${forward?.name ?? findHandler(role, handler)?.variant?.message ?? handler}`;
}

/** Returns the column that is a fragment's whole routing key, if there is one. */
function columnOf(component: Component, fragment: HandlerFragment): string | undefined {
  const key = keyOf(component, fragment) ?? [];
  return key.length === 1 && key[0]?.kind !== "applied" ? key.flatMap(columnsOf)[0] : undefined;
}

interface Priced {
  /** The front from which the message comes. */
  readonly via?: string;
  readonly fragment: HandlerFragment;
  readonly handler: HandlerProfile;
  readonly activations: number;
  readonly microseconds: number;
  readonly messages: number;
  readonly sends: readonly (readonly [message: string, nodes: number])[];
}

/** Divides the measured time of a handler among its fragments, of which the first receives the message. */
function priceFragments(
  handler: HandlerProfile,
  fragments: readonly HandlerFragment[],
  calibration: Calibration,
): readonly Priced[] {
  const [entry] = fragments;
  if (entry === undefined) return [];
  const received = Object.keys(handler.senders).length > 0 ? handler.activations : 0;
  // The entry gets whatever the analysis attributes to no fragment, such as the effects of opaque code.
  const shareOf = (fragment: HandlerFragment, has: (one: HandlerFragment) => boolean): number => {
    const having = fragments.filter(has);
    return having.length === 0 ? Number(fragment === entry) : Number(has(fragment)) / having.length;
  };
  // The replies to a request, its deadline and its continuations are where the request is.
  const requestsOf = (fragment: HandlerFragment): number =>
    total(Object.entries(handler.sends), ([message, traffic]) =>
      traffic.areRequests ? traffic.messages * shareOfSend(fragments, fragment, message) : 0,
    );
  const requests = total(fragments, requestsOf);
  const replies = Math.min(received, requests);
  const counted = fragments.map((fragment) => {
    const sends = Object.entries(handler.sends).map(([message, traffic]) => {
      const share = shareOfSend(fragments, fragment, message);
      return { message, nodes: traffic.nodes, messages: traffic.messages * share, bytes: traffic.bytes * share };
    });
    const sent = total(sends, (one) => one.messages);
    const waiting = requests === 0 ? undefined : requestsOf(fragment) / requests;
    const messages = sent + (fragment === entry ? received - replies : 0) + replies * (waiting ?? 0);
    const bytes = total(sends, (one) => one.bytes) + (fragment === entry ? handler.bytes : 0);
    const operations = total(
      Object.entries(handler.operations),
      ([field, count]) =>
        count *
        ((field === CONTINUATIONS ? waiting : undefined) ?? shareOf(fragment, (one) => one.writes.includes(field))),
    );
    const records = handler.records * shareOf(fragment, (one) => one.logs);
    const timers = handler.timers * (waiting ?? shareOf(fragment, (one) => one.setsTimers));
    const price =
      inHost(messages, bytes, calibration) +
      cost({ stateOperation: operations, timer: timers, record: records }, calibration);
    return { fragment, sends, messages, bytes, records, price, activations: activationsOf(handler, fragment, sent) };
  });
  const price = total(counted, (one) => one.price);
  // Time beyond the prices belongs to the functions that the handler calls, if there are any.
  const stage = fragments.find(({ forward }) => forward?.callers !== undefined);
  const executor = fragments.find(({ forward }) => forward?.isSketchedExecutor);
  const explained = executor === undefined ? price : USUAL_EXCESS * price;
  const isLocated = stage === undefined && (entry.functions ?? executor) !== undefined;
  const computation = isLocated ? Math.max(0, handler.microseconds - explained) : 0;
  const shareOfComputation = (fragment: HandlerFragment): number =>
    executor === undefined ? Math.min(1, GUESSED_SHARE * (fragment.functions ?? 0)) : Number(fragment === executor);
  const forwardCost = ({ fragment, activations, messages, bytes }: (typeof counted)[number]): number => {
    if (fragment.forward === undefined) return 0;
    const size = Math.max(handler.bytes / handler.activations, messages === 0 ? 0 : bytes / messages);
    const once =
      inHost(activations, activations * size, calibration) + inTransport(activations, activations * size, calibration);
    return fragment.forward.channel === undefined ? once : once * STATEFUL;
  };
  return counted.map((one) => {
    const { fragment, activations } = one;
    const forwards = fragment === entry ? counted.slice(1) : [one];
    const share = price === 0 || stage !== undefined ? Number(fragment === (stage ?? entry)) : one.price / price;
    return {
      fragment,
      handler,
      activations,
      microseconds:
        (handler.microseconds - computation) * share +
        computation * shareOfComputation(fragment) +
        inTransport(one.messages, one.bytes, calibration) +
        inLog(one.records, calibration) +
        total(forwards, forwardCost),
      messages: one.messages + total(forwards, (forward) => forward.activations),
      sends: one.sends.filter(({ messages }) => messages > HOT).map(({ message, nodes }) => [message, nodes] as const),
    };
  });
}

/** Returns a fragment's share of the messages of one kind. The first fragment sends those that no other does. */
function shareOfSend(
  [entry, ...moved]: readonly HandlerFragment[],
  fragment: HandlerFragment,
  message: string,
): number {
  const shareOf = ({ sends, forward }: HandlerFragment): number => {
    if (forward?.yields !== undefined && resumptionOf(message)?.kind === "reply") return 1;
    const answered = forward?.handOff?.replies;
    return sends[message] ?? Number(answered !== undefined && message.endsWith(`.${replyHandler(answered)}`));
  };
  const ofMoved = total(moved, shareOf);
  return fragment === entry ? Math.max(0, 1 - ofMoved) : shareOf(fragment) / Math.max(1, ofMoved);
}

/** Returns the time that a handler saves if a front makes some of its calls, less that of reading their results. */
export function savingOf(calls: PureCalls, calibration: Calibration): number {
  const transfer = inHost(2 * calls.calls, 2 * calls.bytes, calibration) + inTransport(0, calls.bytes, calibration);
  return (calls.microseconds * calls.usable) / calls.calls - transfer;
}

/** Moves the measured time of a handler's pure calls to a front, which also receives and sends each message. */
function withFront(
  role: Role,
  front: Component,
  [entry, ...moved]: readonly Priced[],
  calibration: Calibration,
): readonly Priced[] {
  const declared = entry && findHandler(role, entry.fragment.handler);
  if (entry === undefined || declared === undefined) return [];
  const { activations, bytes, pure = {} } = entry.handler;
  const predictors = front.ahead?.predictors.filter(({ message }) => message === messageOf(declared)) ?? [];
  const computed = predictedFunctions(predictors).flatMap((name) => pure[name] ?? []);
  // The front also computes for the messages that the handler discards first, such as the votes after a quorum.
  const work = total(
    computed,
    (one) => one.microseconds * (one.evaluations / one.calls) * Math.max(1, activations / one.calls),
  );
  const [messages, size] = [2 * activations, 2 * bytes + total(computed, (one) => one.bytes)];
  const relay = inHost(messages, size, calibration) + inTransport(messages, size, calibration);
  const left = Math.max(0, entry.microseconds - total(computed, (one) => savingOf(one, calibration)));
  return [
    {
      ...entry,
      fragment: { ...entry.fragment, component: front.name },
      microseconds: work + relay,
      messages,
      sends: [],
    },
    { ...entry, via: front.name, microseconds: left + inHost(activations, bytes, calibration) },
    ...moved,
  ];
}

/** Estimates how often a fragment runs, from the effects that it contains. */
function activationsOf(handler: HandlerProfile, fragment: HandlerFragment, sent: number): number {
  const { forward, isRepeated, sends, writes, reads } = fragment;
  if (forward === undefined || forward.callers !== undefined) return handler.activations;
  // The later sends of a cut happen in its continuations.
  if (forward.handOff !== undefined)
    return activationsWith(
      handler,
      Object.keys(sends)
        .slice(0, 1)
        .map((message) => `send ${message}`),
    );
  // The sender suppresses a forward with a bound unless it would change the state.
  const tested =
    forward.channel === undefined || forward.above !== undefined ? [] : reads.filter((field) => writes.includes(field));
  const effects = [
    ...Object.keys(sends).map((message) => `send ${message}`),
    ...writes.map((field) => `write ${field}`),
    ...tested.map((field) => `read ${field}`),
  ];
  return Math.max(
    effects.length === 0 ? handler.activations : activationsWith(handler, effects),
    isRepeated ? sent : 0,
  );
}

/** Estimates the share of a replicated handler's time that its accesses to partitioned fields take. */
function shareOfEntries(handler: HandlerProfile, replicas: readonly string[], calibration: Calibration): number {
  const operations = total(Object.entries(handler.operations), ([field, count]) =>
    replicas.includes(field) ? 0 : count,
  );
  const entries = cost({ stateOperation: operations }, calibration);
  return entries === 0 ? 0 : entries / (entries + inHost(2 * handler.activations, 0, calibration));
}

/** Returns the microseconds that the given amounts of the priced items take. */
export function cost(amounts: Partial<Omit<Prices, "flush">>, { message, prices = PRICES }: Calibration): number {
  return message * total(Object.entries(amounts), ([item, amount]) => amount * prices[item as keyof Prices]);
}

function inHost(messages: number, bytes: number, calibration: Calibration): number {
  return cost({ message: messages, hundredBytes: bytes / 100 }, calibration);
}

/** Returns a component's most frequent routing key, if it alone is more than half the fair share of a partition. */
export function hotKeyOf({ tasks, isDivisible }: ComponentLoad, partitions: number): HotValue | undefined {
  const [busiest] = tasks.toSorted((a, b) => b.microseconds - a.microseconds);
  const hottest = busiest?.spread.kind === "keys" ? busiest.spread.hot[0] : undefined;
  return hottest !== undefined && isDivisible && hottest[1] > 0.5 / partitions ? hottest : undefined;
}

/** A partition is overloaded above this multiple of its fair share, if this many keys make up half of a fair share. */
const OVERLOAD = { factor: 1.25, keys: 3 };

/** Tests whether a few keys send too many messages of a component's most expensive handler to one partition. */
export function imbalanceOf({ tasks, isDivisible }: ComponentLoad, partitions: number): Imbalance | undefined {
  const [busiest] = tasks.toSorted((a, b) => b.microseconds - a.microseconds);
  if (busiest === undefined || busiest.spread.kind === "all" || !isDivisible) return undefined;
  const { handler, spread } = busiest;
  const shares = sharesOf(spread, partitions);
  const share = Math.max(...shares);
  if (share <= OVERLOAD.factor / partitions) return undefined;
  if (spread.kind === "hottest") return { handler, share, keys: [] };
  const keys = spread.hot
    .filter(([value]) => partitionOf(value, partitions) === shares.indexOf(share))
    .slice(0, OVERLOAD.keys)
    .map(([value, ofKey]) => ({ value: String(value), share: ofKey }));
  return total(keys, (key) => key.share) > 0.5 / partitions ? { handler, share, keys } : undefined;
}

/** Returns the microseconds that the transport spends on messages in large batches. */
function inTransport(messages: number, bytes: number, calibration: Calibration): number {
  return cost({ transportedMessage: messages, transportedHundredBytes: bytes / 100 }, calibration);
}

/** Returns the microseconds that writing records to the log file takes, without waiting for the disk. */
function inLog(records: number, calibration: Calibration): number {
  return cost({ writtenRecord: records }, calibration);
}

type RoutingKey = NonNullable<Component["partitioning"]>["keys"][string];

function keyOf({ partitioning }: Component, { forward, handler }: HandlerFragment): RoutingKey | undefined {
  const name = forward?.name ?? handler;
  const key =
    partitioning !== undefined && Object.hasOwn(partitioning.keys, name) ? partitioning.keys[name] : undefined;
  return key?.length === 0 ? undefined : key;
}

function columnsOf(segment: RoutingKey[number]): readonly string[] {
  if (segment.kind === "applied") return segment.args.flatMap(columnsOf);
  return segment.kind === "literal" ? [] : [segment.kind === "sender" ? "from.id" : segment.path.join(".")];
}

function spreadOf(component: Component, { fragment, handler }: Priced): Spread {
  const key = keyOf(component, fragment);
  // A handler that draws its key runs on the partitions in turn.
  if (key === undefined) return rotates(component, fragment.forward?.name ?? fragment.handler) ? EVEN : FIRST;
  const values = key.flatMap(columnsOf).map((column) => hotValues(handler, column) ?? []);
  if (key.length === 1 && key[0]?.kind !== "applied") return { kind: "keys", hot: values[0] ?? [] };
  return { kind: "hottest", share: Math.min(1, ...values.map((hot) => hot[0]?.[1] ?? 0)) };
}

/** The work of a component's busiest partition, per command and without flushes. */
export interface Busiest {
  readonly microseconds: number;
  readonly messages: number;
}

const known = new WeakMap<ComponentLoad, Busiest[]>();

export function busiestPartition(load: ComponentLoad, partitions: number, calibration: Calibration): Busiest {
  return (known.getOrInsert(load, [])[partitions] ??= divide(load, partitions, calibration));
}

function divide({ tasks, coordinator }: ComponentLoad, partitions: number, calibration: Calibration): Busiest {
  const shares = tasks.map(({ spread }) => sharesOf(spread, partitions));
  const each = Array.from({ length: partitions }, (_, partition) => {
    const weighted = (count: (task: Task) => number): number =>
      tasks.reduce((sum, task, i) => sum + count(task) * (shares[i]?.[partition] ?? 0), 0);
    return { microseconds: weighted((task) => task.microseconds), messages: weighted((task) => task.messages) };
  });
  const busiest = each.reduce((a, b) => (b.microseconds > a.microseconds ? b : a));
  if (coordinator === undefined || partitions === 1) return busiest;
  // A frozen partition does nothing else, so the whole round counts as its time.
  return { ...busiest, microseconds: busiest.microseconds + pauseCost(coordinator.pauses, partitions, calibration) };
}

/**
 * Returns the microseconds per command for which rounds occupy a coordinator. It exchanges a request and a vote with each
 * partition, and then a commit. They use stateful channels, and alone, because everything waits for them.
 */
export function pauseCost(pauses: readonly Pause[], partitions: number, calibration: Calibration): number {
  return total(pauses, ({ kind, rounds, votes, values }) => {
    const messages = (2 * votes + rounds) * partitions;
    const copying = kind === "replicated" ? 0 : cost({ loanStep: votes + rounds, lentValue: values }, calibration);
    return (
      STATEFUL * (inHost(messages, 0, calibration) + inTransport(messages, 0, calibration)) +
      flushCost(votes * partitions, messages, calibration) +
      copying
    );
  });
}

function sharesOf(spread: Spread, partitions: number): readonly number[] {
  if (spread.kind === "all") return Array.from({ length: partitions }, () => 1);
  const hot = spread.kind === "keys" ? spread.hot : [];
  const rest = 1 - (spread.kind === "keys" ? total(hot, ([, share]) => share) : spread.share);
  const shares = Array.from(
    { length: partitions },
    (_, i) => rest / partitions + (spread.kind === "hottest" && i === 0 ? spread.share : 0),
  );
  for (const [value, share] of hot) {
    const partition = partitionOf(value, partitions);
    shares[partition] = (shares[partition] ?? 0) + share;
  }
  return shares;
}

/** Returns the cost of a partition's writes per command. A write carries at least one message. */
export function flushCost(writes: number, messages: number, { flush, prices = PRICES }: Calibration): number {
  return prices.flush * flush * Math.min(writes, messages / 2);
}
