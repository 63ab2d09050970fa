/**
 * Builds and packs the package, and uses it from other projects. Everything runs in child processes, because Jest
 * resolves "riven" to the sources.
 */
import { execFileSync } from "node:child_process";
import {
  cpSync,
  globSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  realpathSync,
  rmSync,
  statSync,
  symlinkSync,
  writeFileSync,
} from "node:fs";
import { isBuiltin } from "node:module";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { build } from "esbuild";
import { findDeadLinks } from "../../scripts/docs/links.ts";
import { Editor, Workspace } from "../plugin/editor/lsp/editor.ts";
import { describeNightly, itNightly, nightlyOnly } from "../support/tier.ts";
import { writeFiles } from "../support/writeFiles.ts";
import { installPackage, linkPackage, packageJson, root } from "./installPackage.ts";
import { loadedProgram } from "./loadedProgram.ts";
import { ordinaryProjects } from "./ordinaryProjects.ts";

const tsc = join(root, "node_modules", "typescript", "bin", "tsc");

let scratch: string;
let project: string;

/** Runs Node in the project and returns its output. If it fails, the error includes the output. */
function node(...args: readonly string[]): string {
  try {
    return execFileSync(process.execPath, args, { cwd: project, encoding: "utf8", stdio: "pipe" });
  } catch (error) {
    const { stdout, stderr } = error as { readonly stdout: string; readonly stderr: string };
    throw new Error(`node ${args.join(" ")} failed:\n${stdout}${stderr}`, { cause: error });
  }
}

beforeAll(() => {
  scratch = realpathSync(mkdtempSync(join(tmpdir(), "riven-package-")));
  ({ project } = installPackage(scratch));
});

afterAll(() => rmSync(scratch, { recursive: true, force: true }));

const entryPoints = [
  "riven",
  "riven/runtime",
  "riven/ahead",
  "riven/testing",
  "riven/compiler",
  "riven/unplugin",
  "riven/transformer",
];

test.each([
  ["module", "await import"],
  ["commonjs", "require"],
])("loads every entry point from %s code", (type, load) => {
  const counts = entryPoints.map((name) => `"${name}": Object.keys(${load}("${name}")).length`);
  const output = node(`--input-type=${type}`, "-e", `console.log(JSON.stringify({ ${counts.join(", ")} }))`);
  const exportCounts = JSON.parse(output) as { readonly [entryPoint: string]: number };
  expect(entryPoints.filter((name) => !exportCounts[name])).toEqual([]);
});

test("keeps the comments that hide a computed import from bundlers beside that import", () => {
  const importUrl = readFileSync(join(project, "node_modules/riven/dist/runtime/threads/importUrl.js"), "utf8");
  expect(importUrl).toContain("import(/* webpackIgnore: true */ /* @vite-ignore */ url)");
});

test.each(["nodenext", ...nightlyOnly("node16")])(
  "resolves its types from ES modules and from CommonJS under %s",
  (module) => {
    const text = `
    import { On, Role, type Ref } from "riven";
    import { system } from "riven/runtime";
    import * as testing from "riven/testing";
    import { compile } from "riven/compiler";
    import transformer from "riven/transformer";

    @Role({ external: true })
    abstract class Client {
      abstract pong(m: { n: number }): void;
    }

    @Role()
    class Server {
      @On() ping(m: { n: number }, from: Ref<Client>): void {
        from.pong({ n: m.n });
        // @ts-expect-error -- this line is an error only if the types resolved
        from.pong({ n: "one" });
      }
    }

    export const used = [Server, system, testing, transformer.process, compile("folder").diagnostics.length satisfies number];
  `;
    writeFileSync(join(project, "consumer.mts"), text);
    writeFileSync(join(project, "consumer.cts"), text);
    const options = "--noEmit --strict --target es2022 --lib es2023,esnext.decorators --types node".split(" ");
    expect(node(tsc, ...options, "--module", module, "consumer.mts", "consumer.cts")).toBe("");
  },
);

test("loads a host or TCP only on demand, but at once for require", () => {
  const listLoaded = `
    const session = new (process.getBuiltinModule("node:inspector").Session)();
    session.connect();
    session.on("Debugger.scriptParsed", ({ params }) => console.log(params.url));
    session.post("Debugger.enable");`;
  const imported = node("--input-type=module", "-e", `await import("riven/runtime"); ${listLoaded}`);
  expect(imported).toContain("runtime/entry/index.js");
  expect(imported).not.toMatch(/runtime\/(host|parts|tcp|threads)\/|@opentelemetry/);
  expect(node("-e", `require("riven/runtime"); ${listLoaded}`)).toContain("runtime/tcp/");
});

