/**
 * Proves that two messages commute, by listing the conditions under which their order may matter. A plan may send two
 * messages along different paths only if none of these conditions can then hold. An unknown term yields a condition
 * that always holds.
 *
 * Accepted with `by: "key"`, because these conflict only if their keys are equal, and then take one path:
 *
 *     @On() set(m: { key: string; text: string }) { this.rows.set(m.key, m.text); }
 *     @On() drop(m: { key: string }) { this.rows.delete(m.key); }
 *
 * Refused, because two of these conflict under any keys, in the state of `log`, whose `noted` stores the latest text:
 *
 *     @On() set(m: { key: string; text: string }) { this.rows.set(m.key, m.text); this.log.noted({ text: m.text }); }
 */
import { distinct } from "../../model/lists.ts";
import { cached } from "../../model/lookUp.ts";
import { effectsIn, type Handler, type Protocol, type Role } from "../../model/protocol.ts";
import { isSameSpan } from "../../model/span.ts";
import { mayOverlap, memoise, sameTerm, sameTerms, termsWithin, writtenKey, type Term } from "../../model/term.ts";
import { sentAs } from "../dependencies/inferDependencies.ts";
import { byField, inferFootprint, type StateAccess } from "../footprints/inferFootprints.ts";
import {
  firstEffectOf,
  haveOrder,
  isReplyToClient,
  orderingOfOutput,
  outputsOf,
  productOf,
  targetsOf,
  valueSent,
  type OutgoingMessage,
  type ReceivingCode,
} from "./messages.ts";
import { revelationOf, type Revelation, type SentForEntry } from "./revealedOrder.ts";

/** Terms of two activations that have equal values. An unknown term is undefined. */
export type Equalities = readonly (readonly [Term | undefined, Term | undefined])[];

/** A way in which the order of two activations may matter. */
export interface OrderConflict {
  /** The role that may notice the order. */
  readonly observer: Role;
  /** The state that both use, if it is known. */
  readonly field?: string;
  /** The conflict arises only if these hold. */
  readonly equalities: Equalities;
  /** For a client, the columns that both messages have. If one of them differs, they are for different keys. */
  readonly columns?: Equalities;
}

export const SENDER: Term = { kind: "sender" };

/** Messages that are passed on more often than this, as in a cycle, are not proved to commute. */
const MAX_RELAYS = 4;
/** A proof that needs more assumptions at once is given up, because its time grows exponentially with their number. */
const MAX_ASSUMED = 3;

interface Search {
  readonly relays: number;
  /** The collections whose order an enclosing proof is showing to be unobservable. */
  readonly assumed: readonly Revelation[];
}

const START: Search = { relays: 0, assumed: [] };

/** Yields the conflicts of two activations of one node, including those of the messages that they send. */
export function* conflictsOfTargets(
  protocol: Protocol,
  role: Role,
  [first, second]: readonly [ReceivingCode, ReceivingCode],
  search = START,
): Generator<OrderConflict> {
  yield* conflictsInState(role, first, second);
  yield* conflictsInSequence(protocol, role, [first, second], search);
  for (const [a, b] of productOf(outputsOf(protocol, first), outputsOf(protocol, second))) {
    if (a.receiver !== b.receiver) continue;
    // The caller's runtime matches a reply to its request, so only the state above relates it to another activation.
    if (isReplyToClient(a) || isReplyToClient(b)) continue;
    const orderings = [orderingOfOutput(protocol, a), orderingOfOutput(protocol, b)] as const;
    if (haveOrder(...orderings)) yield* conflictsOfOutputs(protocol, [a, b], { ...search, relays: search.relays + 1 });
  }
}

