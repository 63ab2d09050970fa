/** The names for the values of keys, and the operations on them that need no source. */
import type { ts } from "ts-morph";
import { nodesOfKind, type KeyCode } from "../../../../decorators/keyCode.ts";
import { codeOfTerm, type KeyTerm } from "../../../../decorators/keyTerm.ts";
import type { Scope } from "./uses.ts";

export type SymbolicValue =
  | { readonly kind: "path"; readonly path: readonly string[]; readonly type: ts.Type; readonly parameter: ts.Node }
  | { readonly kind: "text"; readonly text: string }
  /** A template, and the beginning of one whose rest has no name. */
  | { readonly kind: "join" | "prefix"; readonly parts: readonly (string | KeyTerm)[] }
  /** `origin` is the code that makes the value. No other code may change it. */
  | { readonly kind: "computed"; readonly code: KeyCode; readonly source: string; readonly origin: ts.Node }
  /** The key of the entry that a loop over a field has reached. */
  | { readonly kind: "visited"; readonly loop: ts.Node }
  | { readonly kind: "entry" | "pair"; readonly field: string; readonly keys: PossibleValues }
  | {
      readonly kind: "made";
      readonly node: ts.ObjectLiteralExpression | ts.ArrayLiteralExpression | ts.NewExpression;
      readonly scope: Scope;
    }
  /** A property of an entry, at any depth. */
  | { readonly kind: "part"; readonly field: string }
  /** `same` is the value that is being named, as in a recursive call. */
  | { readonly kind: "null" | "undefined" | "same" | "unknown" };

/** The value is one of these. */
export type PossibleValues = readonly SymbolicValue[];

export const UNKNOWN: PossibleValues = [{ kind: "unknown" }];

/** Returns the term by which the runtime can compute a value. */
export function termOf(value: SymbolicValue): KeyTerm | undefined {
  if (value.kind === "path") return { path: value.path };
  if (value.kind === "text") return { join: [value.text] };
  if (value.kind === "computed") return { code: value.code, source: value.source };
  return value.kind === "join" ? { join: value.parts } : undefined;
}

/** Equal terms have equal names, however their source is written. */
export function nameOfTerm(term: KeyTerm): string {
  return JSON.stringify(codeOfTerm(term));
}

/** Returns the value that some names all stand for. */
export function onlyValueOf(values: PossibleValues): SymbolicValue | undefined {
  const named = values.filter(({ kind }) => kind !== "same");
  const names = new Set(
    named.map((value) => {
      if (value.kind === "visited") return value.loop;
      const term = termOf(value);
      return term === undefined ? value : nameOfTerm(term);
    }),
  );
  return names.size === 1 && named[0]?.kind !== "unknown" ? named[0] : undefined;
}

/** Tests whether two keys are certainly equal. */
export function areEqual(first: PossibleValues, second: PossibleValues): boolean {
  const only = onlyValueOf([...first, ...second]);
  const isKey = only !== undefined && (only.kind === "visited" || termOf(only) !== undefined);
  return isKey && onlyValueOf(first) !== undefined && onlyValueOf(second) !== undefined;
}

/**
 * Says who can compute a term: the caller, a thread for each `element` of one list, or a thread from one value that it has
 * `drawn`.
 */
export function sourceOfTerm(term: KeyTerm): "caller" | "element" | "drawn" | undefined {
  const code = codeOfTerm(term);
  const choices = nodesOfKind(code, "element", "drawn");
  const [first] = choices;
  if (first === undefined) return "caller";
  const isNested = nodesOfKind(first.slice(1), "element", "drawn").length > 0;
  if (isNested || new Set(choices.map((choice) => JSON.stringify(choice))).size > 1) return undefined;
  if (first[0] === "element") return "element";
  return nodesOfKind(code, "argument").length === 0 ? "drawn" : undefined;
}

export function join(pieces: readonly (string | PossibleValues)[]): PossibleValues {
  const parts: (string | KeyTerm)[] = [];
  for (const piece of pieces) {
    for (const part of typeof piece === "string" ? [piece] : partsOf(piece)) {
      const last = parts.at(-1);
      if (part === undefined) return [{ kind: "prefix", parts }];
      if (typeof part === "string" && typeof last === "string") parts[parts.length - 1] = last + part;
      else if (part !== "") parts.push(part);
    }
  }
  return parts.every((part) => typeof part === "string")
    ? [{ kind: "text", text: parts.join("") }]
    : [{ kind: "join", parts }];
}

/** Lists what a value adds to a template. Undefined stands for a part that has no term. */
function partsOf(values: PossibleValues): readonly (string | KeyTerm | undefined)[] {
  const value = values.some(({ kind }) => kind === "same") ? undefined : onlyValueOf(values);
  if (value?.kind === "text") return [value.text];
  if (value?.kind === "prefix") return [...value.parts, undefined];
  return value?.kind === "join" ? value.parts : [value && termOf(value)];
}
