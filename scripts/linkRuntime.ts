/**
 * Joins the modules that the start of a service loads, in the given build folder. One by one, they would take longer than
 * starting the threads. Node runs this itself, because the demo installs no tsx.
 *
 * Each joined module remains as a file that exports from its chunk, so a process has one copy of it, whoever imports it.
 */
import { writeFileSync } from "node:fs";
import { dirname, join, relative, resolve } from "node:path";
import { build, type BuildOptions, type Metafile, type Plugin } from "esbuild";
import { withCheapNames } from "../plugin/loader/binding/keepNames.ts";

const dist = resolve(process.argv[2] ?? "dist");

/** Each chunk takes what its entries import and no earlier one has. It is as deep as the modules that locate the package. */
const CHUNKS = {
  "decorators/chunk.js": ["decorators/index.js"],
  "runtime/entry/chunk.js": ["runtime/entry/index.js"],
  "runtime/threads/chunk.js": ["runtime/threads/service.js", "runtime/threads/plain/startPlain.js"],
};

/** Only a worker loads these, so each holds its own copy of what is in no chunk. */
const WORKER_ENTRIES = [
  "tools/threads/plainWorker.js",
  "tools/threads/hostedWorker.js",
  "plugin/loader/workerHooks.js",
];

/** The files that are never joined. This one has comments for bundlers. */
const separate = new Set(["runtime/threads/importUrl.js"]);

const COMMON = {
  absWorkingDir: dist,
  bundle: true,
  packages: "external",
  format: "esm",
  platform: "node",
  target: "node26",
  write: false,
  logLevel: "warning",
} as const satisfies BuildOptions;

function specifierOf(file: string, importer: string): string {
  return `./${relative(dirname(importer), file).replaceAll("\\", "/")}`;
}

/** Leaves the imports that are lazy, and those of separate files. */
function withoutSeparate(outfile: string): Plugin {
  return {
    name: "without-separate",
    setup(builder) {
      builder.onResolve({ filter: /^\./ }, ({ path, kind, resolveDir }) => {
        const file = relative(dist, join(resolveDir, path)).replaceAll("\\", "/");
        const isLeft = kind === "dynamic-import" || separate.has(file);
        return isLeft ? { path: specifierOf(file, outfile), external: true } : undefined;
      });
    },
  };
}

async function analyse(entryPoints: string[], isAlone = false): Promise<Metafile> {
  const imports = isAlone ? { bundle: false } : { plugins: [withoutSeparate("")] };
  return (await build({ ...COMMON, ...imports, entryPoints, outdir: "unused", metafile: true })).metafile;
}

async function link(outfile: string, entry: string): Promise<void> {
  const { outputFiles } = await build({
    ...COMMON,
    stdin: { contents: entry, resolveDir: dist },
    keepNames: true, // a log names the classes of its instances
    plugins: [withoutSeparate(outfile)],
  });
  writeFileSync(join(dist, outfile), withCheapNames(outputFiles[0]?.text ?? ""));
}

const joined = new Set<string>();
const listNew = async (entries: string[]): Promise<string[]> =>
  Object.keys((await analyse(entries)).inputs).filter((module) => !joined.has(module));

for (const [chunk, entries] of Object.entries(CHUNKS)) {
  const { outputs } = await analyse(await listNew(entries), true);
  const modules = Object.values(outputs).map(({ entryPoint = "", exports }, index) => ({
    file: entryPoint,
    names: exports.map((name) => [name, `${name}$${String(index)}`]),
  }));
  const printExport = (names: readonly (readonly string[])[], from: string): string =>
    `export { ${names.map((pair) => pair.join(" as ")).join(", ")} } from "${from}";\n`;
  // The entries come first, so that the modules run in their usual order.
  const imports = entries.map((entry) => `import "./${entry}";\n`);
  await link(chunk, [...imports, ...modules.map(({ file, names }) => printExport(names, `./${file}`))].join(""));
  for (const { file, names } of modules) {
    const reversed = names.map((pair) => pair.toReversed());
    writeFileSync(join(dist, file), printExport(reversed, specifierOf(chunk, file)));
    joined.add(file);
  }
  separate.add(chunk);
}

// The modules of a service may import this entry too.
for (const module of await listNew(["runtime/entry/ahead.js"])) separate.add(module);
for (const entry of WORKER_ENTRIES) await link(entry, `export * from "./${entry}";`);
