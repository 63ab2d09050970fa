/** Applies the rewrite in place inside Node's module hooks, which get a module after its own loader has compiled it. */
import { readFileSync } from "node:fs";
import { isTypeScriptSource, mentionsAheadOrPure } from "./findAheadModules.ts";
import type { LoadedModule } from "./installHooks.ts";
import { overlay } from "./overlay.ts";
import { rewriteInPlace, type BuiltApplication } from "./rewriteInPlace.ts";

const warned = new Set<BuiltApplication["warnings"]>([""]);

/**
 * Returns the JavaScript to run in place of a loaded module, or undefined if that needs no change.
 *
 * @throws Error with the compiler's diagnostics.
 */
export function loadInPlace({ text: loaded, format }: LoadedModule, path: string): string | undefined {
  // tsx appends a query to the name of a CommonJS module that an ES module imports.
  const file = path.replace(/(?:\?|%3F)tsx-.*$/, "");
  const mayChange = isTypeScriptSource(file) && mentionsAheadOrPure(overlay[file] ?? loaded);
  // Under `riven verify`, two hooks may see the module.
  if (!mayChange || /\$rivenAhead\.(?:activate|attach)\(/.test(loaded)) return undefined;
  const rewrite = rewriteInPlace(readFileSync(file, "utf8"), file, { locate: (source) => source });
  if (rewrite === undefined) return undefined;
  const { application, module } = rewrite;
  if (module === undefined) {
    const error = new Error(`Riven has refused the uses of Ahead.\n\n${application.errors}`);
    // The diagnostics show the author's lines, and the frames here would only distract from them.
    error.stack = `Error: ${error.message}`;
    throw error;
  }
  if (!warned.has(application.warnings)) process.stderr.write(`${application.warnings}\n`);
  warned.add(application.warnings);
  return format.startsWith("module") ? module.javascript.module : module.javascript.commonjs;
}
