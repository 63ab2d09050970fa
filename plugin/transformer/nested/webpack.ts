/** Builds in a child compiler of webpack or Rspack, which has the parent's loaders, resolver, defines and minimizer. */
import { dirname, resolve } from "node:path";
import { digestOfText } from "../../../decorators/manifest.ts";
import {
  isExternal,
  nestedJobs,
  importAsWritten,
  withSources,
  type NestedJob,
  type NestedOutput,
} from "./nestedBuild.ts";

// Neither bundler is a dependency, so these describe the parts of their interface that Riven uses.
type Plugin = { apply(compiler: Compiler): void };
type Constructor = new (...args: readonly unknown[]) => Plugin;
interface Hook<Argument> {
  tap(options: { readonly name: string; readonly stage?: number }, callback: (argument: Argument) => void): void;
}
interface Request {
  request: string;
  context: string;
  readonly contextInfo: { readonly issuer: string };
}
interface MappedSource {
  readonly source: string | Buffer;
  readonly map: object | null;
}
export interface Compiler {
  readonly context: string;
  readonly options: {
    readonly plugins: readonly (Plugin | undefined)[];
    readonly externals?: unknown;
    readonly externalsType?: string;
    readonly output: { readonly module?: boolean };
  };
  readonly webpack: Record<"EntryPlugin" | "ExternalsPlugin" | "SourceMapDevToolPlugin", Constructor> & {
    readonly node: { readonly NodeTargetPlugin: Constructor };
  };
  readonly hooks: {
    readonly thisCompilation: Hook<Compilation>;
    readonly normalModuleFactory: Hook<{ readonly hooks: { readonly beforeResolve: Hook<Request> } }>;
  };
  compile(callback: (error: Error | null, compilation: Compilation) => void): void;
}
interface Compilation {
  readonly errors: readonly Error[];
  readonly fileDependencies: Iterable<string>;
  readonly hooks: { readonly processAssets: Hook<unknown> };
  getAsset(name: string): { readonly source: { sourceAndMap(): MappedSource } } | undefined;
  deleteAsset(name: string): void;
  createChildCompiler(name: string, output: object, plugins: readonly object[]): Compiler;
}
export interface LoaderContext {
  readonly _compiler: Compiler;
  readonly _compilation: Compilation;
  cacheable(isCacheable: boolean): void;
}

const BEFORE_DEV_TOOLING = 499;

export async function buildWithWebpack(loader: LoaderContext, job: NestedJob): Promise<NestedOutput> {
  // A change of a define would not invalidate the module that holds the result. The child has a cache of its own.
  loader.cacheable(false);
  const { options, webpack, context } = loader._compiler;
  const { externals = [], externalsType, output } = options;
  const type = output.module === true ? "module" : "commonjs";
  const leaveOut = ({ request }: Request, done: (error: null, external?: string) => void): void =>
    done(null, isExternal(job, request) ? `${type} ${request}` : undefined);
  const digest = digestOfText(JSON.stringify(job));
  const filename = `riven-${digest}.${type === "module" ? "mjs" : "js"}`;
  const entry = `data:text/javascript;base64,${Buffer.from(job.entry).toString("base64")}`;
  const child = loader._compilation.createChildCompiler(
    filename,
    { filename, library: undefined, asyncChunks: false },
    [],
  );
  nestedJobs.set(child, job);
  new webpack.ExternalsPlugin(externalsType, [leaveOut, ...[externals].flat()]).apply(child);
  const uninherited =
    "rspack" in child ? /^(?:Externals|Ignore|(?:NormalModule|Context)Replacement)Plugin$/ : /^ExternalsPlugin$/;
  for (const plugin of options.plugins) if (plugin && uninherited.test(plugin.constructor.name)) plugin.apply(child);
  new webpack.node.NodeTargetPlugin().apply(child);
  new webpack.EntryPlugin(dirname(job.file), entry, { name: "riven", filename }).apply(child);
  // This only makes the loaders keep their maps. The result is taken away before any such plugin gets to it.
  new webpack.SourceMapDevToolPlugin({ filename: "[file].map" }).apply(child);
  let mapped: MappedSource | undefined;
  child.hooks.thisCompilation.tap({ name: "riven" }, (compilation) =>
    compilation.hooks.processAssets.tap({ name: "riven", stage: BEFORE_DEV_TOOLING }, () => {
      mapped = compilation.getAsset(filename)?.source.sourceAndMap();
      compilation.deleteAsset(filename);
    }),
  );
  const { errors, fileDependencies } = await new Promise<Compilation>((fulfil, reject) =>
    child.compile((error, compiled) => (error ? reject(error) : fulfil(compiled))),
  );
  if (errors.length > 0 || mapped === undefined) throw errors[0] ?? new Error("the bundler has emitted nothing");
  const map = JSON.stringify(mapped.map ?? { version: 3, sources: [], mappings: "" });
  // A source is named by its loaders and its path.
  const pathOf = (source: string): string => resolve(context, source.replace(/^webpack:\/\/|.*[!|]/g, ""));
  return { code: String(mapped.source), map: withSources(map, pathOf), inputs: [...fileDependencies] };
}

export function resolveAsWritten({ hooks }: Compiler): void {
  hooks.normalModuleFactory.tap({ name: "riven" }, (factory) =>
    factory.hooks.beforeResolve.tap({ name: "riven", stage: -1 }, (data) => {
      const written = importAsWritten(data.request, data.contextInfo.issuer);
      if (written !== undefined) [data.request, data.context] = [written[0], dirname(written[1])];
    }),
  );
}
