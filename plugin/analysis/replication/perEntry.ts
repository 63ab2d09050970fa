/**
 * Decides whether a recovery or periodic handler is *a handler of each key*: it consists of loops over partitioned
 * fields, and each iteration does what a keyed handler may do under the key of its entry. The handler may be inexact.
 *
 * Accepted, because each callback changes only the entry of its own iteration:
 *
 *     @Every(1000) sweep() { for (const id of this.rows.keys()) setTimeout(() => this.rows.delete(id), 50); }
 *
 * Refused, because an iteration changes the entry of another key, which may be on another partition:
 *
 *     @Every(1000) sweep() { for (const id of this.rows.keys()) setTimeout(() => this.rows.delete(`${id}/old`), 50); }
 *
 * rules/partitioning/partialPartitioning.ts has the argument.
 */
import type { Effect, EntryLoop, HandlerBody } from "../../model/effect.ts";
import type { Handler } from "../../model/protocol.ts";
import { isSameSpan, type Span } from "../../model/span.ts";
import { isWallClock, type Cell } from "../../model/term.ts";
import { inferEffectFootprint } from "../footprints/inferFootprints.ts";
import type { RecoveryProblem } from "./recoveryBlockers.ts";
import { isAllEntries, isOwnKey } from "./entryLists.ts";
import { type PartitionedState } from "./partitionedState.ts";
import { needsOnlyOwnEntry } from "./throwSites.ts";

export interface EntryBlocker {
  readonly span: Span;
  readonly problem: RecoveryProblem;
}

/** Tests whether no message starts a handler, and it acts in loops over partitioned entries. */
export function loopsOverEntries({ trigger, body }: Handler, state: PartitionedState): boolean {
  const isSpontaneous = trigger.kind === "recover" || trigger.kind === "every";
  return isSpontaneous && body?.entryLoops?.loops.every(({ source }) => isAllEntries(source, state)) === true;
}

/** Lists the reasons why a handler that {@link loopsOverEntries} is no handler of each key. */
export function* findEntryBlockers({ name, body }: Handler, state: PartitionedState): Generator<EntryBlocker> {
  if (body?.entryLoops === undefined) throw new Error(`${name} has no loop over entries.`);
  const { loops, unused, listed, coupling } = body.entryLoops;
  if (coupling !== undefined) yield { span: coupling.span, problem: { kind: coupling.kind } };
  const around = ({ iterations }: Pick<Effect, "iterations">): readonly EntryLoop[] =>
    loops.filter(({ number }) => number === iterations?.[0]);
  const isOwn = ({ keys: [key] }: Cell, some: readonly EntryLoop[]): boolean =>
    key !== undefined && some.some(({ source }) => isOwnKey(key, source, state));
  const blame = (cell: Cell, span: Span, write?: "set"): EntryBlocker => {
    const kind = state.fields.has(cell.field) ? "other-entry" : "not-partitioned";
    return { span, problem: { kind, access: { handler: name, cell, span, write } } };
  };
  for (const effect of body.effects) {
    const { span } = effect;
    const own = effect.id < listed ? around(effect) : loops;
    const cell = inferEffectFootprint(effect).writes;
    if (own.length === 0) yield { span, problem: { kind: "outside-loop" } };
    else if (cell !== undefined && !(state.fields.has(cell.field) && isOwn(cell, own))) yield blame(cell, span, "set");
  }
  const isPartitioned = ({ field }: Cell): boolean => state.fields.has(field);
  for (const read of body.reads.filter(({ cell, onlyLocates }) => isPartitioned(cell) && onlyLocates !== true)) {
    const own = read.iterations === undefined ? loops : around(read);
    if (!unused.includes(read.cell) && !isOwn(read.cell, own)) yield blame(read.cell, read.span);
  }
  for (const loop of loops) {
    for (const { cell, span } of loop.shared) if (isPartitioned(cell) && !isOwn(cell, [loop])) yield blame(cell, span);
    yield* findExceptions(body, loop, state);
  }
  // An activation has one reading of each clock, and the coordinator supplies only the time of day.
  for (const input of body.inputs?.filter((site) => site.source === "clock" && !isWallClock(site)) ?? [])
    yield { span: input.span, problem: { kind: "input", name: input.name } };
}

function findExceptions(body: HandlerBody, { throws }: EntryLoop, state: PartitionedState): readonly EntryBlocker[] {
  return body.throws
    .filter((site) => throws.some((span) => isSameSpan(span, site.span)) && !needsOnlyOwnEntry(body, site, state))
    .map((site) => ({ span: site.span, problem: { kind: "throws", site } }));
}
