/** Compiles the program that worker threads run: the modules of the roles, their rewrite, and the runtime's entry. */
import { readFileSync } from "node:fs";
import { dirname, extname, join, relative, resolve } from "node:path";
import { fileURLToPath } from "node:url";
import { gzipSync } from "node:zlib";
import { withInlineMap } from "../../plugin/loader/bindModule.ts";
import { temporaryDirectory } from "../../runtime/threads/index.ts";
import { bundleModules, type BundleOptions } from "./bundleModules.ts";

const RUN_WORKER = fileURLToPath(
  new URL(`../../runtime/threads/runWorker${extname(import.meta.url)}`, import.meta.url),
);

export interface WorkerModules {
  /** The absolute paths of the modules that export the roles. */
  readonly roles: readonly string[];
  /** The absolute path of `rewritten/index.ts` or of its compiled form, unless the system runs as written. */
  readonly rewritten: string | undefined;
}

/** Writes the program, and returns its inputs as {@link bundleModules} does. */
export function bundleWorker(
  { roles, rewritten }: WorkerModules,
  options: Pick<BundleOptions, "outfile" | "standaloneRoot" | "external" | "conditions" | "onImport">,
): Promise<readonly string[]> {
  const names = roles.map((_, index) => `module${String(index)}`);
  const entry = [
    `import { runWorker } from ${JSON.stringify(RUN_WORKER)};`,
    ...roles.map((path, index) => `import * as ${String(names[index])} from ${JSON.stringify(path)};`),
    rewritten === undefined ? "const rewritten = undefined;" : `import rewritten from ${JSON.stringify(rewritten)};`,
    `await runWorker([${names.join(", ")}], rewritten);`,
  ].join("\n");
  // The main thread checks the sources. Formatting this stack would make each worker parse its whole source map.
  const rewrite = (path: string, text: string): Promise<string> =>
    Promise.resolve(path === rewritten ? text.replace("stack: new Error().stack", "stack: undefined") : text);
  return bundleModules({ ...options, entry, rewrite, tsconfig: undefined, withRiven: true });
}

interface PackedWorker {
  /** In the form that `attachBuild` takes. */
  readonly program: string;
  readonly inputs: readonly string[];
}

/**
 * Returns a program that needs no other file.
 *
 * @param root The folder to which the paths in its stack traces are relative.
 * @param external The packages that it loads from `node_modules` instead.
 */
export async function packWorker(
  modules: WorkerModules,
  root: string,
  external: readonly string[],
): Promise<PackedWorker> {
  const directory = temporaryDirectory("riven-worker-");
  try {
    const outfile = join(directory.path, "worker.mjs");
    const inputs = await bundleWorker(modules, { outfile, standaloneRoot: root, external });
    const map = JSON.parse(readFileSync(`${outfile}.map`, "utf8")) as { readonly sources: readonly string[] };
    const sources = map.sources.map((source) => `bundle:${relative(root, resolve(dirname(outfile), source))}`);
    const text = withInlineMap({ code: readFileSync(outfile, "utf8"), map: JSON.stringify({ ...map, sources }) });
    return { program: gzipSync(text).toString("base64"), inputs };
  } finally {
    directory.release();
  }
}
