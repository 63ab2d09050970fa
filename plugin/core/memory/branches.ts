/**
 * Runs both sides of a branch, and decides the guard of the code after it. Only the guard changes: each value carries
 * the conditions under which it was assigned, so nothing needs merging.
 *
 *     @On() put(m: { id: string; n: number }) {
 *       if (m.n < 0) return;                      // this side exits, so `!(m.n < 0)` guards all that follows
 *       if (m.n > 9) this.totals.delete(m.id);    // both sides arrive, so `m.n > 9` guards only this write
 *       this.totals.set(m.id, m.n);
 *     }
 */
import type { Span } from "../../model/span.ts";
import type { Term } from "../../model/term.ts";
import { under } from "../domain/choices.ts";
import { assume, beyond, conjunct, termOfConjunct, type Conjunct, type Guard } from "../domain/guard.ts";
import type { Value } from "../domain/values.ts";
import type { Activation, Checkpoint } from "./activation.ts";
import type { Exit } from "./control.ts";

type Path = Pick<Exit, "guard" | "value" | "span">;

/** Runs `yes` where `test` holds and `no` elsewhere, and returns the value of the one that ran. */
export function branch(
  run: Activation,
  test: Term,
  yes: () => Value,
  no: () => Value,
  options: { readonly span?: Span; readonly ofLoop?: true } = {},
): Value {
  const taken = run.decide(test);
  if (taken !== undefined) return taken ? yes() : no();
  const { span = run.span, ofLoop } = options;
  const checkpoint = run.checkpoint();
  const paths = [yes, no].flatMap((body): readonly Path[] => {
    run.control.reachable = true;
    run.control.guard = assume(run.terms, checkpoint.guard, {
      ...conjunct(run.terms, test, body === no, span),
      ...(ofLoop && { ofLoop }),
    });
    const value = run.refine(body());
    return isReachable(run) ? [{ guard: run.control.guard, value, span }] : [];
  });
  join(run, checkpoint, paths);
  const [first, second] = paths;
  if (first === undefined) return run.never;
  return second === undefined ? first.value : run.choose(test, first.value, second.value);
}

/** Runs a region that `br` instructions to `target` leave. */
export function block(run: Activation, target: object, body: () => Value): Value {
  const checkpoint = run.checkpoint();
  const value = body();
  const pending = run.control.exits.splice(checkpoint.exits);
  run.control.exits.push(...pending.filter((exit) => exit.target !== target));
  const paths = [
    ...pending.filter((exit) => exit.target === target),
    ...(run.control.reachable ? [{ guard: run.control.guard, value, span: run.span }] : []),
  ];
  join(run, checkpoint, paths);
  // The paths exclude each other, and the last one needs no condition.
  return paths.reduceRight<Value>(
    (rest, path, i) =>
      i === paths.length - 1
        ? path.value
        : under(run.terms, beyond(run.terms, path.guard, checkpoint.guard), path.value, rest),
    run.never,
  );
}

/** Continues after a construct, on any of the paths that have reached its end. */
export function join(run: Activation, checkpoint: Checkpoint, paths: readonly Path[]): void {
  const { terms } = run;
  const [first, second] = paths;
  const left = run.control.exits.slice(checkpoint.exits);
  run.control.reachable = first !== undefined;
  if (first !== undefined && second === undefined) {
    // A path that ends without an exit has no values, so no execution takes it and its condition says nothing.
    run.control.guard = left.length > 0 ? first.guard : { ...first.guard, conjuncts: checkpoint.guard.conjuncts };
    return;
  }
  run.control.guard = checkpoint.guard;
  if (first === undefined) return;
  // The shorter list gives the guard: one of the paths has arrived, or else none of the exits was taken.
  if (paths.length < left.length) {
    const cases = paths.map(({ guard }) => conjunction(run, beyond(terms, guard, checkpoint.guard)));
    run.assume(
      cases.reduce((a, b) => terms.pure("||", [a, b])),
      false,
      first.span,
    );
    return;
  }
  for (const { guard, span } of left) {
    const conjuncts = beyond(terms, guard, run.control.guard);
    const [only, other] = conjuncts;
    if (only !== undefined && other === undefined)
      run.control.guard = assume(terms, run.control.guard, { ...only, negated: !only.negated });
    else run.assume(conjunction(run, conjuncts), true, span);
  }
}

export function conjunction({ terms }: Activation, conjuncts: readonly Conjunct[]): Term {
  return terms.all(conjuncts.map((test) => termOfConjunct(terms, test)));
}

/** Reads the flag anew, because the compiler assumes that calls do not change it. */
export function isReachable(run: Activation): boolean {
  return run.control.reachable;
}

/** Evaluates `body` under another guard. */
export function withGuard<T>(run: Activation, guard: Guard, body: () => T): T {
  const before = run.control.guard;
  run.control.guard = guard;
  const result = body();
  run.control.guard = before;
  return result;
}
