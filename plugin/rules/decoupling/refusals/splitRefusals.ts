/**
 * Refuses splits that break the atomicity of an activation, or the precedence of start and recovery handlers.
 *
 * Refuses `{ rooms: { moves: ["seen", "enter"] } }` (RVN228) here, because `enter` could precede the forward of `open`:
 *
 *     @OnStart() open() { this.count = 1; this.seen.add("lobby"); }
 *     @Ask() enter(m: { id: string }) { return this.seen.has(m.id); }
 *     @Ask() next() { return ++this.count; }
 *
 * Accepts it with one start handler for each component:
 *
 *     @OnStart() open() { this.seen.add("lobby"); }
 *     @OnStart() begin() { this.count = 1; }
 *
 * An activation that forwards twice is refused with RVN216, if another activation could run between the two forwards.
 */
import { areMutuallyExclusive } from "../../../analysis/footprints/mutualExclusion.ts";
import { createDiagnostic } from "../../../diagnostics/createDiagnostic.ts";
import type { Diagnostic } from "../../../diagnostics/diagnostic.ts";
import type { Forward } from "../../../model/component.ts";
import type { Condition, HandlerBody, Region } from "../../../model/effect.ts";
import { findHandler, type Handler, type Role } from "../../../model/protocol.ts";
import { statefulFragments, type DecouplingStep } from "../../rule.ts";
import type { Split, SplitSlice } from "../../split.ts";
import { cannotSlice, relatedAt, requestedAt } from "../../wording.ts";

/**
 * Asserts that stateful forwards flow in one direction, because a cycle would wait for itself. The planner never
 * creates one.
 */
export function assertOneDirection(step: DecouplingStep): void {
  if (statefulFragments(step).length > 0 && step.returned.length > 0) {
    throw new Error(`${step.component} of ${step.role.name} would both receive and send stateful forwards.`);
  }
}

/**
 * Refuses to slice a recovery handler, or a start handler whose forward another activation could precede. Both kinds
 * run before every message and timer of the node. Start handlers run in sequence, and a timer that one arms could fire
 * before the forward of another arrives.
 *
 * @param isLogged True if the receiver gets logged forwards. If it runs nothing else, those of a recovery handler come
 *   first in its sequence.
 */
export function refuseTriggers(step: DecouplingStep, split: Split, isLogged: boolean): readonly Diagnostic[] {
  const { handlers } = split.receiver.role;
  const isForward = (name: string): boolean => split.slices.some((slice) => slice.name === name);
  const direct = handlers.find(
    ({ name, trigger }) => ["message", "every", "start"].includes(trigger.kind) && !isForward(name),
  );
  // Any other one-shot timer is armed by a direct input, or by a forward that follows those of all start handlers.
  const timerBeside = (start: string): Handler | undefined => {
    const effects = split.slices
      .filter(({ handler }) => handler !== start && findHandler(step.role, handler)?.trigger.kind === "start")
      .flatMap(({ name }) => findHandler(split.receiver.role, name)?.body?.effects ?? []);
    return handlers.find(
      ({ trigger }) =>
        trigger.kind === "after" &&
        effects.some(
          (effect) => effect.kind === "timer" && effect.operation === "set" && effect.timer === trigger.timer,
        ),
    );
  };
  const slicesRecovery = isLogged && handlers.every(({ name }) => isForward(name));
  const overtaken = split.slices.flatMap((slice) => {
    const handler = findHandler(step.role, slice.handler);
    if (handler?.trigger.kind === "recover" && !slicesRecovery)
      return [{ handler, fragment: slice.fragment, before: "" }];
    if (handler?.trigger.kind !== "start") return [];
    const rival = direct ?? timerBeside(handler.name);
    return rival === undefined ? [] : [{ handler, fragment: slice.fragment, before: rival.name }];
  });
  const { component } = split.receiver;
  return overtaken.map(({ handler, fragment, before }) => {
    const [event, rival] = before === "" ? ["restarts", "a message"] : ["starts", `\`${before}\``];
    const message = cannotSlice(handler.name, component, `it must run first when the node ${event}`);
    return createDiagnostic("RVN228", message, handler.nameSpan, {
      label: "this handler precedes every message and timer",
      related: requestedAt(fragment.request, "the move"),
      scenario: [
        `\`${component}\` could handle ${rival} before the forward arrives, as if \`${handler.name}\` had not run.`,
      ],
      help: "write one such handler for each component.",
      planEdits: [{ kind: "move", component: step.component, moves: [handler.name] }],
    });
  });
}

