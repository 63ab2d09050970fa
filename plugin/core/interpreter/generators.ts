/**
 * Executes generator functions, and finds the fields that may hold a generator.
 *
 * Inexact, but every access is listed:
 *
 *     private *totalsOf(ids: string[]) { for (const id of ids) yield this.totals.get(id) ?? 0; }
 *     @On() sum(m: { ids: string[] }) { for (const total of this.totalsOf(m.ids)) this.total += total; }
 *
 * Opaque, because a field holds the generator, and each later step would be a write that no access shows:
 *
 *     private pending: Iterable<string> = [];
 *     private *each(ids: string[]) { for (const id of ids) yield id; }
 *     @On() start(m: { ids: string[] }) { this.pending = this.each(m.ids); }
 *
 * Like a continuation, the body is executed where it is called, which finds all of its accesses in the wrong order. The
 * result is a heap object with the yielded values as `elements`, and the exceptions as `keys`. Only a loop can use it,
 * as the models of the iterator helpers do: `next`, `return` and `throw` have no rows in the library table.
 */
import type { OpaqueConstruct } from "../../model/effect.ts";
import type { Span } from "../../model/span.ts";
import { GENERATOR } from "../domain/heap.ts";
import { pointerTo } from "../domain/types.ts";
import type { Closure, Data, Value } from "../domain/values.ts";
import type { Activation, Instance } from "../memory/activation.ts";
import { detach } from "../memory/sharing.ts";
import { settle } from "../operations/continuations.ts";
import { resumeGenerator } from "../operations/iteration.ts";
import { unanalysed } from "../operations/operators.ts";
import { attempt } from "./attempt.ts";
import { objectsByField } from "./instances.ts";

const fix = "collect the values in an array";

/** @param body Executes the function to its end, and adds the values that it yields to the generator. */
export function callGenerator(
  run: Activation,
  closure: Closure,
  operands: readonly Value[],
  body: (generator: Data) => Value,
): Value {
  const callee = run.local("function", run.site("function", GENERATOR));
  callee.object.closure = closure;
  const why = { what: "a generator function", fix };
  if (run.phase !== "handler") return unanalysed(run, why, [callee, ...operands]);
  run.inexact(why);
  detach(run, [callee, ...operands]);
  const object = run.site("iterator", GENERATOR, (created) => (created.prototype = GENERATOR));
  const generator = run.data(run.terms.unknown(why), pointerTo(object));
  // The body may stop at any `yield`, as the block of a `try` may stop anywhere.
  attempt(
    run,
    () => body(generator),
    (caught) => settle(run, object, caught, true),
  );
  // The defaults of the parameters run, and may throw, before the first step.
  resumeGenerator(run, generator);
  return generator;
}

/** Finds the fields that may hold a generator. Each step would be a write that no access shows. */
export function storedGenerators(instance: Instance, span: Span): readonly OpaqueConstruct[] {
  return [...objectsByField(instance)]
    .filter(([, objects]) => objects.some(({ prototype }) => prototype === GENERATOR))
    .map(([field]) => ({ why: { what: `a generator in \`${field}\``, fix }, span }));
}
