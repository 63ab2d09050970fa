/** Prints the entry module of each kind of program. Its static imports decide what the program holds of Riven. */
import { existsSync } from "node:fs";
import { dirname } from "node:path";
import { readManifest, type BuildManifest } from "../../decorators/manifest.ts";
import type { ProtocolSchema } from "../../decorators/schema.ts";
import { VERSION } from "../../decorators/version.ts";
import { BUNDLE_URL } from "./link.ts";
import { ownModule } from "../loader/ownModule.ts";

/** The module of each optional part of the runtime. It exports the part's name with the suffix `Part`. */
const PART_MODULES = {
  analysed: "runtime/parts/analysedPart",
  timers: "runtime/parts/timers/timersPart",
  async: "runtime/parts/async/asyncPart",
  membrane: "runtime/parts/membrane/membranePart",
  durable: "runtime/parts/durable/durability/durablePart",
  coordination: "runtime/parts/coordination/channels/coordinationPart",
  service: "runtime/parts/callbacks/servicePart",
  validation: "runtime/schema/inputRules",
};

/** The parts that a build names. All but a plain service also get `analysed`. */
export type PartName = Exclude<keyof typeof PART_MODULES, "analysed">;

type BuiltParts = Pick<BuildManifest, "riven" | "parts">;

export interface WorkerEntry {
  /** The absolute paths of the modules that export the roles. */
  readonly roles: readonly string[];
  /** The absolute path of `rewritten/index.ts` or of its compiled form, unless the system runs as written. */
  readonly rewritten: string | undefined;
  /** Stands for the manifest beside that module. */
  readonly build?: BuiltParts | undefined;
  /** Present for a plain service: its name, and the absolute path of a module like `rewritten/service.ts`. */
  readonly plain?: { readonly module: string; readonly name: string } | undefined;
}

export function printWorkerEntry({ roles, rewritten, build, plain }: WorkerEntry): string {
  if (plain !== undefined)
    return `import { runPlain } from ${quote(ownModule("runtime/threads/plain/runPlain"))};
    import built from ${quote(plain.module)};
    await runPlain(built.plain[${quote(plain.name)}]);`;
  return `import { runWorker } from ${quote(ownModule("runtime/threads/runWorker"))};
    ${printModules(roles)}
    ${printRewritten(rewritten)}
    ${printParts(build ?? manifestBeside(rewritten))}
    await runWorker({ modules, rewritten, parts });`;
}

export interface ServerEntry {
  /** The absolute path of the module whose default export is the system. */
  readonly modulePath: string;
  /** Describes the system that the command line has generated. The bundle generates it too if that module is absent. */
  readonly generated?:
    { readonly spec: unknown; readonly style: string; readonly modules?: readonly string[] } | undefined;
  /** The absolute path of the module whose default export is the rewrite, if there is one. */
  readonly rewrittenPath: string | undefined;
  readonly schema: ProtocolSchema | undefined;
  /** The absolute path, the name and the digest of a migration module. */
  readonly migration?: { readonly path: string; readonly name: string; readonly digest: string } | undefined;
}

/** Stands for the digest of a server's code, which the code itself contains. */
export const BUILD_PLACEHOLDER = "riven-build-digest";

export function printServerEntry(entry: ServerEntry): string {
  const { rewrittenPath, schema, migration } = entry;
  const migrating =
    migration &&
    `import roles from ${quote(migration.path)};
    program.system.migration = ${quote({ name: migration.name, digest: migration.digest })};
    program.migration = { ...program.system.migration, roles: new Map(Object.entries(roles)) };`;
  return `import { runBundle } from ${quote(ownModule("tools/cluster/process/bundleMain"))};
    ${printSystem(entry)}
    ${printRewritten(rewrittenPath)}
    ${printParts(manifestBeside(rewrittenPath))}
    const schema = ${schema === undefined ? "system.schema" : `JSON.parse(${quote(quote(schema))})`};
    const program = { system: { ...system, schema }, rewritten, parts, build: "${BUILD_PLACEHOLDER}" };
    ${migrating ?? ""}
    process.exit(await runBundle(program, process.argv.slice(2), ${BUNDLE_URL}));`;
}

function printSystem({ modulePath, generated }: ServerEntry): string {
  if (generated === undefined || existsSync(modulePath)) return `import system from ${quote(modulePath)};`;
  const { spec, style, modules = [] } = generated;
  return `import { generateSystem } from ${quote(ownModule("tools/simulator/workload/generateSystem"))};
    ${printModules(modules)}
    const system = generateSystem(JSON.parse(${quote(quote(spec))}), modules, ${quote(style)});`;
}

/** Declares `modules`, the list of their namespaces. */
function printModules(paths: readonly string[]): string {
  const nameOf = (_: string, index: number): string => `module${String(index)}`;
  const imports = paths.map((path, index) => `import * as ${nameOf(path, index)} from ${quote(path)};`);
  return `${imports.join("\n")} const modules = [${paths.map(nameOf).join(", ")}];`;
}

function manifestBeside(rewritten: string | undefined): BuiltParts | undefined {
  return rewritten === undefined ? undefined : readManifest(dirname(rewritten));
}

/** Code that this version of the compiler has not analysed gets all parts. */
function printParts(build: BuiltParts | undefined): string {
  const listed = build?.riven === VERSION ? build.parts : undefined;
  const names = (listed === undefined ? Object.keys(PART_MODULES) : ["analysed", ...listed]) as readonly PartName[];
  const imports = names.map((name) => `import { ${name}Part } from ${quote(ownModule(PART_MODULES[name]))};`);
  return `${imports.join("\n")} const parts = { ${names.map((name) => `${name}: ${name}Part`).join(", ")} };`;
}

function printRewritten(path: string | undefined): string {
  return path === undefined ? "const rewritten = undefined;" : `import rewritten from ${quote(path)};`;
}

function quote(value: unknown): string {
  return JSON.stringify(value);
}
