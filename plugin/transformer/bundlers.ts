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
import { programFunction, servicesModule, TYPESCRIPT } from "./adaptationOf.ts";
import type { BundlerOptions } from "./adaptModule.ts";
import { BoundModules } from "./boundModules.ts";
import type { BuiltProtocol, BuiltProtocols, BuiltRole } from "./builtProtocols.ts";
import { lowerDecorators } from "./lowerDecorators.ts";
import { prepareSource } from "./transform.ts";
import { transpile } from "./transpile.ts";
import { nearestConfig, outputIndex } from "../internal.ts";
import { packWorker, type WorkerModules } from "../link/linkWorker.ts";
import { bindModule, isProjectModule, type BoundModule } from "../loader/bindModule.ts";

type Framework = UnpluginContextMeta["framework"];

interface VitestContext {
  defineCacheKeyGenerator?(keyOf: (module: { readonly id: string }) => false | undefined): void;
}

export function createBundlerPlugins(
  options: BundlerOptions,
  framework: Framework,
  protocols: BuiltProtocols,
): UnpluginOptions[] {
  return [attachRewrites(options, framework, protocols), bindModules(new BoundModules(protocols))];
}

function attachRewrites(options: BundlerOptions, framework: Framework, protocols: BuiltProtocols): UnpluginOptions {
  /** Vite's server and Vitest leave the sources where they are, so workers can load those. */
  let isServed = false;
  async function printProgram(protocol: BuiltProtocol, plain: BuiltRole | undefined): Promise<string> {
    const modules = isServed || !protocol.isWritten ? undefined : workerModules(protocol, plain);
    const program = modules && (await packWorker(modules, protocol.root, options.external ?? []));
    return `\nfunction ${programFunction(protocol, plain?.name)}() { return ${program === undefined ? "undefined" : `"${program}"`}; }\n`;
  }
  const printPrograms = (protocol: BuiltProtocol): Promise<string>[] =>
    [undefined, ...protocol.plain].map((plain) => printProgram(protocol, plain));
  // Vitest shows the line of an error, but does not name its file.
  const omitsLocation = (): boolean => isServed || framework === "webpack" || framework === "rspack";
  /** The protocols whose diagnostics this build has reported. Several modules may import the same protocol. */
  const reported = new Set<string>();
  /** The text that `load` has returned for each module. */
  const sources = new Map<string, string>();
  const loaded = (file: string, code: string, map?: string): { code: string; map: SourceMapCompact | null } => {
    sources.set(file, code);
    return { code, map: map === undefined ? null : (JSON.parse(map) as SourceMapCompact) };
  };
  return {
    name: "riven",
    enforce: "pre",
    buildStart() {
      reported.clear();
    },
    ...((framework === "vite" || framework === "rolldown") && {
      transform: { filter: { id: TYPESCRIPT, code: "@" }, handler: lowerDecorators },
    }),
    vite: {
      configResolved({ command }: { readonly command: string }) {
        isServed = command === "serve";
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
          if (sources.get(file) === code) return transpile(code, file);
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
        const settings = { ...options, isBundled: true, external: isServed ? undefined : (options.external ?? []) };
        const prepared = prepareSource(readFileSync(file, "utf8"), file, settings, protocols);
        if (prepared === undefined) return undefined;
        const { code, map, built, startsThreads } = prepared;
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
        const programs = startsThreads ? await Promise.all(built.flatMap(printPrograms)) : [];
        return loaded(file, code + programs.join(""), map);
      },
    },
  };
}

/** Lists the modules of a plain service's workers, or else those of all other roles, if there are any. */
function workerModules(protocol: BuiltProtocol, service: BuiltRole | undefined): WorkerModules | undefined {
  const { folder, roles, plain } = protocol;
  if (service !== undefined) {
    const module = servicesModule(protocol);
    if (module === undefined) return undefined;
    return { roles: [service.file], rewritten: undefined, plain: { module, name: service.name } };
  }
  if (roles.every((role) => plain.some(({ name }) => name === role.name))) return undefined;
  return { roles: [...new Set(roles.map(({ file }) => file))], rewritten: outputIndex(folder) };
}

/**
 * Binds promises, timers and inputs to the hosts, and keeps the names of classes. It runs last, so that the project's
 * own compiler sees the source.
 */
function bindModules(bound: BoundModules): UnpluginOptions {
  let loaders: BuildOptions["loader"];
  function handler(
    this: Pick<UnpluginBuildContext, "addWatchFile">,
    code: string,
    file: string,
  ): BoundModule | undefined {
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
