/**
 * Decides which handlers stand for the timers that a role's constructor starts. The rules then treat them like any
 * periodic timer, and only the component that has the handler runs them.
 *
 * An exact periodic handler, because no handler touches the interval:
 *
 *     constructor() { setInterval(() => this.totals.clear(), 1000); }
 *
 * One inexact handler for all timers, because `stop` may clear this one:
 *
 *     private readonly timer = setInterval(() => this.totals.clear(), 1000);
 *     @On() stop(m: {}) { clearInterval(this.timer); }
 *
 * - If every timer is an interval that no handler touches, the k-th that a node starts is the periodic handler
 *   `constructor#k`. It can be exact, and so can run on every partition.
 * - Otherwise one inexact handler, `constructor#timers`, covers all callbacks. It reads each timer that a handler may
 *   clear, which keeps the two in one component.
 */
import { ALL_INITIAL_TIMERS, initialInterval } from "../../../decorators/conventions.ts";
import { CONTINUATION, type OpaqueConstruct } from "../../model/effect.ts";
import type { Operator } from "../../model/operator.ts";
import { memberOfField } from "../../model/protocol.ts";
import type { Span } from "../../model/span.ts";
import { dependsOnAnything } from "../../model/term.ts";
import { isWritten, reachable, type HeapObject } from "../domain/heap.ts";
import type { Value } from "../domain/values.ts";
import { startsTimer } from "../library/continuationModels.ts";
import type { Activation, Instance } from "../memory/activation.ts";
import type { Event, InitialTimer } from "../memory/events.ts";
import { branch } from "../memory/branches.ts";
import { heldWithoutPath } from "../memory/helpers.ts";
import { accessWithoutPath } from "../memory/state.ts";
import { unanalysedCodeUses } from "../memory/unanalysed/unanalysedCode.ts";
import { handleOf, suspend } from "../operations/continuations.ts";
import { attempt } from "./attempt.ts";
import { heldBy } from "./instances.ts";

/** A handler that runs the callback of one of some timers. */
export interface TimerHandler {
  readonly name: string;
  readonly span: Span;
  /** The calls that start the timers, if the handler covers all. */
  readonly starts?: readonly Span[];
  /** Undefined unless the period is a constant. */
  readonly milliseconds: number | undefined;
  readonly timers: readonly InitialTimer[];
}

/**
 * Lists the timers that a constructor has started.
 *
 * @param keep Describes a value by the heap alone.
 */
export function collectTimers(run: Activation, keep: (value: Value, op: Operator) => Value): readonly InitialTimer[] {
  return run.log.events
    .flatMap((event) => (event.kind === "continuation" ? (event.timer ?? []) : []))
    .map((timer, i) => ({
      ...timer,
      operands: timer.operands.map((value, j) => keep(value, { kind: "timerOperand", timer: i, operand: j })),
    }));
}

/**
 * Finds a timer that may stand for several, that only some processes of a node start, or that unanalysed code may
 * start. The timers then have no numbers.
 */
export function findUncounted(run: Activation, timers: readonly InitialTimer[]): OpaqueConstruct | undefined {
  const { events } = run.log;
  const unknown = events.find(({ kind }) => kind === "opaque");
  // Without known timers no number can shift, and a node with several instances does not start if the code of a module
  // sets one after all.
  if (unknown !== undefined && unanalysedCodeUses(run, startsTimer, timers.length > 0)) {
    const why = {
      what: "a constructor that runs unanalysed code that may start a timer",
      fix: "start the timer in an `@OnStart()` method",
    };
    return { why, span: unknown.span };
  }
  // One execution of a function stands for several calls.
  const isRepeated = events.some((event) => event.kind === "inexact" && event.hidesAccesses === true);
  const found = timers.find(
    ({ guard, isByChance }) =>
      isRepeated ||
      isByChance === true ||
      guard.conjuncts.some(({ term, iteration }) => iteration !== undefined || dependsOnAnything(term)),
  );
  const why = {
    what: "a timer that the constructor starts in a loop, in a recursion or by chance",
    fix: "start it in an `@OnStart()` method",
  };
  return found && { why, span: found.span };
}

/** Tests whether the timers are intervals that no code changes once the constructor has returned. */
export function arePeriodic({ timers = [], isOpaque }: Instance): boolean {
  return isOpaque !== true && timers.every(({ repeats, object }) => repeats && !isWritten(object) && !object.escape);
}

export function timerHandlers({ timers = [] }: Instance, isPeriodic: boolean): readonly TimerHandler[] {
  const [first] = timers;
  if (first === undefined) return [];
  const starts = timers.map(({ span }) => span);
  if (!isPeriodic) return [{ name: ALL_INITIAL_TIMERS, span: first.span, starts, milliseconds: undefined, timers }];
  // A later timer takes the number of an earlier one that the arguments have disabled.
  const certainBefore = (i: number): number => timers.slice(0, i).filter(({ isCertain }) => isCertain).length;
  return timers.map(({ span, delay }, k) => ({
    name: initialInterval(k + 1),
    span,
    milliseconds: delay.kind === "literal" && typeof delay.value === "number" ? delay.value : undefined,
    timers: timers.filter((_, i) => i >= k && certainBefore(i) <= k),
  }));
}

