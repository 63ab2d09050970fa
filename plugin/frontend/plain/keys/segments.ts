/**
 * Lets one method use several keys that begin with the same value, such as `tenant` and `` `doc/${tenant}/${name}` ``.
 *
 * Only one segment of each key then selects the thread: here the segment 0 of the first field, and the segment 1 of the
 * second. Both are the tenant up to its first `/`, whatever the arguments hold. The segment is a function of the key alone, so
 * equal keys always meet, even if `("a/b", "c")` and `("a", "b/c")` make them.
 */
import { nodesOfKind } from "../../../../decorators/keyCode.ts";
import { codeOfTerm, type KeySegment, type KeyTerm } from "../../../../decorators/keyTerm.ts";
import { cached } from "../../../model/lookUp.ts";
import { nameOfTerm, sourceOfTerm, termOf, type SymbolicValue } from "./symbolicValues.ts";

export interface UsedKey {
  readonly field: string;
  readonly value: SymbolicValue;
}

/** A key as `before`, the first computed part, and a text that follows. That is undefined at the end of the key. */
interface Template {
  readonly before: string;
  readonly lead: KeyTerm;
  readonly after: string | undefined;
}

function templateOf(value: SymbolicValue): Template | undefined {
  const parts = value.kind === "join" || value.kind === "prefix" ? value.parts : [termOf(value)];
  const before = typeof parts[0] === "string" ? parts[0] : "";
  const [lead, after] = parts.slice(before === "" ? 0 : 1);
  const isClosed = typeof after === "string" || (after === undefined && value.kind !== "prefix");
  return typeof lead === "object" && isClosed ? { before, lead, after } : undefined;
}

/** Tests whether the computed part of a key decides its segment, so that a thread can draw one that it owns. */
export function variesIn(value: SymbolicValue, segment: KeySegment | undefined): boolean {
  const [first] = value.kind === "join" ? value.parts : [];
  return (
    segment === undefined ||
    (typeof first === "string" ? first : "").split(segment.separator).length === segment.index + 1
  );
}

export interface SharedLead {
  readonly lead: KeyTerm;
  readonly separator: string;
  readonly segments: readonly (readonly [field: string, segment: KeySegment])[];
}

/** Returns the first part that all keys of a method share, with the segment in which each field has it. */
export function sharedLead(keys: readonly UsedKey[]): SharedLead | undefined {
  const templates = keys.flatMap(({ field, value }) => {
    const template = templateOf(value);
    return template === undefined ? [] : [{ field, ...template }];
  });
  const separators = new Set(
    templates.flatMap(({ before, after }) => [before.at(-1), after?.at(0)].filter((unit) => unit !== undefined)),
  );
  const [[separator], lead] = [separators, templates[0]?.lead];
  if (lead === undefined || separator === undefined || separators.size > 1) return undefined;
  if (templates.length < keys.length || templates.some((other) => nameOfTerm(other.lead) !== nameOfTerm(lead)))
    return undefined;
  // A constant would put all keys on one thread.
  const isVarying = nodesOfKind(codeOfTerm(lead), "argument", "drawn").length > 0;
  const source = sourceOfTerm(lead);
  if (!isVarying || (source !== "caller" && source !== "drawn")) return undefined;
  const segments = templates.map(
    ({ field, before }) => [field, { separator, index: before.split(separator).length - 1 }] as const,
  );
  return { lead, separator, segments };
}

/** The segments of all fields. Methods that share a field must agree on its segment. */
export class FieldSegments {
  readonly byField = new Map<string, KeySegment>();

  /** Changes nothing if a field would get two segments. */
  add(segments: SharedLead["segments"]): void {
    const all = new Map(this.byField);
    if (
      segments.some(
        ([field, segment]) =>
          !isSameSegment(
            cached(all, field, () => segment),
            segment,
          ),
      )
    )
      return;
    for (const [field, segment] of all) this.byField.set(field, segment);
  }

  /** Gives one segment to each group of fields that some code uses under one key, as far as they have none. */
  spread(groups: readonly (readonly string[])[]): void {
    for (let size = -1; size !== this.byField.size;) {
      size = this.byField.size;
      for (const fields of groups) {
        const segment = fields.map((field) => this.byField.get(field)).find((found) => found !== undefined);
        if (segment !== undefined) for (const field of fields) cached(this.byField, field, () => segment);
      }
    }
  }

  has(segments: SharedLead["segments"]): boolean {
    return segments.every(([field, segment]) => isSameSegment(this.byField.get(field), segment));
  }

  agree(first: string, second: string): boolean {
    return isSameSegment(this.byField.get(first), this.byField.get(second));
  }
}

function isSameSegment(first: KeySegment | undefined, second: KeySegment | undefined): boolean {
  return first?.separator === second?.separator && first?.index === second?.index;
}
