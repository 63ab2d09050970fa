/**
 * Gives each simulated process its own copy of the installed packages, as a thread or a process has. With one copy, a
 * package that numbers names in a Map of its module would answer as in the original, however the entries are divided.
 */
import { createRequire, isBuiltin } from "node:module";
import { isProjectModule } from "../../../plugin/loader/bindModule.ts";
import { packageOf } from "../../../plugin/loader/packageOf.ts";
import { bundleModules } from "../../../plugin/link/link.ts";
import { errorText } from "../../errorText.ts";
import { compileBundle, evaluatorOf, type Require } from "../../../plugin/link/compileBundle.ts";
import { createPackageHost } from "./packageHost.ts";

export interface PackageCopies {
  /** The files that the author's modules import, and of which there are copies. */
  readonly files: ReadonlySet<string>;
  /** Creates one copy, which evaluates each of those files when it is first required. See `createPackageHost`. */
  readonly create: (seed: string) => Require;
  /** Returns the `node:module` whose `require` loads from `copy` what it can, and records what it cannot. */
  readonly moduleApi: (copy: Require) => object;
  /** Says for each package that all processes share why it has no copies. A package may be added by any load. */
  readonly shared: ReadonlyMap<string, string>;
  /** The files that the copies contain. */
  readonly inputs: readonly string[];
}

/**
 * @param imported The files that the bundle of the author's modules contains or loads.
 * @param outfile The path at which the packages are bundled.
 */
export async function copyPackages(imported: readonly string[], outfile: string): Promise<PackageCopies> {
  const shared = new Map<string, string>();
  const files = new Set(imported.filter((file) => /\.[cm]?js$/.test(file) && isOfPackage(file)));
  const share = (file: string, reason: string): void => {
    files.delete(file);
    const name = packageOf(file).name ?? file;
    if (!shared.has(name)) shared.set(name, reason);
  };

  const { evaluate, inputs } = await bundlePackages(files, outfile).catch(async () => {
    for (const file of files)
      await bundlePackages([file], outfile).catch((error: unknown) => share(file, errorText(error)));
    return bundlePackages(files, outfile);
  });

  const moduleApi = (loadCopy: Require, canCopy: (path: string) => boolean): object => ({
    ...(process.getBuiltinModule("module") as object),
    createRequire(base: string): unknown {
      const native = createRequire(base);
      const require = (path: string): unknown => {
        if (canCopy(path)) return loadCopy(path);
        const exported: unknown = native(path);
        const file = native.resolve(path);
        if (file.endsWith(".node")) share(file, "It is a native addon.");
        else if (!isBuiltin(file) && !file.endsWith(".json") && packageOf(file).name !== "riven")
          share(file, "It is loaded by a `require` that a bundler cannot follow.");
        return exported;
      };
      return Object.assign(require, native);
    },
  });
  const create = (seed: string): Require => {
    const { globals, builtin } = createPackageHost(seed);
    const require: Require = (name) => (isModuleApi(name) ? moduleApi(require, isBuiltin) : builtin(name));
    return evaluate(globals, require) as Require;
  };
  for (const file of files) {
    try {
      create("trial")(file);
    } catch (error) {
      share(file, errorText(error));
    }
  }
  return { files, create, moduleApi: (copy) => moduleApi(copy, (path) => files.has(path)), shared, inputs };
}

/** Tests for the module through which a bundle gets its `require`. */
export function isModuleApi(name: string): boolean {
  return name === "node:module" || name === "module";
}

/** The author's bundle contains the packages that depend on Riven, and all processes must share Riven itself. */
function isOfPackage(file: string): boolean {
  return !isProjectModule(file) && packageOf(file).name !== "riven";
}

/** One bundle holds all packages, because two of them may depend on a third. */
async function bundlePackages(files: Iterable<string>, outfile: string) {
  const loads = [...files].map((file) => JSON.stringify(file)).map((file) => `${file}: () => require(${file})`);
  const entry = `export default (file) => ({ ${loads.join(", ")} })[file]();`;
  const inputs = await bundleModules({ entry, outfile, tsconfig: undefined, withPackages: true, binding: "none" });
  // Unlike parameters, `with` also lets `registry` find what `globalThis.registry = …` has assigned.
  const evaluate = evaluatorOf(await compileBundle(outfile, true), "globals", "with (globals)");
  return { evaluate, inputs };
}
