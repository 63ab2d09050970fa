/**
 * Executes the primitives of promises and timers, and decides what an `await` reads and may yield.
 *
 * Inexact, but every access is listed, so the handler can be partitioned by `m.id`:
 *
 *     @On() async expire(m: { id: string }) {
 *       await new Promise((resolve) => setTimeout(resolve, 100));
 *       this.totals.delete(m.id);
 *     }
 *
 * Opaque, because `await` would call `then`:
 *
 *     @On() async expire(m: { id: string }) { await { then: (resolve: () => void) => resolve() }; }
 *
 * A continuation is executed where it is created, so its accesses count as its creator's. That is sound because an
 * inexact handler promises no order: state is read anew at each access, and `detach` moves the variables and objects
 * that the continuation shares with its creator to the heap, which holds every value that they ever have.
 */
import { CONTINUATION } from "../../model/effect.ts";
import type { Term } from "../../model/term.ts";
import { leavesOf } from "../domain/choices.ts";
import { isIsolated, reachable, type HeapObject } from "../domain/heap.ts";
import { BOOLEAN, FUNCTION, isEmpty, NOTHING, pointerTo, primitive, union } from "../domain/types.ts";
import { bitsOf, isPrimitive, type Data, type Value, type Callee } from "../domain/values.ts";
import type { ContinuationPrimitive } from "../library/row.ts";
import type { Activation } from "../memory/activation.ts";
import { branch } from "../memory/branches.ts";
import { dispatch, type Case } from "../memory/dispatch.ts";
import { peek } from "../memory/observe.ts";
import { publish } from "../memory/publish.ts";
import { held } from "../memory/sharing.ts";
import { loseLocations, query, update, useEscaped } from "../memory/state.ts";
import { argumentAt, type Given } from "./arguments.ts";
import { knownElements } from "./iteration.ts";
import { allocate } from "./objects.ts";
import { operand, unanalysed } from "./operators.ts";
import { kindOf, load } from "./properties.ts";
import { define } from "./assignments.ts";

/** Returns a new promise. Its heap object has the values as `elements`, and the reasons of rejections as `keys`. */
export function promise(run: Activation, values = NOTHING): Data {
  const object = run.site("promise");
  run.heap.add(object, undefined, values);
  const term = run.terms.opaque("a promise", []);
  creations.set(term, run.log.events.length);
  return run.data(term, pointerTo(object));
}

/** The number of events before each promise was created. */
const creations = new WeakMap<Term, number>();

/** Tests whether the running code has created a promise since it last waited, so that no earlier activation has settled it. */
function isFresh({ log }: Activation, { term }: Data): boolean {
  const created = creations.get(term);
  return (
    created !== undefined &&
    log.events.slice(created).every((event) => event.kind !== "wait" || event.until !== undefined)
  );
}

/** Records that the activation leaves something behind that a later message or timer resumes. */
export function suspend(run: Activation): void {
  run.inexact(CONTINUATION);
  run.record({ kind: "continuation" });
}

/** Implements `await`. `use` says where the result goes. */
export function awaitValue(run: Activation, value: Value, use: "reply" | "nowhere" | "anywhere" = "anywhere"): Value {
  run.inexact(CONTINUATION, run.span, "await");
  run.awaits += 1;
  const isObserved = (awaited: Data): boolean => use === "anywhere" || (use === "reply" && !isFresh(run, awaited));
  // Only the results of the last pass read this flag, so it needs no further pass.
  for (const leaf of leavesOf(run.terms, value))
    if (leaf.kind === "data" && isObserved(leaf))
      for (const { kind, flags } of leaf.objects) if (kind === "promise") flags.add("valueObserved");
  return dispatch(run, value, (awaited) =>
    awaited.kind === "data" && kindOf(awaited) === "promise" ? outcomeOf(run, awaited) : unlessThenable(run, awaited),
  );
}

/** Looks for the `then` method that resolving a promise with a value would call. */
export function checkResolution(run: Activation, value: Value): void {
  if (!isPrimitive(value)) dispatch(run, value, (resolution) => unlessThenable(run, resolution));
}

function unlessThenable(run: Activation, resolution: Case): Value {
  const kind = kindOf(resolution);
  const [first] = resolution.kind === "data" ? resolution.objects : [];
  // `useEntry` has refused a result that is declared to be a promise.
  if (first !== undefined && isIsolated(first)) return resolution;
  if (kind === "foreign" && first?.escape !== undefined) return useEscaped(run, first.escape);
  if (kind !== "record" && kind !== "function") return resolution;
  const { steps } = run;
  const unmarked =
    resolution.kind === "data" ? resolution.objects.filter(({ flags }) => !flags.has("assumedClosed")) : [];
  const mayBeMethod = (bitsOf(load(run, resolution, run.constant("then"))) & FUNCTION) !== 0;
  // A `then` that a client adds is no function, so this lookup does not rely on its absence.
  for (const { flags } of unmarked) flags.delete("assumedClosed");
  // A getter runs once for each promise that passes the value on, and the analysis does not count those.
  return mayBeMethod || run.steps > steps
    ? unanalysed(
        run,
        {
          what: "an object that may have a `then` method, which an `await` or the reply of an `@Ask` handler would call",
          fix: "return the object in a record, as in `{ value }`, or, for the result of a `pure` function, declare `then?: undefined` in its type",
        },
        [resolution],
      )
    : resolution;
}

