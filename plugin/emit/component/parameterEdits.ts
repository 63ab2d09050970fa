/** Removes or renames the parameters that become unused when a statement moves out of a method. */
import { bracketDepths, splitAtCommas } from "../text/brackets.ts";
import type { ClassMember } from "./classLayout.ts";
import type { Edit } from "../text/pieceWriter.ts";
import type { Range, SourceText } from "../text/sourceText.ts";
import type { Token } from "../text/tokens.ts";

interface Parameter extends Range {
  /** A flat pattern is an object pattern without renamings, defaults or a rest element. */
  readonly form: "name" | "flat pattern" | "pattern";
  readonly names: readonly Token[];
  /** The first modifier of a parameter property. */
  readonly modifier: Token | undefined;
}

/** The text between a method's parentheses. */
export interface ParameterList extends Range {
  readonly parameters: readonly Parameter[];
}

export function readParameterList(
  { member, start, end }: ClassMember,
  { tokens }: SourceText,
): ParameterList | undefined {
  const code = tokens.filter((token) => token.kind !== "comment" && start <= token.start && token.end <= end);
  const at = code.findIndex(({ text }, i) => text === member.name && /^[(<]$/.test(code[i + 1]?.text ?? ""));
  if (at < 0) return undefined;
  const depths = bracketDepths(code);
  const open = code.findIndex(({ text }, i) => i > at && text === "(" && depths[i] === depths[at]);
  const close = code.findIndex(({ text }, i) => i > open && text === ")" && depths[i] === depths[open]);
  const [first, last] = [code[open], code[close]];
  if (first === undefined || last === undefined) return undefined;
  const parameters = splitAtCommas(code.slice(open + 1, close)).flatMap(readParameter);
  return { start: first.end, end: last.start, parameters };
}

/**
 * Drops or renames unused parameters, so that the output compiles under `noUnusedParameters`.
 *
 * @param used The names that the rest of the method still uses.
 * @param fields The fields that the component needs. Any other parameter property becomes a plain parameter.
 * @param fixed True when the class itself calls the method, so that the number of parameters must not change.
 */
export function parameterEdits(
  { start, end, parameters }: ParameterList,
  used: ReadonlySet<string>,
  fields: ReadonlySet<string>,
  fixed: boolean,
): readonly Edit[] {
  const retained = fixed
    ? parameters.length
    : parameters.findLastIndex(({ names }) => names.some(({ text }) => used.has(text))) + 1;
  const renamed = parameters.slice(0, retained).flatMap((parameter) => dropUnused(parameter, used, fields));
  if (retained === parameters.length) return renamed;
  return [...renamed, { start: parameters[retained - 1]?.end ?? start, end, text: "" }];
}

const MODIFIERS = new Set(["public", "private", "protected", "readonly", "override"]);

function readParameter(tokens: readonly Token[]): readonly Parameter[] {
  const [first] = tokens;
  const last = tokens.at(-1);
  if (first === undefined || last === undefined) return [];
  const range = { start: first.start, end: last.end, modifier: MODIFIERS.has(first.text) ? first : undefined };
  if (first.text !== "{" && first.text !== "[") {
    const name = tokens.find(({ kind, text }) => kind === "name" && !MODIFIERS.has(text)) ?? first;
    return [{ ...range, form: "name", names: [name] }];
  }
  const depths = bracketDepths(tokens);
  const close = tokens.findIndex(({ kind }, i) => i > 0 && kind === "punctuation" && depths[i] === 0);
  const inside = tokens.slice(1, close);
  const isFlat = first.text === "{" && inside.every(({ kind, text }) => kind === "name" || text === ",");
  return [{ ...range, form: isFlat ? "flat pattern" : "pattern", names: inside.filter(({ kind }) => kind === "name") }];
}

/** Prefixes an unused name with an underscore, or removes the unused elements of a flat pattern. */
function dropUnused(
  { form, names, modifier }: Parameter,
  used: ReadonlySet<string>,
  fields: ReadonlySet<string>,
): readonly Edit[] {
  const [first] = names;
  const last = names.at(-1);
  if (first === undefined || last === undefined) return [];
  switch (form) {
    case "name": {
      const isField = modifier !== undefined && fields.has(first.text);
      const underscore = isField || used.has(first.text) || first.text.startsWith("_") ? "" : "_";
      const start = isField ? first.start : (modifier?.start ?? first.start);
      return start === first.start && underscore === "" ? [] : [{ start, end: first.start, text: underscore }];
    }
    case "flat pattern": {
      const retained = names.filter(({ text }) => used.has(text)).map(({ text }) => text);
      if (retained.length === names.length) return [];
      return [{ start: first.start, end: last.end, text: retained.join(", ") }];
    }
    case "pattern":
      return [];
  }
}
