/** Tells the author where a rewrite changes the values in a log. */
import { createDiagnostic } from "../diagnostics/createDiagnostic.ts";
import type { Diagnostic } from "../diagnostics/diagnostic.ts";
import { workOf } from "../analysis/slicing/work.ts";
import type { Component, Rewrite, RewrittenRole } from "../model/component.ts";
import type { Access, HandlerBody } from "../model/effect.ts";
import { findRole, type Handler, type Protocol, type Role } from "../model/protocol.ts";
import { contains } from "../model/span.ts";
import { sameTerm } from "../model/term.ts";

export function hintAtLoggedState(protocol: Protocol, { roles }: Rewrite): readonly Diagnostic[] {
  const hints = roles.flatMap((rewritten) => {
    const role = findRole(protocol, rewritten.role);
    return role?.handlers.flatMap((handler) => hintsFor(role, rewritten, handler)) ?? [];
  });
  // One hint suffices for a field and a line.
  return [
    ...new Map(hints.map((hint) => [`${hint.span.file} ${String(hint.span.line)} ${hint.message}`, hint])).values(),
  ];
}

function hintsFor(role: Role, rewritten: RewrittenRole, { name, body }: Handler): readonly Diagnostic[] {
  const { components } = rewritten;
  const logs = (body?.inert ?? []).filter(({ writes }) => writes.length === 0);
  const reads = new Set(logs.flatMap((log) => log.reads).filter(({ input }) => input === undefined));
  return [...reads].flatMap((read) => {
    const runsIt = ({ forwards }: Component): boolean =>
      forwards.some(
        ({ handler, region }) =>
          handler === name && logs.some((log) => log.reads.includes(read) && contains(region, log.span)),
      );
    const component = components.find(runsIt) ?? components.find(({ handlers }) => handlers.includes(name));
    if (component === undefined || body === undefined) return [];
    const { field } = read.cell;
    const { partitioning } = component;
    const owns = components.length === 1 || workOf(role, rewritten, component).some(({ fields }) => fields.has(field));
    const isWhole =
      partitioning === undefined ||
      partitioning.replication?.fields.includes(field) === true ||
      isUnderUsedKey(read, body);
    if (owns && isWhole) return [];
    const [viewer, note] = owns
      ? ["one partition", `each partition of \`${component.name}\` has only its own part of \`${field}\`.`]
      : [
          `\`${component.name}\``,
          `\`${component.name}\` does not see the changes that other components make to \`${field}\`.`,
        ];
    return [createDiagnostic("RVN186", `this logs \`${field}\` as ${viewer} sees it`, read.span, { scenario: [note] })];
  });
}

/** Tests whether a read lies within an entry that its handler also uses, and that its partition therefore owns. */
function isUnderUsedKey({ cell }: Access, { reads, effects }: HandlerBody): boolean {
  const [key] = cell.keys;
  const writes = effects.filter((effect) => effect.kind === "write");
  const used = [...reads, ...writes].flatMap((access) => access.cell.keys.slice(0, 1));
  return key !== undefined && used.some((other) => sameTerm(key, other));
}
