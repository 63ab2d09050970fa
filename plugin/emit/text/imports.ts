/** Prints the import block of a generated file. */
import { LINE_WIDTH } from "./emittedFile.ts";

export interface ImportedName {
  readonly specifier: string;
  /** The exported name, `default`, or `*` for the namespace. */
  readonly name: string;
  readonly local: string;
  readonly typeOnly: boolean;
  /** The clause that follows the specifier, such as ` with { type: "json" }`. */
  readonly attributes?: string;
}

/** Prints sorted import statements, one per module, with packages first. */
export function printImports(names: readonly ImportedName[]): string {
  const bySpecifier = Map.groupBy(mergeSame(names), (name) => name.specifier);
  return [...bySpecifier.entries()]
    .sort(([a], [b]) => compareBy([distance(a), a], [distance(b), b]))
    .flatMap(([specifier, group]) => printModule(specifier, group))
    .join("");
}

/** Merges duplicate imports. The result is a value import if any duplicate is. */
function mergeSame(names: readonly ImportedName[]): readonly ImportedName[] {
  const groups = Map.groupBy(names, ({ specifier, name, local }) => JSON.stringify([specifier, name, local]));
  return [...groups.values()].flatMap((group) =>
    group.slice(0, 1).map((name) => ({ ...name, typeOnly: group.every(({ typeOnly }) => typeOnly) })),
  );
}

function printModule(specifier: string, names: readonly ImportedName[]): readonly string[] {
  // An import of types alone may have no attributes.
  const { attributes = "" } = names.find(({ typeOnly }) => !typeOnly) ?? {};
  const from = (group: readonly ImportedName[]): string =>
    `from ${JSON.stringify(specifier)}${group.every(({ typeOnly }) => typeOnly) ? "" : attributes};\n`;
  const namespaces = names.filter(({ name }) => name === "*");
  const others = names.filter(({ name }) => name !== "*");
  return [
    ...namespaces.map(
      (imported) => `import ${imported.typeOnly ? "type " : ""}* as ${imported.local} ${from([imported])}`,
    ),
    ...(others.length === 0 ? [] : [printNamed(others, from(others))]),
  ];
}

function printNamed(names: readonly ImportedName[], from: string): string {
  const allTypes = names.every(({ typeOnly }) => typeOnly);
  // `import type A, { B }` is not allowed, and `import A, { type B }` would import a type A as a value.
  const main = names.find(({ name, typeOnly }) => name === "default" && (!typeOnly || names.length === 1));
  const items = names
    .filter((name) => name !== main)
    .sort((a, b) => compareBy([a.local.toLowerCase(), a.local], [b.local.toLowerCase(), b.local]))
    .map(({ name, local, typeOnly }) => {
      const exported = /^[\p{ID_Start}$_][\p{ID_Continue}$]*$/u.test(name) ? name : JSON.stringify(name);
      const renamed = name === local ? name : `${exported} as ${local}`;
      return typeOnly && !allTypes ? `type ${renamed}` : renamed;
    });
  const start = `import ${allTypes ? "type " : ""}${main?.local ?? ""}`;
  if (items.length === 0) return `${start} ${from}`;
  const before = main === undefined ? start : `${start}, `;
  const line = `${before}{ ${items.join(", ")} } ${from}`;
  return line.length <= LINE_WIDTH + 1 ? line : `${before}{\n${items.map((item) => `  ${item},\n`).join("")}} ${from}`;
}

/** Ranks packages first, then parent folders, then siblings. */
function distance(specifier: string): string {
  if (specifier.startsWith("./")) return "2";
  return specifier.startsWith("../") ? "1" : "0";
}

/** Compares lexicographically by code unit, so that the order does not depend on the locale. */
function compareBy(a: readonly string[], b: readonly string[]): number {
  for (const [i, item] of a.entries()) {
    const other = b[i] ?? "";
    if (item !== other) return item < other ? -1 : 1;
  }
  return 0;
}
