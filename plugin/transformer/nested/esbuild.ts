/** Builds again with the options and the plugins of esbuild's running build. */
import { dirname, resolve } from "node:path";
import type { Plugin, PluginBuild } from "esbuild";
import { withInlineMap } from "../../loader/bindModule.ts";
import {
  isExternal,
  isJoined,
  nestedJobs,
  printReexport,
  replacedByPlugin,
  importAsWritten,
  withSources,
  type NestedJob,
  type NestedOutput,
} from "./nestedBuild.ts";

const REQUIRED = "riven-required";
const OF_APPLICATION = ["entryPoints", "entryNames", "outExtension", "globalName", "footer", "sourceRoot"];

export async function buildWithEsbuild(outer: PluginBuild, job: NestedJob): Promise<NestedOutput> {
  const { outdir, outfile = "out.js", absWorkingDir = process.cwd(), ...options } = outer.initialOptions;
  if (options.mangleProps !== undefined)
    throw new Error("mangleProps would give its properties other names than in the application. Remove that option");
  const folder = resolve(absWorkingDir, outdir ?? dirname(outfile));
  const { outputFiles, metafile } = await outer.esbuild.build({
    ...Object.fromEntries(Object.entries(options).filter(([name]) => !OF_APPLICATION.includes(name))),
    ...(options.bundle !== true && { packages: "external" }),
    stdin: { contents: job.entry, resolveDir: dirname(job.file) },
    absWorkingDir,
    outfile: resolve(folder, "riven.js"),
    format: options.format === "esm" ? "esm" : "cjs",
    ...{ bundle: true, splitting: false, keepNames: true, sourcemap: "external", metafile: true, write: false },
    logLevel: "silent",
    plugins: [externals(job), ...(options.plugins ?? []).map((plugin) => nested(plugin, job))],
  });
  const textOf = (name: string): string => outputFiles.find(({ path }) => path === resolve(folder, name))?.text ?? "";
  return {
    code: textOf("riven.js"),
    map: withSources(textOf("riven.js.map"), (source) => resolve(folder, decodeURI(source))),
    inputs: Object.keys(metafile.inputs).map((input) => resolve(absWorkingDir, input)),
  };
}

function externals(job: NestedJob): Plugin {
  return {
    name: "riven:externals",
    setup(builder) {
      nestedJobs.set(builder.initialOptions, job);
      builder.onResolve({ filter: /^[^.]/ }, ({ path, kind }) => {
        if (!isExternal(job, path)) return undefined;
        return kind === "require-call" && isJoined(job, path)
          ? { path, namespace: REQUIRED }
          : { path, external: true };
      });
      builder.onLoad({ filter: /./, namespace: REQUIRED }, ({ path }) => ({ contents: printReexport(path) }));
    },
  };
}

/** The end of this build is not the application's. And no other plugin sees a module that one has loaded. */
function nested({ name, setup }: Plugin, job: NestedJob): Plugin {
  const onLoadOf =
    (builder: PluginBuild): PluginBuild["onLoad"] =>
    (filter, load) =>
      builder.onLoad(filter, async (module) => {
        const loaded = await load(module);
        if (loaded?.contents === undefined || name.includes("riven:bind")) return loaded;
        if (Object.hasOwn(job.texts, module.path)) throw replacedByPlugin(module.path);
        const bound = job.bind?.(Buffer.from(loaded.contents).toString(), module.path);
        return bound === undefined ? loaded : { ...loaded, contents: withInlineMap(bound) };
      });
  return { name, setup: (builder) => setup({ ...builder, onEnd() {}, onLoad: onLoadOf(builder) }) };
}

export function resolveAsWritten(builder: PluginBuild): void {
  builder.onResolve({ filter: /^\.\.\// }, async ({ path, importer, ...request }) => {
    const written = importAsWritten(path, importer);
    if (written === undefined) return undefined;
    const [specifier, author] = written;
    const meant = await builder.resolve(specifier, { ...request, importer: author, resolveDir: dirname(author) });
    // esbuild finds the nearest configuration only for a path that it has resolved itself.
    return meant.path === (await builder.resolve(path, request)).path ? undefined : meant;
  });
}
