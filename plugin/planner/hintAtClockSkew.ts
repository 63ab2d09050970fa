/** Tells the author where clock readings of different partitions can meet. */
import { createDiagnostic } from "../diagnostics/createDiagnostic.ts";
import type { Diagnostic } from "../diagnostics/diagnostic.ts";
import type { Component, Rewrite } from "../model/component.ts";
import type { Access, HandlerBody } from "../model/effect.ts";
import { findRole, type Handler, type Protocol } from "../model/protocol.ts";
import { termsWithin, type Term } from "../model/term.ts";

export function hintAtClockSkew(protocol: Protocol, { roles }: Rewrite): readonly Diagnostic[] {
  return roles.flatMap(({ role, components }) =>
    components.flatMap((component) => hintsFor(component, findRole(protocol, role)?.handlers ?? [])),
  );
}

/**
 * The readings under one key come from one process. They meet those of another in a handler that sees several
 * partitions, or through a field that all partitions share.
 */
function hintsFor({ name, partitioning }: Component, handlers: readonly Handler[]): readonly Diagnostic[] {
  if (partitioning?.replication === undefined) return [];
  const { handlers: replicated, borrowing, fields: shared } = partitioning.replication;
  const bodiesOf = (test: (handler: string) => boolean): readonly HandlerBody[] =>
    handlers.flatMap((handler) => (test(handler.name) ? (handler.body ?? []) : []));
  const isKeyed = (handler: string): boolean => handler in partitioning.keys && !(handler in replicated);
  const stored = bodiesOf(isKeyed).flatMap(storedReadings);
  const borrows = (handler: string): boolean => handler in (borrowing?.handlers ?? {});
  const merges = (handler: string): boolean =>
    Object.values(replicated[handler]?.sends ?? {}).some(({ kind }) => kind === "sealed");
  const gathering = bodiesOf((handler) => borrows(handler) || merges(handler));
  const spanning = bodiesOf((handler) => borrows(handler) || handler in replicated);
  const sourceOf = ({ cell }: Access): Access | undefined =>
    stored.find((reading) => reading.cell.field === cell.field);
  const meeting =
    gathering.flatMap(({ reads }) => reads).find((read) => !COUNTING.has(read.cell.aspect) && sourceOf(read)) ??
    spanning.flatMap(storedReadings).find(({ cell }) => shared.includes(cell.field));
  const source = meeting && (sourceOf(meeting) ?? stored[0]);
  if (meeting === undefined || source === undefined) return [];
  return [
    createDiagnostic("RVN390", `clock readings of different partitions of \`${name}\` can meet`, meeting.span, {
      related: [{ span: source.span, message: "each partition stores its own readings here" }],
    }),
  ];
}

const COUNTING = new Set(["has", "size"]);

function storedReadings({ effects, inputs = [] }: HandlerBody): readonly Access[] {
  if (!inputs.some(({ source }) => source === "clock")) return [];
  const writes = effects.filter((effect) => effect.kind === "write");
  return writes.filter(({ value }) => value !== undefined && termsWithin(value).some(mayBeReading));
}

function mayBeReading(term: Term): boolean {
  return (
    term.kind === "opaque" && (term.input === undefined ? term.inputs === undefined : term.input.source === "clock")
  );
}