/** Yields the conflicts of two outputs at their common receiver, in the terms of their senders. */
export function* conflictsOfOutputs(
  protocol: Protocol,
  [first, second]: readonly [OutgoingMessage, OutgoingMessage],
  search = START,
): Generator<OrderConflict> {
  const { receiver } = first;
  const addressees = [addresseeOf(first), addresseeOf(second)] as const;
  if (first.kind === "opaque" || second.kind === "opaque" || search.relays > MAX_RELAYS) {
    yield { observer: receiver, equalities: [addressees] };
    return;
  }
  for (const [a, b] of productOf(targetsOf(protocol, first), targetsOf(protocol, second))) {
    const translate = (equalities: Equalities): Equalities =>
      equalities.flatMap(([x, y]) => productOf(atSender(protocol, first, a, x), atSender(protocol, second, b, y)));
    const conflicts = receiver.external
      ? [{ observer: receiver, equalities: [], columns: commonColumns(a.handler, b.handler) }]
      : conflictsOfTargets(protocol, receiver, [a, b], search);
    for (const conflict of conflicts) {
      const equalities = [...translate(conflict.equalities), addressees];
      yield { ...conflict, equalities, columns: translate(conflict.columns ?? []) };
    }
  }
}

/** Yields the ways in which two activations may use one cell, with the keys that are then equal. */
export function* conflictsInState(role: Role, first: ReceivingCode, second: ReceivingCode): Generator<OrderConflict> {
  const others = byField(accessesOf(role, second));
  for (const a of accessesOf(role, first)) {
    for (const b of others.get(a.cell.field) ?? []) {
      const areBothReads = a.write === undefined && b.write === undefined;
      if (areBothReads || !mayOverlap(a.cell, b.cell)) continue;
      const areAlike = a.write === b.write && a.cell.keys.length === b.cell.keys.length;
      if (areAlike && COMMUTATIVE.has(a.write)) continue;
      yield { observer: role, field: a.cell.field, equalities: a.cell.keys.map((key, i) => [key, b.cell.keys[i]]) };
    }
  }
  const mayWriteAnything = ({ handler }: ReceivingCode): boolean =>
    inferFootprint(role, handler).opaque.length > 0 || (handler.body?.untracked ?? []).length > 0;
  if (mayWriteAnything(first) || mayWriteAnything(second)) yield { observer: role, equalities: [] };
}

/** Two such writes leave the same value in either order. A read of that value is an access of its own. */
const COMMUTATIVE: ReadonlySet<StateAccess["write"]> = new Set(["add", "delete", "clear", "max"]);
const INSERTING: ReadonlySet<StateAccess["write"]> = new Set(["set", "putIfAbsent", "add", "increment", "max"]);

/** Yields the journals, Maps and Sets that remember which of two activations came first, even under different keys. */
function* conflictsInSequence(
  protocol: Protocol,
  role: Role,
  [first, second]: readonly [ReceivingCode, ReceivingCode],
  search: Search,
): Generator<OrderConflict> {
  const journalsOf = ({ handler }: ReceivingCode): readonly string[] =>
    effectsIn(handler).flatMap((effect) => (effect.kind === "append" ? effect.journal : []));
  for (const field of journalsOf(first))
    if (journalsOf(second).includes(field)) yield { observer: role, field, equalities: [] };

  const insertionsOf = (target: ReceivingCode): readonly StateAccess[] =>
    accessesOf(role, target).filter(({ write }) => INSERTING.has(write));
  for (const [{ cell: a }, { cell: b }] of productOf(insertionsOf(first), insertionsOf(second))) {
    const depth = a.keys.length - 1;
    const mayShareCollection = a.field === b.field && a.keys.length === b.keys.length;
    if (!mayShareCollection || depth < 0) continue;
    const lastKeys = [...a.keys.slice(depth), ...b.keys.slice(depth)];
    const areProperties = depth > 0 && lastKeys.every((key) => writtenKey(key) !== undefined);
    if (areProperties || !isOrderRead(protocol, role, a.field, depth, search)) continue;
    yield { observer: role, field: a.field, equalities: a.keys.slice(0, depth).map((outer, i) => [outer, b.keys[i]]) };
  }
}

/**
 * Tests whether any code may learn the insertion order of the collections `depth` keys below a field. None does if it
 * only decides the order of messages that commute.
 *
 * Those messages may insert into the same collection of another node. The proof may then assume what it is to show: two
 * systems that differ only in the order of such entries and messages still differ only in that after each step.
 */
