/**
 * Components share no memory, so a field that any handler writes must belong to one component.
 *
 * Refuses `{ other: { moves: ["spend"] } }` (RVN201) here, because each component would have its own `total`:
 *
 *     @Ask() win() { return ++this.total; }
 *     @Ask() spend() { return --this.total; }
 *
 * Accepts it once `spend` has a field of its own:
 *
 *     @Ask() spend() { return ++this.count; }
 */
import { accessesBy, type Footprint, type StateAccess } from "../../../analysis/footprints/inferFootprints.ts";
import { inferMessageFlow } from "../../../analysis/footprints/inferMessageFlow.ts";
import { findPath } from "../../../analysis/footprints/inferStaleReads.ts";
import { findCompanions, findTies, isKeyed, onlyUpdates, type Tie } from "../../../analysis/footprints/ties.ts";
import { names } from "../../../analysis/quote.ts";
import { createDiagnostic } from "../../../diagnostics/createDiagnostic.ts";
import type { Diagnostic, Related } from "../../../diagnostics/diagnostic.ts";
import { guideTo } from "../../../diagnostics/guideTo.ts";
import { printSend } from "../../../model/effect.ts";
import { distinctBy } from "../../../model/lists.ts";
import { findHandler, findTimer, sendsIn, type Role } from "../../../model/protocol.ts";
import type { DecouplingStep } from "../../rule.ts";
import { requestedAt, cannotMove, verbOf } from "../../wording.ts";

/** Further fields are only named. */
const MAX_SHOWN = 3;

/** Refuses to separate handlers that use a common field which one of them writes. One diagnostic per moved handler. */
export function refuseSharedState(
  step: DecouplingStep,
  moved: readonly Footprint[],
  staying: readonly Footprint[],
  other: string,
): readonly Diagnostic[] {
  // Forwards can often serve a mere update, and the entries under a message's key. Another tie is the likelier cause.
  const rank = ({ moved: own, staying: theirs }: Tie): number =>
    2 * Number(onlyUpdates(findHandler(step.role, own.handler), own.cell.field)) +
    Number(isKeyed(own.cell) && isKeyed(theirs.cell));
  const ties = findTies(moved, staying).toSorted((a, b) => rank(a) - rank(b));
  return distinctBy(ties, (tie) => tie.moved.handler).map((first) => {
    const further = ties.filter((tie) => tie !== first && tie.moved.handler === first.moved.handler);
    return refuse(step, [first, ...further], other, findCompanions(moved, staying));
  });
}

function refuse(
  step: DecouplingStep,
  ties: readonly [Tie, ...Tie[]],
  other: string,
  companions: readonly string[] | undefined,
): Diagnostic {
  const { role, component } = step;
  const [first, ...further] = ties;
  const { moved, staying } = first;
  const timer = findTimer(role, moved.cell.field)?.timer;
  const useIn = (access: StateAccess, where: string): Related => ({
    message: `\`${access.handler}\` ${describeUse(role, access)} in \`${where}\``,
    span: access.span,
  });
  const ends = [useIn(moved, component), useIn(staying, other)];
  const shared = timer === undefined ? `\`${moved.cell.field}\`` : `the timer \`${timer}\``;
  const fields = ties.map(({ moved: { cell } }) => findTimer(role, cell.field)?.timer ?? cell.field);
  return createDiagnostic(
    "RVN201",
    cannotMove(moved.handler, component, `it shares ${shared} with \`${staying.handler}\``),
    moved.span,
    {
      path: (staying.write === undefined ? ends : ends.toReversed()).map(({ message, span }) => ({
        what: message,
        span,
      })),
      label: useIn(moved, component).message,
      related: [
        ...further.slice(0, MAX_SHOWN - 1).flatMap((tie) => [useIn(tie.moved, component), useIn(tie.staying, other)]),
        ...requestedAt(step.handlers.find(({ handler }) => handler === moved.handler)?.request, "the move"),
      ],
      scenario: [
        timer === undefined
          ? describeFailure(step, first)
          : `each component would have its own \`${timer}\`. A timer armed in one would not fire in the other, and could not be disarmed from there.`,
        ...offerBroadcaster(role, moved.handler),
      ],
      help: `remove \`${moved.handler}\` from \`moves\`, or change it so that it does not use ${names(fields)}.`,
      planEdits: companions === undefined ? [] : [{ kind: "move", component, moves: companions }],
    },
  );
}

/** A broadcast needs no state of its own, so it is the part of a tied handler that can still move. */
function offerBroadcaster(role: Role, name: string): readonly string[] {
  const broadcast = sendsIn(findHandler(role, name)).find(({ destination }) => destination.kind === "all");
  if (broadcast === undefined) return [];
  return [
    `a plan can also name only the broadcast, as \`"${printSend(name, broadcast)}"\`. See ${guideTo("broadcaster")}`,
  ];
}

function describeUse(role: Role, access: StateAccess): string {
  const timer = findTimer(role, access.cell.field)?.timer;
  return timer === undefined ? `${verbOf(access)} \`${access.cell.field}\`` : describeTimerUse(role, timer, access);
}

function describeTimerUse(role: Role, timer: string, { handler, write }: StateAccess): string {
  if (write !== "delete") return `arms \`${timer}\``;
  const trigger = findHandler(role, handler)?.trigger;
  return `${trigger?.kind === "after" && trigger.timer === timer ? "handles" : "disarms"} \`${timer}\``;
}

function describeFailure({ protocol, role }: DecouplingStep, { moved, staying }: Tie): string {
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
