/** Components share no memory, so a field that any handler writes must belong to one component. */
import { accessesBy, type Footprint, type StateAccess } from "../../../analysis/footprints/inferFootprints.ts";
import { inferMessageFlow } from "../../../analysis/footprints/inferMessageFlow.ts";
import { findPath } from "../../../analysis/footprints/inferStaleReads.ts";
import { createDiagnostic } from "../../../diagnostics/createDiagnostic.ts";
import type { Diagnostic } from "../../../diagnostics/diagnostic.ts";
import { findHandler, findTimer, type Role } from "../../../model/protocol.ts";
import type { DecouplingStep } from "../../rule.ts";
import { requestedAt, cannotMove, verbOf } from "../../wording.ts";

/** Two accesses to one field from two components, at least one of them a write. */
interface Conflict {
  readonly moved: StateAccess;
  readonly staying: StateAccess;
}

/** Refuses to separate handlers that use a common field which one of them writes. One diagnostic per field. */
export function refuseSharedState(
  step: DecouplingStep,
  moved: readonly Footprint[],
  staying: readonly Footprint[],
  other: string,
): readonly Diagnostic[] {
  const fields = new Set(moved.flatMap(({ accesses }) => accesses.map(({ cell }) => cell.field)));
  return [...fields].flatMap((field) => {
    const conflict = clearestConflict(accessesTo(moved, field), accessesTo(staying, field));
    return conflict === undefined ? [] : [refuse(step, conflict, other)];
  });
}

function accessesTo(footprints: readonly Footprint[], field: string): readonly StateAccess[] {
  return footprints.flatMap(({ accesses }) => accesses.filter(({ cell }) => cell.field === field));
}

/** Prefers two writes, which are the clearest conflict, to a write and a read. */
function clearestConflict(moved: readonly StateAccess[], staying: readonly StateAccess[]): Conflict | undefined {
  const isWrite = ({ write }: StateAccess): boolean => write !== undefined;
  const [m] = moved;
  const [s] = staying;
  if (m === undefined || s === undefined) return undefined;
  const movedWrite = moved.find(isWrite);
  const stayingWrite = staying.find(isWrite);
  if (movedWrite === undefined && stayingWrite === undefined) return undefined;
  return { moved: movedWrite ?? m, staying: stayingWrite ?? s };
}

function refuse(step: DecouplingStep, conflict: Conflict, other: string): Diagnostic {
  const { role, component } = step;
  const { moved, staying } = conflict;
  const { field } = moved.cell;
  const timer = findTimer(role, field)?.timer;
  const describe = (access: StateAccess): string =>
    `\`${access.handler}\` ${timer === undefined ? `${verbOf(access)} \`${field}\`` : describeTimerUse(role, timer, access)}`;
  const shared = timer === undefined ? `\`${field}\`` : `the timer \`${timer}\``;
  return createDiagnostic(
    "RVN201",
    cannotMove(moved.handler, component, `it shares ${shared} with \`${staying.handler}\``),
    moved.span,
    {
      label: `${describe(moved)} in \`${component}\``,
      related: [
        { message: `${describe(staying)} in \`${other}\``, span: staying.span },
        ...requestedAt(step.handlers.find(({ handler }) => handler === moved.handler)?.request, "the move"),
      ],
      scenario: [
        timer === undefined
          ? describeFailure(step, conflict)
          : `each component would have its own \`${timer}\`. A timer armed in one would not fire in the other, and could not be disarmed from there.`,
      ],
      help: `keep both handlers in one component: add \`${staying.handler}\` to \`moves\`, or remove \`${moved.handler}\`.`,
    },
  );
}

function describeTimerUse(role: Role, timer: string, { handler, write }: StateAccess): string {
  if (write !== "delete") return `arms \`${timer}\``;
  const trigger = findHandler(role, handler)?.trigger;
  return `${trigger?.kind === "after" && trigger.timer === timer ? "handles" : "disarms"} \`${timer}\``;
}

function describeFailure({ protocol, role }: DecouplingStep, { moved, staying }: Conflict): string {
  const [writer, other] = staying.write === undefined ? [moved, staying] : [staying, moved];
  const { field } = writer.cell;
  const premise = `each component would have its own \`${field}\``;
  const accesses = accessesBy(role, other.handler);
  if (!accesses.some(({ cell, write }) => write === undefined && cell.field === field)) {
    return `${premise}, so the writes of \`${writer.handler}\` and \`${other.handler}\` would never be combined.`;
  }
  const sends = [{ handler: writer.handler, effects: undefined }];
  const isCaused = findPath(inferMessageFlow(protocol), role, sends, [other.handler]) !== undefined;
  const cause = isCaused ? `, even when a message from \`${writer.handler}\` caused it to run` : "";
  return `${premise}, so \`${other.handler}\` would miss the writes of \`${writer.handler}\`${cause}.`;
}
