import { topLevelClasses } from "../../plugin/internal.ts";

/**
 * Makes the classes of a module restore their names. A bundler renames a class `Item` to `item_Item` or `Item2` if another module
 * has that name too, but logs and schemas identify a class by its name. The code is only appended, so a source map stays valid.
 *
 * @returns undefined for a module without such classes.
 */
export function keepClassNames(code: string, file: string): { code: string; map: null } | undefined {
  const lines = (/\bclass\b/.test(code) ? topLevelClasses(code, file) : []).map(restoreName);
  return lines.length === 0 ? undefined : { code: `${code}\n${lines.join("")}`, map: null };
}

/**
 * The variable may hold any value by now, and the module may hide any global. A name that the module has given to its class
 * stays, unless it has the form of a bundler's: `item_Item`, `_Item`, `Item2` or `Item$1`.
 */
function restoreName(name: string): string {
  const isNamed = `typeof ${name} === "function" && typeof ${name}.name === "string" && ${name}.name !== "${name}"`;
  const isRenamed = `/(?:^|_)${name.replaceAll("$", "\\$")}[$_]?\\d*$/.test(${name}.name)`;
  return `if (${isNamed} && ${isRenamed}) globalThis.Reflect.defineProperty(${name}, "name", { value: "${name}" });\n`;
}
