/**
 * Finds a test of the state that other messages can invalidate before the handler acts on it.
 *
 * No warning, because the write follows the test at once:
 *
 *     @On() async take(m: { id: string }) {
 *       if (this.last === "") this.last = m.id;
 *       await new Promise((done) => setTimeout(done, 9));
 *     }
 *
 * A warning, because two activations may both pass the test while they wait:
 *
 *     @On() async take(m: { id: string }) {
 *       if (this.last !== "") return;
 *       await new Promise((done) => setTimeout(done, 9));
 *       this.last = m.id;
 *     }
 */
import type { Span } from "../../../model/span.ts";
import { cellsRead, termsWithin, type Cell } from "../../../model/term.ts";
import { samePath } from "../../domain/choices.ts";
import { holds } from "../../domain/guard.ts";
import type { Activation } from "../../memory/activation.ts";
import type { Event } from "../../memory/events.ts";

/** A read of a field, a later `await`, and a write to the same field whose guard depends on that read. */
export interface StaleCheck {
  readonly field: string;
  readonly read: Span;
  readonly wait: Span;
  readonly write: Span;
}

/**
 * A handler that writes the field before it waits has claimed it, and one that tests it again, as a loop does, has
 * noticed. Neither counts, nor does one that tests the cell that it has just written, or that has first waited for its
 * turn at a lock.
 */
export function findStaleCheck({ log: { events }, terms }: Activation): StaleCheck | undefined {
  if (!events.some(({ kind }) => kind === "continuation")) return undefined;
  const writes = (event: Event, field: string): boolean =>
    event.kind === "effect" && event.action.kind === "write" && event.action.cell.field === field;
  for (const [end, write] of events.entries()) {
    if (write.kind !== "effect" || write.action.kind !== "write") continue;
    const { field } = write.action.cell;
    const tested = new Set(write.guard.conjuncts.flatMap(({ term }) => cellsRead(term)));
    const start = events.findLastIndex(
      (event) => event.kind === "read" && event.access.cell.field === field && tested.has(event.access.cell),
    );
    const between = start < 0 ? [] : events.slice(start, end);
    const delaysWrite = (event: Event): boolean => {
      if (event.kind !== "wait" || write.id >= (event.until ?? Infinity)) return false;
      const { conjuncts } = event.guard;
      const testsAgain = conjuncts.some(
        ({ ofLoop, term }) => ofLoop && cellsRead(term).some((cell) => cell.field === field),
      );
      return !testsAgain && conjuncts.every((condition) => holds(terms, write.guard, condition) !== false);
    };
    const wait = between.find(delaysWrite);
    const [read] = between;
    if (read === undefined || wait === undefined || between.some((event) => writes(event, field))) continue;
    if (events.slice(0, start).some((event) => event.kind === "wait" && event.isQueued)) continue;
    const earlier = events.slice(events.slice(0, start).findLastIndex(({ kind }) => kind === "wait") + 1, start);
    if (read.kind === "read" && earlier.some((event) => writesCell(event, read.access.cell))) continue;
    return { field, read: read.span, wait: wait.span, write: write.span };
  }
  return undefined;
}

/**
 * Tests whether a field is read before an `await` and written after it, under a condition that terms cannot express. In
 * a summary, such a condition does not list its reads, as with
 * `if (items.reduce(subtract, this.cash) < 0) return; await …; this.cash = …`.
 */
export function mayHideStaleCheck({ log: { events } }: Activation): boolean {
  const read = new Set<string>();
  let readBeforeWait: ReadonlySet<string> = new Set();
  for (const event of events) {
    if (event.kind === "read") read.add(event.access.cell.field);
    else if (event.kind === "wait") readBeforeWait = new Set(read);
    else if (event.kind === "effect" && event.action.kind === "write" && readBeforeWait.has(event.action.cell.field)) {
      const conditions = event.guard.conjuncts.flatMap(({ term }) => termsWithin(term));
      if (conditions.some(({ kind }) => kind === "opaque")) return true;
    }
  }
  return false;
}

function writesCell(event: Event, { field, keys }: Cell): boolean {
  if (event.kind !== "effect" || event.action.kind !== "write") return false;
  const { cell } = event.action;
  return cell.field === field && samePath(cell.keys, keys);
}
