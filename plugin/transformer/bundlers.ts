/** Adapts the transform to the bundlers that unplugin supports. Each of its two steps is a plugin. */
import { existsSync, readFileSync } from "node:fs";
import { dirname, extname, join } from "node:path";
import { buildSync, type BuildOptions, type Loader } from "esbuild";
import type {
  SourceMapCompact,
  UnpluginBuildContext,
  UnpluginContextMeta,
  UnpluginOptions,
  UnpluginMessage,
} from "unplugin";
import type { Diagnostic } from "../diagnostics/index.ts";
import { messageOf } from "../editor/index.ts";
import { TYPESCRIPT } from "./adaptationOf.ts";
import { adaptGenerated, type BundlerOptions } from "./adaptModule.ts";
import { BoundModules } from "./boundModules.ts";
import type { BuiltProtocols } from "./builtProtocols.ts";
import { lowerDecorators } from "./lowerDecorators.ts";
import { componentOf, printEmbedded, programsOf } from "./embed.ts";
import * as esbuild from "./nested/esbuild.ts";
import { nestedJobs, type NestedBuild, type NestedJob } from "./nested/nestedBuild.ts";
import { RollupHost, TWIN, withUnbound } from "./nested/rollup.ts";
import * as webpack from "./nested/webpack.ts";
import { prepareSource } from "./transform.ts";
import { transpile } from "./transpile.ts";
import { isGenerated, nearestConfig } from "../internal.ts";
import { bindModule, isProjectModule, type BoundModule } from "../loader/bindModule.ts";

type Framework = UnpluginContextMeta["framework"];

interface VitestContext {
  defineCacheKeyGenerator?(keyOf: (module: { readonly id: string }) => false | undefined): void;
}

/** The state that the plugins share. */
interface Bundling {
  readonly framework: Framework;
  /** Present under Rollup, Rolldown and Vite. */
  readonly host: RollupHost | undefined;
  /** Vite's server and Vitest leave the sources where they are, and need no program for threads. */
  isServed: boolean;
}

export function createBundlerPlugins(
  options: BundlerOptions,
  framework: Framework,
  protocols: BuiltProtocols,
): UnpluginOptions[] {
  const host = ["rollup", "rolldown", "vite"].includes(framework) ? new RollupHost() : undefined;
  const bundling: Bundling = { framework, host, isServed: false };
  const steps = [attachRewrites(options, bundling, protocols), bindModules(new BoundModules(protocols), bundling)];
  if (host === undefined) return steps;
  const [first, last] = host.hooks();
  return [
    { name: "riven:first", enforce: "pre", [framework]: first },
    ...steps,
    { name: "riven:last", enforce: "post", [framework]: last },
  ];
}

/** Returns the job if a hook is called for a nested build. */
function jobOf(context: Pick<UnpluginBuildContext, "getNativeBuildContext">): NestedJob | undefined {
  const native = context.getNativeBuildContext?.();
  if (native?.framework === "esbuild") return nestedJobs.get(native.build.initialOptions);
  return native && "compiler" in native ? nestedJobs.get(native.compiler as object) : undefined;
}

function nestedBuildOf(context: UnpluginBuildContext, framework: Framework): NestedBuild {
  const native = context.getNativeBuildContext?.();
  return async (job) => {
    const loader = native && "loaderContext" in native ? (native.loaderContext as webpack.LoaderContext) : undefined;
    const output = await (native?.framework === "esbuild"
      ? esbuild.buildWithEsbuild(native.build, job)
      : loader && webpack.buildWithWebpack(loader, job));
    if (output === undefined)
      throw new Error(
        `the settings of ${framework} would not apply to it. Use esbuild, Vite, Rollup, Rolldown, webpack or Rspack.`,
      );
    for (const input of output.inputs.filter(existsSync)) context.addWatchFile(input);
    return output;
  };
}

