/**
 * Joins the modules that the start of a service loads, in the given build folder. One by one, they would take longer than
 * starting the threads. Node runs this itself, because the demo installs no tsx.
 *
 * Each joined module remains as a file that exports from its chunk, so all importers share one copy.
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
const OF_WORKERS = ["tools/threads/plainWorker.js", "tools/threads/hostedWorker.js", "plugin/loader/workerHooks.js"];

/** The files that no other takes in. The first has comments for bundlers. */
const separate = new Set(["runtime/threads/importUrl.js"]);
const joined = new Set<string>();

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
        const file = relative(dist, resolve(resolveDir, path)).replaceAll("\\", "/");
        const isLeft = kind === "dynamic-import" || (kind !== "entry-point" && separate.has(file));
        return isLeft ? { path: specifierOf(file, outfile), external: true } : undefined;
      });
    },
  };
}

async function analyse(entryPoints: string[], options: BuildOptions): Promise<Metafile> {
  return (await build({ ...COMMON, ...options, entryPoints, outdir: "unused", metafile: true })).metafile;
}

/** Lists the modules that are in no chunk yet, each after those that it imports. */
async function listModules(entries: string[]): Promise<(readonly [string, Metafile["inputs"][string]])[]> {
  const { inputs } = await analyse(entries, { plugins: [withoutSeparate("")] });
  return Object.entries(inputs).filter(([file]) => !joined.has(file));
}

async function link(outfile: string, options: BuildOptions): Promise<string> {
  const { outputFiles = [] } = await build({ ...COMMON, ...options, plugins: [withoutSeparate(outfile)] });
  return outputFiles[0]?.text ?? "";
}

/** A log names the classes of its instances. With `keepNames`, no bundler could drop an unused class of a chunk. */
function withClassNames(code: string): string {
  const [, renamed] = /^var (\w+\d) = class/m.exec(code) ?? [];
  if (renamed !== undefined) throw new Error(`Two classes of a chunk have one name, so one has become ${renamed}.`);
  const inner = new Set(Array.from(code.matchAll(/^var (\w+) = class _\1\b/gm), ([, name]) => `_${String(name)}`));
  return code.replaceAll(/\b_\w+/g, (word) => (inner.has(word) ? word.slice(1) : word));
}

async function joinModules(chunk: string, files: string[]): Promise<void> {
  const outputs = Object.values((await analyse(files, { bundle: false })).outputs);
  const modules = files.map((file, index) => {
    const { exports = [] } = outputs.find(({ entryPoint }) => entryPoint === file) ?? {};
    return { file, names: exports.map((name) => [name, `${name}$${String(index)}`]) };
  });
  const printExport = (names: readonly (readonly string[])[], from: string): string =>
    `export { ${names.map((pair) => pair.join(" as ")).join(", ")} } from "${from}";\n`;
  const contents = modules.map(({ file, names }) => printExport(names, `./${file}`)).join("");
  writeFileSync(join(dist, chunk), withClassNames(await link(chunk, { stdin: { contents, resolveDir: dist } })));
  for (const { file, names } of modules) {
    const reversed = names.map((pair) => pair.toReversed());
    writeFileSync(join(dist, file), printExport(reversed, specifierOf(chunk, file)));
    joined.add(file);
  }
  separate.add(chunk);
}

/** A bundler would follow each lazy import of a chunk, so the modules that lead to one stay outside. */
const lazy = new Set<string>();

for (const [chunk, entries] of Object.entries(CHUNKS)) {
  const modules = await listModules(entries);
  for (const [file, { imports }] of modules)
    if (imports.some(({ kind, path }) => kind === "dynamic-import" || lazy.has(path))) lazy.add(file);
  await joinModules(
    chunk,
    modules.flatMap(([file]) => (lazy.has(file) ? [] : file)),
  );
}
for (const file of lazy) separate.add(file);
for (const file of lazy) writeFileSync(join(dist, file), await link(file, { entryPoints: [`./${file}`] }));

// The modules of a service may import this entry too.
for (const [file] of await listModules(["runtime/entry/ahead.js"])) separate.add(file);
for (const file of OF_WORKERS)
  writeFileSync(join(dist, file), withCheapNames(await link(file, { entryPoints: [`./${file}`], keepNames: true })));
