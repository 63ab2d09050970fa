/** Warns of code that runs but rules out decoupling and partitioning, so that an author learns of it before writing a plan. */
import { catalog } from "../diagnostics/catalog.ts";
import { followsFrom, reachOf } from "../diagnostics/causes.ts";
import { createDiagnostic } from "../diagnostics/createDiagnostic.ts";
import type { Diagnostic } from "../diagnostics/diagnostic.ts";
import { explainOpaque, rootCauses } from "../diagnostics/explainOpaque.ts";
import { hasKind, isSameReason } from "../model/reason.ts";
import type { Protocol, Role } from "../model/protocol.ts";
import type { OpaqueConstruct } from "../model/effect.ts";
import { overlap } from "../model/span.ts";

/**
 * Gives one warning for each cause, at its first place, unless a violation of the language or a refusal reports it.
 *
 * @param mayBeOpaque The roles whose plans only compute ahead or move stages.
 */
export function warnOfOpaqueRoles(
  { roles }: Protocol,
  violations: readonly Diagnostic[],
  refusals: readonly Diagnostic[],
  mayBeOpaque: readonly string[],
): readonly Diagnostic[] {
  const reaches = violations.flatMap((violation) => reachOf(violation) ?? []);
  // A field that holds a package's object makes the code opaque that creates or uses it, wherever that is.
  if (violations.some(({ code }) => code === "RVN122")) return [];
  // A skipped role may change whatever it shares with the others, which makes those opaque too.
  if (reaches.includes("everything") || roles.some(({ isSkipped }) => isSkipped)) return [];
  const mayBeConsequence = reaches.some((reach) => reach !== "itself");
  const errors = [...violations, ...refusals.filter((refusal) => !followsFrom(violations, refusal))]
    .filter((diagnostic) => reachOf(diagnostic) !== undefined)
    .map(({ span }) => span);
  const found = roles
    .filter(({ name, external }) => !external && !mayBeOpaque.includes(name))
    .flatMap((role) => opaqueCausesIn(role).map((construct) => ({ role: role.name, ...construct })))
    // A member that the library lacks is a cause of its own.
    .filter(({ why }) => !mayBeConsequence || hasKind(why, "unknown-member"));
  const reported = found.filter(({ span, cause = span }) =>
    errors.some((error) => overlap(error, span) || overlap(error, cause)),
  );
  return found.flatMap((opaque) => {
    const { role, why, span } = opaque;
    if (reported.some((earlier) => isSameReason(earlier.why, why) || overlap(earlier.span, span))) return [];
    reported.push(opaque);
    const { construct, fix, path } = explainOpaque(opaque, catalog.RVN185.label);
    const scenario = [
      `the compiler cannot analyse ${construct}.`,
      `\`${role}\` runs as written, but no rewrite can involve this code.`,
    ];
    const details = { path, scenario, help: `${fix}.` };
    return [createDiagnostic("RVN185", `\`${role}\` contains opaque code`, span, details)];
  });
}

export function opaqueCausesIn({ opaque, handlers, nameSpan }: Role): readonly OpaqueConstruct[] {
  // Without an analysed constructor, every handler points at the class, or at a value that the constructor has made
  // unknown.
  const inHandlers = handlers
    .flatMap(({ body }) => body?.opaque ?? [])
    .filter(({ span, cause }) => opaque.length === 0 || (cause === undefined && !overlap(span, nameSpan)));
  return rootCauses([...opaque, ...inHandlers]);
}
