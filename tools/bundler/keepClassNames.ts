import { topLevelClasses } from "../../plugin/internal.ts";

/**
 * Makes the classes of a module restore their names. A bundler renames a class `Item` to `item_Item` or `Item2` if another module
 * has that name too, but logs and schemas identify a class by its name. The code is only appended, so a source map stays valid.
 *
 * @returns undefined for a module without such classes.
 */
export function keepClassNames(code: string, file: string): { code: string; map: null } | undefined {
  const lines = (/\bclass\b/.test(code) ? topLevelClasses(code, file) : []).map((name) => {
    const text = JSON.stringify(name);
    return `if (${name}.name !== ${text} && ${name}.name.includes(${text})) Reflect.defineProperty(${name}, "name", { value: ${text} });\n`;
  });
  return lines.length === 0 ? undefined : { code: `${code}\n${lines.join("")}`, map: null };
}