function outcomeOf(run: Activation, awaited: Data): Value {
  run.inexact(CONTINUATION);
  query(run, awaited, { aspect: "value", type: awaited, pure: (term) => term });
  loseLocations(run, awaited);
  const isQueued = awaited.location !== undefined || awaited.objects.some((object) => heldByRole(run, object));
  run.record({ kind: "wait", guard: run.control.guard, isQueued, promise: awaited.term });
  run.mayThrow("the promise may be rejected");
  const values = awaited.objects.map(({ elements }) => elements).reduce(union);
  const reasons = awaited.objects.map(({ keys }) => keys).reduce(union);
  const fulfil = (): Value => {
    run.control.reachable = !isEmpty(values);
    return held(run, values);
  };
  if (isEmpty(reasons)) return fulfil();
  return branch(run, run.terms.unknown("the outcome of a promise"), fulfil, () => {
    run.exit(undefined, held(run, reasons), run.span);
    return run.never;
  });
}

function heldByRole({ instance: { root } }: Activation, object: HeapObject): boolean {
  return root !== undefined && object.flags.has("shared") && reachable([root]).has(object);
}

/** Adds a value, which is no promise, or a reason to the outcomes of a promise. */
export function settle(run: Activation, target: HeapObject, value: Value, rejects: boolean): void {
  const type = publish(run, value, undefined);
  if (rejects) run.heap.addKeys(target, type);
  else run.heap.add(target, undefined, type);
}

/** Records a write to a promise, which counts as a mutable cell at the path of `through`. */
export function changeCell(run: Activation, through: Data, objects: readonly HeapObject[]): void {
  run.inexact(CONTINUATION);
  // In a constructor, an unknown term would mean that the processes differ.
  const term = run.phase === "handler" ? run.terms.unknown(CONTINUATION) : run.terms.opaque(CONTINUATION, []);
  update(run, { ...through, objects }, { operation: "set", term });
}

export function callContinuation(run: Activation, method: ContinuationPrimitive, receiver: Value, args: Given): Value {
  switch (method) {
    case "deferred":
      return deferred(run);
    case "either":
      return run.data(run.terms.unknown("the order of events"), primitive(BOOLEAN));
    case "timeout":
      operand(run, argumentAt(run, args, 0));
      suspend(run);
      return handleOf(run, run.site("timeout"));
    case "initialTimer":
      return run.phase === "constructor" ? initialTimer(run, args) : run.undefined;
    case "changeTimeout":
      return dispatch(run, receiver, (timer) => changeTimeout(run, timer));
  }
}

/** Clears or restarts a timer. */
function changeTimeout(run: Activation, timer: Case): Value {
  if (timer.kind === "data" && kindOf(timer) === "timeout") {
    run.inexact(CONTINUATION, run.span, "timer");
    update(run, timer, { operation: "set", term: run.terms.opaque(CONTINUATION, []) });
    return timer;
  }
  if (kindOf(timer) === "foreign") return unanalysed(run, "a value that is used as a timer", [timer]);
  // The `clear` functions ignore any other object, and a timer's method that is applied to one rejects it.
  if (!isPrimitive(timer)) run.mayThrow("the value may not be a timer");
  return timer;
}

export function handleOf(run: Activation, timer: HeapObject): Data {
  return run.data(run.terms.opaque("a timer", []), pointerTo(timer));
}

/** Starts a timer whose callback will be a handler of its own. Returns `undefined` if its arguments are not known. */
function initialTimer(run: Activation, args: Given): Value {
  const [callback, rest] = [argumentAt(run, args, 2), knownElements(run, argumentAt(run, args, 3))];
  if (rest === undefined) return run.undefined;
  const { guard } = run.control;
  const { span } = run;
  const object = run.site("timeout");
  const timer = {
    object,
    operands: [callback, ...rest],
    delay: operand(run, argumentAt(run, args, 0)).term,
    repeats: run.decide(peek(run, argumentAt(run, args, 1))) === true,
    guard,
    isCertain: guard.conjuncts.length === 0,
    span,
  };
  run.record({ kind: "continuation", timer });
  return handleOf(run, object);
}

/** Implements `Promise.withResolvers`. Each resolver reaches the promise, so that both count as one object. */
function deferred(run: Activation): Value {
  const [result, own] = [allocate(run, "record", "deferred"), promise(run)];
  define(run, result, run.constant("promise"), own);
  for (const target of own.objects) {
    for (const name of ["resolve", "reject"]) {
      const callee: Callee = { kind: "resolver", target, rejects: name === "reject" };
      const object = run.site("function", name, (created) =>
        Object.assign(created, { callee, keys: pointerTo(target) }),
      );
      define(run, result, run.constant(name), run.data(run.terms.opaque("a resolver", []), pointerTo(object)));
    }
  }
  return result;
}
