/** Loads the part of a service's build that the application's thread needs. */
import { existsSync } from "node:fs";
// The usual banner of an esbuild bundle declares the name `createRequire` itself.
import { Module } from "node:module";
import { dirname, join } from "node:path";
import { pathToFileURL } from "node:url";
import type { RoleClass } from "../../decorators/binding.ts";
import { moduleOfRole } from "../../decorators/markers.ts";
import { attachedBuilds, type BuiltServices } from "../embedded/attachBuild.ts";
import { pathOfRole } from "./workerProgram.ts";

/** Finds a generated module of the protocol in a folder: its source if `beside` is one, and otherwise its compiled form. */
export function findGenerated(folder: string, name: "index" | "service", beside: string): string | undefined {
  const extensions = /\.[cm]?ts$/.test(beside) ? ["ts", "mts"] : ["js", "mjs", "cjs"];
  return extensions
    .map((extension) => join(folder, "rewritten", `${name}.${extension}`))
    .find((path) => existsSync(path));
}

export function describeMissingBuild(module: string): string {
  return (
    `There is no build beside ${module}. Run riven build in the folder of its source, and then compile that folder, ` +
    "including rewritten/. A bundler needs the plugin riven/unplugin instead."
  );
}

/** @throws Error when the build is missing, or is that of another copy of the class. */
export async function loadBuiltServices(role: RoleClass): Promise<BuiltServices> {
  const built = attachedBuilds.get(role)?.services ?? (await importBeside(role));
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

/** Uses the module system that has loaded the class, so that the generated module imports the same class. */
async function importBeside(role: RoleClass): Promise<BuiltServices> {
  const module = pathOfRole(role);
  const path = findGenerated(dirname(module), "service", module);
  if (path === undefined) throw new Error(describeMissingBuild(module));
  if (moduleOfRole(role)?.startsWith("file:") !== true) {
    try {
      return (Module.createRequire(module)(path) as { readonly default: BuiltServices }).default;
    } catch (error) {
      // Jest names its ES modules by their paths too.
      if ((error as NodeJS.ErrnoException).code !== "ERR_REQUIRE_ESM") throw error;
    }
  }
  const url = pathToFileURL(path).href;
  const imported = (await import(/* webpackIgnore: true */ /* @vite-ignore */ url)) as {
    readonly default: BuiltServices;
  };
  return imported.default;
}
