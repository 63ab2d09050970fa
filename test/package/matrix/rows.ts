/** How each toolchain is given its settings, and how it builds and runs the application of application.ts. */
import { spawn, spawnSync } from "node:child_process";
import { once } from "node:events";
import { chmodSync, globSync, rmSync, statSync } from "node:fs";
import { join } from "node:path";
import { createInterface } from "node:readline";
import { writeFiles, type Files } from "../../support/writeFiles.ts";
import { tool, TSC } from "../ahead/describeToolchain.ts";
import { root } from "../installPackage.ts";
import { CHANGED, EDIT, FAKE_NOW, type Effect, type Subject } from "./application.ts";

export interface Row {
  readonly name: string;
  readonly effects: readonly Effect[];
  readonly files?: Files;
  /** The subjects whose answers must come from several threads. */
  readonly onThreads: readonly Subject[];
  /** Builds and runs the application in a folder, and returns its output. Throws if a step fails. */
  readonly run: (app: string) => string | Promise<string>;
}

/** Jest cannot end a test while that waits for a child process. */
const HANG_MILLISECONDS = 240_000;

/** The application must not take this test's runner for its own. */
const env = { ...process.env, NO_COLOR: "1", NODE_OPTIONS: "", NODE_ENV: undefined, JEST_WORKER_ID: undefined };

function node(cwd: string, ...args: readonly string[]): string {
  const ended = spawnSync(process.execPath, args, { cwd, env, encoding: "utf8", timeout: HANG_MILLISECONDS });
  const output = ended.stdout + ended.stderr;
  if (ended.status !== 0) throw new Error(`node ${args.join(" ")} has failed:\n${output}`);
  return output;
}

/** Without a compiler, nothing prepares a service's predictors. After plain `tsc`, `Ahead` is inactive. */
const KEYED = ["plain", "hosted"] as const;
const SERVICES = [...KEYED, "ahead"] as const;
const ALL = [...SERVICES, "inPlace"] as const;

const REGISTER = ["--import", "riven/register"];
const TSX = ["--import", "tsx", ...REGISTER];
const EUROPE = "--conditions=europe";
const DEFINES = ["a define", "a define in a package", "a define in a private constant"] as const;
const ALIASES = ["an alias", "an alias of a package"] as const;
const PATH_MAPPINGS = ["a path mapping", "a path mapping of another tsconfig"] as const;
const OF_BUNDLERS = [...DEFINES, ...ALIASES, "an export condition", ...PATH_MAPPINGS] as const;

/** Node's own form of an alias. */
const HOOKS: Files = {
  "hooks.mjs": `import { registerHooks } from "node:module";
    const ALIASES = new Map([["./rate.js", "./rate.other.js"], ["fee", "other-fee"]]);
    registerHooks({ resolve: (specifier, context, next) => next(ALIASES.get(specifier) ?? specifier, context) });`,
};

function compile(app: string): void {
  for (const folder of ["src/plain", "src/hosted", "src/ahead"])
    node(app, "node_modules/riven/dist/tools/cli/riven.js", "build", folder, "--no-verify");
  node(app, TSC);
}

/** Without further flags, the process can neither write a file nor start a compiler, even as root. */
const permitting = (folder: string): readonly string[] => [
  "--permission",
  "--allow-worker",
  `--allow-fs-read=${folder}`,
];

/** The dependencies of the package are links into this repository. */
const permittingInstalled = (app: string): readonly string[] => [
  ...permitting(app),
  `--allow-fs-read=${join(root, "node_modules")}`,
];

function runAsImage(app: string): string {
  compile(app);
  for (const path of globSync(["src", "tsconfig*.json", "node_modules/.cache"], { cwd: app }))
    rmSync(join(app, path), { recursive: true });
  const folders = [app, ...globSync(join(app, "{dist,node_modules}"))].filter((path) => statSync(path).isDirectory());
  for (const folder of folders) chmodSync(folder, 0o555);
  try {
    return node(app, ...permittingInstalled(app), EUROPE, "dist/main.js");
  } finally {
    for (const folder of folders) chmodSync(folder, 0o755);
  }
}