/** Executes a handler of `timerHandlers`. */
export function fireTimers(
  run: Activation,
  { name, timers }: TimerHandler,
  call: (callee: Value, receiver: Value, args: readonly Value[]) => void,
): Value {
  const fire = ({ object, operands: [callee = run.undefined, ...args] }: InitialTimer): void => {
    call(callee, handleOf(run, object), args);
  };
  const [only, other] = timers;
  if (name !== ALL_INITIAL_TIMERS && only !== undefined && other === undefined) {
    fire(only);
    if (!isOneCall(run.log.events)) run.inexact(CONTINUATION);
    return run.undefined;
  }
  if (name === ALL_INITIAL_TIMERS) suspend(run);
  const cleared = timers.map(({ object }) => object).filter((object) => isWritten(object));
  if (cleared.length > 0) accessWithoutPath(run, cleared, false);
  for (const timer of timers) {
    const fireAlone = (): Value => {
      attempt(
        run,
        () => fire(timer),
        () => undefined,
      );
      return run.undefined;
    };
    branch(run, run.terms.unknown("the order of timers"), fireAlone, () => run.undefined);
  }
  return run.undefined;
}

/** Tests whether one call of the author's code contains all accesses, so that its regions describe them. */
function isOneCall(events: readonly Event[]): boolean {
  let depth = 0;
  let calls = 0;
  for (const { kind } of events) {
    if (depth === 0 && (kind === "effect" || kind === "read")) return false;
    if (depth === 0 && kind === "enter") calls += 1;
    if (kind === "enter") depth += 1;
    if (kind === "leave") depth -= 1;
  }
  return calls <= 1;
}

/**
 * Finds a timer that reaches mutable state without passing `this` or a helper, so that the runtime would not see its
 * accesses. A restart replaces a durable helper, and the timer would keep the one that the constructor created.
 */
export function findHiddenState(instance: Instance, durable: readonly string[]): OpaqueConstruct | undefined {
  const isSeenByRuntime = (object: HeapObject): boolean =>
    object === instance.root || (object.helper !== undefined && !durable.includes(memberOfField(object.helper)));
  const isState = (object: HeapObject): boolean => {
    if (object.origin !== "constructor" || object.kind === "timeout") return false;
    return object.helper !== undefined || isWritten(object);
  };
  const found = instance.timers?.find((timer) => capturedByTimer(timer, isSeenByRuntime).some(isState));
  const why = {
    what: "a timer of the constructor that has captured an object that changes, or that a restart replaces",
    fix: "start the timer in the role, and reach the object through `this`",
  };
  return found && { why, span: found.span };
}

/**
 * Finds the timers of the constructor that reach durable objects without a view. Their writes would bypass the
 * log, and they would keep the objects that recovery replaces.
 *
 * @param initial The objects that each durable field held when the constructor returned.
 */
export function timersWithDurableState(
  instance: Instance,
  initial: readonly (readonly [string, readonly HeapObject[]])[],
): readonly Span[] {
  const { root, started } = instance;
  const durable = new Set(initial.flatMap(([field]) => heldBy(instance, field)));
  if (root === undefined || started === undefined || durable.size === 0) return [];
  const state = reachable([root]);
  const replaced = new Set(initial.flatMap(([, objects]) => objects));
  // The runtime anchors the volatile instances that are extensible. A field that starts with a durable object gets
  // RVN187.
  const mayBeSealed = (object: HeapObject): boolean => object.flags.has("frozen") || started.escaped.includes(object);
  const isVolatileInstance = (object: HeapObject): boolean =>
    state.has(object) && typeof object.prototype === "object" && !durable.has(object);
  const isSeenByRuntime = (object: HeapObject): boolean =>
    object === root || (isVolatileInstance(object) && !mayBeSealed(object));
  const isLost = (object: HeapObject): boolean => {
    const isUnknown = object.escape !== undefined;
    // The heap does not describe what an escaped collection holds.
    if (isUnknown && state.has(object) && ["map", "set", "array"].includes(object.kind)) return true;
    const mayChange = isUnknown || isWritten(object);
    return replaced.has(object) || (durable.has(object) && mayChange);
  };
  const losesState = (timer: InitialTimer): boolean => {
    const captured = capturedByTimer(timer, isSeenByRuntime);
    // An unknown value, such as a generator, may lead to anything that unanalysed code has received.
    return captured.some(isLost) || (captured.some(({ kind }) => kind === "foreign") && started.escaped.some(isLost));
  };
  return [...new Set(started.timers.filter(losesState).map(({ span }) => span))];
}

/** Lists the objects that a callback reaches without passing a module, or an object whose accesses the runtime sees. */
function capturedByTimer(
  { operands }: InitialTimer,
  isSeenByRuntime: (object: HeapObject) => boolean,
): readonly HeapObject[] {
  const isCaptured = (object: HeapObject): boolean => !isSeenByRuntime(object) && object.origin !== "module";
  const held = new Set(operands.flatMap((value) => (value.kind === "data" ? value.objects : [])).filter(isCaptured));
  for (const object of held) {
    const parts = [...reachable([object], (part) => part === object), ...heldWithoutPath(object)];
    for (const part of parts.filter(isCaptured)) held.add(part);
  }
  return [...held];
}

/** Notes a function in which no forward can replace a statement. The handlers that have run it must learn of that. */
export function noteConstructing({ instance, heap, phase }: Activation, code: Span): void {
  const known = (instance.constructing ??= new Set());
  if (phase === "handler" && !known.has(code)) heap.version += 1;
  known.add(code);
}