test("installs a riven command that prints its help", () => {
  const bin = join(project, "node_modules", "riven", packageJson.bin.riven);
  expect(readFileSync(bin, "utf8").startsWith("#!/usr/bin/env node\n")).toBe(true);
  const help = node(bin, "--help");
  for (const command of ["check", "explain", "build", "verify", "run"]) expect(help).toContain(`\n  ${command} `);
});

test("names no path of the machine that has built it", () => {
  const entries = readdirSync(join(project, "node_modules", "riven", "dist"), { recursive: true, withFileTypes: true });
  const files = entries.map(({ parentPath, name }) => join(parentPath, name)).filter((file) => /\.[cm]?js$/.test(file));
  const dependencies = pathToFileURL(join(root, "node_modules")).pathname;
  expect(files.filter((file) => readFileSync(file, "utf8").includes(dependencies))).toEqual([]);
  expect(files).toContainEqual(expect.stringContaining("plainWorker.js"));
});

test("imports only the packages that it depends on", async () => {
  const entryPoints = globSync(join(project, "node_modules/riven/dist/**/*.js"));
  const options = { bundle: true, platform: "node", format: "esm", logLevel: "silent" } as const;
  const { metafile } = await build({
    ...options,
    entryPoints,
    external: ["*"],
    entryNames: "[hash]",
    outdir: scratch,
    write: false,
    metafile: true,
  });
  const imported = Object.values(metafile.inputs)
    .flatMap(({ imports }) => imports.map(({ path }) => path))
    .filter((path) => !isBuiltin(path))
    .flatMap((path) => /^(?:@[^/]+\/)?\w[^/]*/.exec(path)?.[0] ?? []);
  expect(new Set(imported.filter((name) => !(name in packageJson.dependencies)))).toEqual(
    new Set(["@hpcc-js/wasm-graphviz"]),
  );
});

test("takes at most 40 MB with its dependencies", () => {
  const { packages } = JSON.parse(readFileSync(join(root, "package-lock.json"), "utf8")) as {
    readonly packages: { readonly [path: string]: { dependencies?: object; optionalDependencies?: object } };
  };
  const paths = new Set(Object.keys(packageJson.dependencies).map((name) => `node_modules/${name}`));
  for (const path of paths) {
    for (const name of Object.keys({ ...packages[path]?.dependencies, ...packages[path]?.optionalDependencies }))
      paths.add(`${path}/node_modules/${name}` in packages ? `${path}/node_modules/${name}` : `node_modules/${name}`);
  }
  const folders = [join(project, "node_modules/riven"), ...[...paths].map((path) => join(root, path))];
  // The install script of esbuild links its binary to a second place, and a run of the compiler leaves a cache.
  const files = globSync(folders.map((folder) => `${folder}/**`)).filter(
    (file) => !/node_modules.esbuild.bin|\.v8cache$/.test(file),
  );
  const sizes = files.map((file) => statSync(file)).map((stats) => (stats.isFile() ? stats.size : 0));
  expect(sizes.reduce((sum, size) => sum + size)).toBeLessThan(40_000_000);
});

test("ships every file that its documentation links to", () => {
  expect(findDeadLinks(join(project, "node_modules", "riven"))).toEqual([]);
});

describe.each(["module", "commonjs"] as const)("riven/register, in a package of the type %s", (type) => {
  const REGISTER = ["--import", "riven/register"];
  let cwd: string;

  const run = (executable: string, ...args: readonly string[]): string =>
    execFileSync(executable, args, { cwd, encoding: "utf8", stdio: "pipe" });

  beforeAll(() => {
    cwd = join(project, "loaded", type);
    writeFiles(cwd, loadedProgram(type));
    mkdirSync(join(cwd, "node_modules"));
    symlinkSync(join(root, "node_modules/tsx"), join(cwd, "node_modules/tsx"));
    node(join(root, "node_modules/typescript-7/bin/tsc"), "-p", cwd);
  });

  it.each([
    ["after tsx", ["--import", "tsx", ...REGISTER, "service.ts"]],
    ["after tsc", [...REGISTER, "dist/service.js"]],
  ])("binds a program %s", (_, args) => {
    expect(run(process.execPath, ...args)).toBe("3\n");
  });

  itNightly("binds the modules whose types Node removes itself", () => {
    // Node cannot parse decorators, so only the helpers remain TypeScript.
    const compiled = (file: string): string => readFileSync(join(cwd, "dist", file), "utf8");
    writeFiles(cwd, {
      "roles.js": compiled("roles.js").replace("one.cjs", "one.cts").replace("two.mjs", "two.mts"),
      "service.js": compiled("service.js"),
    });
    expect(run(process.execPath, ...REGISTER, "service.js")).toBe("3\n");
  });
});