/**
 * Refuses an activation that forwards several fragments, because another activation could run between them. Slices on
 * exclusive branches count as one, and a slice in a loop counts as several.
 */
export function refuseSeveralFragments(step: DecouplingStep, split: Split): readonly Diagnostic[] {
  return split.slices.flatMap((slice, i) => {
    const body = findHandler(step.role, slice.handler)?.body;
    if (body === undefined) return [];
    const other = split.slices.slice(0, i).find((earlier) => mayBothRun(body, earlier, slice));
    return other === undefined && runsOnce(body.root, slice.slice.region)
      ? []
      : [refuseInterleaving(split, slice, other)];
  });
}

/** Tests whether one activation may reach both slices. */
export function mayBothRun(body: HandlerBody, first: SplitSlice, other: SplitSlice): boolean {
  return first.handler === other.handler && mayBothHappen(body, first.slice, other.slice);
}

type Outputs = Pick<Forward, "effects" | "yields">;

/** Tests whether one activation may perform effects of both fragments. A reply has no guard that could exclude that. */
export function mayBothHappen(body: HandlerBody, first: Outputs, other: Outputs): boolean {
  if (first.yields ?? other.yields) return first.yields?.kind !== "outcome" || other.yields?.kind !== "outcome";
  const guardsOf = ({ effects }: Outputs): readonly (readonly Condition[])[] =>
    body.effects.filter(({ id }) => effects.includes(id)).map(({ guard }) => guard);
  return !guardsOf(first).every((guard) => guardsOf(other).every((opposite) => areMutuallyExclusive(guard, opposite)));
}

function refuseInterleaving({ receiver, slices }: Split, slice: SplitSlice, other: SplitSlice | undefined): Diagnostic {
  const rival = receiver.role.handlers.find(
    ({ name, trigger }) => trigger.kind !== "start" && !slices.some((forward) => forward.name === name),
  );
  const message = cannotSlice(slice.handler, receiver.component, "it would not run atomically");
  return createDiagnostic("RVN216", message, slice.slice.region.span, {
    label: other === undefined ? "this is forwarded once per loop iteration" : "this is one forward",
    related: [
      ...relatedAt(other?.slice.region.span, "this is a separate forward"),
      ...relatedAt(rival?.nameSpan, `\`${receiver.component}\` also runs this handler`),
      ...requestedAt(slice.fragment.request, "the move"),
    ],
    scenario: [
      `\`${receiver.component}\` could ${rival === undefined ? "handle another message" : `run \`${rival.name}\``} between two forwards of one activation, and see \`${slice.handler}\` partly applied.`,
    ],
    help:
      other === undefined
        ? "put the moved statements in a loop of their own, so that they form one forward."
        : `make the moved statements of \`${slice.handler}\` adjacent, so that they form one forward.`,
  });
}

/** Tests whether `target` is outside every loop in `region`. A helper's body counts as part of its call site. */
export function runsOnce(region: Region, target: Region): boolean {
  // A slice of several statements is a synthetic region, so it is located by its first child.
  const isTarget = ({ span }: Region): boolean =>
    span === target.span || (target.kind === "block" && span === target.children[0]?.span);
  return region.children.some((child) => isTarget(child) || (child.kind !== "loop" && runsOnce(child, target)));
}

/** Tests whether a component with these handlers has direct inputs or timers, which may come between two forwards. */
export function hasOwnInputs(role: Role, handlers: readonly string[]): boolean {
  return handlers
    .map((name) => findHandler(role, name))
    .some((handler) => handler?.trigger.kind !== "start" || handler.body?.continues !== undefined);
}
