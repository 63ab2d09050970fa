/**
 * The arguments of a call, which the interpreter knows either one by one or only as an array of unknown length:
 *
 *     @On() report(m: { samples: number[] }) {
 *       this.total = Math.max(this.total, 0); // a list of two values
 *       this.total = Math.max(...m.samples); // a spread, which may overflow the stack
 *     }
 */
import type { Value } from "../domain/values.ts";
import type { Activation } from "../memory/activation.ts";
import { allocate } from "./objects.ts";
import { append, arrayOf, forEach } from "./iteration.ts";
import { load, moveElements } from "./properties.ts";
import { dispatch } from "../memory/dispatch.ts";
import { peek } from "../memory/observe.ts";

/** A list of values, or an array of unknown length that holds them. */
export type Given = readonly Value[] | { readonly spread: Value };

export function argumentAt(run: Activation, args: Given, index: number): Value {
  return "spread" in args ? load(run, args.spread, run.constant(index)) : run.refine(args[index] ?? run.undefined);
}

export function allArguments(args: Given): readonly Value[] {
  return "spread" in args ? [args.spread] : args;
}

/** Returns a fresh array of the arguments from a position on. */
export function restFrom(run: Activation, args: Given, index: number): Value {
  if (!("spread" in args)) return arrayOf(run, args.slice(index), "rest");
  if (index === 0) return args.spread;
  const rest = allocate(run, "array", "rest");
  forEach(run, args.spread, {}, (item) => append(run, rest, item));
  return dispatch(run, rest, (array) => {
    moveElements(run, array, []);
    return array;
  });
}

/** Notes the throw site of a spread of unknown length. `Math.max(...m.samples)` fails for about 120,000 samples. */
export function noteSpread(run: Activation, array: Value): void {
  const site = {
    why: "a long list overflows the stack when it is spread into a call",
    fix: "replace the spread with a loop or `reduce`",
    span: run.span,
    causes: [run.probe(() => peek(run, load(run, array, run.constant("length"))))],
    isOverflow: true,
  } as const;
  run.record({ kind: "throw", site, guard: run.control.guard });
}

/** The caller's use of the result of a call. */
export interface ResultUse {
  /** Nothing uses the result, so `this.jobs.delete(id);` does not read whether the entry existed. */
  readonly discards: boolean;
  /** The result is awaited at once, so `await this.save()` runs in sequence and needs no promise. */
  readonly awaits: boolean;
}

/** Assumes nothing about the caller. */
export const ANY_USE: ResultUse = { discards: false, awaits: false };
