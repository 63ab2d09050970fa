/** Checks that the predictors of a service reach its thread from the packed package, or that the start says otherwise. */
import { spawnSync } from "node:child_process";
import { cpSync, mkdtempSync, readFileSync, realpathSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { writeFiles } from "../support/writeFiles.ts";
import { installPackage, root } from "./installPackage.ts";

const TSX = join(root, "node_modules/tsx/dist/cli.mjs");
const TSC = join(root, "node_modules/typescript-7/bin/tsc");
const RIVEN = "../node_modules/riven/dist/tools/cli/riven.js";

const HITS = "passed\n1,2,3 with 3 hits\nChain runs whole on one thread.\n";
const IN_PLACE = /^passed\n1,2,3 with 0 hits\nChain computes nothing ahead/;

let scratch: string;
let project: string;

beforeAll(() => {
  scratch = realpathSync(mkdtempSync(join(tmpdir(), "riven-service-ahead-")));
  ({ project } = installPackage(scratch));
});

afterAll(() => rmSync(scratch, { recursive: true, force: true }));

function node(cwd: string, ...args: readonly string[]): string {
  const env = { ...process.env, NODE_OPTIONS: "", NO_COLOR: "1", JEST_WORKER_ID: undefined };
  const { status, stdout, stderr } = spawnSync(process.execPath, args, { cwd, env, encoding: "utf8" });
  return `${status === 0 ? "passed" : "failed"}\n${stdout}${stderr}`;
}

/** @param digest The specifier by which the service imports its pure function. */
function buildApplication(name: string, type: string, digest = "./lib/digest.js"): string {
  const cwd = join(project, name);
  const compilerOptions = {
    ...{ module: "nodenext", target: "es2022", types: ["node"], strict: true, skipLibCheck: true },
    ...{ rootDir: "src", outDir: "dist", paths: { "@lib/*": ["./src/lib/*"] } },
    experimentalDecorators: type === "commonjs",
  };
  writeFiles(cwd, {
    "package.json": { type },
    "tsconfig.json": { compilerOptions, include: ["src"] },
    "src/lib/digest.ts": `import { createHash } from "node:crypto"; import { pure } from "riven";
      export const digest = pure((text: string): string => createHash("sha256").update(text).digest("hex"));`,
    "src/chain.ts": `import { Ask, Service } from "riven"; import { statistics } from "riven/ahead";
      import { digest } from "${digest}";
      @Service({ ahead: { append: function (this: Chain, text: string) { digest(this.prefix + text); } } })
      export class Chain {
        private readonly prefix = "entry:";
        private readonly entries: string[] = [];
        @Ask() append(text: string): number { return this.entries.push(digest(this.prefix + text)); }
        @Ask() hits(): number { return statistics().functions[0]?.hits ?? 0; }
      }`,
    "src/main.ts": `import { service } from "riven/runtime"; import { Chain } from "./chain.js";
      void service(Chain, { checkSources: false }).then(async (chain) => {
        const positions = await Promise.all(["a", "b", "c"].map((text) => chain.append(text)));
        console.log(positions.join(), "with", String(await chain.hits()), "hits");
      });`,
  });
  expect(node(cwd, RIVEN, "build", "src")).toMatch(/^passed/);
  return cwd;
}

it.each(["module", "commonjs"])("computes ahead under tsx and after tsc, as %s, if it has its sources", (type) => {
  const cwd = buildApplication(type, type);
  expect(node(cwd, TSX, "src/main.ts")).toBe(HITS);
  expect(node(cwd, TSC)).toBe("passed\n");
  expect(node(cwd, "dist/main.js")).toBe(HITS);

  const deployed = `${cwd}-deployed`;
  for (const name of ["dist", "package.json"]) cpSync(join(cwd, name), join(deployed, name), { recursive: true });
  expect(node(deployed, "dist/main.js")).toMatch(IN_PLACE);
});

it("keeps the compiled modules if the build has changed their imports", () => {
  const cwd = buildApplication("aliases", "module", "@lib/digest.js");
  expect(node(cwd, TSC)).toBe("passed\n");
  const compiled = readFileSync(join(cwd, "dist/chain.js"), "utf8");
  writeFiles(cwd, { "dist/chain.js": compiled.replace("@lib/", "./lib/") });
  expect(node(cwd, "dist/main.js")).toMatch(IN_PLACE);
});

it("computes ahead in a bundle without any package", () => {
  const cwd = buildApplication("bundle", "module");
  const outfile = join(scratch, "elsewhere/main.cjs");
  writeFiles(cwd, {
    "build.mjs": `import { build } from "esbuild"; import riven from "riven/unplugin";
      const common = { entryPoints: ["src/main.ts"], bundle: true, platform: "node", target: "node26", minify: true };
      await build({ ...common, outfile: ${JSON.stringify(outfile)}, plugins: [riven.esbuild()] });`,
  });
  expect(node(cwd, "build.mjs")).toBe("passed\n");
  expect(node(scratch, outfile)).toBe(HITS);
});
