/** Joins the sliced modules of a component into the program that the pool's workers evaluate. */
import { isBuiltin } from "node:module";
import { dirname, resolve } from "node:path";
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
import { folderWith, importOf, type ComponentSource } from "../../plugin/internal.ts";
import { isEsModule } from "../../plugin/link/link.ts";
import { withoutComments } from "../../plugin/link/withoutComments.ts";
import { ownModule } from "../../plugin/loader/ownModule.ts";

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
}

interface Linking {
  /** The module that gets the component. The workers resolve its packages from there. */
  readonly file: string;
  readonly source: ComponentSource;
  /** See `InPlaceOptions`. */
  readonly external: readonly string[] | undefined;
  readonly imports: Set<string>;
  readonly inputs: Set<string>;
}

let worker: Promise<string> | undefined;

/** @throws esbuild's BuildFailure, as for a package that a bundle cannot hold. */
export async function linkComponent(
  file: string,
  source: ComponentSource,
  external: Linking["external"],
): Promise<LinkedComponent> {
  const linking: Linking = { file: resolve(file), source, external, imports: new Set(), inputs: new Set() };
  const compiled = source.compiled.map((pure, index) => ({ name: pure.name, ...importOf(pure, index) }));
  const own =
    source.functions.length === 0 ? "const $functions = {};" : `import { $functions } from ${JSON.stringify(file)};`;
  const provided = ["...$functions", ...compiled.map(({ name, value }) => `"${name}": ${value}`)].join(", ");
  const { outputFiles } = await build({
    ...COMMON,
    stdin: {
      contents: [own, ...compiled.map(({ statement }) => statement), `$provide({ ${provided} });`].join("\n"),
      resolveDir: dirname(file),
    },
    absWorkingDir: dirname(linking.file),
    // The output has neither imports nor exports, so it is also the body of an `async` function.
    format: "esm",
    conditions: ["module-sync"],
    keepNames: true,
    // A package that claims to have no side effects may still have a module that configures another.
    ignoreAnnotations: true,
    define: { "import.meta.url": "$url", "import.meta.dirname": "__dirname", "import.meta.filename": "__filename" },
    supported: { decorators: false, "import-meta": false },
    plugins: [slicedModules(linking), installedPackages(linking)],
  });
  worker ??= build({ ...COMMON, entryPoints: [WORKER], format: "cjs", minify: true }).then((built) =>
    pack(textOf(built.outputFiles)),
  );
  // No bundler sees the comments in a packed program, so none would remove them.
  const program = external === undefined ? textOf(outputFiles) : withoutComments(textOf(outputFiles));
  const component = { program: pack(program), imports: [...linking.imports].sort(), worker: await worker };
  return { component, inputs: [...linking.inputs] };
}

function textOf([output]: readonly { readonly text: string }[]): string {
  return output?.text ?? "";
}

function pack(text: string): string {
  return gzipSync(text).toString("base64");
}

function slicedModules({ file, source, inputs }: Linking): Plugin {
  const texts = new Map([...source.modules].map(([path, text]) => [resolve(path), text]));
  return {
    name: "sliced-modules",
    setup(builder) {
      builder.onLoad({ filter: /./, namespace: "file" }, ({ path }) => {
        inputs.add(path);
        const text = texts.get(path);
        if (text === undefined) return undefined;
        const functions = path === file ? `export const $functions = { ${source.functions.join(", ")} };` : "";
        return { contents: `${text}\n${functions}`, loader: path.endsWith("x") ? "tsx" : "ts" };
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
  { file, source, external, imports, inputs }: Linking,
): Promise<OnResolveResult | undefined> {
  if (isBuiltin(path)) return { path, namespace: "required" };
  const name = /^(?:@[^/]+\/)?[^/]+/.exec(path)?.[0] ?? path;
  const locate = async (how: OnResolveArgs["kind"], folder = resolveDir): Promise<string> =>
    (await builder.resolve(path, { kind: how, resolveDir: folder, pluginData: RESOLVING })).path;
  const wantsRequire = kind === "require-call" || (kind === "import-statement" && source.isCommonJs);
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
  if (isImported) imports.add(specifier);
  return { path: specifier, namespace: isImported ? "imported" : "required" };
}
