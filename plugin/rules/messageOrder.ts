/**
 * The order of messages. In the original, one link carries all messages from one node to another, in order. Code relies
 * on that without saying so, although the model promises it only to `@Fifo` handlers. The other rules argue within the
 * model, so this one checks the paths that they have created.
 *
 * Let `decode` be a `pure` function. Accepts `{ front: { ahead: { chunk: (m) => decode(m.data) }, into: 2 } }` for:
 *
 *     @On() chunk(m: { data: string }) { this.seen.add(decode(m.data)); }
 *
 * Refuses it (RVN380) if two chunks, which may pass different partitions of the front, do not commute:
 *
 *     @On() chunk(m: { data: string }) { this.text += decode(m.data); }
 *     @Ask() finish() { return this.text; }
 *
 * Precondition, unless the plan declares the network unordered. If two messages have one sender and one receiver, and
 * have an order (see `Ordering`), then they take the same path, or they commute, or the plan's `network` names the pair:
 * - Into the role, the path leads through the front to the instance that has the state.
 * - Out of the role, it leads from the instance at which the activation enters to the one that sends.
 * - A loop over partitioned entries has lost the order of its iterations, so its sends must commute.
 *
 * Argument. Links and inboxes keep their order, so only messages on different paths change places. Each conflict of
 * two messages implies equal routing keys at every hop, and hence one path. Messages on different paths therefore have
 * no conflict: swapping them changes no state, and at most swaps further messages, for which the same holds.
 *
 * The receiver sees a permutation of the original's sequence, which results from swapping each inverted pair once, while
 * the two are adjacent. So it is enough to consider pairs, and an entry of `network` is the author's claim that one such
 * swap is harmless, with all that follows from it. An entry with `unlessSame` claims nothing for two messages that agree
 * in its columns. Those are checked as before, with that agreement as a further equality.
 *
 * The state of a client is unknown. Two messages to it count as commuting if they name different values of a key that the
 * plan has written, and no state of the role has put them in sequence. Calls of a port have no columns, and never commute.
 */
import {
  addresseeOf,
  conflictsInState,
  conflictsOfOutputs,
  conflictsOfTargets,
  keyColumnsOf,
  SENDER,
  type OrderConflict,
  type Equalities,
} from "../analysis/paths/commutation.ts";
import {
  areEqual,
  findFork,
  hopsAtEntry,
  hopsInFront,
  loopsOverEntries,
  pathsOf,
  sendsForEachEntry,
  type Fork,
  type Hop,
  type LoopOverEntries,
} from "../analysis/paths/hops.ts";
import {
  haveOrder,
  inputsOf,
  isReplyToClient,
  messagesOfInput,
  messagesOfOutput,
  orderingOfOutput,
  orderingOfTarget,
  outputsOf,
  sendersOf,
  type NamedMessage,
  type Ordering,
  type OutgoingMessage,
  type ReceivingCode,
} from "../analysis/paths/messages.ts";
import type { Diagnostic } from "../diagnostics/diagnostic.ts";
import type { Component, Rewrite } from "../model/component.ts";
import { isStageCall } from "../model/effect.ts";
import { findHandler, findRole, movedEffects, type Handler, type Protocol, type Role } from "../model/protocol.ts";
import type { RequestedComponent, RequestedPlan } from "../model/requestedPlan.ts";
import { sameTerm, type Term } from "../model/term.ts";
import { groupPairs } from "../model/unorderedMessages.ts";
import { followersOf } from "./decoupling/causes.ts";
import {
  describeInput,
  describeOutput,
  hasChosenKey,
  refuse,
  type CauseOfReordering,
  type Conflicts,
} from "./messageOrderRefusals.ts";
import { narrowestPairs, undeclaredOf, type Reordering, type Undeclared } from "./neededDeclarations.ts";

interface RoleWithPlan {
  readonly protocol: Protocol;
  readonly role: Role;
  readonly plan: RequestedPlan;
  readonly components: readonly Component[];
}

const SAME_SENDER: Equalities = [[SENDER, SENDER]];

/** The conflicts of two messages multiply with each role that passes them on, so a refusal looks at no more than this. */
const MAX_CONFLICTS = 1000;

