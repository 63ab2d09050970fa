/** Compiles the program that worker threads run: the modules of the roles, their rewrite, and the runtime's entry. */
import { readFileSync } from "node:fs";
import { dirname, extname, join, relative, resolve } from "node:path";
import { fileURLToPath } from "node:url";
import { gzipSync } from "node:zlib";
import { isRivenFile, withInlineMap } from "../../plugin/loader/bindModule.ts";
import { isTypeScriptSource } from "../../plugin/loader/findAheadModules.ts";
import type { RewrittenModule } from "../../plugin/loader/rewriteInPlace.ts";
import { temporaryDirectory } from "../../runtime/threads/index.ts";
import { bundleModules, isEsModule, type BundleOptions } from "./bundleModules.ts";
import { rewritePredictors } from "./rewritePredictors.ts";

const RUN_WORKER = fileURLToPath(
  new URL(`../../runtime/threads/runWorker${extname(import.meta.url)}`, import.meta.url),
);

export interface WorkerModules {
  /** The absolute paths of the modules that export the roles. */
  readonly roles: readonly string[];
  /** The absolute path of `rewritten/index.ts` or of its compiled form, unless the system runs as written. */
  readonly rewritten: string | undefined;
  /** For compiled modules: the folder of the TypeScript sources from which those beside the roles were compiled. */
  readonly sources?: string | undefined;
}

/** Writes the program, and returns its inputs as {@link bundleModules} does. */
export async function bundleWorker(
  { roles, rewritten, sources }: WorkerModules,
  options: Pick<BundleOptions, "outfile" | "standaloneRoot" | "external" | "conditions" | "onImport">,
): Promise<readonly string[]> {
  const names = roles.map((_, index) => `module${String(index)}`);
  const entry = [
    `import { runWorker } from ${JSON.stringify(RUN_WORKER)};`,
    ...roles.map((path, index) => `import * as ${String(names[index])} from ${JSON.stringify(path)};`),
    rewritten === undefined ? "const rewritten = undefined;" : `import rewritten from ${JSON.stringify(rewritten)};`,
    `await runWorker([${names.join(", ")}], rewritten);`,
  ].join("\n");
  const schema = rewritten && join(dirname(rewritten), `schema${extname(rewritten)}`);
  const bundle = (replaced: ReadonlyMap<string, string>): Promise<readonly string[]> => {
    // The main thread checks the sources. Formatting this stack would make each worker parse its whole source map.
    const change = (path: string, text: string): string =>
      path === schema ? text.replace("stack: new Error().stack", "stack: undefined") : (replaced.get(path) ?? text);
    const rewrite = (path: string, text: string): Promise<string> => Promise.resolve(change(path, text));
    return bundleModules({ ...options, entry, rewrite, tsconfig: undefined, withRiven: true });
  };
  const folder = dirname(roles[0] ?? "");
  const external = options.standaloneRoot === undefined ? undefined : (options.external ?? []);
  const predictors = rewritePredictors(sources ?? folder, { external });
  if (sources === undefined) return bundle(new Map([...predictors].map(([path, { code }]) => [path, code])));
  const replaced = asCompiled(predictors, sources, folder);
  if (replaced.size === 0) return bundle(replaced);
  // The project's compiler may have changed the paths of imports. Those of the source then lead to other sources, or nowhere.
  const inputs = await bundle(replaced).catch((): readonly string[] => []);
  const isSameProgram = [...replaced.keys()].every((path) => inputs.includes(path)) && !inputs.some(isAuthorsSource);
  return isSameProgram ? inputs : bundle(new Map());
}

/** Returns the JavaScript of rewritten sources, by the paths that their compiled files would have. */
function asCompiled(
  modules: ReadonlyMap<string, RewrittenModule>,
  sourceFolder: string,
  compiledFolder: string,
): ReadonlyMap<string, string> {
  return new Map(
    [...modules].map(([source, { javascript }]) => {
      const path = resolve(compiledFolder, relative(sourceFolder, source)).replace(/ts$/, "js");
      return [path, isEsModule(path) ? javascript.module : javascript.commonjs];
    }),
  );
}

function isAuthorsSource(path: string): boolean {
  return isTypeScriptSource(path) && !isRivenFile(path);
}

/**
 * Returns a program that needs no other file, in the form that `attachBuild` takes.
 *
 * @param root The folder to which the paths in its stack traces are relative.
 * @param external The packages that it loads from `node_modules` instead.
 */
export async function packWorker(modules: WorkerModules, root: string, external: readonly string[]): Promise<string> {
  const directory = temporaryDirectory("riven-worker-");
  try {
    const outfile = join(directory.path, "worker.mjs");
    await bundleWorker(modules, { outfile, standaloneRoot: root, external });
    const map = JSON.parse(readFileSync(`${outfile}.map`, "utf8")) as { readonly sources: readonly string[] };
    const sources = map.sources.map((source) => `bundle:${relative(root, resolve(dirname(outfile), source))}`);
    const text = withInlineMap({ code: readFileSync(outfile, "utf8"), map: JSON.stringify({ ...map, sources }) });
    return gzipSync(text).toString("base64");
  } finally {
    directory.release();
  }
}
