/** Describes how the caller finds the key of a call, and which part of a key selects its thread. */
import type { KeyCode } from "./keyCode.ts";

export type KeyTerm =
  /** The name of a parameter, with those of some properties. */
  | { readonly path: readonly string[] }
  /** The parts of a string that a template joins. */
  | { readonly join: readonly (string | KeyTerm)[] }
  /** Any other pure expression. `source` is only for messages. */
  | { readonly code: KeyCode; readonly source: string };

/** In `` `doc/${tenant}/${name}` ``, the tenant is the segment 1 for the separator `/`. */
export interface KeySegment {
  /** One code unit. */
  readonly separator: string;
  readonly index: number;
}

export function codeOfTerm(term: KeyTerm | string): KeyCode {
  if (typeof term === "string") return ["literal", term];
  if ("code" in term) return term.code;
  if ("join" in term) return ["template", ...term.join.map(codeOfTerm)];
  const [parameter = "", ...names] = term.path;
  return names.reduce<KeyCode>((object, name) => ["get", object, ["literal", name]], ["argument", parameter]);
}

export function printTerm(term: KeyTerm): string {
  if ("code" in term) return term.source;
  if ("path" in term) return term.path.join(".");
  return `\`${term.join.map((part) => (typeof part === "string" ? part : `\${${printTerm(part)}}`)).join("")}\``;
}
