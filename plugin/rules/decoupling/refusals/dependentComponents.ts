/** Refuses a split in which one component would access the state of the other. */
import {
  inferEffectFootprint,
  inferFootprint,
  type StateAccess,
} from "../../../analysis/footprints/inferFootprints.ts";
import { names } from "../../../analysis/quote.ts";
import { createDiagnostic } from "../../../diagnostics/createDiagnostic.ts";
import type { Diagnostic } from "../../../diagnostics/diagnostic.ts";
import { findHandler, type Role } from "../../../model/protocol.ts";
import type { Span } from "../../../model/span.ts";
import { statefulFragments, type DecouplingStep } from "../../rule.ts";
import type { SplitComponent, Split } from "../../split.ts";
import { neededInBoth, requestedAt, verbOf } from "../../wording.ts";

/**
 * Refuses code that stays behind and accesses moved state. This runs before slicing, whose refusals would be less
 * clear.
 */
export function refuseUpstreamAccess(step: DecouplingStep): readonly Diagnostic[] {
  const fragments = statefulFragments(step);
  const moved = step.handlers.flatMap(({ handler }) => accessesIn(step.role, handler));
  const sliced = fragments.flatMap(({ handler, effects }) =>
    accessesIn(step.role, handler, (id) => effects.includes(id)),
  );
  return step.others.flatMap(({ name, handlers }) =>
    handlers.flatMap((handler) => {
      const fragment = fragments.find((one) => one.handler === handler);
      const access = accessesIn(step.role, handler, (id) => fragment?.effects.includes(id) !== true).find(({ cell }) =>
        step.owned.includes(cell.field),
      );
      const other = access === undefined ? undefined : findWriter([...sliced, ...moved], access.cell.field);
      if (access === undefined || other === undefined) return [];
      const request = (fragment ?? fragments[0] ?? step.handlers[0])?.request;
      return [refuse(step, { offending: access, here: name, other, there: step.component, request })];
    }),
  );
}

/** Returns the reads and writes of the selected effects of a handler. */
function accessesIn(
  role: Role,
  name: string,
  isSelected: (effect: number) => boolean = () => true,
): readonly StateAccess[] {
  const effects = (findHandler(role, name)?.body?.effects ?? []).filter(({ id }) => isSelected(id));
  return effects.flatMap((effect): readonly StateAccess[] => {
    const { reads, writes } = inferEffectFootprint(effect);
    return [
      ...reads.map(({ cell, span }) => ({ handler: name, cell, write: undefined, span })),
      ...(effect.kind === "write" && writes !== undefined
        ? [{ handler: name, cell: writes, write: effect.operation, span: effect.span }]
        : []),
    ];
  });
}

/** Reports each state field that both components of a split would access. */
export function refuseDependentComponents(step: DecouplingStep, split: Split): readonly Diagnostic[] {
  const receiving = accessesOf(split, split.receiver);
  return split.senders.flatMap((sender) => {
    const sending = accessesOf(split, sender);
    const fields = new Set(sending.map(({ cell }) => cell.field));
    return [...fields].flatMap((field) => {
      const offending = sending.find(({ cell }) => cell.field === field);
      const other = findWriter(receiving, field);
      if (offending === undefined || other === undefined) return [];
      const [here, there] = [sender.component, split.receiver.component];
      return [refuse(step, { offending, here, other, there, request: split.slices[0]?.fragment.request })];
    });
  });
}

/** Returns a component's accesses, attributed to the original handlers. */
function accessesOf(split: Split, { role }: SplitComponent): readonly StateAccess[] {
  return role.handlers.flatMap((handler) =>
    inferFootprint(role, handler).accesses.map((access) => ({ ...access, handler: originalOf(split, access.handler) })),
  );
}

/** Finds a write of the field, or else a read. */
function findWriter(accesses: readonly StateAccess[], field: string): StateAccess | undefined {
  const uses = accesses.filter(({ cell }) => cell.field === field);
  return uses.find(({ write }) => write !== undefined) ?? uses[0];
}

interface Dependence {
  readonly offending: StateAccess;
  readonly here: string;
  readonly other: StateAccess;
  readonly there: string;
  readonly request: Span | undefined;
}

function refuse({ component }: DecouplingStep, { offending, here, other, there, request }: Dependence): Diagnostic {
  const { field } = offending.cell;
  const handlers = [...new Set([offending.handler, other.handler])];
  return createDiagnostic("RVN216", neededInBoth(field, here, there), offending.span, {
    label: `\`${offending.handler}\` ${verbOf(offending)} \`${field}\` in \`${here}\``,
    related: [
      { message: `\`${other.handler}\` ${verbOf(other)} \`${field}\` in \`${there}\``, span: other.span },
      ...requestedAt(request, `\`${component}\``),
    ],
    scenario: [
      `a forward is one-way, so neither component can query the other. Each would have its own \`${field}\` and miss the other's updates.`,
    ],
    help: `keep every use of \`${field}\` in one component: add ${names(handlers)} to \`moves\`, or do not move \`${field}\`.`,
  });
}

/** Maps the name of a slice to the handler that contains it. A handler name maps to itself. */
export function originalOf(split: Split, name: string): string {
  return split.slices.find((slice) => slice.name === name)?.handler ?? name;
}
