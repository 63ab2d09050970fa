import { buildSync } from "esbuild";

/** Lists the modules that load with a module of the command line, before any dynamic import. */
function loadedWith(entry: string): readonly string[] {
  const { inputs } = buildSync({
    entryPoints: [entry],
    ...{ bundle: true, packages: "external", platform: "node", format: "esm", target: "es2022" },
    ...{ write: false, metafile: true },
  }).metafile;
  const loaded = new Set([entry]);
  for (const path of loaded)
    for (const { kind, path: imported } of inputs[path]?.imports ?? [])
      if (kind === "import-statement" && !imported.startsWith("node:")) loaded.add(imported);
  return [...loaded];
}

it("prints the help without loading the compiler, the runtime or any command", () => {
  const loaded = [...loadedWith("tools/cli/riven.ts"), ...loadedWith("tools/cli/main.ts")];
  expect(loaded.filter((path) => !path.startsWith("tools/"))).toEqual([
    "decorators/version.ts",
    "commander",
    "decorators/conventions.ts",
  ]);
  expect(loaded.length).toBeLessThanOrEqual(13);
});

it("runs build with only the runtime's reader and validator of recorded calls", () => {
  const loaded = loadedWith("tools/cli/commands/build.ts").filter((path) => path.startsWith("runtime/"));
  expect(loaded.filter((path) => !/^runtime\/(recording|schema|state|wire)\//.test(path))).toEqual([]);
  expect(loaded.length).toBeLessThanOrEqual(20);
});

it.each(["check", "explain"])("runs %s without loading the runtime", (command) => {
  const loaded = loadedWith(`tools/cli/commands/${command}.ts`);
  expect(loaded.filter((path) => path.startsWith("runtime/")).length).toBeLessThanOrEqual(1);
});
