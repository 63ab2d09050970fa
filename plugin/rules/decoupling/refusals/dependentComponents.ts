/**
 * Refuses a split in which one component would access the state of the other.
 *
 * Accepts `{ store: { moves: ["rows"] } }` here, because a forward can carry a value from `main` to `store`:
 *
 *     @On() put(m: { id: string }) { this.rows.set(m.id, ++this.count); }
 *
 * Refuses it (RVN216) if a value would also have to come back:
 *
 *     @On() add(m: { id: string }) { this.count += this.rows.get(m.id) ?? 0; }
 */
import {
  inferEffectFootprint,
  inferFootprint,
  stateFields,
  writeOf,
  type StateAccess,
} from "../../../analysis/footprints/inferFootprints.ts";
import { findFlow, pathOf, type Flow } from "../../../analysis/footprints/flows.ts";
import { clearestAccess, findCompanions } from "../../../analysis/footprints/ties.ts";
import { findBlockerOfRead } from "../../../analysis/slicing/inferSlices.ts";
import { createDiagnostic } from "../../../diagnostics/createDiagnostic.ts";
import type { Diagnostic, PlanEdit } from "../../../diagnostics/diagnostic.ts";
import { guideTo } from "../../../diagnostics/guideTo.ts";
import { effectsIn, findHandler, type Role } from "../../../model/protocol.ts";
import type { ProvenanceStep } from "../../../model/provenance.ts";
import type { Span } from "../../../model/span.ts";
import { statefulFragments, type DecouplingStep } from "../../rule.ts";
import { originalOf, type SplitComponent, type Split } from "../../split.ts";
import { headline, neededInBoth, requestedAt, verbOf } from "../../wording.ts";
import { refuseSlice } from "./sliceRefusals.ts";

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
      const fragment = fragments.find((moved) => moved.handler === handler);
      const stays = (id: number): boolean => fragment?.effects.includes(id) !== true;
      const access = accessesIn(step.role, handler, stays).find(({ cell }) => step.owned.includes(cell.field));
      const other = access === undefined ? undefined : clearestAccess([...sliced, ...moved], access.cell.field);
      if (access === undefined || other === undefined) return [];
      const request = (fragment ?? fragments[0] ?? step.handlers[0])?.request;
      return [refuse(step, { offending: access, here: name, other, there: step.component, request }, stays)];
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
      const other = clearestAccess(receiving, field);
      if (offending === undefined || other === undefined) return [];
      const blocked = refuseStayingRead(step, split, offending);
      if (blocked !== undefined) return [blocked];
      const [here, there] = [sender.component, split.receiver.component];
      const stays = (id: number): boolean =>
        effectsIn(findHandler(sender.role, offending.handler)).some((effect) => effect.id === id);
      return [refuse(step, { offending, here, other, there, request: split.slices[0]?.fragment.request }, stays)];
    });
  });
}

/** Reports what keeps a read from moving with the effects that depend on it, because the read is only the victim. */
function refuseStayingRead(step: DecouplingStep, split: Split, access: StateAccess): Diagnostic | undefined {
  const { protocol, role, owned } = step;
  const handler = findHandler(role, access.handler);
  const fragment = split.slices.find((slice) => slice.handler === access.handler)?.fragment;
  const read = handler?.body?.reads.find(({ cell }) => cell === access.cell);
  if (handler === undefined || fragment === undefined) return undefined;
  if (read === undefined || !owned.includes(read.cell.field)) return undefined;
  const blocker = findBlockerOfRead(protocol, role, handler, { effects: fragment.effects, owned, read });
  return blocker && refuseSlice(step, fragment, { effect: { kind: "read", span: read.span }, blocker });
}

/** Returns a component's accesses, attributed to the original handlers. */
function accessesOf(split: Split, { role }: SplitComponent): readonly StateAccess[] {
  return role.handlers.flatMap((handler) =>
    inferFootprint(role, handler).accesses.map((access) => ({ ...access, handler: originalOf(split, access.handler) })),
  );
}

