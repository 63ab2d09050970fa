/**
 * Decides whether a call of a `pure` function may throw. Parsers and verifiers reject their input in that way:
 *
 *     const open = pure((sealed: string) => decrypt(sealed));
 *
 * If the analysis follows the whole function, its throw sites decide. Code that it cannot follow may throw anything,
 * unless the function has this form:
 *
 *     const open = pure((sealed: string) => {
 *       try {
 *         return decrypt(sealed);
 *       } catch {
 *         return undefined;
 *       }
 *     });
 *
 * A `try` around a part of the body is not enough. The analysis does not see what `decrypt` does to the function's
 * objects and variables, so it could miss an exception of a later statement.
 */
import type { Term } from "../../model/term.ts";
import type { Value } from "../domain/values.ts";
import type { IrFunction } from "../ir/ir.ts";
import type { Activation } from "../memory/activation.ts";
import type { Event } from "../memory/events.ts";
import { closuresOf } from "../memory/unanalysed/escape.ts";
import { isFallible, throwsForeign } from "./attempt.ts";

const fix = "put the whole body of the `pure` function in a `try` whose `catch` returns a constant";

/**
 * Records the throw site of a call, if it has one. The function is deterministic, so the arguments decide.
 *
 * @param events Those of an execution of `inner`, which has been taken back.
 */
export function noteExceptions(run: Activation, inner: Value, events: readonly Event[], args: readonly Term[]): void {
  const uncaught = events.filter(isFallible).filter(({ isCaught }) => isCaught !== true);
  const isFollowed = events.every(({ kind }) => kind !== "opaque");
  if (!isFollowed && catchesEverything(run, inner, uncaught)) return;
  const isForeign = !isFollowed || throwsForeign(uncaught);
  const what = isForeign
    ? "the `pure` function runs code that Riven cannot analyse"
    : "this function throws for some arguments";
  if (isForeign || uncaught.some(({ kind }) => kind === "throw"))
    run.mayThrowInPure({ what, fix }, { isForeign }, args);
}

/** @param uncaught The event of the `try` itself, and any of its `catch`, as for `error.cause.code`, or of a parameter. */
function catchesEverything(run: Activation, inner: Value, uncaught: readonly Event[]): boolean {
  const closures = closuresOf(run, inner);
  const isWrapper = closures.length > 0 && closures.every(({ code }) => isOneTry(code()));
  return isWrapper && uncaught.length === 1 && uncaught[0]?.kind === "inexact";
}

/** A `try` with `finally` is desugared to a block, and so does not count. */
function isOneTry({ region }: IrFunction): boolean {
  const [only, ...others] = region.body.filter((instruction) => instruction.op === "statement");
  return others.length === 0 && only?.body.length === 1 && only.body[0]?.op === "try";
}