/**
 * Returns at most one refusal for each role, with all that the plan must declare. The other rules must have accepted
 * the plans.
 */
export function refuseReordering(
  protocol: Protocol,
  plans: readonly RequestedPlan[],
  { roles }: Rewrite,
): readonly Diagnostic[] {
  const found = roles.flatMap(({ role, components }) => {
    const plan = plans.find((candidate) => candidate.role === role);
    return plan === undefined ? [] : { plan, places: [...findUndeclared(protocol, plan, components)] };
  });
  const needed = narrowestPairs(found.flatMap(({ places }) => places));
  const undeclared = groupPairs([...new Set(needed.values())]);
  return found.flatMap(({ plan, places }) => {
    const [first] = places;
    if (first === undefined) return [];
    const entries = groupPairs([...new Set(places.flatMap((place) => needed.get(place) ?? []))]);
    const key = needed.get(first)?.key ?? [];
    return { ...refuse(plan, first.cause, { entries, key, conflicts: places.map(conflictsAt) }), undeclared };
  });
}

/** Stops at the first reordering, for a search that tries many plans. The refusal lists nothing to declare. */
export function refuseFirstReordering(
  protocol: Protocol,
  plan: RequestedPlan,
  components: readonly Component[],
): readonly Diagnostic[] {
  const [first] = findUndeclared(protocol, plan, components);
  if (first === undefined) return [];
  const key = narrowestPairs([first]).get(first)?.key ?? [];
  return [refuse(plan, first.cause, { entries: [], key, conflicts: [conflictsAt(first)] })];
}

function conflictsAt({ causes }: Undeclared<CauseOfReordering>): Conflicts {
  const found = causes()
    .take(MAX_CONFLICTS)
    .map(({ conflict }) => conflict)
    .toArray();
  return { found, isComplete: found.length < MAX_CONFLICTS };
}

function* findUndeclared(
  protocol: Protocol,
  plan: RequestedPlan,
  components: readonly Component[],
): Generator<Undeclared<CauseOfReordering>> {
  const role = findRole(protocol, plan.role);
  if (role === undefined || plan.isUnordered === true) return;
  if (components.length === 1 && components[0]?.partitioning === undefined) return;
  for (const check of [checkInputs, checkLoops, checkOutputs]) {
    for (const reordering of check({ protocol, role, plan, components }))
      yield* undeclaredOf(reordering, plan.network?.entries ?? []);
  }
}

/** Tests whether one of two inputs of a role must not bypass a front through which the other passes. */
export function mustShareFront(protocol: Protocol, role: Role, pair: readonly [ReceivingCode, ReceivingCode]): boolean {
  return (
    findOrderedSender(protocol, pair) !== undefined && conflictsOfTargets(protocol, role, pair).next().done !== true
  );
}

/** Finds a role that may send both inputs, if they have an order. */
function findOrderedSender(
  protocol: Protocol,
  [first, second]: readonly [ReceivingCode, ReceivingCode],
): string | undefined {
  const orderings = [orderingOfTarget(protocol, first), orderingOfTarget(protocol, second)] as const;
  if (!haveOrder(...orderings)) return undefined;
  const common = sendersOf(protocol, first).filter((sender) => sendersOf(protocol, second).includes(sender));
  const isByState = orderings.includes("sequenced") && !orderings.includes("one-way");
  return common.find((sender) => !isByState || findRole(protocol, sender)?.external !== true);
}

function* checkInputs(planned: RoleWithPlan): Generator<Reordering<CauseOfReordering>> {
  const { protocol, role } = planned;
  for (const pair of pairsOf(inputsOf(protocol, role))) {
    const sender = findOrderedSender(protocol, pair);
    if (sender === undefined) continue;
    const [earlier, later] = [describeInput(pair[0]), describeInput(pair[1])];
    const causesGiven = function* (given: Equalities): Generator<CauseOfReordering> {
      for (const findForks of [forksInFront, forksAtEntry]) {
        for (const found of findForks(planned, pair, [...SAME_SENDER, ...given]))
          yield { kind: "fork", earlier, later, sender, receiver: role.name, ...found };
      }
    };
    yield { messages: () => [messagesOfInput(protocol, pair[0]), messagesOfInput(protocol, pair[1])], causesGiven };
  }
}