function attachRewrites(options: BundlerOptions, bundling: Bundling, protocols: BuiltProtocols): UnpluginOptions {
  const { framework, host } = bundling;
  // Vitest shows the line of an error, but does not name its file.
  const omitsLocation = (): boolean => bundling.isServed || framework === "webpack" || framework === "rspack";
  /** The protocols whose diagnostics this build has reported. Several modules may import the same protocol. */
  const reported = new Set<string>();
  /** The text that `load` has returned for each module. */
  const sources = host?.sources ?? new Map<string, string>();
  const loaded = (file: string, code: string, map?: string): { code: string; map: SourceMapCompact | null } => {
    sources.set(file, code);
    return { code, map: map === undefined ? null : (JSON.parse(map) as SourceMapCompact) };
  };
  return {
    name: "riven",
    enforce: "pre",
    buildStart() {
      if (jobOf(this) === undefined) reported.clear();
    },
    esbuild: { setup: esbuild.resolveAsWritten },
    webpack: webpack.resolveAsWritten,
    rspack: webpack.resolveAsWritten,
    ...((framework === "vite" || framework === "rolldown") && {
      transform: { filter: { id: TYPESCRIPT, code: "@" }, handler: lowerDecorators },
    }),
    vite: {
      configResolved({ command }: { readonly command: string }) {
        bundling.isServed = command === "serve";
      },
      // Vitest caches a module by its own text, but the rewrite and the binding depend on other modules.
      configureVitest(vitest: VitestContext) {
        vitest.defineCacheKeyGenerator?.(({ id }) => (isProjectModule(id) ? false : undefined));
      },
    },
    rollup: {
      transform: {
        order: "post",
        handler(code, file) {
          // `@rollup/plugin-typescript` compiles a module when it loads it, and so misses those that this plugin loads.
          if (sources.get(file) === code || (sources.has(file) && host?.compilesOnLoad === true))
            return transpile(code, file);
          // Rollup would remove the unused variable that names a decorated class in the output of `tsc`.
          return code.includes("__esDecorate") && isProjectModule(file) ? { moduleSideEffects: "no-treeshake" } : null;
        },
      },
    },
    // Use `load` rather than `transform`: only there do bundlers accept a source map to a different file, and preserve
    // an error's location.
    load: {
      filter: { id: TYPESCRIPT },
      async handler(file) {
        if (!existsSync(file)) return undefined; // a virtual module of another plugin
        const [text, job, { isServed }] = [readFileSync(file, "utf8"), jobOf(this), bundling];
        if (job !== undefined) {
          const generated = isGenerated(text) ? adaptGenerated(text, file) : undefined;
          return generated ? loaded(file, generated.code, generated.map) : job.texts[file];
        }
        const prepared = prepareSource(
          text,
          file,
          { ...options, isBundled: true, leavesUnlinked: !isServed },
          protocols,
        );
        if (prepared === undefined) return undefined;
        const { code, map, built, startsThreads, unlinked } = prepared;
        for (const { folder, root, diagnostics, inputs } of built) {
          for (const input of inputs) this.addWatchFile(input);
          if (reported.has(folder)) continue;
          // Only esbuild reloads every module in every build. Other bundlers cache modules, so each module must report
          // its own errors.
          if (framework === "esbuild") reported.add(folder);
          for (const diagnostic of diagnostics)
            if (diagnostic.severity === "warning") this.warn(messageAt(diagnostic, root, omitsLocation()));
          const errors = diagnostics.filter(({ severity }) => severity === "error");
          // Rollup stops at the first error. esbuild collects all errors, but only if the hook returns a module.
          for (const error of errors) this.error(messageAt(error, root, omitsLocation()));
        }
        const { external = [] } = options;
        const programs = startsThreads
          ? built.flatMap((each) => programsOf(each, isServed ? undefined : external))
          : [];
        const embedded = unlinked ? [...programs, componentOf(unlinked, external)] : programs;
        const print = (build: NestedBuild): Promise<string> => printEmbedded(embedded, build);
        const names = embedded.map(({ name }) => name).join(", ");
        const isImported = host !== undefined && !isServed && names !== "";
        return loaded(
          file,
          code + (isImported ? host.embed(file, names, print) : await print(nestedBuildOf(this, framework))),
          map,
        );
      },
    },
  };
}

/**
 * Binds promises, timers and inputs to the hosts, and keeps the names of classes. It runs last, so that the project's
 * own compiler sees the source.
 */
function bindModules(bound: BoundModules, bundling: Bundling): UnpluginOptions {
  type Context = Pick<UnpluginBuildContext, "addWatchFile" | "getNativeBuildContext">;
  let loaders: BuildOptions["loader"];
  function handler(this: Context, code: string, file: string): BoundModule | undefined {
    const job = jobOf(this);
    if (job !== undefined) return job.bind?.(code, file);
    const result = bindForApplication.call(this, code, file);
    if (bundling.host === undefined || bundling.isServed || !isProjectModule(file)) return result;
    const mayRunOnThreads = TWIN.test(file) || bound.has(file) || bound.isOfPlainService(file);
    return mayRunOnThreads ? (withUnbound(this, code, result) as BoundModule) : result;
  }
  function bindForApplication(this: Context, code: string, file: string): BoundModule | undefined {
    if (!isProjectModule(file) || !existsSync(file)) return undefined;
    const binding = { buildSync, tsconfig: nearestConfig(dirname(file)) };
    if (bound.has(file)) return bindModule(code, file, binding);
    // A bundle would lose the names of a plain service's classes, and the modules of its sinks.
    if (bound.isOfPlainService(file)) return bindModule(code, file, { ...binding, onlyRecords: true });
    // A bundler caches the module, which a role may import later.
    for (const input of bound.inputs) this.addWatchFile(input);
    return undefined;
  }
  const config = (build: BuildOptions): void => {
    // esbuild gives a module that another plugin has loaded to no further plugin, so its classes could lose their
    // names.
    if ((build.plugins?.length ?? 0) > 1) build.keepNames = true;
    loaders = build.loader;
  };
  const loader = (_: string, file: string): Loader =>
    loaders?.[extname(file)] ?? (extname(file).replace(/^\.[cm]?/, "") as Loader);
  const last = { transform: { order: "post", handler } } as const;
  const transform = { filter: { id: /\.[cm]?[jt]sx?$/ }, handler };
  return { name: "riven:bind", enforce: "post", transform, esbuild: { config, loader }, rollup: last, rolldown: last };
}

/** @param omitsLocation True if the bundler ignores `loc`, so that the location must be part of the text. */
function messageAt(diagnostic: Diagnostic, root: string, omitsLocation: boolean): UnpluginMessage {
  const { file, line, column } = diagnostic.span;
  const path = join(root, file);
  const place = omitsLocation ? `${path}:${String(line)}:${String(column)}: ` : "";
  const message = `${place}${diagnostic.code} ${messageOf(diagnostic)}`;
  return { message, id: path, loc: { file: path, line, column: column - 1 } };
}
