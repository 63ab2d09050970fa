/** Joins the sliced modules of a component into the program that the pool's workers evaluate. */
import { isBuiltin } from "node:module";
import { dirname, relative, sep } from "node:path";
import { pathToFileURL } from "node:url";
import { gzipSync } from "node:zlib";
import {
  build,
  type BuildOptions,
  type OnResolveArgs,
  type OnResolveResult,
  type Plugin,
  type PluginBuild,
} from "esbuild";
import type { PureComponent } from "../../decorators/ahead.ts";
import { folderWith } from "../../decorators/manifest.ts";
import { isProjectModule } from "../loader/bindModule.ts";
import type { ResolvedImport } from "../loader/importsOfNode.ts";
import { ownModule } from "../loader/ownModule.ts";
import type { InPlaceOptions, UnlinkedComponent } from "../loader/rewriteInPlace.ts";
import { isEsModule } from "./link.ts";
import { withoutComments } from "./withoutComments.ts";

const WORKER = ownModule("runtime/ahead/runPureWorker");

const COMMON = {
  bundle: true,
  platform: "node",
  target: "node26",
  write: false,
  logLevel: "silent",
} satisfies BuildOptions;

export interface LinkedComponent {
  readonly component: PureComponent;
  /** Absolute paths of the files that it holds or loads. */
  readonly inputs: readonly string[];
  /** The imports of the project's modules. */
  readonly imports: readonly ResolvedImport[];
}

interface Linking extends UnlinkedComponent {
  readonly external: InPlaceOptions["external"];
  readonly corrected: readonly ResolvedImport[];
  readonly followed: ResolvedImport[];
  readonly packages: Set<string>;
  readonly inputs: Set<string>;
}

let worker: Promise<string> | undefined;

/**
 * @param isBundled True if the entry is the output of the application's bundler.
 * @throws esbuild's BuildFailure, as for a module that does not exist.
 */
export async function linkComponent(
  unlinked: UnlinkedComponent,
  { external, corrected = [], isBundled = false }: InPlaceOptions & { readonly isBundled?: boolean } = {},
): Promise<LinkedComponent> {
  const imports = unlinked.imports.filter((each) => findImport(corrected, each) === undefined);
  const linking: Linking = {
    ...unlinked,
    imports,
    external,
    corrected,
    followed: [...imports],
    packages: new Set(),
    inputs: new Set(),
  };
  const { outputFiles } = await build({
    ...COMMON,
    stdin: { contents: linking.entry, resolveDir: dirname(linking.file) },
    absWorkingDir: dirname(linking.file),
    // The output has neither imports nor exports, so it is also the body of an `async` function.
    format: "esm",
    conditions: ["module-sync"],
    keepNames: true,
    // A package that claims to have no side effects may still have a module that configures another.
    ignoreAnnotations: true,
    define: { "import.meta.url": "$url", "import.meta.dirname": "__dirname", "import.meta.filename": "__filename" },
    supported: { decorators: false, "import-meta": false },
    plugins: [followedImports(linking), slicedModules(linking), installedPackages(linking)],
  });
  worker ??= build({ ...COMMON, entryPoints: [WORKER], format: "cjs", minify: true }).then((built) =>
    pack(textOf(built.outputFiles)),
  );
  // No bundler sees the comments in a packed program, so none would remove them.
  const program = isBundled || external !== undefined ? withoutComments(textOf(outputFiles)) : textOf(outputFiles);
  const component = { program: pack(program), imports: [...linking.packages].sort(), worker: await worker };
  return { component, inputs: [...linking.inputs], imports: linking.followed };
}

function textOf([output]: readonly { readonly text: string }[]): string {
  return output?.text ?? "";
}

function pack(text: string): string {
  return gzipSync(text).toString("base64");
}

function findImport(
  imports: readonly ResolvedImport[],
  { importer, specifier }: Omit<ResolvedImport, "file">,
): ResolvedImport | undefined {
  return imports.find((other) => other.importer === importer && other.specifier === specifier);
}

