/**
 * The notation of the grammar. A production is TypeScript text with these marks:
 *
 * | mark | meaning |
 * |---|---|
 * | `@n` | a hole for an expression of the sort `n`; `@S` is a hole for statements |
 * | `@n<x:s,y=n>` | a hole in which the constant `$x` and the assignable variable `$y` are visible |
 * | `@S<loop>` | a hole with a flag; see {@link FLAGS} |
 * | `@=n` | an assignable variable; `@=loop` and the like print nothing, and require the flag |
 * | `$x` | a name that is unique in the program |
 * | `@@member`, `@@module` | the rest of the text is a member of the role, or a statement of the module |
 *
 * A loop body that may not terminate begins with an empty comment, where V8 counts iterations.
 */

/** The TypeScript type of each sort of expression. */
export const TYPES = {
  /** A string that is usually the message's key, which makes many programs partitionable. */
  k: "string",
  s: "string",
  n: "number",
  /** A small integer. */
  i: "number",
  b: "boolean",
  g: "bigint",
  u: "unknown",
  e: "Entry",
  f: "(x: number) => number",
  c: "Meter",
  /** An instance that is usually a helper object of the role. */
  h: "Shelf",
  /** An error whose class may differ from that of its `new` expression. */
  x: "Failure",
  /** A value without a declared type, which is usually an array or a typed array. */
  z: "any",
  y: "Uint8Array",
  N: "number[]",
  L: "string[]",
  E: "Entry[]",
  M: "Map<string, number>",
  T: "Set<string>",
  R: "Record<string, number>",
  // These sorts are containers in the role's state. Their productions access them by key.
  sM: "Map<string, number>",
  sT: "Set<string>",
  sR: "Record<string, number>",
  sE: "Map<string, Entry>",
  sN: "Map<string, number[]>",
  sD: "Map<string, Map<string, number>>",
  sG: "GrowSet<string>",
  sV: "Tally<string>",
  sO: "Once",
  sH: "GrowMap<string, MaxReg<number>>",
  sC: "GrowMap<string, Counter>",
} as const;

export type Sort = keyof typeof TYPES | "S";

export const COLLECTIONS: readonly string[] = ["sM", "sT", "sR", "sE", "sN", "sD"];
export const LATTICES: readonly string[] = ["sG", "sV", "sO", "sH", "sC"];

/**
 * `loop` allows `break` and `continue`. `void` and `number` begin a function with that result. `member` begins a method,
 * which sees no local variable, and `module` begins a function that does not see the role either.
 */
export const FLAGS: readonly string[] = ["loop", "void", "number", "member", "module"];

/** The productions of one sort, by how they are chosen. The first leaf has no holes. */
export interface Alternatives {
  /** End the recursion. */
  readonly leaf: readonly string[];
  readonly common?: readonly string[];
  readonly rare?: readonly string[];
  /** Use state that has no key, or all of a container. Many programs have none of them. */
  readonly whole?: readonly string[];
}

export interface Hole {
  /** A sort, or for a variable also `label` or a flag. */
  readonly sort: string;
  readonly isVariable: boolean;
  readonly binds: readonly { readonly name: string; readonly sort: string; readonly isAssignable: boolean }[];
  readonly flags: readonly string[];
  /** Any expression fits without parentheses. */
  readonly isDelimited: boolean;
}

export interface Production {
  readonly template: string;
  /** The text around the holes. */
  readonly texts: readonly string[];
  readonly holes: readonly Hole[];
  /** The production uses the role, the message or its sender. */
  readonly needsRole: boolean;
  /** The sorts of the containers that it accesses. */
  readonly containers: readonly string[];
  /** The expression never needs parentheses. */
  readonly isTight: boolean;
}

export function parseProduction(template: string): Production {
  const [first = "", ...parts] = template.split(/(?<!@)@(=?[A-Za-z]+(?:<[\w:=,]+>)?)/);
  const texts = [first, ...parts.filter((_, i) => i % 2 === 1)];
  const holes = parts
    .filter((_, i) => i % 2 === 0)
    .map((mark, i): Hole => {
      const [sort = "", ...items] = mark.replace(/^=/, "").split(/[<,>]/);
      return {
        sort,
        isVariable: mark.startsWith("="),
        binds: items.flatMap((item) => {
          const [name = "", bound] = item.split(/[:=]/);
          return bound === undefined ? [] : [{ name, sort: bound, isAssignable: item.includes("=") }];
        }),
        flags: items.filter((item) => FLAGS.includes(item)),
        isDelimited: /([([]|, | = |\$\{)$/.test(texts[i] ?? "") && /^[)\],;}]/.test(texts[i + 1] ?? ""),
      };
    });
  const [own = ""] = texts.join("x").split(" @@");
  const containers = holes.map(({ sort }) => sort).filter((sort) => [...COLLECTIONS, ...LATTICES].includes(sort));
  return {
    template,
    containers,
    texts,
    holes,
    needsRole: containers.length > 0 || /\bthis\b|(?<!\w\.?)(m|from)\b/.test(own.replace(/function \(this:.*?\}/g, "")),
    isTight: /^[\w$"`[(]/.test(own) && !/^\d/.test(own) && !/ |\+\+|--|\?\.|>$/.test(withoutBrackets(own)),
  };
}

function withoutBrackets(text: string): string {
  const shorter = text.replace(/\([^()]*\)|\[[^[\]]*\]|`[^`]*`/g, "_");
  return shorter === text ? text : withoutBrackets(shorter);
}

/** Returns a production for each word of `names`. */
export function each(names: string, write: (name: string) => string): readonly string[] {
  return names.split(/\s+/).map(write);
}
