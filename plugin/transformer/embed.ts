/** Makes the programs that a bundle holds as text: those of a protocol's threads, and those of pure functions. */
import { existsSync } from "node:fs";
import { dirname, join } from "node:path";
import { gzipSync } from "node:zlib";
import { buildSync } from "esbuild";
import { COMPONENT_FUNCTION, nearestConfig, outputIndex } from "../internal.ts";
import { printWorkerEntry, type WorkerEntry } from "../link/entries.ts";
import { link } from "../link/link.ts";
import { linkComponent, withPaths } from "../link/linkComponent.ts";
import { rewritePredictors } from "../link/rewritePredictors.ts";
import { bindModule, isProjectModule, withInlineMap } from "../loader/bindModule.ts";
import { packageFolderOf } from "../loader/packageOf.ts";
import type { UnlinkedComponent } from "../loader/rewriteInPlace.ts";
import { requireStateless } from "../link/requireStateless.ts";
import { programFunction, servicesModule } from "./adaptationOf.ts";
import type { BuiltProtocol, BuiltRole } from "./builtProtocols.ts";
import { withSources, type NestedBuild, type NestedJob } from "./nested/nestedBuild.ts";

/** A function that a module needs, and that returns a program. */
export interface Embedded {
  readonly name: string;
  /** Says what the program is for, in an error. */
  readonly subject: string;
  readonly make: (build: NestedBuild) => Promise<unknown>;
}

export async function printEmbedded(functions: readonly Embedded[], build: NestedBuild): Promise<string> {
  const printed = functions.map(async ({ name, subject, make }) => {
    const value = await make(build).catch((cause: unknown) => {
      throw new Error(`Riven cannot bundle the code of ${subject} for threads: ${(cause as Error).message}`, { cause });
    });
    return `\nfunction ${name}() { return ${JSON.stringify(value)}; }\n`;
  });
  return (await Promise.all(printed)).join("");
}

export function componentOf(unlinked: UnlinkedComponent, external: readonly string[]): Embedded {
  const { file, entry, imports, analysed } = unlinked;
  async function make(build: NestedBuild): Promise<unknown> {
    // The application runs the compiled form of a workspace's package, but the workers need the slice of its source.
    const foreign = imports.filter((each) => packageFolderOf(each.file) !== packageFolderOf(each.importer));
    for (const { importer, specifier, file: source } of foreign) {
      const { code, inputs } = await build({
        entry: `export * from "${specifier}";`,
        file: importer,
        texts: {},
        external,
      });
      if (
        !code.includes(`"${specifier}"`) &&
        !code.includes(`'${specifier}'`) &&
        !inputs.some((input) => packageFolderOf(input) === packageFolderOf(source))
      )
        throw new Error(`the bundler resolves ${specifier} in ${importer} to another package than that of ${source}`);
    }
    const texts = withPaths(unlinked.texts, foreign);
    const { code, inputs } = await build({ entry, file, texts, external });
    requireStateless(inputs, analysed);
    return (await linkComponent({ ...unlinked, entry: code, texts: {}, imports: [] }, { isBundled: true })).component;
  }
  return { name: COMPONENT_FUNCTION, subject: `the pure functions in ${file}`, make };
}

/** @param external Undefined if the threads need no program. */
export function programsOf(protocol: BuiltProtocol, external: readonly string[] | undefined): readonly Embedded[] {
  return [undefined, ...protocol.plain].map((plain) => {
    const modules = protocol.isWritten ? workerModules(protocol, plain) : undefined;
    const make = async (build: NestedBuild): Promise<unknown> =>
      modules && external && (await packProgram(protocol, modules, external, build));
    return { name: programFunction(protocol, plain?.name), subject: plain?.name ?? protocol.folder, make };
  });
}

/** Lists the modules of a plain service's workers, or else those of all other roles, if there are any. */
function workerModules(protocol: BuiltProtocol, service: BuiltRole | undefined): WorkerEntry | undefined {
  const { folder, roles, plain } = protocol;
  if (service !== undefined) {
    const module = servicesModule(protocol);
    if (module === undefined) return undefined;
    return { roles: [service.file], rewritten: undefined, plain: { module, name: service.name } };
  }
  if (roles.every((role) => plain.some(({ name }) => name === role.name))) return undefined;
  return { roles: [...new Set(roles.map(({ file }) => file))], rewritten: outputIndex(folder) };
}

/** The bundler builds the author's part, and Riven's linker joins that to the runtime. `attachBuild` takes the result. */
async function packProgram(
  { root, inputs: analysed, outputs }: BuiltProtocol,
  modules: WorkerEntry,
  external: readonly string[],
  build: NestedBuild,
): Promise<string> {
  const [file = ""] = modules.roles;
  const texts: Record<string, string> = {};
  for (const [path, { code, unlinked }] of rewritePredictors(dirname(file), { leavesUnlinked: true }))
    texts[path] = code + (await printEmbedded(unlinked ? [componentOf(unlinked, external)] : [], build));
  const onlyRecords = modules.plain !== undefined;
  const bind: NestedJob["bind"] = (code, path) =>
    isProjectModule(path) && existsSync(path)
      ? bindModule(code, path, { buildSync, tsconfig: nearestConfig(dirname(path)), onlyRecords })
      : undefined;
  // The application may be CommonJS. A worker also fails with a rejection that nothing awaits.
  const entry = printWorkerEntry(modules).replace(/^\s*await /m, "");
  const part = await build({ entry, file, texts, external, bind });
  requireStateless(part.inputs, [...analysed, ...outputs]);
  const { code, map } = await link({
    ...{ entry: withInlineMap(part), bundledIn: dirname(file), outfile: join(root, "worker.mjs"), tsconfig: undefined },
    ...{ standaloneRoot: root, external, withRiven: true, binding: onlyRecords ? "records" : "host" },
  });
  return gzipSync(withInlineMap({ code, map: withSources(map, (source) => `bundle:${source}`) })).toString("base64");
}
