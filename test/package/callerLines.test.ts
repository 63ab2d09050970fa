/** Bounds the lines of Riven, with comments, that the calling thread of a volatile service loads. */
import { readFileSync } from "node:fs";
import { buildSync } from "esbuild";

/** Lists the source files that some modules load at once. `import()` is left to the systems that need it. */
function loadedBy(...entryPoints: string[]): readonly string[] {
  const options = { bundle: true, packages: "external", platform: "node", format: "esm", treeShaking: false } as const;
  const { inputs } = buildSync({ ...options, entryPoints, outdir: "unused", write: false, metafile: true }).metafile;
  const loaded = new Set(entryPoints);
  for (const file of loaded)
    for (const { path, kind } of inputs[file]?.imports ?? []) if (kind === "import-statement") loaded.add(path);
  return [...loaded];
}

describe.each([
  { kind: "hosted", start: "runtime/threads/hostedService.ts", bound: 19_500, hasClient: true },
  { kind: "plain", start: "runtime/threads/plain/startPlain.ts", bound: 16_000, hasClient: false },
])("the caller of a volatile $kind service", ({ start, bound, hasClient }) => {
  const loaded = loadedBy("decorators/index.ts", "runtime/entry/index.ts", "runtime/threads/service.ts", start);
  const files = loaded.filter((path) => /^(decorators|runtime)\//.test(path));

  it("holds a bounded number of lines", () => {
    const lines = files.reduce((sum, file) => sum + readFileSync(file, "utf8").split("\n").length - 1, 0);
    expect(files.includes("runtime/client/client.ts")).toBe(hasClient);
    expect(lines).toBeLessThanOrEqual(bound);
  });

  it("loads no host, optional part or TCP, and no OpenTelemetry", () => {
    const helpers = /\/(availableCores|exportConditions|temporaryDirectory)\.ts$/;
    expect(files.filter((file) => /^runtime\/(host|parts|tcp)\//.test(file) && !helpers.test(file))).toEqual([]);
    const packages = loaded.filter((path) => !files.includes(path) && !path.startsWith("node:"));
    expect(packages).toEqual(["reflect-metadata/no-conflict"]);
  });
});
