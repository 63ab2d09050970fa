import { execFileSync } from "node:child_process";
import { readFileSync, rmSync } from "node:fs";
import { join } from "node:path";
import { build, type Plugin } from "esbuild";
import { bindModule } from "../../../../plugin/loader/bindModule.ts";
import { writeEmitted } from "../../../../plugin/emit/output/writeEmitted.ts";
import { compile } from "../../../../plugin/pipeline.ts";
import { transpile } from "../../../../plugin/transformer/transpile.ts";
import { writeTemporaryProject } from "../../../support/temporaryProject.ts";

const FILES = {
  "package.json": JSON.stringify({ name: "app", type: "module", imports: { "#later": "./later/index.ts" } }),
  "later/package.json": JSON.stringify({ name: "@acme/later", type: "module", peerDependencies: { riven: "*" } }),
  "later/index.ts": "export function later(run: () => void): void { setTimeout(run, 1); }",
  "visits/protocol.ts": `
    import { later } from "#later";
    import { Ask, Durable, Role } from "riven";
    @Role({ external: true }) export abstract class Client {}
    @Role() export class Visits {
      @Durable() private readonly pages = new Map<string, { count: number }>();
      @Ask() visit(m: { page: string }): void {
        const entry = this.pages.get(m.page) ?? { count: 0 };
        this.pages.set(m.page, entry);
        later(() => entry.count++);
      }
    }`,
  "main.ts": `
    import { instances, start, system } from "riven/runtime";
    import { Visits } from "./visits/protocol.ts";
    import rewritten from "./visits/rewritten/index.ts";
    await start({ system: system({ name: "visits", roles: [instances(Visits, 1)] }), rewritten })
      .then((started) => started.stop().then(() => console.log("started")), (error) => console.log(error.message));`,
};

let root: string;
beforeAll(() => {
  root = writeTemporaryProject(FILES, { lib: ["es2023", "dom"] });
  const { diagnostics, files } = compile(join(root, "visits"));
  expect(diagnostics.filter(({ severity }) => severity === "error")).toEqual([]);
  writeEmitted(root, "visits/rewritten", files);
});
afterAll(() => rmSync(root, { recursive: true }));

/** Runs the application after a build whose loader sees only some of its modules. */
async function runWithLoaderFor(isSeen: (file: string) => boolean): Promise<string> {
  const loader: Plugin = {
    name: "loader",
    setup(builder) {
      builder.onLoad({ filter: /\.ts$/ }, ({ path }) => {
        if (!path.startsWith(root) || !isSeen(path)) return undefined;
        const { code } = transpile(readFileSync(path, "utf8"), path);
        return { contents: bindModule(code, path)?.code ?? code };
      });
    },
  };
  const outfile = join(root, "main.mjs");
  const banner = { js: 'import { createRequire } from "node:module"; const require = createRequire(import.meta.url);' };
  const options = { bundle: true, format: "esm", platform: "node", target: "node20", keepNames: true } as const;
  await build({ ...options, entryPoints: [join(root, "main.ts")], outfile, banner, plugins: [loader] });
  return execFileSync(process.execPath, [outfile], { cwd: root, encoding: "utf8" });
}

it("does not start a role if the loader has missed the package of a helper with a timer", async () => {
  const output = await runWithLoaderFor((file) => !file.includes("/later/"));
  expect(output).toContain("Visits uses promises or timers of the package @acme/later, which was loaded without");
});

it("starts the role once that package is bound", async () => {
  expect(await runWithLoaderFor(() => true)).toBe("started\n");
});
