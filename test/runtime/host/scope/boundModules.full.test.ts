import { execFileSync } from "node:child_process";
import { readFileSync, rmSync } from "node:fs";
import { join } from "node:path";
import { build, type Plugin } from "esbuild";
import { bindModule } from "../../../../plugin/loader/bindModule.ts";
import { writeEmitted } from "../../../../plugin/emit/output/writeEmitted.ts";
import { compile } from "../../../../plugin/compile.ts";
import { transpile } from "../../../../plugin/transformer/transpile.ts";
import { writeTemporaryProject } from "../../../support/temporaryProject.ts";

const FILES = {
  "package.json": JSON.stringify({ name: "app", type: "module", imports: { "#later": "./later/index.ts" } }),
  "later/package.json": JSON.stringify({ name: "@acme/later", type: "module", peerDependencies: { riven: "*" } }),
  "later/index.ts": "export function later(run: () => void): void { setTimeout(run, 1); }",
  "helpers/index.ts": 'export { soon } from "./soon.ts"; export const pause = async (): Promise<void> => {};',
  "helpers/soon.ts": "export const soon = (run: () => void): void => void setTimeout(run, 1);",
  "other.ts": "export const soon = (run: () => void): void => void setTimeout(run, 2);",
  "visits/protocol.ts": `
    import { later } from "#later";
    import { soon } from "../helpers/index.ts";
    import { Ask, Durable, OnRecover, Role } from "riven";
    @Role({ external: true }) export abstract class Client {}
    @Role() export class Visits {
      @Durable() private readonly pages = new Map<string, { count: number }>();
      @Ask() visit(m: { page: string }): void {
        const entry = this.pages.get(m.page) ?? { count: 0 };
        this.pages.set(m.page, entry);
        later(() => entry.count++);
        soon(() => entry.count++);
      }
      @OnRecover() resume(): void { this.pages.clear(); }
    }`,
  "main.ts": `
    import { instances, start, system } from "riven/runtime";
    import "./other.ts";
    import { Visits } from "./visits/protocol.ts";
    import rewritten from "./visits/rewritten/index.ts";
    await start({ system: system({ name: "visits", roles: [instances(Visits, 1)] }), rewritten, data: import.meta.dirname + "/data" })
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
async function runWithLoaderFor(isSeen: (file: string) => boolean, entry = "main.ts"): Promise<string> {
  const loader: Plugin = {
    name: "loader",
    setup(builder) {
      builder.onLoad({ filter: /\.[jt]s$/ }, ({ path }) => {
        if (!path.startsWith(root) || !isSeen(path)) return undefined;
        const text = readFileSync(path, "utf8");
        const { code } = path.endsWith(".ts") ? transpile(text, path) : { code: text };
        return { contents: bindModule(code, path)?.code ?? code };
      });
    },
  };
  const outfile = join(root, "main.mjs");
  const banner = { js: 'import { createRequire } from "node:module"; const require = createRequire(import.meta.url);' };
  const options = { bundle: true, format: "esm", platform: "node", target: "node26", keepNames: true } as const;
  await build({ ...options, entryPoints: [join(root, entry)], outfile, banner, plugins: [loader] });
  return execFileSync(process.execPath, [outfile], { cwd: root, encoding: "utf8" });
}

it.each([
  ["/later/", "later of the module index in the package @acme/later"],
  ["/helpers/soon.ts", "soon of the module soon"],
  ["/visits/protocol.ts", "the class Visits"],
])("does not start a role if the loader has missed %s", async (missed, place) => {
  const output = await runWithLoaderFor((file) => !file.includes(missed));
  expect(output).toContain(`Visits uses promises or timers in ${place}, which was loaded without`);
});

it("starts the role once each module is bound", async () => {
  expect(await runWithLoaderFor(() => true)).toBe("started\n");
});

it("starts the role if the loader sees its modules only as one bundle", async () => {
  const source = join(root, "main.ts");
  const external = ["riven", "riven/runtime", "#later"];
  const options = { bundle: true, format: "esm", target: "node26", keepNames: true, tsconfigRaw: {} } as const;
  await build({ ...options, entryPoints: [source], outfile: join(root, "joined.js"), external });
  expect(await runWithLoaderFor(() => true, "joined.js")).toBe("started\n");
});