function isOrderRead(protocol: Protocol, role: Role, field: string, depth: number, { assumed }: Search): boolean {
  const revelation = revelationOf(protocol, role, field, depth);
  if (revelation === undefined) return true;
  if (revelation.length === 0 || assumed.includes(revelation)) return false;
  if (assumed.length === MAX_ASSUMED) return true;
  const search = { relays: 0, assumed: [...assumed, revelation] };
  const mayConflict = ([a, b]: readonly [SentForEntry, SentForEntry]): boolean => {
    if (a.output.receiver !== b.output.receiver || !sameTerm(a.key, b.key)) return false;
    const isKey = (term: Term | undefined): boolean => term !== undefined && sameTerm(term, a.key);
    const conflicts = conflictsOfOutputs(protocol, [a.output, b.output], search);
    return conflicts.some(({ equalities }) => !equalities.some((terms) => terms.every(isKey)));
  };
  const decide = (): boolean => revelation.some((sent) => productOf(sent, sent).some(mayConflict));
  // A verdict that rests on an assumption holds only within its proof.
  return assumed.length === 0 ? cached(verdicts(protocol), revelation, decide) : decide();
}

const verdicts = memoise<Map<Revelation, boolean>, Protocol>(() => new Map());

function accessesOf(role: Role, target: ReceivingCode): readonly StateAccess[] {
  const { accesses } = inferFootprint(role, target.handler);
  const start = firstEffectOf(target);
  return cached(suffixesOf(accesses), start, () =>
    distinct(start === 0 ? accesses : accessesFrom(start, target, accesses), haveSameConflicts),
  );
}

/** Every two handlers are compared, so the accesses from each effect onwards are listed only once. */
const suffixesOf = memoise<Map<number, readonly StateAccess[]>, readonly StateAccess[]>(() => new Map());

function haveSameConflicts(a: StateAccess, b: StateAccess): boolean {
  if (a.write !== b.write || a.cell.field !== b.cell.field) return false;
  return a.cell.keys === b.cell.keys || sameTerms(a.cell.keys, b.cell.keys);
}

function accessesFrom(start: number, target: ReceivingCode, accesses: readonly StateAccess[]): readonly StateAccess[] {
  const { effects = [], reads = [] } = target.handler.body ?? {};
  const remaining = [...effects.slice(start), ...reads.filter(({ after = start }) => after >= start)];
  return accesses.filter(({ span }) => remaining.some((later) => isSameSpan(later.span, span)));
}

export function addresseeOf(output: OutgoingMessage): Term | undefined {
  if (output.kind === "opaque") return undefined;
  if (output.kind === "reply" || output.send.destination.kind === "reply") return SENDER;
  return output.send.destination.kind === "one" ? output.send.destination.id : undefined;
}

/** Lists the columns of a handler's message that could be keys. */
export const keyColumnsOf = memoise(({ payload }: Handler): readonly Term[] =>
  (payload?.columns ?? []).filter(({ keyable }) => keyable).map(({ path }) => ({ kind: "payload", path })),
);

/** Lists the same columns as a plan writes them. */
export function keyPathsOf({ payload }: Handler): readonly string[] {
  return (payload?.columns ?? []).filter(({ keyable }) => keyable).map(({ path }) => path.join("."));
}

function commonColumns(first: Handler, second: Handler): Equalities {
  const common = keyColumnsOf(first).filter((column) => keyColumnsOf(second).some((other) => sameTerm(column, other)));
  return common.map((column) => [column, column]);
}

/** Lists the terms of the sender that equal a term of the target. For a reply, those are the columns of the request. */
function atSender(
  protocol: Protocol,
  output: OutgoingMessage,
  { request }: ReceivingCode,
  term: Term | undefined,
): readonly (Term | undefined)[] {
  if (term === undefined) return [];
  if (output.kind === "send") return [valueSent(protocol, output, term)];
  if (request === undefined || termsWithin(term).some(({ kind }) => kind === "element")) return [];
  return keyColumnsOf(output.handler).filter((column) => {
    const sent = sentAs(request, column);
    return sent !== undefined && sameTerm(sent, term);
  });
}