/** Returns the output of the run that follows an edit. */
async function restartAfterEdit(app: string): Promise<string> {
  const args = ["--watch", "--watch-preserve-output", EUROPE, ...TSX, "src/main.ts"];
  const watcher = spawn(process.execPath, args, { cwd: app, env, timeout: HANG_MILLISECONDS });
  const closed = once(watcher, "close");
  let output = "";
  let isEdited = false;
  watcher.stderr.on("data", (chunk: Buffer) => (output += chunk.toString()));
  try {
    for await (const line of createInterface(watcher.stdout)) {
      output += `${line}\n`;
      if (line.includes("Failed running")) break;
      if (!line.includes("Completed running")) continue;
      if (isEdited) return output;
      [output, isEdited] = ["", true];
      writeFiles(app, EDIT);
    }
    throw new Error(`node --watch has failed ${isEdited ? "after" : "before"} the edit:\n${output}`);
  } finally {
    watcher.kill();
    await closed;
  }
}

const ESBUILD: Files = {
  "build.mjs": `import { resolve } from "node:path";
    import { build } from "esbuild";
    import riven from "riven/unplugin";
    const alias = {
      name: "alias",
      setup: ({ onResolve }) => onResolve({ filter: /^\\.\\/rate\\.js$/ }, () => ({ path: resolve("src/rate.other.ts") })),
    };
    await build({
      entryPoints: ["src/main.ts"], outfile: "out/main.mjs", bundle: true, platform: "node", format: "esm", target: "node26",
      banner: { js: 'const require = process.getBuiltinModule("module").createRequire(import.meta.url);' },
      define: { EDITION: '"${CHANGED}"', "process.env.NODE_ENV": '"production"' },
      alias: { fee: "other-fee" },
      conditions: ["europe", "module"],
      tsconfig: "tsconfig.other.json",
      plugins: [alias, riven.esbuild()],
    });`,
};

const viteConfig = (more: string): string => `import { resolve } from "node:path";
  import { defaultServerConditions } from "vite";
  import riven from "riven/unplugin";
  export default {
    plugins: [riven.vite()],
    define: { EDITION: '"${CHANGED}"', "process.env.NODE_ENV": '"production"' },
    resolve: { alias: { "./rate.js": resolve("src/rate.other.ts"), fee: "other-fee" }, tsconfigPaths: true },
    ${more}
  };`;

const VITE: Files = {
  "vite.config.mjs": viteConfig(`
    ssr: { noExternal: true, resolve: { conditions: ["europe", ...defaultServerConditions] } },
    build: { ssr: "src/main.ts", outDir: "out", rolldownOptions: { output: { entryFileNames: "main.mjs" } } },`),
};

/** Its production mode defines NODE_ENV. */
const WEBPACK: Files = {
  "build.mjs": `import { resolve } from "node:path";
    import { promisify } from "node:util";
    import riven from "riven/unplugin";
    import webpack from "webpack";
    const stats = await promisify(webpack)({
      entry: "./src/main.ts", mode: "production", target: "node26",
      output: { path: resolve("out"), filename: "main.mjs", module: true },
      experiments: { outputModule: true },
      optimization: { minimize: false },
      resolve: {
        extensionAlias: { ".js": [".ts", ".js"] },
        alias: { "./rate.js": resolve("src/rate.other.ts"), fee: "other-fee" },
        conditionNames: ["europe", "..."],
        tsconfig: resolve("tsconfig.other.json"),
      },
      module: { rules: [{ test: /\\.ts$/, loader: "ts-loader" }] },
      plugins: [new webpack.DefinePlugin({ EDITION: '"${CHANGED}"' }), riven.webpack()],
    });
    console.log(stats.toString("errors-warnings"));
    if (stats.hasErrors()) process.exitCode = 1;`,
};

const testUnder = (runner: "jest" | "vi"): Files => ({
  "src/report.test.ts": `import { report } from "./report.js";
    declare const test: Function, ${runner}: Record<"mock" | "useFakeTimers", Function>;
    ${runner}.mock("./limit.js", () => ({ limit: () => "${CHANGED}" }));
    test("reports", async () => {
      ${runner}.useFakeTimers({ now: ${String(FAKE_NOW)} });
      await report();
    }, ${String(HANG_MILLISECONDS)});`,
});

