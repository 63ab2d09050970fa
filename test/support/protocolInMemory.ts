/** Reads protocols from source text and applies plans, for tests of the passes after the frontend. */
import type { Exact } from "../../plugin/model/exact.ts";
import type { Diagnostic } from "../../plugin/diagnostics/diagnostic.ts";
import type { Component, Rewrite } from "../../plugin/model/component.ts";
import { findHandler, findRole, type Handler, type Protocol, type Role } from "../../plugin/model/protocol.ts";
import { applyPlans, type ApplyOptions } from "../../plugin/planner/applyPlans.ts";
import { readSource, type SourceModel } from "./readSource.ts";
import { textAt } from "./textAt.ts";

export { textAt } from "./textAt.ts";

export { readSource, type SourceModel } from "./readSource.ts";

export interface PlannedModel extends SourceModel {
  readonly rewrite: Rewrite;
  readonly diagnostics: readonly Diagnostic[];
}

export function applySource(source: string, plan: string, options: ApplyOptions = {}): PlannedModel {
  const read = readSource(source, plan);
  return { ...read, ...applyPlans(read.protocol, read.plans, options) };
}

export function codesOf({ diagnostics }: { readonly diagnostics: readonly Diagnostic[] }): readonly string[] {
  return diagnostics.map(({ code }) => code);
}

/** Finds a role. Its type says that it is exact, so that tests can pass it to any analysis. */
export function roleOf(protocol: Protocol, name: string): Exact<Role> {
  const role = findRole(protocol, name);
  if (role === undefined) throw new Error(`no role ${name}`);
  return role as Exact<Role>;
}

export function handlerOf(role: Role, name: string): Exact<Handler> {
  const handler = findHandler(role, name);
  if (handler === undefined) throw new Error(`no handler ${name}`);
  return handler as Exact<Handler>;
}

export function componentOf({ rewrite }: { readonly rewrite: Rewrite }, role: string, name: string): Component {
  const found = rewrite.roles.find((one) => one.role === role)?.components.find((one) => one.name === name);
  if (found === undefined) throw new Error(`no component ${name} of ${role}`);
  return found;
}

/** Formats a diagnostic with the source text of its spans. */
export function printDiagnostic(protocol: Protocol, diagnostic: Diagnostic): string {
  const related = diagnostic.related.map(
    ({ message, span }) => `  also: ${message}  [${textAt(protocol, span).split("\n")[0] ?? ""}]`,
  );
  const place = textAt(protocol, diagnostic.span).split("\n")[0] ?? "";
  return [
    `${diagnostic.code} ${diagnostic.message}`,
    `  at: ${place}`,
    ...related,
    ...diagnostic.scenario.map((line, i) => `  ${String(i + 1)}. ${line}`),
    ...(diagnostic.help === undefined ? [] : [`  ${diagnostic.help}`]),
  ].join("\n");
}
