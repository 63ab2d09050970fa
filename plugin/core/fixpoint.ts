/**
 * The fixpoint of one role. The analysis begins with optimistic hypotheses, and runs the handlers until the heap is
 * stable. If their results refute a hypothesis, a widening gives it up for good, and the handlers run again.
 *
 * One hypothesis is that the entries which recovery restores hold their own keys. This store upholds it:
 *
 *     @Durable() private users = new Map<string, { id: string }>();
 *     @On() save(m: { id: string; name: string }) { this.users.set(m.id, { id: m.id }); }
 *
 * A store of `{ id: m.name }` refutes it, and the next round no longer takes `this.users.get(key).id` for `key`.
 */
import type { OpaqueConstruct } from "../model/effect.ts";
import { memberOfField } from "../model/protocol.ts";
import type { AnalysedRole, HandlerDeclaration, RoleDeclaration } from "./declarations.ts";
import { isWritten, reachable, type Heap, type HeapObject } from "./domain/heap.ts";
import type { Type } from "./domain/types.ts";
import { arePeriodic, findHiddenState, type TimerHandler } from "./interpreter/initialTimers.ts";
import { areAlike, shareWrite } from "./interpreter/results.ts";
import type { Instance } from "./memory/activation.ts";
import { demote } from "./memory/helpers.ts";
import { dropUnestablished } from "./memory/keyProperties.ts";

/** The current assumptions of the analysis of a role. The heap and the instance hold the others. */
export interface Hypotheses {
  readonly heap: Heap;
  readonly instance: Instance;
  readonly role: RoleDeclaration;
  /** The fields, and the parts of helpers, as the constructor has left them. */
  readonly initialFields: readonly (readonly [name: string, type: Type])[];
  /** The maps whose entries are assumed to hold their own keys. */
  readonly keyedMaps: readonly HeapObject[];
  /** Each handler, either whole or as its variants. */
  declared: readonly HandlerDeclaration[];
  /** Each timer of the constructor is a periodic handler of its own. */
  isPeriodic: boolean;
}

/** The outcome of running the handlers until the heap is stable. Each function runs once, on demand. */
export interface Round {
  readonly timers: readonly TimerHandler[];
  readonly handlers: () => AnalysedRole["handlers"];
  readonly fields: () => AnalysedRole["fields"];
}

/** Weakens a hypothesis that a round has refuted, and returns true if it has changed anything. */
type Widening = (hypotheses: Hypotheses, round: Round) => boolean;

/**
 * Each widening applies finitely often, for the reason above it, and none undoes another. A widening is tried only
 * if those before it have accepted the round, so it gives up nothing because of results that are about to change.
 */
const WIDENINGS: readonly Widening[] = [
  // The key properties of a map only shrink.
  dropKeyProperties,
  // An object gains each holding field at most once, and the heap is finite.
  locateRestored,
  // A handler that is whole is never divided again.
  mergeVariants,
  // Only the constructor creates helpers, and this leaves none.
  demoteHelpers,
  // The fields that are state only grow, and a role stays opaque.
  treatFieldsAsState,
  // The timers never become periodic again.
  mergeInitialTimers,
];

/** Returns the first round that refutes no hypothesis. */
export function converge(hypotheses: Hypotheses, runRound: () => Round): Round {
  for (;;) {
    const round = runRound();
    if (!WIDENINGS.some((widen) => widen(hypotheses, round))) return round;
  }
}

/** Stops assuming that `this.orders.get(id).id` is `id`, unless every store has established that. */
function dropKeyProperties({ heap, instance, keyedMaps }: Hypotheses): boolean {
  return dropUnestablished(heap, instance, keyedMaps);
}

/**
 * Lists a durable field that no handler writes as holding its restored objects that change. An earlier version may
 * have stored them, and no cell would list a write through an alias.
 */
function locateRestored({ instance, role, initialFields }: Hypotheses): boolean {
  const unlisted = initialFields
    .filter(([name]) => !instance.state.has(name) && instance.helpers?.has(name) !== true)
    .filter(([name]) => role.fields.some((field) => field.isDurable && field.name === memberOfField(name)))
    .flatMap(([name, { objects }]) => [...reachable(objects)].map((object) => ({ name, object })))
    .filter(
      ({ name, object }) => object.origin === "restored" && isWritten(object) && !object.holdingFields.includes(name),
    );
  for (const { name, object } of unlisted) object.holdingFields.push(name);
  return unlisted.length > 0;
}

/** Analyses a handler as a whole if its variants do not differ, or share a write that the plan moves. */
function mergeVariants(hypotheses: Hypotheses, round: Round): boolean {
  const { role, declared } = hypotheses;
  const alike = role.handlers.filter(({ variants = [], moved = [] }) => {
    const results = variants.map(({ name }) => round.handlers().get(name));
    return areAlike(results) || shareWrite(results, moved);
  });
  if (alike.length === 0) return false;
  const whole = new Set([...declared, ...alike]);
  hypotheses.declared = role.handlers.flatMap((handler) => (whole.has(handler) ? handler : (handler.variants ?? [])));
  return true;
}

/** Turns the helpers into ordinary objects if a handler is opaque, because that handler may replace them. */
function demoteHelpers({ heap, instance }: Hypotheses, round: Round): boolean {
  const names = hasOpaqueHandler(round) ? [...(instance.helpers?.keys() ?? [])] : [];
  for (const name of names) demote({ heap, instance }, name);
  return names.length > 0;
}

/** Makes the handlers list their reads of all fields if one of them is opaque, because it may write any field. */
function treatFieldsAsState({ instance }: Hypotheses, round: Round): boolean {
  if (!hasOpaqueHandler(round)) return false;
  const unlisted = [...round.fields()].filter(([name, { is }]) => is.kind === "state" && !instance.state.has(name));
  for (const [name] of unlisted) instance.state.add(name);
  const hasBecomeOpaque = instance.isOpaque !== true;
  instance.isOpaque = true;
  return unlisted.length > 0 || hasBecomeOpaque;
}

/** Treats all timers of the constructor as one handler once they turn out not to be independent intervals. */
function mergeInitialTimers(hypotheses: Hypotheses, round: Round): boolean {
  const { instance, role, isPeriodic } = hypotheses;
  // A generated component keeps the choice of its role.
  if (!isPeriodic || round.timers.length === 0 || role.runs !== undefined) return false;
  hypotheses.isPeriodic = findNonHandlerContinuation(instance, round) === undefined && arePeriodic(instance);
  return !hypotheses.isPeriodic;
}

export function hasOpaqueHandler({ handlers }: Pick<Round, "handlers">): boolean {
  return [...handlers().values()].some(({ opaque }) => opaque.length > 0);
}

/** Finds a continuation of the constructor that is no handler. Every component and partition would run it. */
export function findNonHandlerContinuation(instance: Instance, round: Round): OpaqueConstruct | undefined {
  // An opaque handler keeps all state in one component anyway, and has turned the helpers into ordinary objects.
  return instance.starts ?? (hasOpaqueHandler(round) ? undefined : findHiddenState(instance, instance.durable ?? []));
}
