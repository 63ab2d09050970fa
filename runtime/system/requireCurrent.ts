/**
 * Refuses a rewrite whose sources have changed. Components contain copies of the handlers, so after an edit and plain
 * `tsc` the previous code would run. Where the sources are absent, a service compares its compiled modules instead.
 *
 *     @Ask() price(): number { return 12; } // was 10 when `riven build` ran
 *
 * Without this check, the rewritten system would start, and answer 10. A change of line endings alone is accepted.
 */
import { readFileSync } from "node:fs";
import { dirname, join, relative } from "node:path";
import { fileURLToPath } from "node:url";
import type { RoleClass } from "../../decorators/binding.ts";
import {
  digestOfCompiled,
  exists,
  listChanges,
  MANIFEST_FILE,
  readManifest,
  withAncestors,
} from "../../decorators/manifest.ts";
import { moduleOfRole } from "../../decorators/markers.ts";
import type { BuiltSources } from "../../decorators/schema.ts";
import { VERSION } from "../../decorators/version.ts";

/**
 * @param role One of the build's roles. The sources are above its module, or above the working directory.
 * @param withoutSources Tells the user how to run without the sources.
 * @throws Error unless the sources are as they were when the rewrite was built, or a build has checked that.
 */
export function requireCurrent(
  sources: BuiltSources | undefined,
  role: RoleClass | undefined,
  withoutSources: string,
): void {
  if (sources === undefined) return;
  const root = findRoot(sources, role);
  const change = describeChange(sources, root);
  if (change !== undefined)
    throw new Error(`The build is out of date: ${change}. Run riven build, and then compile again.`);
  if (root !== undefined || sources.mayBeAbsent === true) return;
  const compiled = role === undefined ? [] : listCompiled(sources, role);
  if (compiled.length === 0)
    throw new Error(
      `The build may be out of date: its source ${sources.module} was not found. Run riven build if that file has moved. ` +
        `To run without the sources, ${withoutSources}.`,
    );
  const [changed] = compiled.find(([path, digest]) => digestOfCompiled(readFileSync(path, "utf8")) !== digest) ?? [];
  if (changed === undefined) return;
  throw new Error(
    `The build is out of date: ${changed} is not what tsc makes of the source that riven build has seen. Run riven build, ` +
      `and then compile again. If that does not help, as with another compiler or other settings than in tsconfig.json, ${withoutSources}.`,
  );
}

/** Lists the compiled modules with their expected digests. It is empty unless they include the role's own. */
function listCompiled({ compiled = {} }: BuiltSources, role: RoleClass): readonly (readonly [string, string])[] {
  const own = pathOfModule(moduleOfRole(role));
  const listed = Object.entries(compiled).map(([path, digest]) => [join(dirname(own), path), digest] as const);
  return listed.some(([path]) => path === own) ? listed.filter(([path]) => exists(path)) : [];
}

/** Returns the folder of a build's protocol, if its sources are present and unchanged. */
export function findCurrentSources(sources: BuiltSources | undefined, role: RoleClass): string | undefined {
  const root = sources && findRoot(sources, role);
  if (sources === undefined || root === undefined || describeChange(sources, root) !== undefined) return undefined;
  return dirname(join(root, sources.folder));
}

function findRoot({ module }: BuiltSources, role: RoleClass | undefined): string | undefined {
  const folders = [dirname(pathOfModule(role && moduleOfRole(role))), process.cwd()];
  return folders.flatMap(withAncestors).find((folder) => exists(`${folder}/${module}`));
}

function describeChange({ riven, folder, digest }: BuiltSources, root: string | undefined): string | undefined {
  if (riven !== VERSION) return "it was made by another version of Riven";
  if (root === undefined) return undefined;
  const manifest = readManifest(join(root, folder));
  if (manifest === undefined) return `${folder}/${MANIFEST_FILE} is missing or damaged`;
  const [changed] = listChanges(manifest, join(root, folder));
  if (changed !== undefined) return `${relative(root, changed).replaceAll("\\", "/")} has changed`;
  return manifest.digest === digest ? undefined : `the program was compiled from another build than that in ${folder}`;
}

/** Converts a module's name to a path. Loaders such as tsx may append a query. */
export function pathOfModule(name = ""): string {
  return name.startsWith("file:") ? fileURLToPath(name) : name.replace(/\?[\w-]+=.*$/, "");
}
