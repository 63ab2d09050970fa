/** Describes the legal and the refused rewrites of each role as plain JSON, independently of any plan. */
import type { RoleRewrites } from "../planner/inferRewrites.ts";
import type { Diagnostic } from "../diagnostics/diagnostic.ts";
import { printPlace } from "../model/span.ts";

export type RefusalSummary = {
  readonly code: string;
  readonly message: string;
  readonly place: string;
  readonly scenario: readonly string[];
  readonly help: string | null;
};

/** Abridges each list of `refusals`, and writes a missing proof as null. */
export function describeRewrites(exploration: readonly RoleRewrites[], name: (file: string) => string): unknown {
  const abridge = (key: string, value: unknown): unknown =>
    key === "refusals" ? refusalsOf(value as readonly Diagnostic[], name) : (value ?? null);
  return JSON.parse(JSON.stringify(exploration, abridge));
}

/** Converts diagnostics to JSON. `name` maps a file path to the name that users see. */
export function refusalsOf(
  diagnostics: readonly Diagnostic[],
  name: (file: string) => string,
): readonly RefusalSummary[] {
  return diagnostics.map(({ code, message, span, scenario, help }) => ({
    code,
    message,
    place: printPlace({ ...span, file: name(span.file) }),
    scenario,
    help: help ?? null,
  }));
}
