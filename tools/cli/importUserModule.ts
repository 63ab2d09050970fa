/** Imports the user's TypeScript into this process, compiled in the same way as for a bundle. */
import { dirname, join } from "node:path";
import { pathToFileURL } from "node:url";
import { temporaryDirectory } from "../../runtime/index.ts";
import { bundleModules } from "../../plugin/link/link.ts";
import { nearestConfig } from "../../plugin/internal.ts";

type Namespace = { readonly [name: string]: unknown };

/**
 * The modules that earlier bundles have evaluated, by absolute path. Later bundles refer to them instead of containing
 * them again: `run.ts` and `rewritten/index.ts` must see the same role classes.
 */
const evaluated = new Map<string, () => Promise<Namespace>>();
const namespaces = new Map<string, Namespace>();

const SHARED_KEY = "riven.userModules";
const SHARED = `globalThis[Symbol.for("${SHARED_KEY}")]`;

/** The latest import. Concurrent imports would each evaluate the modules that they have in common. */
let latest: Promise<unknown> = Promise.resolve();

/** @param file Absolute path of a module. */
export function importUserModule(file: string): Promise<unknown> {
  const run = (): Promise<unknown> => bundleAndImport(file);
  latest = latest.then(run, run);
  return latest;
}

async function bundleAndImport(file: string): Promise<unknown> {
  Reflect.set(globalThis, Symbol.for(SHARED_KEY), { evaluated, namespaces });
  process.setSourceMapsEnabled(true);
  const directory = temporaryDirectory("riven-modules-");
  try {
    const outfile = join(directory.path, "modules.mjs");
    const entry = `export default () => import(${JSON.stringify(file)});`;
    await bundleModules({ entry, outfile, tsconfig: nearestConfig(dirname(file)), rewrite: share });
    const bundle = (await import(pathToFileURL(outfile).href)) as { readonly default: () => Promise<Namespace> };
    return await bundle.default();
  } finally {
    directory.release();
  }
}

/** Makes a new module register itself, and replaces an evaluated one by its exports. */
async function share(path: string, text: string): Promise<string> {
  const literal = JSON.stringify(path);
  const namespace = await evaluated.get(path)?.();
  if (namespace === undefined) return `${text}\n;${SHARED}.evaluated.set(${literal}, () => import(${literal}));`;
  namespaces.set(path, namespace);
  const exports = Object.keys(namespace).map((key, i) => {
    const [local, name] = [`value${String(i)}`, JSON.stringify(key)];
    return `const ${local} = ${SHARED}.namespaces.get(${literal})[${name}]; export { ${local} as ${name} };`;
  });
  return ["export {};", ...exports].join("\n");
}