describeNightly("the installed package", () => {
  test("reports diagnostics from the language server, with a cold and a warm code cache", async () => {
    const workspace = new Workspace();
    try {
      cpSync(join(__dirname, "echo"), workspace.at("echo"), { recursive: true });
      for (const _start of [1, 2]) {
        const editor = await Editor.start(workspace, [join(project, "node_modules", "riven", packageJson.bin.riven)]);
        const text = workspace.read("echo/protocol.ts");
        await editor.type("echo/protocol.ts", text.replace(/(@On\(\)[^{]*\{[^{]*\{)/, "$1 Date();"));
        await editor.until(() => editor.codes("echo/protocol.ts").length > 0);
        await editor.stop();
      }
    } finally {
      workspace.remove();
    }
  });

  test("checks, builds, verifies, draws and runs a protocol", () => {
    const bin = join(project, "node_modules", "riven", packageJson.bin.riven);
    const tsconfig = {
      compilerOptions: {
        module: "nodenext",
        target: "es2022",
        strict: true,
        allowImportingTsExtensions: true,
        noEmit: true,
      },
    };
    writeFileSync(join(project, "tsconfig.json"), JSON.stringify(tsconfig));
    cpSync(join(__dirname, "echo"), join(project, "echo"), { recursive: true });
    const ok = (...argv: readonly string[]): unknown => JSON.parse(node(bin, ...argv, "--json"));
    expect(ok("check", "echo")).toMatchObject({ ok: true, diagnostics: [] });
    expect(ok("build", "echo")).toMatchObject({ ok: true });
    expect(ok("build", "echo", "--check")).toMatchObject({ ok: true, result: { outOfDate: [] } });
    expect(ok("verify", "echo", "--seeds", "10")).toMatchObject({ ok: true, result: { verdict: "refines" } });
    expect(node(bin, "viz", "echo", "--format", "mermaid")).toMatch(/^flowchart LR/);
    expect(() => node(bin, "viz", "echo")).toThrow("npm install --save-dev @hpcc-js/wasm-graphviz@1");
    linkPackage(project, "@hpcc-js/wasm-graphviz");
    expect(ok("viz", "echo", "--out", "echo.html")).toMatchObject({ ok: true, result: { written: "echo.html" } });
    const load = ["--transport", "tcp", "--seconds", "0.5", "--warm-up", "0.1"];
    expect(ok("run", "echo", ...load)).toMatchObject({ ok: true, result: { rewritten: true, protocolProcesses: 2 } });
  });

  test.each(Object.entries(ordinaryProjects))(
    "%s: builds, verifies, runs, and passes the project's own tsc",
    (name, files) => {
      const folder = join(project, "kinds", name.replace(/\W+/g, "-"));
      writeFiles(folder, files);
      mkdirSync(join(folder, "node_modules"), { recursive: true });
      symlinkSync(join(root, "node_modules/typescript-5.9"), join(folder, "node_modules/typescript"));
      const bin = join(project, "node_modules", "riven", packageJson.bin.riven);
      const riven = (command: string, ...options: readonly string[]): unknown =>
        JSON.parse(node(bin, command, join(folder, "p"), ...options, "--json"));
      expect(riven("build")).toMatchObject({ ok: true, diagnostics: [] });
      expect(riven("verify", "--seeds", "2")).toMatchObject({ ok: true, result: { verdict: "refines" } });
      expect(riven("run", "--transport", "tcp", "--seconds", "0.1", "--warm-up", "0.1")).toMatchObject({
        ok: true,
        result: { rewritten: true, protocolProcesses: 2 },
      });
      expect(node(join(folder, "node_modules/typescript/bin/tsc"), "-b", folder)).toBe("");
    },
  );
});
