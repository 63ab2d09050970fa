/** The two halves of a split are apart for good: neither looks at, nor changes, what the other one keeps. */
import {
  inferEffectFootprint,
  inferFootprint,
  type StateAccess,
} from "../../../analysis/footprints/inferFootprints.ts";
import { createDiagnostic } from "../../../diagnostics/createDiagnostic.ts";
import type { Diagnostic } from "../../../diagnostics/diagnostic.ts";
import { findHandler, type Role } from "../../../model/protocol.ts";
import type { Span } from "../../../model/span.ts";
import { statefulParts, type Decoupling } from "../../rule.ts";
import type { Half, Split } from "../../split.ts";
import { askedFor, exampleCell, quoteAccess, verbOf } from "../../wording.ts";

/** What stays of the handlers decides, or computes, by what goes: said before anything is cut. */
export function refuseAskingBack(step: Decoupling): readonly Diagnostic[] {
  const parts = statefulParts(step);
  const moved = step.handlers.flatMap(({ handler }) => accessesIn(step.role, handler));
  const gone = parts.flatMap(({ handler, effects }) => accessesIn(step.role, handler, (id) => effects.includes(id)));
  return step.others.flatMap(({ name, handlers }) =>
    handlers.flatMap((handler) => {
      const part = parts.find((one) => one.handler === handler);
      const access = accessesIn(step.role, handler, (id) => part?.effects.includes(id) !== true).find(({ cell }) =>
        step.owned.includes(cell.field),
      );
      const other = access === undefined ? undefined : findWriter([...gone, ...moved], access.cell.field);
      if (access === undefined || other === undefined) return [];
      const request = (part ?? parts[0] ?? step.handlers[0])?.request;
      return [refuse(step, { offending: access, here: name, other, there: step.component, request })];
    }),
  );
}

/** What effects of a handler observe and change. */
function accessesIn(
  role: Role,
  name: string,
  isMeant: (effect: number) => boolean = () => true,
): readonly StateAccess[] {
  const effects = (findHandler(role, name)?.body?.effects ?? []).filter(({ id }) => isMeant(id));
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

/** One diagnostic for each field that both halves would use: it is state, so somebody writes it. */
export function refuseDependentComponents(step: Decoupling, split: Split): readonly Diagnostic[] {
  const receiving = accessesOf(split, split.receiver);
  return split.senders.flatMap((sender) => {
    const sending = accessesOf(split, sender);
    const fields = new Set(sending.map(({ cell }) => cell.field));
    return [...fields].flatMap((field) => {
      const offending = sending.find(({ cell }) => cell.field === field);
      const other = findWriter(receiving, field);
      if (offending === undefined || other === undefined) return [];
      const [here, there] = [sender.component, split.receiver.component];
      return [refuse(step, { offending, here, other, there, request: split.slices[0]?.part.request })];
    });
  });
}

/** What a half does to state, by the handlers that it was written in. */
function accessesOf(split: Split, { role }: Half): readonly StateAccess[] {
  return role.handlers.flatMap((handler) =>
    inferFootprint(role, handler).accesses.map((access) => ({ ...access, handler: originalOf(split, access.handler) })),
  );
}

/** Who uses the field, rather one who changes it than one who looks. */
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

function refuse(step: Decoupling, { offending, here, other, there, request }: Dependence): Diagnostic {
  const { protocol, component } = step;
  const field = offending.cell.field;
  const [a, b] = [offending.handler, other.handler];
  const isSame = a === b;
  const cell = exampleCell(findHandler(step.role, b), other.cell);
  return createDiagnostic(
    "RVN216",
    `\`${field}\` would be needed on both sides: ${quoteAccess(protocol, offending)} in \`${a}\` ${verbOf(offending)} it in \`${here}\`, and ` +
      `${quoteAccess(protocol, other)}${isSame ? " of the same handler" : ` in \`${b}\``} ${verbOf(other)} it in \`${there}\`. ` +
      `What is split off may be told what the rest knows, but neither may ask the other.`,
    offending.span,
    {
      related: [
        { message: `\`${b}\` ${verbOf(other)} \`${field}\` here, in \`${there}\`.`, span: other.span },
        ...askedFor(request, `\`${component}\``),
      ],
      scenario: [
        `\`${b}\` runs, and its half in \`${there}\` has not yet ${other.write === undefined ? "looked at" : "changed"} ${cell}.`,
        isSame
          ? `\`${a}\` goes on in \`${here}\` with a \`${field}\` of its own, which is not what it checked or changed.`
          : `\`${a}\` runs in \`${here}\`, with a \`${field}\` of its own: it acts on what is not, or no longer, so.`,
      ],
      help: `Keep all that uses \`${field}\` in one component: name \`${a}\`${isSame ? "" : ` and \`${b}\``} in \`moves\`, or leave ${isSame ? "it" : "both"} where ${isSame ? "it is" : "they are"}.`,
    },
  );
}

/** The handler that a piece of code was written in. */
export function originalOf(split: Split, name: string): string {
  return split.slices.find((slice) => slice.name === name)?.handler ?? name;
}
