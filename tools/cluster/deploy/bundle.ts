/** Compiles a system and the runtime into one JavaScript file that needs only Node. */
import { existsSync, readFileSync } from "node:fs";
import { dirname, extname, join } from "node:path";
import { fileURLToPath } from "node:url";
import type { ProtocolSchema } from "../../../decorators/schema.ts";
import { digest, type SystemDefinition, temporaryDirectory } from "../../../runtime/index.ts";
import { BUNDLE_URL, bundleModules } from "../bundleModules.ts";
import { isProjectModule, withInlineMap } from "../../../plugin/loader/bindModule.ts";
import { selectSources } from "../../../plugin/loader/sourceMaps.ts";
import { GENERATED } from "./generatedFiles.ts";

export interface BundleSources {
  /** The absolute path of the module whose default export is the system. */
  readonly modulePath: string;
  /** Describes the system that the command line has generated. The bundle generates it too if that module is absent. */
  readonly generated?: SystemDefinition["generated"];
  /** The absolute path of the module whose default export is the rewrite, if there is one. */
  readonly rewrittenPath: string | undefined;
  readonly schema: ProtocolSchema | undefined;
  readonly tsconfig: string | undefined;
  /** The packages to omit. */
  readonly external?: readonly string[] | undefined;
  /** The absolute path, the name and the digest of a migration module. */
  readonly migration?: { readonly path: string; readonly name: string; readonly digest: string } | undefined;
}

export interface Bundle {
  readonly text: string;
  /** A digest of the code. */
  readonly build: string;
  /** The bundled packages that ask for their own location, and so may need files that the bundle lacks. */
  readonly locating: readonly string[];
}

const MAIN = pathOf("../process/bundleMain");
const GENERATOR = pathOf("../../simulator/workload/generateSystem");
const PLACEHOLDER = "riven-build-digest";

/** @throws Error with the source location when a module cannot be compiled. */
export async function createBundle({
  modulePath,
  generated,
  rewrittenPath,
  schema,
  tsconfig,
  external,
  migration,
}: BundleSources): Promise<Bundle> {
  const migrating =
    migration &&
    `import roles from ${quote(migration.path)};
    program.system.migration = ${quote({ name: migration.name, digest: migration.digest })};
    program.migration = { ...program.system.migration, roles: new Map(Object.entries(roles)) };`;
  const isDeclared = generated === undefined || existsSync(modulePath);
  const system = isDeclared ? `import system from ${quote(modulePath)};` : printGenerated(generated);
  const entry = `import { runBundle } from ${quote(MAIN)};
    ${system}
    ${rewrittenPath === undefined ? "const rewritten = undefined;" : `import rewritten from ${quote(rewrittenPath)};`}
    const schema = ${schema === undefined ? "system.schema" : `JSON.parse(${quote(quote(schema))})`};
    const program = { system: { ...system, schema }, rewritten, build: "${PLACEHOLDER}" };
    ${migrating ?? ""}
    process.exit(await runBundle(program, process.argv.slice(2), ${BUNDLE_URL}));`;
  const directory = temporaryDirectory("riven-bundle-");
  try {
    const outfile = join(directory.path, "bundle.mjs");
    const inputs = await bundleModules({
      external,
      entry,
      outfile,
      tsconfig,
      standaloneRoot: dirname(modulePath),
    });
    const text = readFileSync(outfile, "utf8");
    const build = digest(text);
    const code = `#!/usr/bin/env node\n// ${GENERATED}\n${text.replace(PLACEHOLDER, build)}`;
    const own = selectSources(outfile, dirname(modulePath), isProjectModule);
    const map = JSON.stringify({ ...own, mappings: `;;${own.mappings}` }); // The semicolons skip the added lines.
    return { text: `${withInlineMap({ code, map })}\n`, build, locating: listLocating(inputs) };
  } finally {
    directory.release();
  }
}

/** Locates one of Riven's modules, which is TypeScript in the repository and JavaScript in the package. */
function pathOf(stem: string): string {
  return fileURLToPath(new URL(stem + extname(import.meta.url), import.meta.url));
}

function quote(value: unknown): string {
  return JSON.stringify(value);
}

function printGenerated({ spec, style, modules = [] }: NonNullable<BundleSources["generated"]>): string {
  const names = modules.map((_, index) => `roles${String(index)}`);
  const imports = modules.map((path, index) => `import * as ${String(names[index])} from ${quote(path)};`);
  return `import { generateSystem } from ${quote(GENERATOR)};
    ${imports.join("\n")}
    const system = generateSystem(JSON.parse(${quote(quote(spec))}), [${names.join()}], ${quote(style)});`;
}

function listLocating(files: readonly string[]): readonly string[] {
  const names = files.flatMap((file) => {
    const name = /.*\/node_modules\/((?:@[^/]+\/)?[^/]+)\//.exec(file.replaceAll("\\", "/"))?.[1];
    const isForeign = name !== undefined && name !== "riven";
    return isForeign && /\b__dirname\b|\bimport\.meta\.(?:url|dirname)\b/.test(readFileSync(file, "utf8"))
      ? [name]
      : [];
  });
  return [...new Set(names)];
}
