/**
 * Describes when a keyed handler escalates: when it makes an access that its partition cannot make alone, and so has to
 * start again under a loan.
 *
 * This handler escalates only for a new ballot, and does so before it has written anything:
 *
 *     @On() vote(m: { id: string; ballot: number }) {
 *       if (m.ballot > this.promised) this.promised = m.ballot;
 *       this.rows.set(m.id, this.promised);
 *     }
 *
 * This one always escalates, because each message changes `epoch`:
 *
 *     @On() put(m: { id: string }) { this.rows.set(m.id, ++this.epoch); }
 */
import type { Effect, HandlerBody, WriteEffect } from "../../model/effect.ts";
import { sequentially } from "../../model/exact.ts";
import { isOneOf } from "../../model/operator.ts";
import type { Handler } from "../../model/protocol.ts";
import { hasKind } from "../../model/reason.ts";
import { cellsRead, dependsOnAnything, subterms, termsWithin, type Cell, type Term } from "../../model/term.ts";
import { termsOf, type StateAccess } from "../footprints/inferFootprints.ts";

/** Estimates whether a handler does all of its work on paths that escalate. No proof depends on this. */
export function alwaysEscalates({ effects, sequence }: HandlerBody, nonLocal: readonly StateAccess[]): boolean {
  const readsNonLocal = (term: Term): boolean =>
    termsWithin(term, evaluatedParts).some((part) => part.kind === "read" && isAmong(part.cell, nonLocal));
  const changes = nonLocalWrites(effects, nonLocal).filter((write) => !mayKeepValue(write));
  const first = [sequence?.reply?.value, ...effects.map(({ guard }) => guard[0]?.term)];
  if (first.some((term) => term !== undefined && readsNonLocal(term))) return true;
  if (changes.some(({ guard }) => guard.length === 0)) return true;
  const own = effects.filter((effect) => effect.kind === "write" && !isAmong(effect.cell, nonLocal));
  const sends = effects.filter(({ kind }) => kind === "send");
  // Most votes stay on their partition, but a number for each decision still costs one loan per command.
  const isNumbered = (send: Effect): boolean => changes.some((write) => counts(write) && accompanies(write, send));
  if (sequence?.reply === undefined && sends.length > 0 && sends.every(isNumbered)) return true;
  const work = own.length > 0 ? own : sends;
  const escalates = (effect: Effect): boolean =>
    termsOf(effect).some(readsNonLocal) || changes.some((write) => accompanies(write, effect));
  return work.length > 0 && work.every(escalates);
}

/**
 * Tests whether the ownership check stops a handler before it has changed anything.
 *
 * @param triggers The accesses that may escalate.
 */
export function escalatesBeforeWriting(
  handler: Handler,
  triggers: readonly StateAccess[],
  partitioned: ReadonlySet<string>,
): boolean {
  const { body } = handler;
  if (body === undefined || "why" in sequentially(handler) || (body.sinks ?? []).length > 0) return false;
  if (!body.inexact.every(({ why }) => hasKind(why, "reply"))) return false;
  const writes = body.effects.filter((effect) => effect.kind === "write");
  // An assignment to a replica either escalates or changes nothing.
  const isAssignment = ({ cell, operation }: WriteEffect): boolean =>
    cell.keys.length === 0 && operation !== "clear" && isAmong(cell, triggers);
  const first = writes.find((write) => !isAssignment(write));
  const isEarly = (position: number, iterations: readonly number[] = []): boolean =>
    first === undefined || (position <= first.id && iterations.length === 0);
  return triggers.every(({ cell }) => {
    const write = writes.find((candidate) => candidate.cell === cell);
    if (write !== undefined)
      return (isAssignment(write) || partitioned.has(cell.field)) && isEarly(write.id, write.iterations);
    // A footprint lists only the first of the equal reads of one expression.
    return body.reads
      .filter((read) => read.cell.field === cell.field && triggers.some(({ span }) => span.start === read.span.start))
      .every(({ after = Infinity, iterations }) => isEarly(after, iterations));
  });
}

function isAmong(cell: Cell, accesses: readonly StateAccess[]): boolean {
  return accesses.some((access) => access.cell === cell);
}

function nonLocalWrites(effects: readonly Effect[], nonLocal: readonly StateAccess[]): readonly WriteEffect[] {
  return effects.filter((effect) => effect.kind === "write").filter(({ cell }) => isAmong(cell, nonLocal));
}

function evaluatedParts(term: Term): readonly Term[] {
  const isLazy = term.kind === "pure" && isOneOf(term.op, ["&&", "||", "??", "?:"]);
  return isLazy ? term.args.slice(0, 1) : subterms(term);
}

function counts({ operation, value }: WriteEffect): boolean {
  if (operation === "increment") return true;
  return value?.kind === "pure" && value.op === "+" && value.args[0]?.kind === "read";
}

/** Tests whether a write happens whenever an effect does. */
function accompanies(write: WriteEffect, { guard }: Effect): boolean {
  return write.guard.every(({ term, negated }) =>
    guard.some((condition) => condition.term === term && condition.negated === negated),
  );
}

/** Recognises `if (b >= this.promised) this.promised = b` and `this.promised = Math.max(this.promised, b)`. */
function mayKeepValue({ operation, cell, value, guard }: WriteEffect): boolean {
  const assignsField = operation === "set" && cell.keys.length === 0;
  if (!assignsField || value === undefined || dependsOnAnything(value)) return false;
  if (value.kind === "pure" && isOneOf(value.op, ["Math.max", "Math.min", "?:", "??", "||"]))
    return value.args.some((arg) => arg.kind === "read" && arg.cell.field === cell.field);
  const isCompared = guard.some(({ term }) => cellsRead(term).some(({ keys }) => keys.length === 0));
  const isKnownToSender = value.kind === "payload" || value.kind === "sender" || value.kind === "literal";
  return isCompared && isKnownToSender;
}
