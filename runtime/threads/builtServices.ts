/** Loads the part of a service's build that the application's thread needs. */
// The usual banner of an esbuild bundle declares the name `createRequire` itself.
import { Module } from "node:module";
import { dirname, join } from "node:path";
import { pathToFileURL } from "node:url";
import type { RoleClass } from "../../decorators/binding.ts";
import { exists, withAncestors } from "../../decorators/manifest.ts";
import { moduleOfRole } from "../../decorators/markers.ts";
import { attachedBuilds, type BuiltServices } from "../embedded/attachBuild.ts";
import { pathOfModule } from "../system/requireCurrent.ts";
import { importUrl } from "./importUrl.ts";

export const BUNDLER_HELP =
  "In a bundle, add the plugin riven/unplugin, and import the class in the module that starts it. " +
  "Under Next.js with Turbopack, put the service in a compiled package that stays outside the bundle. " +
  "See node_modules/riven/docs/guides/bundlers.md.";

/** @throws Error when the module is unknown or is no file. */
export function pathOfRole(role: RoleClass): string {
  const path = pathOfModule(moduleOfRole(role));
  if (exists(path)) return path;
  throw new Error(`Riven cannot find the file that declares ${role.name}. ${BUNDLER_HELP}`);
}

export function isTypeScript(path: string): boolean {
  return /\.[cm]?ts$/.test(path);
}

/** Finds a generated module of the protocol in a folder: its source if `beside` is one, and otherwise its compiled form. */
export function findGenerated(folder: string, name: "index" | "service", beside: string): string | undefined {
  const extensions = isTypeScript(beside) ? ["ts", "mts"] : ["js", "mjs", "cjs"];
  return extensions.map((extension) => join(folder, "rewritten", `${name}.${extension}`)).find(exists);
}

/** Finds the rewrite of a role, whose module may lie in a subfolder of its protocol's. */
export function findRewrite(module: string): string | undefined {
  return withAncestors(dirname(module))
    .map((folder) => findGenerated(folder, "index", module))
    .find((path) => path !== undefined);
}

export function describeMissingBuild(module: string): string {
  return (
    `There is no build beside ${module}. Run riven build in the folder of its source, and then compile that folder, ` +
    "including rewritten/. A bundler needs the plugin riven/unplugin instead."
  );
}

/** The module that stands for `rewritten/service.ts` after a start that has only proved a plain service. */
export const PROVED_MODULES = { module: "service.mjs", commonjs: "service.cjs" };

/**
 * @param proved The folder with {@link PROVED_MODULES}, if there is one.
 * @throws Error when the build is missing, or is that of another copy of the class.
 */
export async function loadBuiltServices(role: RoleClass, proved?: string): Promise<BuiltServices> {
  const built = attachedBuilds.get(role)?.services ?? (await importBuild(role, proved));
  if (built.roles?.includes(role) === true) return built;
  const base = built.roles?.find((other) => role.prototype instanceof other);
  if (base !== undefined)
    throw new TypeError(
      `${role.name} extends the service ${base.name}, but is none itself. Put @Service() on it, and export it.`,
    );
  throw new Error(
    `The build beside ${pathOfRole(role)} is not that of this class ${role.name}. Run riven build. If a test runner ` +
      "has loaded the module, give it the plugin riven/unplugin or the transformer riven/transformer.",
  );
}

async function importBuild(role: RoleClass, proved: string | undefined): Promise<BuiltServices> {
  await requireLoadable(role);
  const module = pathOfRole(role);
  const path = proved ? join(proved, PROVED_MODULES.module) : findGenerated(dirname(module), "service", module);
  const required = proved ? join(proved, PROVED_MODULES.commonjs) : path;
  if (path === undefined) throw new Error(describeMissingBuild(module));
  return ((await importLike(role, path, required)) as { readonly default: BuiltServices }).default;
}

/**
 * Vitest compiles modules with a loader that Node does not know, so Node could not load the build beside them either.
 *
 * @throws Error unless the module of the class can be loaded once more, which normally finds it in a cache.
 */
export async function requireLoadable(role: RoleClass): Promise<void> {
  const module = pathOfRole(role);
  if (!isTypeScript(module) || attachedBuilds.has(role)) return;
  try {
    await importLike(role, module);
  } catch (cause) {
    throw new Error(
      `Node cannot load the build of ${role.name}, because only a test runner or a development server compiles ${module}. ` +
        'Add riven.vite() from "riven/unplugin" to the plugins of Vitest or Vite, and import the class in the module that starts it.',
      { cause },
    );
  }
}

export function isCommonJs(role: RoleClass): boolean {
  return moduleOfRole(role)?.startsWith("file:") !== true;
}

/** Uses the module system that has loaded the class, so that a generated module imports the same class. */
async function importLike(role: RoleClass, path: string, required = path): Promise<unknown> {
  if (isCommonJs(role)) {
    try {
      return Module.createRequire(pathOfRole(role))(required);
    } catch (error) {
      // Jest names its ES modules by their paths too.
      if ((error as NodeJS.ErrnoException).code !== "ERR_REQUIRE_ESM") throw error;
    }
  }
  return importUrl(pathToFileURL(path).href);
}
