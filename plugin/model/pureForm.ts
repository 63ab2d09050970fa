/**
 * The syntax encoded in a pure term's name. Lowering assigns the names; analyses and printers parse them here.
 *
 * | name | arguments | written |
 * |---|---|---|
 * | `` `${}/${}` `` | the values in the holes | the template; in its literal text, `\`, `` ` ``, `$`, `{` and control characters are escaped |
 * | `+`, `%`, `>>>`, `===` … | two | `a + b` |
 * | `!`, `-`, `+`, `~`, `typeof` | one | `-a` |
 * | `?:` | condition, then, else | `a ? b : c` |
 * | `[]` | object, index | `a[b]` |
 * | `array` | elements (see comprehension.ts) | `[a, b]` |
 * | `/\s+/g` | none | the regular expression |
 * | `.slice` … (a built-in method) | receiver, arguments | `a.slice(b)` |
 * | `.length`, `.0` … (any other property) | object | `a.length`, `a[0]` |
 * | `String`, `Math.floor` … (a built-in function) | arguments | `Math.floor(a)` |
 * | `folder/file.ts#hash` (a function of that module) | arguments | `hash(a)` |
 * | `folder/file.ts#LIMIT` (a constant of that module) | none | `LIMIT` |
 * | `folder/file.ts#(hash)` (not exported, or in a namespace) | as above | cannot be written elsewhere |
 *
 * A module's declarations are qualified by its path, because two modules may use the same name.
 */
export type PureForm =
  /**
   * `texts` are the literal strings around the holes, with their escapes. There is one more text than there are
   * arguments.
   */
  | { readonly kind: "template"; readonly texts: readonly string[] }
  | { readonly kind: "binary"; readonly operator: string }
  | { readonly kind: "prefix"; readonly operator: string }
  | { readonly kind: "conditional" }
  | { readonly kind: "element" }
  | { readonly kind: "tuple" }
  | { readonly kind: "pattern" }
  | { readonly kind: "method"; readonly name: string }
  | { readonly kind: "property"; readonly name: string }
  | { readonly kind: "language"; readonly name: string }
  | { readonly kind: "module"; readonly file: string; readonly name: string; readonly exported: boolean };

/**
 * Parses the name of a pure term with `args` arguments. Returns undefined for synthetic names, which have no source
 * syntax.
 */
export function pureForm(name: string, args: number): PureForm | undefined {
  const { file, exported, unexported } = MODULE_NAME.exec(name)?.groups ?? {};
  const declared = exported ?? unexported;
  if (file !== undefined && declared !== undefined) {
    return { kind: "module", file, name: declared, exported: exported !== undefined };
  }
  if (name.startsWith("`")) {
    const texts = name.slice(1, -1).split("${}");
    return texts.length === args + 1 ? { kind: "template", texts } : undefined;
  }
  if (args === 0 && name.startsWith("/")) return { kind: "pattern" };
  if (name === "array") return { kind: "tuple" };
  if (name === "[]") return args === 2 ? { kind: "element" } : undefined;
  if (name === "?:") return args === 3 ? { kind: "conditional" } : undefined;
  if (args === 1 && PREFIXES.has(name)) return { kind: "prefix", operator: name };
  if (args === 2 && BINARY.has(name)) return { kind: "binary", operator: name };
  // The comparison of a sorted list is no argument that could be written.
  if (name.startsWith(".") && name !== ".toSorted") {
    const own = name.slice(1);
    if (args >= 1 && METHODS.has(own)) return { kind: "method", name: own };
    return args === 1 && /^[\p{ID_Continue}$]+$/u.test(own) ? { kind: "property", name: own } : undefined;
  }
  return args >= 1 && (FUNCTIONS.has(name) || name.startsWith("Math.")) ? { kind: "language", name } : undefined;
}

/** Returns the term name of a module's declaration. `exported` is true if the module exports it under that name. */
export function moduleName(file: string, name: string, exported: boolean): string {
  return `${file}#${exported ? name : `(${name})`}`;
}

/** Removes the module from a term name. */
export function shortName(name: string): string {
  const { exported, unexported } = MODULE_NAME.exec(name)?.groups ?? {};
  return exported ?? unexported ?? name;
}

/**
 * Escapes text for use in a template literal. The result is one well-formed line, which no indentation or encoding
 * changes.
 */
export function escapeTemplate(text: string): string {
  return JSON.stringify(text)
    .slice(1, -1)
    .replace(/\\.|[`${]/g, (one) => (one === '\\"' ? '"' : one.padStart(2, "\\")));
}

/** Inverts {@link escapeTemplate}. */
export function unescapeTemplate(text: string): string {
  return JSON.parse(
    `"${text.replace(/\\([`${])|\\.|"/g, (one, own?: string) => own ?? one.padStart(2, "\\"))}"`,
  ) as string;
}

const MODULE_NAME =
  /^(?<file>[^`#]*\.[cm]?[jt]sx?)#(?:(?<exported>[\p{ID_Continue}$]+)|\((?<unexported>[\p{ID_Continue}$.]+)\))$/u;

const PREFIXES: ReadonlySet<string> = new Set(["!", "-", "+", "~", "typeof"]);

/** Binary operators by increasing precedence. */
export const PRECEDENCE: readonly (readonly string[])[] = [
  ["??"],
  ["||"],
  ["&&"],
  ["|"],
  ["^"],
  ["&"],
  ["===", "!==", "==", "!="],
  ["<", ">", "<=", ">="],
  ["<<", ">>", ">>>"],
  ["+", "-"],
  ["*", "/", "%"],
  ["**"],
];
const BINARY: ReadonlySet<string> = new Set(PRECEDENCE.flat());

/** Methods of strings, numbers, bigints, arrays and the like that compute a value from plain arguments. */
const METHODS: ReadonlySet<string> = new Set([
  "at",
  "charAt",
  "charCodeAt",
  "codePointAt",
  "concat",
  "endsWith",
  "includes",
  "indexOf",
  "join",
  "lastIndexOf",
  "normalize",
  "padEnd",
  "padStart",
  "repeat",
  "replace",
  "replaceAll",
  "slice",
  "split",
  "startsWith",
  "substring",
  "toExponential",
  "toFixed",
  "toLowerCase",
  "toPrecision",
  "toReversed",
  "toString",
  "toUpperCase",
  "trim",
  "trimEnd",
  "trimStart",
]);

/** Built-in functions that compute a value from plain arguments. All functions of `Math` qualify too. */
const FUNCTIONS: ReadonlySet<string> = new Set([
  "BigInt",
  "BigInt.asIntN",
  "BigInt.asUintN",
  "Boolean",
  "JSON.stringify",
  "Number",
  "Number.isInteger",
  "Number.isSafeInteger",
  "Number.parseFloat",
  "Number.parseInt",
  "String",
  "String.fromCharCode",
  "String.fromCodePoint",
  "decodeURIComponent",
  "encodeURIComponent",
  "parseFloat",
  "parseInt",
]);

/** The global names that a printed term may use. */
export const GLOBALS: readonly string[] = [
  "Math",
  "Infinity",
  "NaN",
  ...[...FUNCTIONS].map((name) => name.replace(/\..*/, "")),
];