/** Records where the imports of the project's modules lead, and follows those that Node has corrected. */
function followedImports({ texts, corrected, followed, packages, isCommonJs }: Linking): Plugin {
  return {
    name: "followed-imports",
    setup(builder) {
      builder.onResolve(
        { filter: /./, namespace: "file" },
        async ({ path: specifier, importer, kind, resolveDir, pluginData }) => {
          if (pluginData === RESOLVING || isBuiltin(specifier) || !isProjectModule(importer)) return undefined;
          const isRequire = kind === "require-call" || (kind === "import-statement" && isCommonJs);
          const path = findImport(corrected, { importer, specifier })?.file;
          if (path === undefined) {
            const found = await builder.resolve(specifier, {
              kind: isRequire ? "require-call" : kind,
              resolveDir,
              pluginData: RESOLVING,
            });
            const isNamedByPath = Object.hasOwn(texts, importer) && Object.hasOwn(texts, found.path);
            if (found.path !== "" && !isNamedByPath)
              followed.push({ importer, specifier, file: found.path, isRequire });
            return undefined;
          }
          if (isProjectModule(path) || !/js$/.test(path)) return { path };
          if (isRequire || !isEsModule(path)) return { path, namespace: "required" };
          packages.add(pathToFileURL(path).href);
          return { path: pathToFileURL(path).href, namespace: "imported" };
        },
      );
    },
  };
}

/** Makes some imports of sliced modules name their files. */
export function withPaths(texts: UnlinkedComponent["texts"], imports: readonly ResolvedImport[]): typeof texts {
  const result = { ...texts };
  for (const { importer, specifier, file } of imports) {
    const path = `./${relative(dirname(importer), file).replaceAll(sep, "/")}`;
    const replace = (found: string): string => (found === JSON.stringify(specifier) ? JSON.stringify(path) : found);
    result[importer] &&= result[importer].replace(/(?<=\b(?:from |import |(?:import|require)\(\s*))"[^"]*"/g, replace);
  }
  return result;
}

function slicedModules(linking: Linking): Plugin {
  const texts = withPaths(linking.texts, linking.imports);
  return {
    name: "sliced-modules",
    setup(builder) {
      builder.onLoad({ filter: /./, namespace: "file" }, ({ path }) => {
        linking.inputs.add(path);
        const text = texts[path];
        return text === undefined ? undefined : { contents: text, loader: path.endsWith("x") ? "tsx" : "ts" };
      });
    },
  };
}

/** For each namespace of esbuild, the module that stands for a package. */
const STAND_INS = {
  required: (name: string) => `module.exports = require(${name});`,
  // esbuild would give the default import of a CommonJS module the whole namespace.
  imported: (name: string) => `export * from ${name}; export default $packages.get(${name}).default;`,
  namespace: (name: string) => `module.exports = $packages.get(${name});`,
};

const RESOLVING = "resolving";

/** Leaves a package where it is installed, because it may load native code or files beside itself. */
function installedPackages(linking: Linking): Plugin {
  return {
    name: "installed-packages",
    setup(builder) {
      builder.onResolve({ filter: /./, namespace: "required" }, ({ path }) => ({ path, external: true }));
      builder.onResolve({ filter: /./, namespace: "imported" }, ({ path }) => ({ path, namespace: "namespace" }));
      builder.onResolve({ filter: /^[^./]/ }, (request) =>
        request.pluginData === RESOLVING ? undefined : resolvePackage(builder, request, linking),
      );
      for (const [namespace, print] of Object.entries(STAND_INS))
        builder.onLoad({ filter: /./, namespace }, ({ path }) => ({ contents: print(JSON.stringify(path)) }));
    },
  };
}

async function resolvePackage(
  builder: PluginBuild,
  { path, kind, resolveDir }: OnResolveArgs,
  { file, isCommonJs, external, packages, inputs }: Linking,
): Promise<OnResolveResult | undefined> {
  if (isBuiltin(path)) return { path, namespace: "required" };
  const name = /^(?:@[^/]+\/)?[^/]+/.exec(path)?.[0] ?? path;
  const locate = async (how: OnResolveArgs["kind"], folder = resolveDir): Promise<string> =>
    (await builder.resolve(path, { kind: how, resolveDir: folder, pluginData: RESOLVING })).path;
  const wantsRequire = kind === "require-call" || (kind === "import-statement" && isCommonJs);
  // Vitest and the bundlers let CommonJS import a package that only has the condition `import`.
  const how = wantsRequire && (await locate("require-call")) !== "" ? "require-call" : "import-statement";
  const found = await locate(how);
  // A package may load an optional peer when it needs one. That fails only then, as it would in the application.
  if (found === "") return { path, namespace: "required" };
  const isInstalled = folderWith(`node_modules/${name}`, resolveDir) !== undefined && !/\.[cm]?tsx?$/.test(found);
  if (!isInstalled || external?.some((other) => `${path}/`.startsWith(`${other}/`)) === false) return undefined;
  inputs.add(found);
  const isImported = how === "import-statement" && isEsModule(found);
  const absolute = isImported ? pathToFileURL(found).href : found;
  // In a workspace, a package may be visible only to the module that imports it.
  const specifier = (await locate(how, dirname(file))) === found ? path : absolute;
  if (isImported) packages.add(specifier);
  return { path: specifier, namespace: isImported ? "imported" : "required" };
}
