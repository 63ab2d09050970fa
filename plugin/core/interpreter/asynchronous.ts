/**
 * Executes calls of `async` functions and of `resolve`, and the reply to a request. It decides whether an `async` call
 * runs in sequence with its caller, or needs a promise.
 *
 * In sequence, because the caller awaits the result at once:
 *
 *     private async save(id: string) { this.totals.set(id, 0); }
 *     @On() async open(m: { id: string }) { await this.save(m.id); }
 *
 * Through a promise, which is an object of the heap, because the caller goes on without waiting:
 *
 *     private async save(id: string) { this.totals.set(id, 0); }
 *     @On() async open(m: { id: string }) { const saved = this.save(m.id); this.last = m.id; await saved; }
 */
import { ERROR_CODES } from "../../../decorators/conventions.ts";
import type { Reason } from "../../model/reason.ts";
import { CONTINUATION, REPLY } from "../../model/effect.ts";
import type { HeapObject } from "../domain/heap.ts";
import { isPrimitive, type Closure, type Data, type Value, type Callee } from "../domain/values.ts";
import type { Activation } from "../memory/activation.ts";
import { observe } from "../memory/observe.ts";
import { detach } from "../memory/sharing.ts";
import { argumentAt, type Given } from "../operations/arguments.ts";
import { awaitValue, changeCell, checkResolution, promise, settle, suspend } from "../operations/continuations.ts";
import { objectsOf, unanalysed } from "../operations/operators.ts";
import { load } from "../operations/properties.ts";
import { encoded } from "../operations/rivenCalls.ts";
import { attempt, withoutForeignErrors } from "./attempt.ts";

/**
 * Calls an `async` function. If the caller awaits the result at once, the two run in sequence, and the result needs no
 * promise.
 *
 * @param body Executes the function as if it were synchronous.
 */
export function callAsync(
  run: Activation,
  closure: Closure,
  operands: readonly Value[],
  isAwaited: boolean,
  body: () => Value,
): Value {
  const isSequential = run.phase === "handler" && isAwaited;
  run.inexact(CONTINUATION, run.span, isSequential ? "async" : undefined);
  if (isSequential) return resolveOmitted(run, body());
  const callee = run.local("function", run.site("function", "async"));
  callee.object.closure = closure;
  if (run.phase !== "handler") {
    suspend(run);
    return unanalysed(run, startedBy(run.phase), [callee, ...operands]);
  }
  detach(run, [callee, ...operands]);
  const result = promise(run);
  for (const target of result.objects) resolveWith(run, target, body);
  return result;
}

/**
 * Accounts for resolving the promise of an `async` call that is analysed as a synchronous one. Resolution reads the
 * result's `then` even if nothing awaits the promise, as for an `@On` handler.
 */
function resolveOmitted(run: Activation, result: Value): Value {
  if (run.control.reachable) checkResolution(run, result);
  return result;
}

/**
 * Returns the argument of a `Promise.resolve(data)` whose result is only awaited. Like an `async` function, it then
 * needs no promise.
 */
export function resolvedAtOnce(
  run: Activation,
  callee: Value,
  receiver: Value | undefined,
  args: Given,
): Value | undefined {
  const is = (value: Value | undefined, name: string): boolean =>
    value?.kind === "data" &&
    value.bits === 0 &&
    value.objects.every((object) => object.callee?.kind === "library" && object.callee.name === name);
  // The term of a named function must describe its real result.
  const isInHandler = run.phase === "handler" && !run.inFunction && !run.speculates;
  if (!isInHandler || !is(callee, "Promise.resolve") || !is(receiver, "Promise")) return undefined;
  const value = argumentAt(run, args, 0);
  if (objectsOf(run, value).some(({ kind }) => kind === "promise")) return undefined;
  run.inexact(CONTINUATION, run.span, "async");
  return awaitValue(run, value);
}

export function startedBy(phase: "module" | "constructor"): Reason {
  return phase === "module"
    ? {
        what: "a timer or an async function that the module starts",
        fix: "start it in the constructor of the role, or in an `@OnStart()` method",
      }
    : {
        what: "a microtask or an async function that the constructor starts",
        fix: "start it in an `@OnStart()` method",
      };
}

/** Calls a function that `new Promise` has passed to its executor. */
export function callResolver(
  run: Activation,
  { target, rejects }: Extract<Callee, { kind: "resolver" }>,
  resolver: Data,
  value: Value,
): Value {
  if (run.phase !== "handler" && objectsOf(run, value).some(({ kind }) => kind === "promise"))
    return unanalysed(run, `a promise that follows another one from the ${run.phase} on`, [resolver, value]);
  changeCell(run, resolver, [target]);
  if (rejects) settle(run, target, value, true);
  else resolveWith(run, target, () => value);
  return run.undefined;
}

/** Records a call in the author's code that can only have been one of `resolve`. */
export function noteResolution(run: Activation, callee: Value, args: Given): void {
  if (!run.traces || run.context.isModel) return;
  const functions = objectsOf(run, callee);
  const promises = functions.flatMap(({ callee: called }) =>
    called?.kind === "resolver" && !called.rejects ? called.target : [],
  );
  if (promises.length > 0 && promises.length === functions.length)
    run.record({ kind: "resolve", promises, objects: objectsOf(run, argumentAt(run, args, 0)) });
}

function resolveWith(run: Activation, target: HeapObject, compute: () => Value): void {
  const checkpoint = run.checkpoint();
  const { awaits } = run;
  attempt(
    run,
    () => {
      const result = compute();
      const value = run.control.reachable ? awaitValue(run, result) : run.never;
      if (run.control.reachable) settle(run, target, value, false);
    },
    (caught) => settle(run, target, caught, true),
  );
  run.awaits = awaits; // The caller goes on without waiting.
  for (const event of run.log.since(checkpoint)) if (event.kind === "wait") event.until ??= run.log.effects;
}

/**
 * Reads the result of an `@Ask` handler. A reply is no effect, so a rule that needs all effects must not see the
 * handler.
 */
export function reply(run: Activation, result: Value): void {
  const { span } = run;
  const start = run.checkpoint();
  run.inexact(REPLY, span, "reply");
  const settled = run.control.reachable ? awaitValue(run, result, "reply") : run.never;
  const value = run.control.reachable ? encoded(run, settled) : run.undefined.term;
  const checkpoint = run.checkpoint();
  const errors = run.control.exits.splice(0);
  for (const { guard, value: thrown } of errors) {
    const error = withoutForeignErrors(run, thrown);
    if (isPrimitive(error)) continue;
    // The asker receives these properties of an error; see `describeError` in the runtime.
    for (const name of ["name", "message", ...ERROR_CODES]) {
      run.control.guard = guard;
      run.control.reachable = true;
      load(run, error, run.constant(name));
    }
    // It also receives the error's own data, as in `throw new Full(this.entries)`.
    run.control.guard = guard;
    run.control.reachable = true;
    observe(run, error);
  }
  run.control.exits.unshift(...errors);
  const { events } = run.log;
  // In a loop, a later statement runs before the exception of the next iteration.
  const isInLoop = events.some(
    (event) => event.kind === "throw" && event.guard.conjuncts.some(({ iteration }) => iteration),
  );
  const last = isInLoop ? Infinity : events.findLastIndex(({ kind }) => kind === "throw");
  const rejectionReads = events.flatMap((event, i) =>
    event.kind === "read" && (i < last || i >= checkpoint.events) ? [event.access] : [],
  );
  const encodingReads = run.log.since(start).flatMap((event) => (event.kind === "read" ? [event.access] : []));
  run.reply = { value, span, rejectionReads, encodingReads };
}