interface ForkWithConflict {
  readonly fork: Fork;
  readonly conflict: OrderConflict;
}

function* forksInFront(
  planned: RoleWithPlan,
  pair: readonly [ReceivingCode, ReceivingCode],
  given: Equalities,
): Generator<ForkWithConflict> {
  const { protocol, role, plan, components } = planned;
  const [first, second] = [hopsInFront(components, pair[0]), hopsInFront(components, pair[1])];
  if (findFork(first, second, given) === undefined) return;
  for (const conflict of conflictsOfTargets(protocol, role, pair)) {
    const fork = findFork(first, second, [
      ...conflict.equalities,
      ...writtenColumns(plan, [...first, ...second], conflict),
      ...given,
    ]);
    if (fork !== undefined) yield { fork, conflict };
  }
}

/** Considers only the role's own state. What the two activations send is left to {@link checkOutputs}. */
function* forksAtEntry(
  { role, components }: RoleWithPlan,
  pair: readonly [ReceivingCode, ReceivingCode],
  given: Equalities,
): Generator<ForkWithConflict> {
  const [first, second] = [hopsAtEntry(components, pair[0].handler), hopsAtEntry(components, pair[1].handler)];
  const hops = [...first, ...second];
  // Keys bring the users of a cell to one partition. Fences order messages at a coordinator, but not replies.
  const isUnfenced = pair.some(({ request }) => request !== undefined) && hops.some(({ at }) => at === "coordinator");
  const staysInOrder = hops.every(({ component, isParked }) => component === hops[0]?.component && isParked !== true);
  const arrivesInOrder = staysInOrder && !isUnfenced;
  const isSafe = (field?: string): boolean => arrivesInOrder && !isWrittenDownstream(role, components, field);
  if (isSafe()) return;
  for (const conflict of conflictsInState(role, ...pair)) {
    if (isSafe(conflict.field)) continue;
    const fork = findFork(first, second, [...conflict.equalities, ...given]);
    if (fork !== undefined) yield { fork, conflict };
  }
  // The keys of a stage are not those of the message that leads to its call.
  for (const conflict of conflictsThroughStages(role, components, pair)) {
    const fork = findFork(first, second, given);
    if (fork !== undefined) yield { fork, conflict: { ...conflict, equalities: [] } };
  }
}

/**
 * Yields the conflicts between the stages to whose calls one of two inputs may lead, and the other input. While `get` waits
 * for its watermark, a later `put` may queue a command, and a timer may apply it.
 */
function* conflictsThroughStages(
  role: Role,
  components: readonly Component[],
  [first, second]: readonly [ReceivingCode, ReceivingCode],
): Generator<OrderConflict> {
  const mayLeadTo = ({ handler }: ReceivingCode, callers: readonly string[]): boolean =>
    followersOf(role, new Set([handler.name])).some((name) => callers.includes(name));
  for (const { handler: name, callers } of components.flatMap(({ forwards }) => forwards)) {
    if (callers === undefined) continue;
    const handler = findHandler(role, name);
    if (handler && mayLeadTo(first, callers)) yield* conflictsInState(role, { handler }, second);
    if (handler && mayLeadTo(second, callers)) yield* conflictsInState(role, first, { handler });
  }
}

/** Forwards that commute do not count, because their order makes no difference. */
function isWrittenDownstream(role: Role, components: readonly Component[], field: string | undefined): boolean {
  return components
    .flatMap(({ forwards }) => forwards.filter(({ commutes }) => commutes !== true))
    .flatMap((forward) => movedEffects(role, forward))
    .some((effect) => effect.kind === "write" && (field === undefined || effect.cell.field === field));
}