const JEST: Files = {
  ...testUnder("jest"),
  "package.json": { name: "application", type: "commonjs" },
  "jest.config.json": {
    transform: { "\\.ts$": ["riven/transformer", { compiler: "ts-jest" }] },
    moduleNameMapper: {
      "^\\./rate\\.js$": "<rootDir>/src/rate.other.ts",
      "^fee$": "other-fee",
      "^tax$": "<rootDir>/src/tax.ts",
      "^@app/duty$": "<rootDir>/src/duty.other.ts",
      "^(\\.{1,2}/.*)\\.js$": "$1",
    },
    globals: { EDITION: CHANGED },
    testEnvironmentOptions: { customExportConditions: ["europe", "node"] },
    cacheDirectory: "<rootDir>/.cache",
  },
};

const VITEST: Files = {
  ...testUnder("vi"),
  "vitest.config.mjs": viteConfig(`
    ssr: { resolve: { conditions: ["europe", "node"] } },
    test: { globals: true },`),
};

const NODE_TEST: Files = {
  "src/report.test.ts": `import { test } from "node:test";
    import { report } from "./report.js";
    void test("reports", report);`,
};

/** The bundle runs without the project's packages and sources. */
function bundled(build: readonly string[], flags: (out: string) => readonly string[] = () => []): Row["run"] {
  return (app) => {
    const built = node(app, ...build);
    for (const folder of ["src", "node_modules"]) rmSync(join(app, folder), { recursive: true });
    return built + node(app, ...flags(join(app, "out")), "out/main.mjs");
  };
}

export const ROWS: readonly Row[] = [
  {
    name: "tsx",
    effects: [...ALIASES, "an export condition", ...PATH_MAPPINGS],
    files: HOOKS,
    onThreads: ALL,
    run: (app) =>
      node(
        app,
        "node_modules/tsx/dist/cli.mjs",
        "--tsconfig",
        "tsconfig.other.json",
        EUROPE,
        "--import",
        "./hooks.mjs",
        ...REGISTER,
        "src/main.ts",
      ),
  },
  {
    name: "tsc",
    effects: [...ALIASES, "an export condition", "a subpath import"],
    files: HOOKS,
    onThreads: SERVICES,
    run(app) {
      compile(app);
      return node(app, EUROPE, "--import", "./hooks.mjs", "dist/main.js");
    },
  },
  { name: "esbuild", effects: OF_BUNDLERS, files: ESBUILD, onThreads: ALL, run: bundled(["build.mjs"]) },
  {
    name: "Vite",
    effects: [...DEFINES, ...ALIASES, "an export condition", "a path mapping"],
    files: VITE,
    onThreads: ALL,
    run: bundled([tool("vite/bin/vite.js"), "build"]),
  },
  { name: "webpack", effects: OF_BUNDLERS, files: WEBPACK, onThreads: ALL, run: bundled(["build.mjs"]) },
  {
    name: "Jest",
    effects: ["a define", ...ALIASES, "an export condition", ...PATH_MAPPINGS, "a mock", "a fake clock"],
    files: JEST,
    onThreads: [],
    run: (app) => node(app, tool("jest/bin/jest.js"), "-i"),
  },
  {
    name: "Vitest",
    effects: ["a define", ...ALIASES, "an export condition", "a path mapping", "a mock", "a fake clock"],
    files: VITEST,
    onThreads: [],
    run: (app) => node(app, tool("vitest/vitest.mjs"), "run"),
  },
  {
    name: "--permission after tsc",
    effects: ["a denied read"],
    onThreads: KEYED,
    run(app) {
      compile(app);
      return node(app, ...permittingInstalled(app), "dist/main.js");
    },
  },
  {
    name: "--permission in a bundle",
    effects: ["a denied read"],
    files: ESBUILD,
    onThreads: ALL,
    run: bundled(["build.mjs"], permitting),
  },
  {
    name: "--disable-proto",
    effects: ["a disabled __proto__"],
    onThreads: ALL,
    run: (app) => node(app, "--disable-proto=throw", ...TSX, "src/main.ts"),
  },
  { name: "--watch", effects: ["an edit", "an export condition"], onThreads: ALL, run: restartAfterEdit },
  {
    name: "--test",
    effects: ["an export condition"],
    files: NODE_TEST,
    onThreads: ALL,
    run: (app) => node(app, "--test", "--test-reporter=spec", EUROPE, ...TSX, "src/report.test.ts"),
  },
  {
    name: "import.meta.resolve",
    effects: ["a resolved URL", "an export condition"],
    onThreads: ALL,
    run: (app) => node(app, EUROPE, ...TSX, "src/main.ts"),
  },
  { name: "a read-only image", effects: ["an export condition"], onThreads: KEYED, run: runAsImage },
];
