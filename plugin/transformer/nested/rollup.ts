/**
 * Builds again with Rollup or Rolldown, also under Vite. Their plugins keep state, and cannot serve two builds. So the
 * nested build has only the running build's options, which hold Rolldown's defines, and asks that build for each
 * resolution and for each module's transformed code.
 */
import { existsSync, readFileSync, realpathSync } from "node:fs";
import { createRequire, isBuiltin } from "node:module";
import { extname, isAbsolute, resolve } from "node:path";
import type * as rollup from "rollup";
import { digestOfText } from "../../../decorators/manifest.ts";
import type { BoundModule } from "../../loader/bindModule.ts";
import {
  importAsWritten,
  isExternal,
  isJoined,
  printReexport,
  replacedByPlugin,
  withSources,
  type NestedBuild,
  type NestedJob,
  type NestedOutput,
} from "./nestedBuild.ts";

type Context = rollup.PluginContext & { readonly environment?: { readonly name: string } };

/** The facts that the running build has about a module. It is kept in the module's `meta`, which the bundler caches. */
interface Seen {
  /** True if a plugin has loaded another text than the file's. */
  readonly rivenIsReplaced?: boolean;
  readonly rivenResult?: { readonly code: string; readonly moduleType: string };
  /** The code before and after the application's binding, and the source map of the former. */
  readonly rivenBinding?: { readonly before: string; readonly after: string; readonly map: rollup.SourceMap };
}

const ENTRY = "\0riven:entry";
const REQUIRED = "\0riven:required:";
const EMBEDDED = /\.riven\.mjs$/;
/** The running build compiles a replaced text under another name, with the same folder and extension. */
export const TWIN = /\.riven-[\w-]+(?=\.\w+$)/;

export class RollupHost {
  /** The text that this plugin gives the running build, by id. */
  readonly sources = new Map<string, string>();
  readonly #embedded = new Map<string, { names: string; print: (build: NestedBuild) => Promise<string> }>();
  /** By the name of Vite's environment. */
  readonly #options = new Map<string | undefined, rollup.RollupOptions>();
  readonly #externals = new Set<string>();

  /**
   * Returns an import of some functions, which a module of their own will declare. A module that is being loaded cannot
   * wait for a build that may need it.
   */
  embed(file: string, names: string, print: (build: NestedBuild) => Promise<string>): string {
    this.#embedded.set(`${file}.riven.mjs`, { names, print });
    return `\nimport { ${names} } from ${JSON.stringify(`${file}.riven.mjs`)};\n`;
  }

