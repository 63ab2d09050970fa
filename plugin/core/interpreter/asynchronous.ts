/** Calls of `async` functions and of resolvers. */
import type { Callee, HeapObject } from "../domain/heap.ts";
import type { Closure, Data, Value } from "../domain/values.ts";
import type { Activation } from "../memory/activation.ts";
import { detach } from "../memory/sharing.ts";
import { awaitValue, changeCell, CONTINUATION, promise, settle, suspend } from "../operations/continuations.ts";
import { objectsOf, unanalysed } from "../operations/operators.ts";
import { attempt } from "./attempt.ts";

/**
 * Calls an `async` function. If the caller awaits the result at once, the two run in sequence, and the result needs no promise.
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
  run.inexact(CONTINUATION);
  if (run.phase === "handler" && isAwaited) return body();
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

export function startedBy(phase: "module" | "constructor"): string {
  return `a timer or an async function that the ${phase} starts; instead, make a periodic task an \`@Every()\` method, and start any other in an \`@OnStart()\` method`;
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

function resolveWith(run: Activation, target: HeapObject, compute: () => Value): void {
  const mark = run.mark();
  attempt(
    run,
    () => {
      const result = compute();
      const value = run.reachable ? awaitValue(run, result) : run.never;
      if (run.reachable) settle(run, target, value, false);
    },
    (caught) => settle(run, target, caught, true),
  );
  for (const event of run.since(mark)) if (event.kind === "wait") event.until ??= run.effects;
}
