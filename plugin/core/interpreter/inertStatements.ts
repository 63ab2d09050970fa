/**
 * Finds the inert statements: those that can only log or count, so that a plan may ignore them if nothing else uses
 * their counters. The test asks what an execution of the statement can change, and not where its values flow, so it
 * also holds in an inexact handler.
 *
 * Both statements are inert, so the shared counter does not prevent partitioning:
 *
 *     @On() hit(m: { id: string }) { this.total++; console.log(m.id, this.total); }
 *
 * The second statement is not inert, because it sends the count:
 *
 *     @On() hit(m: { id: string }, from: Ref<Client>) { this.total++; from.got({ text: String(this.total) }); }
 */
import type { Span } from "../../model/span.ts";
import { termsWithin, type Term } from "../../model/term.ts";
import type { Value } from "../domain/values.ts";
import type { Block } from "../ir/ir.ts";
import type { Activation, Checkpoint } from "../memory/activation.ts";
import type { Event } from "../memory/events.ts";

/** Records the statement that began at a checkpoint, if it is an `InertStatement`. */
export function noteIfInert(run: Activation, checkpoint: Checkpoint, span: Span): void {
  if (!run.control.reachable || run.control.exits.length > checkpoint.exits) return;
  const events = run.log.since(checkpoint);
  if (!events.some(({ kind }) => kind === "sink" || kind === "effect")) return;
  if (!events.every((event) => isContained(event, checkpoint))) return;
  // The access that proves an entry present may move to another component, so such a read must see the real state.
  run.record(
    { kind: "inert", events: events.filter((event) => event.kind !== "read" || event.assumed !== true) },
    span,
  );
}

/** Makes an activation inexact if anything but a log may depend on the node's time zone or locale. */
export function noteEnvironmentDependence(run: Activation): void {
  const logged = new Set(
    run.log.events.flatMap((event) =>
      event.kind === "inert" && event.events.every(({ kind }) => kind !== "effect") ? event.events : [],
    ),
  );
  for (const event of run.log.events.filter((event) => event.kind === "environmentDependence"))
    if (event.why !== undefined && !logged.has(event)) run.inexact(event.why, event.span);
}

/** Tests for a function such as `() => log.info(this.hits)`. It has no statement, but its result reveals nothing. */
export function onlyCallsSink({ body, result }: Block, temps: readonly Value[]): boolean {
  const last = body.at(-1);
  const callee = last?.op === "call" && last.to === result ? temps[last.callee] : undefined;
  return (
    callee?.kind === "data" &&
    callee.objects.length > 0 &&
    callee.objects.every((object) => object.callee?.kind === "library" && object.callee.row.class === "sink")
  );
}

/** The events that change nothing, apart from the bookkeeping of a write. */
const PASSIVE: ReadonlySet<Event["kind"]> = new Set([
  ...(["read", "sink", "environmentDependence", "comparison", "reusedInLoop", "replace"] as const),
  ...(["enter", "leave", "value", "inert"] as const),
]);

const STATELESS: ReadonlySet<Term["kind"]> = new Set(["literal", "payload", "configuration", "pure"]);

function isContained(event: Event, { creationTime, guard }: Checkpoint): boolean {
  // In `log[this.level](this.hits)`, the method may be missing, but no logged value decides that.
  if (event.kind === "throw") {
    const { unless } = event.site;
    const isUnconditional = event.guard.conjuncts.every((condition) => guard.conjuncts.includes(condition));
    return isUnconditional && unless !== undefined && termsWithin(unless).every(({ kind }) => STATELESS.has(kind));
  }
  if (event.kind === "effect") return event.action.kind === "write";
  // A draw that depended on a logged value would shift the later draws of a replay.
  if (event.kind === "input") return event.input.source === "clock";
  if (event.kind === "assign") return event.binding.creationTime > creationTime;
  if (event.kind === "mutate" || event.kind === "mutateWithoutWrite") return event.object.creationTime > creationTime;
  if (event.kind === "otherSideEffect") return event.creationTime > creationTime;
  return PASSIVE.has(event.kind);
}
