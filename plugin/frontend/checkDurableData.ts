/**
 * Requires frozen durable data in a role with opaque code (RVN195).
 *
 * The log learns of a write through a view, or by comparing an object that the activation has received from the state.
 * Opaque code can keep an object and hand it back later, past both. If all data is frozen, only the fields and their
 * collections can change, and no code has those without a view. Which objects the code receives does not matter.
 */
import { catalog } from "../diagnostics/catalog.ts";
import { reachOf } from "../diagnostics/causes.ts";
import { createDiagnostic } from "../diagnostics/createDiagnostic.ts";
import { isError, type Diagnostic } from "../diagnostics/diagnostic.ts";
import { memberOfField, type Field, type Protocol, type Role } from "../model/protocol.ts";
import type { OpenProject } from "./project/project.ts";
import { analysedRoles } from "./syntax/riven/roleDeclarations.ts";
import { findMutablePart, type MutablePart } from "./types/frozenData.ts";
import { memberSymbol } from "./types/ownClasses.ts";
import { opaqueCausesIn } from "./warnOfOpaqueRoles.ts";

export function checkDurableData(
  open: OpenProject,
  { roles }: Protocol,
  violations: readonly Diagnostic[],
  refusals: readonly Diagnostic[],
): readonly Diagnostic[] {
  // The role may be opaque only because of that error.
  if (violations.some((violation) => isError(violation) && reachOf(violation) !== "itself")) return [];
  // Such a refusal asks the author to make the code known, after which any type is allowed.
  if (refusals.some((refusal) => isError(refusal) && catalog[refusal.code].reportsOpacity === true)) return [];
  return roles.flatMap((role) => {
    const [opaque] = opaqueCausesIn(role);
    if (opaque === undefined) return [];
    return [...mutableDurableFields(open, role)].map(([{ name, nameSpan }, { problem, isNestedCollection }]) => {
      const declare =
        isNestedCollection === true
          ? "use one Map with a combined key, whose entries are `readonly` throughout"
          : "store only primitives, and records and arrays that are `readonly` throughout";
      return createDiagnostic("RVN195", `opaque code could change the data of \`${name}\` unseen`, nameSpan, {
        label: problem,
        related: [{ message: "the compiler cannot analyse this code", span: opaque.span }],
        scenario: ["a package may keep a durable object. A restart would lose a later write to that object."],
        help: `make the code known with \`pure\`, \`sink\` or a port. Or ${declare}, and replace an entry to change it.`,
      });
    });
  });
}

/** Finds the durable fields of a role whose types do not permit freezing. */
export function mutableDurableFields(open: OpenProject, role: Role): ReadonlyMap<Field, MutablePart> {
  const mutable = new Map<Field, MutablePart>();
  const owner = analysedRoles(open).find(({ name }) => name === role.name)?.node.compilerNode;
  for (const field of durableMembers(role)) {
    const symbol = owner && memberSymbol(owner, field.name, open.checker);
    const part = symbol === undefined ? { problem: "its type is unknown" } : findMutablePart(symbol, open.checker);
    if (part !== undefined) mutable.set(field, part);
  }
  return mutable;
}

/** Lists the `@Durable()` fields, without the properties of their helper objects. */
export function durableMembers({ fields }: Role): readonly Field[] {
  return fields.filter(({ durable, name }) => durable && memberOfField(name) === name);
}