  /** True with `@rollup/plugin-typescript`. */
  get compilesOnLoad(): boolean {
    const plugins = [this.#options.get(undefined)?.plugins].flat(2) as readonly (rollup.Plugin | undefined)[];
    return plugins.some((plugin) => plugin?.name === "typescript");
  }

  /** Returns the hooks of a plugin that runs before the others, and of one that runs after them. */
  hooks(): readonly [Partial<rollup.Plugin>, Partial<rollup.Plugin>] {
    const [embedded, options, sources, build] = [this.#embedded, this.#options, this.sources, this.#build.bind(this)];
    const compilesOnLoad = (): boolean => this.compilesOnLoad;
    const first: Partial<rollup.Plugin> = {
      resolveId: {
        filter: { id: [/^\.\.\//, EMBEDDED] },
        handler(source, importer = "", request) {
          const written = importAsWritten(source, importer);
          return embedded.has(source) ? source : written && this.resolve(...written, request);
        },
      },
      load: {
        filter: { id: [EMBEDDED, TWIN] },
        async handler(id) {
          const module = embedded.get(id);
          if (module === undefined) return TWIN.test(id) ? sources.get(id) : undefined;
          return `${await module.print((job) => build(this, job))}export { ${module.names} };`;
        },
      },
      transform: {
        order: "pre",
        filter: { id: /\.[cm]?tsx?$/ },
        handler(code, id) {
          if (sources.has(id) || !existsSync(id) || compilesOnLoad()) return null;
          return { meta: { rivenIsReplaced: code.trim() !== readFileSync(id, "utf8").trim() } };
        },
      },
    };
    const unmapped = new Set<string | undefined>();
    const last: Partial<rollup.Plugin> & Record<string, unknown> = {
      apply: "build",
      // Vite's compiler makes source maps only if the output has them, but the threads always need them.
      configEnvironment(name: string, { build }: { readonly build?: { readonly sourcemap?: unknown } }) {
        if (name === "client" || Boolean(build?.sourcemap)) return undefined;
        unmapped.add(name);
        return { build: { sourcemap: "hidden" } };
      },
      outputOptions(output) {
        return unmapped.has((this as Context).environment?.name) ? { ...output, sourcemap: false } : null;
      },
      options: {
        order: "post",
        handler(given) {
          options.set((this as Context).environment?.name, given);
        },
      },
      transform: {
        order: "post",
        // Rolldown keeps no code of a module such as JSON.
        handler: (code, _id, about: object = {}) => ({
          meta: { rivenResult: { code, moduleType: (about as { moduleType?: string }).moduleType ?? "" } },
        }),
      },
      renderStart: ({ paths = {} }: Partial<rollup.NormalizedOutputOptions>) => {
        const renamed = [...this.#externals].find(
          (id) => (typeof paths === "function" ? paths(id, { attributes: {} }) : (paths[id] ?? id)) !== id,
        );
        if (renamed !== undefined)
          throw new Error(
            `The option output.paths cannot rename ${renamed} for Riven's threads. Use an alias instead.`,
          );
      },
    };
    return [first, last];
  }

  async #build(outer: Context, job: NestedJob): Promise<NestedOutput> {
    const { output, ...options } = this.#options.get(outer.environment?.name) ?? {};
    const isRolldown = "rolldownVersion" in outer.meta;
    const inputs: string[] = [];
    const bundle = await loadBundler(
      isRolldown ? "rolldown" : "rollup",
      job.file,
    )({
      ...options,
      ...{ input: ENTRY, onLog() {}, makeAbsoluteExternalsRelative: false, ...(!isRolldown && { cache: false }) },
      plugins: [this.#delegate(outer, job, inputs)],
    });
    const format = /^(?:cjs|commonjs)$/.test([output].flat()[0]?.format ?? "") ? "cjs" : "es";
    const whole = isRolldown ? { codeSplitting: false, keepNames: true } : { inlineDynamicImports: true };
    const [{ code, map, imports }] = (await bundle.generate({ ...whole, format, dir: ".", sourcemap: "hidden" }))
      .output;
    await bundle.close();
    if (/__VITE_(?:PUBLIC_)?ASSET__/.test(code))
      throw new Error("it uses the URL of an asset, which Vite chooses later");
    for (const imported of imports) if (!isJoined(job, imported) && !isBuiltin(imported)) this.#externals.add(imported);
    return { code, map: withSources(JSON.stringify(map), (source) => resolve(source).replace(TWIN, "")), inputs };
  }

  #delegate(outer: Context, job: NestedJob, inputs: string[]): rollup.Plugin {
    const resolved = new Map<string, rollup.ResolvedId>();
    return {
      name: "riven:nested",
      async resolveId(source, importer = "", request) {
        if (source === ENTRY) return ENTRY;
        if (importer.startsWith(REQUIRED)) return false;
        const from = importer === ENTRY ? job.file : importer;
        const found = isExternal(job, source)
          ? undefined
          : await outer.resolve(source, from, { ...request, skipSelf: false });
        if (found === null) return null;
        const id = found?.id ?? source;
        if (isJoined(job, id) && Reflect.get(request, "kind") === "require-call") return REQUIRED + id;
        if (found === undefined || isJoined(job, id)) return { id, external: true };
        if (found.external !== false && (id.startsWith(".") || isAbsolute(id)))
          throw new Error(`${from} imports ${source}, which is external but no package`);
        resolved.set(id, found);
        return found;
      },
      load: async (id) => {
        if (id === ENTRY) return job.entry;
        if (id.startsWith(REQUIRED)) return printReexport(id.slice(REQUIRED.length));
        // A role's module may import the one that starts it, whose program this is.
        const names = this.#embedded.get(id)?.names;
        if (names?.includes("rivenProgram")) return names.replaceAll(/([\w$]+),?/g, "export function $1() {}");
        inputs.push(id);
        let module = await outer.load({ ...resolved.get(id), id });
        const text = job.texts[id];
        if (text !== undefined) {
          if ((module.meta as Seen).rivenIsReplaced === true) throw replacedByPlugin(id);
          const twin = `${id.slice(0, -extname(id).length)}.riven-${digestOfText(text)}${extname(id)}`;
          this.sources.set(twin, text);
          module = await outer.load({ id: twin });
        }
        const { rivenResult: result, rivenBinding: binding } = module.meta as Seen;
        if (result === undefined) return null; // a binary file, which Rolldown loads by itself
        // If a later plugin has changed the bound code, the threads take that.
        const code = module.code === binding?.after ? binding.before : module.code || result.code;
        const { moduleSideEffects, syntheticNamedExports } = module;
        return {
          code,
          map: binding?.map ?? null,
          moduleSideEffects,
          syntheticNamedExports,
          ...(result.moduleType && { moduleType: result.moduleType }),
        };
      },
      transform: (code, id) => job.bind?.(code, id),
    };
  }
}

/** Adds to the result of the application's binding what the threads need for their own. */
export function withUnbound(context: object, before: string, bound: BoundModule | undefined): object {
  const map = (context as rollup.TransformPluginContext).getCombinedSourcemap();
  const rivenBinding = {
    before,
    after: bound?.code ?? before,
    map: JSON.parse(JSON.stringify(map)) as rollup.SourceMap,
  };
  return { ...bound, meta: { rivenBinding } satisfies Seen };
}

/** The bundler may be a dependency only of Vite, or of the tool that is running. */
function loadBundler(name: "rollup" | "rolldown", file: string): typeof rollup.rollup {
  const tool = existsSync(process.argv[1] ?? "") ? realpathSync(process.argv[1] ?? "") : file;
  for (const from of [() => tool, () => file, () => createRequire(file).resolve("vite")]) {
    try {
      return (createRequire(from())(name) as Record<typeof name, typeof rollup.rollup>)[name];
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code !== "MODULE_NOT_FOUND") throw error;
    }
  }
  throw new Error(`the package ${name} is not installed in the project`);
}