/** Checks sends such as `for (const user of this.waiting.keys()) this.hall.admit({ user })`. */
function* checkLoops(planned: RoleWithPlan): Generator<Reordering<CauseOfReordering>> {
  const { protocol, role } = planned;
  for (const handler of role.handlers) {
    const sends = messagesFrom(protocol, handler).flatMap((output) => sendInLoops(planned, output));
    for (const [first, second] of pairsOf(sends)) {
      const { output, request, loop, isDivided } = first;
      if (first !== second && !areInterleaved(first, second)) continue;
      const causesGiven = function* (given: Equalities): Generator<CauseOfReordering> {
        for (const conflict of conflictsOfOutputs(protocol, [output, second.output])) {
          const needsSameEntry = loop !== undefined && areEqual(loop.key, loop.key, [...conflict.equalities, ...given]);
          if (!needsSameEntry) yield { kind: "loop", request, output, field: loop?.field, isDivided, conflict };
        }
      };
      yield { messages: () => messagesOfOutputs(protocol, first, second), causesGiven };
    }
  }
}

interface SendInLoop {
  readonly output: Extract<OutgoingMessage, { kind: "send" }>;
  readonly request: RequestedComponent;
  readonly loop: LoopOverEntries | undefined;
  readonly isDivided: boolean;
}

/** Tests whether one loop sends both to one receiver. Two sends that every partition performs are left to checkOutputs. */
function areInterleaved(first: SendInLoop, second: SendInLoop): boolean {
  if (first.isDivided || first.output.receiver !== second.output.receiver) return false;
  if (first.loop === undefined || second.loop === undefined) return false;
  return sameTerm(first.loop.key, second.loop.key);
}

/** Describes an output once for each enclosing loop whose order the partitioning has lost. */
function sendInLoops({ protocol, plan, components }: RoleWithPlan, output: OutgoingMessage): readonly SendInLoop[] {
  if (output.kind !== "send" || orderingOfOutput(protocol, output) === "none") return [];
  const component = pathsOf(components, output)[0]?.at(-1)?.component;
  const request = plan.components.find(({ name }) => name === component?.name);
  if (component === undefined || request === undefined) return [];
  if (request.order !== undefined) return [];
  const forward = component.forwards.find(
    ({ effects, handler }) => handler === output.handler.name && effects.includes(output.send.id),
  );
  // Partitions that each sort their own entries still send in no common order.
  const isDivided = sendsForEachEntry(component, output, forward);
  const lost = loopsOverEntries(component, output.send).filter(({ isSorted }) => isDivided || !isSorted);
  if (lost.length === 0 && isDivided) return [{ output, request, loop: undefined, isDivided }];
  return lost.map((loop) => ({ output, request, loop, isDivided }));
}

function messagesOfOutputs(
  protocol: Protocol,
  first: { readonly output: OutgoingMessage },
  second: { readonly output: OutgoingMessage },
): readonly [readonly NamedMessage[], readonly NamedMessage[]] {
  return [messagesOfOutput(protocol, first.output), messagesOfOutput(protocol, second.output)];
}

/** Omits the calls of stages. The stage's rule keeps their order, and the stage's own messages have their paths. */
function messagesFrom(protocol: Protocol, handler: Handler): readonly OutgoingMessage[] {
  return outputsOf(protocol, { handler }).filter((output) => output.kind !== "send" || !isStageCall(output.send));
}

interface RoutedOutput {
  readonly output: OutgoingMessage;
  readonly ordering: Ordering;
  readonly path: readonly Hop[];
}

function* checkOutputs(planned: RoleWithPlan): Generator<Reordering<CauseOfReordering>> {
  const { protocol, role, components } = planned;
  const routed = role.handlers
    .flatMap((handler) => messagesFrom(protocol, handler))
    .flatMap((output) => {
      const ordering = orderingOfOutput(protocol, output);
      return pathsOf(components, output).map((path): RoutedOutput => ({ output, ordering, path }));
    });
  for (const [first, second] of pairsOf(routed)) {
    const { receiver } = first.output;
    if (second.output.receiver !== receiver) continue;
    const causesGiven = function* (given: Equalities): Generator<CauseOfReordering> {
      for (const condition of conditionsOfOrder(role, first, second)) {
        for (const found of forksOfOutputs(planned, first, second, [...condition, ...given])) {
          const [earlier, later] = [describeOutput(role, first.output), describeOutput(role, second.output)];
          yield { kind: "fork", earlier, later, sender: role.name, receiver: receiver.name, ...found };
        }
      }
    };
    yield { messages: () => messagesOfOutputs(protocol, first, second), causesGiven };
  }
}

