/**
 * What bundlers and test runners change in the modules of a protocol: `run.ts` exports its system together with its rewrite,
 * and generated files lead back to the lines that they were made from.
 */
import { existsSync, readFileSync } from "node:fs";
import { basename, dirname } from "node:path";
import MagicString from "magic-string";
import { findModule, isGenerated, isNamed, OUTPUT_FOLDER, outputIndex, PLAN_FILE } from "../../plugin/internal.ts";

/** Options of `riven/unplugin` and `riven/jest`. */
export interface RivenOptions {
  /** `false`: systems run as written, and nothing is built. Left out: they run rewritten. */
  readonly rewrite?: boolean;
}

export interface AdaptedModule {
  readonly code: string;
  /** A source map, as JSON. */
  readonly map: string;
}

/** Whether a module is the `run.ts` of a protocol with a plan. */
export function describesSystem(file: string): boolean {
  return isNamed(basename(file), "run.ts") && findModule(dirname(file), PLAN_FILE) !== undefined;
}

/** @throws Error when the default export of the module is not where it can be seen. */
export function adaptSystem(text: string, file: string, { rewrite = true }: RivenOptions): AdaptedModule {
  const code = withoutOwnLoad(new MagicString(text));
  if (rewrite) {
    const [found, another] = text.matchAll(/^export default /gm);
    if (found === undefined || another !== undefined) {
      throw new Error(`${file} needs one line that begins with "export default", followed by the system.`);
    }
    code.update(found.index, found.index + found[0].length, "const systemAsWritten = ");
    code.append(
      `\nimport rewrittenSystem from "./${OUTPUT_FOLDER}/${basename(outputIndex(dirname(file)))}";\n` +
        "export default { ...systemAsWritten, rewritten: rewrittenSystem };\n",
    );
  }
  return withMap(code, file);
}

/** All modules of a bundle have one address, that of the program: this one would take itself for it, and run its load. */
export function withoutOwnLoad(code: MagicString): MagicString {
  return code.replace(/(?<=\brunWhenExecuted\(\s*)import\.meta\.url/g, '""');
}

export function withMap(code: MagicString, file: string): AdaptedModule {
  const map = code.generateMap({ source: basename(file), includeContent: true, hires: "boundary" });
  return { code: code.toString(), map: map.toString() };
}

/** A file that `riven build` wrote, with its source map; undefined for all others, and for those that have none. */
export function adaptGenerated(text: string, file: string): AdaptedModule | undefined {
  if (!isGenerated(text) || !existsSync(`${file}.map`)) return undefined;
  return { code: text.replace(/^\/\/# sourceMappingURL=.*$/m, ""), map: readFileSync(`${file}.map`, "utf8") };
}
