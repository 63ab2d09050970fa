/**
 * Executes `try` and `catch`, and decides whether the block certainly completes. If it may not, the `catch` may begin
 * at any point of the block, so it sees every value that the block has assigned.
 *
 * The block completes, because nothing in it can throw, and its effects keep their order:
 *
 *     @On() put(m: { id: string }) { try { this.totals.set(m.id, 1); } catch { this.last = m.id; } }
 *
 * Inexact, because `JSON.parse` may throw while `step` is either "parse" or "check":
 *
 *     @On() put(m: { text: string }) {
 *       let step = "parse";
 *       try { JSON.parse(m.text); step = "check"; BigInt(m.text); } catch { this.last = step; }
 *     }
 */
import { TRY } from "../../model/effect.ts";
import { isSameReason } from "../../model/reason.ts";
import { mapLeaves } from "../domain/choices.ts";
import type { Escape, HeapObject } from "../domain/heap.ts";
import { pointerTo, primitive, STRING } from "../domain/types.ts";
import type { Value } from "../domain/values.ts";
import type { Activation, Checkpoint } from "../memory/activation.ts";
import type { Event } from "../memory/events.ts";
import { branch, withGuard } from "../memory/branches.ts";
import { partsOf } from "../memory/observe.ts";
import { shareVariable, visitLocals } from "../memory/sharing.ts";
import { LoopCarried, Widened, type Boundary } from "../memory/widening.ts";

export function attempt(run: Activation, body: () => void, handler: (caught: Value) => void): void {
  const why = TRY;
  const position = run.log.events.length;
  run.inexact(why);
  const { terms, scope } = run;
  const start = run.checkpoint();
  const boundary: Boundary = {
    creationTime: start.creationTime,
    keeps: (object) => object.scope === scope,
    varies: () => false,
    after: start.effects,
    scope,
  };
  const [carried, thrown] = [new LoopCarried(), new Widened()];
  const completes = terms.pending(why);
  let foreignThrow: Escape | undefined;
  const unknown = (): ReturnType<typeof terms.opaque> => terms.opaque(why, [terms.payload([])]);
  branch(
    run,
    completes,
    () => {
      const { guard } = run.control;
      body();
      const exits = run.control.exits.splice(start.exits);
      run.control.exits.push(...exits.filter(({ target }) => target !== undefined));
      const events = run.log.since(start);
      foreignThrow = findForeignThrow(run, events);
      for (const event of events) if (isFallible(event)) event.isCaught = true;
      const tryEvent = run.log.events[position];
      const alwaysCompletes = exits.every(({ target }) => target !== undefined) && !events.some(mayInterrupt);
      if (tryEvent?.kind === "inexact" && alwaysCompletes)
        run.log.events[position] = { ...tryEvent, sequential: "try", completes };
      withGuard(run, guard, () => {
        const values = exits.flatMap(({ target, value }) => (target === undefined ? [value] : []));
        forgetUnfinished(run, start, events, values);
        for (const value of values) thrown.add(run, value, boundary);
        carried.absorb(run, events, boundary);
      });
      terms.resolve(completes, [unknown()]);
      return run.undefined;
    },
    () => {
      carried.widenVariables(run, unknown, run.scope);
      carried.widenObjects(run, unknown, run.scope, () => true);
      const error = run.site("record", "caught", (object) => {
        object.prototype = "Error";
        object.flags.add("open");
        object.properties.set("message", primitive(STRING)).set("name", primitive(STRING));
      });
      const foreign = foreignThrow === undefined ? [] : [run.foreign(foreignThrow)];
      handler(
        run.anyOf([run.data(unknown(), pointerTo(error)), thrown.value(run, unknown, run.scope), ...foreign], []),
      );
      return run.undefined;
    },
  );
}

/** Tests for a throw site, or for a construct whose exceptions the analysis may not list. */
export function isFallible(event: Event): event is Extract<Event, { kind: "throw" | "opaque" | "inexact" }> {
  return event.kind === "throw" || event.kind === "opaque" || event.kind === "inexact";
}

/** Tests whether an exception of code that is not analysed leaves the code that has recorded these events. */
export function throwsForeign(events: readonly Event[]): boolean {
  return events.some((event) => event.kind === "throw" && event.site.isForeign === true && event.isCaught !== true);
}

/** In `catch (error) { if (error instanceof Forged) … }`, the branch is live if unanalysed code may have thrown. */
function findForeignThrow({ span, phase }: Activation, events: readonly Event[]): Escape | undefined {
  if (events.some(({ kind }) => kind === "opaque")) return { why: TRY, span, reported: phase === "handler" };
  return throwsForeign(events) ? { why: FOREIGN_ERROR, span, reported: false } : undefined;
}

/**
 * Leaves out the exceptions of `pure` functions and of isolated entries, for code that only passes an error on. They
 * reveal only what the call has read.
 */
export function withoutForeignErrors(run: Activation, thrown: Value): Value {
  const isForeignError = ({ kind, escape, flags }: HeapObject): boolean =>
    flags.has("isolated") || (kind === "foreign" && isSameReason(escape?.why, FOREIGN_ERROR));
  return mapLeaves(run.terms, thrown, (leaf) => {
    if (leaf.kind !== "data" || !leaf.objects.some(isForeignError)) return leaf;
    return { ...leaf, objects: leaf.objects.filter((object) => !isForeignError(object)) };
  });
}

const FOREIGN_ERROR = {
  what: "the exception of a `pure` function whose code is not analysed",
  fix: "catch it inside that function, and return a value",
};

/** A block without such an event completes, so its effects are exact. The runtime may reject a message or a timer. */
function mayInterrupt(event: Event): boolean {
  return event.kind === "effect" ? event.action.kind !== "write" : event.kind === "throw" || event.kind === "opaque";
}

/**
 * The `catch` may meet an object or a variable that the block has created and not finished changing. Their descriptions
 * give only the final state, so the heap takes over those that the `catch` can reach.
 */
function forgetUnfinished(
  run: Activation,
  { creationTime }: Checkpoint,
  events: readonly Event[],
  thrown: readonly Value[],
): void {
  const changed = new Set(
    events.flatMap((event) => (event.kind === "mutate" && (event.existed || event.isOuter) ? [event.object] : [])),
  );
  const exposed = events.flatMap((event): readonly Value[] => {
    if (event.kind === "assign") return event.binding.creationTime < creationTime ? [event.value] : [];
    return event.kind === "mutate" && event.object.creationTime < creationTime ? partsOf(run, event.entry) : [];
  });
  visitLocals(
    run,
    [...thrown, ...exposed],
    (object) => {
      if (object.creationTime > creationTime && changed.has(object)) run.heap.leaveToHeap(object.site);
      return object.creationTime > creationTime;
    },
    (slot, binding) => {
      if (binding.creationTime < creationTime || binding.isReassigned !== true) return;
      if (run.phase === "handler") shareVariable(run, slot);
      else binding.escape ??= { why: "a variable that changes inside `try`", span: run.span, reported: false };
    },
  );
}