/** Yields the conditions under which the original sends two outputs in an order that the receiver may rely on. */
function* conditionsOfOrder(role: Role, first: RoutedOutput, second: RoutedOutput): Generator<Equalities> {
  if (first.ordering === "one-way" || second.ordering === "one-way") {
    yield [];
    return;
  }
  // Requests pass on the order of the messages which caused them, and only those of one sender have one.
  if (haveOrder(first.ordering, second.ordering)) yield SAME_SENDER;
  // Two `put`s that overwrite one row must reach the replica in that order, even if two clients have asked for them.
  if (first.output.kind === "send" && second.output.kind === "send")
    for (const { equalities } of conflictsInState(role, first.output, second.output)) yield equalities;
}

function* forksOfOutputs(
  planned: RoleWithPlan,
  first: RoutedOutput,
  second: RoutedOutput,
  given: Equalities,
): Generator<ForkWithConflict> {
  if (findFork(first.path, second.path, given) === undefined) return;
  for (const conflict of conflictsOnPaths(planned, first, second)) {
    const columns = writtenColumns(planned.plan, [...first.path, ...second.path], conflict);
    const fork = findFork(first.path, second.path, [...conflict.equalities, ...columns, ...given]);
    if (fork !== undefined) yield { fork, conflict };
  }
}

/**
 * Only the author knows whether a client keeps the messages for different keys apart. The compiler might route the lines
 * of a chat by their ids, which always differ.
 */
function writtenColumns(plan: RequestedPlan, hops: readonly Hop[], { columns = [] }: OrderConflict): Equalities {
  return hops.some((hop) => hasChosenKey(plan, hop)) ? [] : columns;
}

function* conflictsOnPaths(
  { protocol, role }: RoleWithPlan,
  first: RoutedOutput,
  second: RoutedOutput,
): Generator<OrderConflict> {
  const [a, b] = [first.output, second.output];
  const addressees = [addresseeOf(a), addresseeOf(b)] as const;
  /** A client may rely on a sequence that the role's state has given the two, as with numbered entries of a feed. */
  function* inSequence(observer: Role): Generator<OrderConflict> {
    for (const { equalities } of conflictsInState(role, a, b))
      yield { observer, equalities: [...equalities, addressees] };
  }

  if (isReplyToClient(a) || isReplyToClient(b)) {
    // A client knows to which request a reply belongs, and so needs no key in it.
    const sameActivation = [...keyColumnsOf(a.handler), SENDER].map((term) => [term, term] as const);
    if (a.handler === b.handler) yield { observer: a.receiver, equalities: sameActivation };
    // An iteration of a loop over the entries shares state only with the activations for its own key.
    const [key, other] = [soleKeyOf(first), soleKeyOf(second)];
    const sameEntry = key?.kind === "element" || other?.kind === "element" ? [[key, other] as const] : [];
    for (const conflict of inSequence(a.receiver))
      yield { ...conflict, equalities: [...conflict.equalities, ...sameEntry] };
    return;
  }
  // Activations that enter at different partitions, and stay there, have met nowhere.
  const isForwarded = [first, second].some(({ path }) => path.at(-1)?.component !== path[0]?.component);
  for (const conflict of conflictsOfOutputs(protocol, [a, b])) {
    yield conflict;
    if (conflict.observer.external && isForwarded) yield* inSequence(conflict.observer);
  }
}

function soleKeyOf({ path }: RoutedOutput): Term | undefined {
  const at = path[0]?.at;
  return typeof at === "object" && at.length === 1 ? at[0] : undefined;
}

/** Yields the pairs of different items first, because they make the clearer example. */
function* pairsOf<T>(items: readonly T[]): Generator<readonly [T, T]> {
  for (const [i, first] of items.entries()) for (const second of items.slice(i + 1)) yield [first, second];
  for (const item of items) yield [item, item];
}
