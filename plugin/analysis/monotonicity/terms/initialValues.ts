/**
 * Lists the entries and values that a class starts with. They count as writes that precede every activation, so a proof
 * must not take a field to be empty or zero.
 *
 *     private readonly rounds = new Map([["first", { votes: 1 }]]);
 *
 * Here the location `rounds[*].votes` may start as 1. If the initialiser is not known, it may start as anything.
 */
import { findStateField, type Role } from "../../../model/protocol.ts";
import type { Term } from "../../../model/term.ts";

/**
 * Lists the values that a location may start with; an opaque term stands for any number of any values.
 *
 * @param location A field, then `*` for each entry and `.name` for a property.
 */
export function initialValuesAt(role: Role, [field = "", ...path]: readonly string[]): readonly Term[] {
  const initial: Term = findStateField(role, field)?.initial ?? {
    kind: "opaque",
    id: 0,
    inputs: undefined,
    why: "an undeclared field",
    span: role.nameSpan,
  };
  return path.reduce<readonly Term[]>((values, step) => values.flatMap((value) => partsOf(value, step)), [initial]);
}

/** Whether a lookup at a location may find an inherited property, which no handler has written and no size counts. */
export function inheritsEntries(role: Role, location: readonly string[]): boolean {
  const containers = location.at(-1) === "*" ? initialValuesAt(role, location.slice(0, -1)) : [];
  return containers.some((value) => value.kind === "record" && value.spreads.length > 0);
}

function partsOf(value: Term, step: string): readonly Term[] {
  if (value.kind === "literal") return [];
  if (value.kind !== "record") return [value];
  if (step === "*") return Object.values(value.fields);
  const property = Object.entries(value.fields).find(([name]) => `.${name}` === step)?.[1];
  return [property ?? { kind: "literal", value: undefined }];
}
