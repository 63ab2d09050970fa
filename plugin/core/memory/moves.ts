/**
 * Decides whether a handler moves a collection to another field, or gives it a second path. It is a move if the old
 * field is replaced, and no code uses the collection between the two statements or by its old path afterwards.
 *
 * After this move, a write to `young` is still exact, and leaves `old` alone:
 *
 *     @Every(1000) rotate() { this.old = this.young; this.young = new Set(); }
 *
 * After this store, every write to `young` is inexact, because both fields hold one set:
 *
 *     @Every(1000) rotate() { this.old = this.young; }
 */
import type { Term } from "../../model/term.ts";
import { beyond } from "../domain/guard.ts";
import type { Data } from "../domain/values.ts";
import type { Activation, FieldTransfer } from "./activation.ts";
import type { Event } from "./events.ts";
import { fieldOf } from "./state.ts";

/** Notes a store that may be a move, and returns whether it is one. {@link refutedMoves} decides later. */
export function noteMove(run: Activation, value: Data, path: readonly Term[] | undefined): boolean {
  const from = value.location?.path.length === 1 ? fieldOf(value.location) : undefined;
  const to = path?.length === 1 ? fieldOf({ path }) : undefined;
  if (run.phase !== "handler" || run.scope !== undefined) return false;
  if (from === undefined || to === undefined || !isCollection(value)) return false;
  run.moves.push({ from, to, value, span: run.span });
  return true;
}

function isCollection(value: Data): boolean {
  return value.objects.every(({ kind, prototype, helper }) => {
    if (helper !== undefined) return false;
    const isMapOrSet = prototype === "Map" || prototype === "Set";
    return isMapOrSet || (kind === "record" && isTable(value));
  });
}

function isTable({ objects }: Data): boolean {
  return objects.every(({ properties, prototype }) => properties.size === 0 && typeof prototype !== "object");
}

/** Returns, at the end of an activation, the moved collections that may have two paths after all. */
export function refutedMoves(run: Activation): readonly FieldTransfer[] {
  const { moves, instance, heap, log } = run;
  if (moves.length > 0 && !leaveOnePathEach(run)) return moves;
  for (const move of moves) {
    if (instance.moved?.has(move.from) !== true) heap.version += 1;
    (instance.moved ??= new Map()).set(move.from, move);
  }
  if (instance.moved === undefined) return [];
  // A continuation may keep a collection across its move, and an untracked access is listed under its first field.
  const losesTrack = log.events.some(({ kind }) =>
    ["continuation", "wait", "accessWithoutPath", "opaque"].includes(kind),
  );
  return losesTrack ? [...instance.moved.values()] : [];
}

function leaveOnePathEach({ terms, moves, log }: Activation): boolean {
  // A reply awaits the handler's result, which suspends none of its code.
  const isReply = (event: Event | undefined): boolean => event?.kind === "inexact" && event.sequential === "reply";
  const events = log.events.filter(
    (event, i) => event.kind !== "inexact" || !(isReply(event) || isReply(log.events[i - 1])),
  );
  const fields = new Set(moves.flatMap(({ from, to }) => [from, to]));
  const cellOf = (event: Event) => {
    if (event.kind === "read") return event.access.onlyLocates ? undefined : event.access.cell;
    return event.kind === "effect" && event.action.kind === "write" ? event.action.cell : undefined;
  };
  const uses = events.filter((event) => fields.has(cellOf(event)?.field ?? ""));
  const assignments = uses
    .filter((event) => event.kind === "effect")
    .filter(({ action }) => action.kind === "write" && action.operation === "set" && action.cell.keys.length === 0);
  const [first] = assignments;
  if (first === undefined) return false;
  const isReplacedAfterLoad = ({ from, value }: FieldTransfer): boolean =>
    assignments.some((event) => cellOf(event)?.field === from && event.id >= (value.location?.after ?? Infinity));
  const isExact = events.every((event) => event.kind !== "inexact" || event.sequential === "async");
  const mayStopHalfway = events.slice(events.indexOf(first)).some(({ kind }) => kind === "throw");
  if (!isExact || mayStopHalfway) return false;
  const onlyAssignmentsFollow = uses.length - uses.indexOf(first) === assignments.length;
  if (!onlyAssignmentsFollow || assignments.length !== fields.size) return false;
  const happenTogether = assignments.every(
    ({ guard }) => beyond(terms, guard, first.guard).length + beyond(terms, first.guard, guard).length === 0,
  );
  const movesEachOnce = new Set(moves.map(({ from }) => from)).size === moves.length;
  return happenTogether && movesEachOnce && moves.every(isReplacedAfterLoad);
}
