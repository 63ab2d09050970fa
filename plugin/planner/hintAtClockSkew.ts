/** Tells the author where clock readings of different partitions can meet. */
import { createDiagnostic } from "../diagnostics/createDiagnostic.ts";
import type { Diagnostic } from "../diagnostics/diagnostic.ts";
import type { Component, Rewrite } from "../model/component.ts";
import type { Access, HandlerBody } from "../model/effect.ts";
import { findRole, type Handler, type Protocol } from "../model/protocol.ts";
import { literal, sameTerm, termsWithin, type Cell, type Term } from "../model/term.ts";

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
  const sourceOf = ({ cell }: Access): Access | undefined => stored.find((reading) => mayOverlap(reading.cell, cell));
  const meeting =
    gathering.flatMap(observedValues).find(sourceOf) ??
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

/** Omits the reads that only count entries, or only lead to a part, as `rooms.get(id)` does in `rooms.get(id).name`. */
function observedValues({ reads }: HandlerBody): readonly Access[] {
  const leadsFurther = ({ cell }: Access): boolean =>
    reads.some((other) => other.cell.keys.length > cell.keys.length && mayOverlap(cell, other.cell));
  return reads.filter((read) => !COUNTING.has(read.cell.aspect) && !leadsFurther(read));
}

function mayOverlap(first: Cell, second: Cell): boolean {
  const differs = (key: Term, other: Term | undefined): boolean =>
    key.kind === "literal" && other?.kind === "literal" && !sameTerm(key, other);
  return first.field === second.field && !first.keys.some((key, i) => differs(key, second.keys[i]));
}

function storedReadings({ effects, inputs = [] }: HandlerBody): readonly Access[] {
  if (!inputs.some(({ source }) => source === "clock")) return [];
  const writes = effects.filter((effect) => effect.kind === "write");
  return writes.flatMap(({ cell, span, value, operation }) =>
    // An added or appended value lies one level below the cell.
    (value === undefined ? [] : pathsToReadings(value)).map((path) => ({
      span,
      cell: operation === "append" || operation === "add" ? cell : { ...cell, keys: [...cell.keys, ...path] },
    })),
  );
}

function pathsToReadings(value: Term): readonly (readonly Term[])[] {
  if (value.kind !== "record" || value.spreads.length > 0) return termsWithin(value).some(mayBeReading) ? [[]] : [];
  return Object.entries(value.fields).flatMap(([name, part]) =>
    pathsToReadings(part).map((path) => [literal(name), ...path]),
  );
}

function mayBeReading(term: Term): boolean {
  return (
    term.kind === "opaque" && (term.input === undefined ? term.inputs === undefined : term.input.source === "clock")
  );
}
