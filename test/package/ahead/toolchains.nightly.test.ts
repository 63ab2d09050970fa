/** Uses `Ahead` with the packed package under each toolchain, in both module formats and with both kinds of decorators. */
import { execFileSync } from "node:child_process";
import { cpSync, mkdtempSync, realpathSync, renameSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { basename, dirname, join } from "node:path";
import { installPackage, linkPackage } from "../installPackage.ts";
import { describeToolchain, REGISTER, run, tool, TOOLCHAINS, TSPC, type Toolchain } from "./describeToolchain.ts";
import { TS_PATCH, type Variant } from "./workspace.ts";

const ROLLUP_PLUGINS = ["commonjs", "node-resolve", "typescript"].map((name) => `@rollup/plugin-${name}`);

let scratch: string;
let project: string;

beforeAll(() => {
  execFileSync(process.execPath, ["scripts/install.mjs", TOOLCHAINS]);
  scratch = realpathSync(mkdtempSync(join(tmpdir(), "riven-ahead-")));
  ({ project } = installPackage(scratch));
  for (const name of ["tsx", "rollup"]) linkPackage(project, name);
  for (const name of ["typescript", "tslib", "ts-jest", "ts-loader", "vite", "vitest", "webpack", ...ROLLUP_PLUGINS])
    linkPackage(project, name, TOOLCHAINS);
  cpSync(join(TOOLCHAINS, "bundle.mjs"), join(project, "bundle.mjs"));
});

afterAll(() => rmSync(scratch, { recursive: true, force: true }));

const COMPILED = ["compiled", "patched"];
const ALL = ["sources", ...COMPILED];

/** A runner would otherwise compute the pure calls in place. */
const REAL_THREADS = { variables: { RIVEN_THREADS: "real" } };

type Format = Pick<Variant, "type" | "decorators">;

/** Runs the second step if the first has passed, and joins their outputs. */
function andThen(first: string, second: () => string): string {
  return first.startsWith("passed") ? second() + first : first;
}

function register(format: Format): Toolchain {
  return { name: "riven/register", ...format, packages: ALL, run: (app) => run(app, [...REGISTER, "src/main.ts"]) };
}

function tsPatch(format: Format): Toolchain {
  function runElsewhereWithoutSources(app: string): string {
    const [workspace, deployed] = [dirname(app), mkdtempSync(join(project, "deployed-"))];
    cpSync(workspace, deployed, {
      recursive: true,
      verbatimSymlinks: true,
      filter: (path) => basename(path) !== "src",
    });
    renameSync(workspace, `${workspace}-hidden`);
    const output = run(deployed, ["--enable-source-maps", "app/dist/main.js"]);
    renameSync(`${workspace}-hidden`, workspace);
    return output;
  }
  return {
    ...{ name: "ts-patch", ...format, packages: COMPILED, options: { ...TS_PATCH, incremental: true } },
    run: (app) => andThen(run(app, [TSPC]), () => runElsewhereWithoutSources(app)),
  };
}

function underJest(compiler: "esbuild" | "ts-jest", format: Format): Toolchain {
  const useESM = format.type === "module";
  const options = compiler === "esbuild" ? {} : { compiler: [compiler, { useESM }] };
  const config = {
    // Jest can require an ES module only after a transformer has compiled it.
    transform: { "\\.ts$": ["riven/transformer", options], "only-module": "riven/transformer" },
    transformIgnorePatterns: ["/node_modules/(?!only-module)"],
    extensionsToTreatAsEsm: useESM ? [".ts"] : [],
    moduleNameMapper: { "^(\\./(?:checks|ledger|report|salt))\\.js$": "$1" },
    fakeTimers: { enableGlobally: true },
    collectCoverage: !useESM,
    cacheDirectory: "<rootDir>/.cache",
  };
  const flags = useESM ? ["--experimental-vm-modules"] : [];
  return {
    ...{ name: `Jest with ${compiler}`, ...format, packages: ALL, files: { "jest.config.json": config } },
    // ts-jest checks types only without `isolatedModules`, which it needs for `nodenext`.
    options: useESM ? { isolatedModules: true } : { module: "commonjs", moduleResolution: "bundler" },
    run: (app) => run(app, [...flags, tool("jest/bin/jest.js"), "-i"], REAL_THREADS),
  };
}

function underVitest(format: Format): Toolchain {
  const files = {
    "vitest.config.mjs": `import riven from "riven/unplugin";
      export default { plugins: [riven.vite()], test: { globals: true, setupFiles: ["fakeTimers.mjs"] } };`,
    "fakeTimers.mjs": "vi.useFakeTimers();",
  };
  return {
    name: "Vitest",
    ...format,
    packages: ALL,
    files,
    run: (app) => run(app, [tool("vitest/vitest.mjs"), "run"], REAL_THREADS),
  };
}

/** The bundle runs outside the project, where there is no `node_modules`. */
function bundler(name: string, format: Format): Toolchain {
  const [kind, file] = format.type === "module" ? ["esm", "main.mjs"] : ["cjs", "main.cjs"];
  function bundleAndRun(app: string): string {
    const deployed = mkdtempSync(join(scratch, "deployed-"));
    return andThen(run(app, [join(project, "bundle.mjs"), name, kind, join(app, "dist")]), () => {
      cpSync(join(app, "dist"), deployed, { recursive: true });
      return run(deployed, ["--enable-source-maps", file]);
    });
  }
  // Rollup's plugin for TypeScript compiles only the files of its own project.
  return { name, ...format, packages: name === "Rollup" ? COMPILED : ALL, run: bundleAndRun };
}

const TOOLS: readonly ((format: Format) => Toolchain)[] = [
  register,
  tsPatch,
  (format) => underJest("esbuild", format),
  (format) => underJest("ts-jest", format),
  underVitest,
  ...["esbuild", "Vite", "Rollup", "webpack"].map((name) => (format: Format) => bundler(name, format)),
];

// Each tool meets both formats and both kinds of decorators, and its neighbours pair them the other way.
for (const [index, create] of TOOLS.entries()) {
  const [first, second] = index % 2 === 0 ? (["standard", "legacy"] as const) : (["legacy", "standard"] as const);
  describeToolchain(create({ type: "module", decorators: first }), () => project);
  describeToolchain(create({ type: "commonjs", decorators: second }), () => project);
}