interface Dependence {
  readonly offending: StateAccess;
  readonly here: string;
  readonly other: StateAccess;
  readonly there: string;
  readonly request: Span | undefined;
}

/** @param stays Tests whether an effect of the offending handler runs in `here`. */
function refuse(step: DecouplingStep, dependence: Dependence, stays: (effect: number) => boolean): Diagnostic {
  const { offending, here, other, there, request } = dependence;
  const { field } = offending.cell;
  const body = findHandler(step.role, offending.handler)?.body;
  const flows = body?.effects.filter(({ id }) => stays(id)).flatMap((effect) => findFlow(body, effect, field) ?? []);
  const flow = flows?.find(({ condition }) => condition === undefined) ?? flows?.[0];
  if (flow !== undefined) return refuseFlow(step, dependence, flow);
  const useIn = (access: StateAccess, component: string): ProvenanceStep => ({
    what: `\`${access.handler}\` ${verbOf(access)} \`${field}\` in \`${component}\``,
    span: access.span,
  });
  return createDiagnostic("RVN216", neededInBoth(field, here, there), offending.span, {
    label: useIn(offending, here).what,
    path: [useIn(other, there), useIn(offending, here)],
    related: requestedAt(request, `\`${step.component}\``),
    scenario: [
      `a forward is one-way, so neither component can query the other. Each would have its own \`${field}\` and miss the other's updates.`,
    ],
    help: `keep all uses of \`${field}\` in one component.`,
    planEdits: moveCompanions(step, field),
  });
}

/** Marks the place where the state of one component reaches an effect in the other, because the read itself could move. */
function refuseFlow(step: DecouplingStep, { here, there, request }: Dependence, flow: Flow): Diagnostic {
  const { read, effect, condition } = flow;
  const { field } = read.cell;
  const written = writeOf(effect)?.cell.field;
  const target = written === undefined ? `a ${effect.kind}` : `\`${written}\``;
  const how = condition === undefined ? "flows into" : "controls";
  const keepsResult = step.handlers.length === 0 && condition === undefined && written !== undefined;
  const edit = keepsResult
    ? `leave in ${target} only what does not depend on \`${field}\`. Keep this value in a new field, and add that field to \`moves\`, as ${guideTo("executor")} shows.`
    : `keep \`${field}\` in \`${here}\`. Alternatively, send the node itself a message at this point, and let its handler ${written === undefined ? "do the rest" : `write ${target}`}. Other messages may then come between the two.`;
  return createDiagnostic(
    "RVN216",
    headline(
      `\`${field}\` in \`${there}\` ${how} ${target} in \`${here}\``,
      `the state of one component ${how} an effect in another`,
    ),
    condition?.span ?? effect.span,
    {
      path: pathOf(flow, `this ${effect.kind} would stay in \`${here}\`, and depends on \`${field}\``),
      related: requestedAt(request, `\`${step.component}\``),
      scenario: [`a forward is one-way, so \`${here}\` cannot wait for a value of \`${field}\` from \`${there}\`.`],
      help: edit,
      planEdits: moveCompanions(step, field),
    },
  );
}

/** Proposes to move all handlers that a field ties together, unless they are the whole role. */
function moveCompanions({ role, handlers, component }: DecouplingStep, field: string): readonly PlanEdit[] {
  const isNamed = (name: string): boolean => handlers.some(({ handler }) => handler === name);
  const footprints = role.handlers.map((handler) => inferFootprint(role, handler));
  const moved = footprints.filter((footprint) => isNamed(footprint.handler) || stateFields(footprint).includes(field));
  const staying = footprints.filter((footprint) => !moved.includes(footprint));
  const companions = findCompanions(moved, staying);
  if (companions === undefined) return [];
  const added = [...moved.map(({ handler }) => handler), ...companions].filter((name) => !isNamed(name));
  return added.length === 0 ? [] : [{ kind: "move", component, moves: added }];
}
