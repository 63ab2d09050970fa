import { appendFileSync, mkdirSync, readFileSync, rmSync } from "node:fs";
import { basename, join } from "node:path";
import { compileForRuns } from "../../../tools/build/compileForRuns.ts";
import { bundleModules } from "../../../tools/cluster/supervisor/bundleModules.ts";
import { readCompiled } from "../../../tools/loader/compiledModules.ts";
import { writeFiles } from "../../support/writeFiles.ts";

const folder = join(process.cwd(), "test/.tmp", `compiled-${String(process.pid)}`);

beforeAll(() => {
  mkdirSync(folder, { recursive: true });
  writeFiles(folder, {
    "count.ts": "export function count(counts: Map<string, number>, key: string): void { counts.set(key, 1); }",
    "protocol.ts": `import { On, Role } from "riven";
      import { count } from "./count.ts";
      @Role({ external: true }) export abstract class Client {}
      @Role() export class Server {
        private readonly counts = new Map<string, number>();
        @On() step(m: { key: string }): void { count(this.counts, m.key); }
      }`,
  });
});

afterAll(() => rmSync(folder, { recursive: true }));
afterEach(() => Reflect.deleteProperty(process.env, "RIVEN_COMPILE"));

it("bundles compiled code, unless it is switched off or any of its sources has changed", async () => {
  expect(compileForRuns(folder)).toEqual([{ role: "Server" }]);
  const modules = (): readonly string[] => Object.keys(readCompiled(folder)).map((path) => basename(path));
  expect(modules()).toEqual(["protocol.ts", "count.ts"]);
  const outfile = join(folder, "bundle.mjs");
  const entry = `export * from ${JSON.stringify(join(folder, "protocol.ts"))};`;
  await bundleModules({ entry, outfile, tsconfig: undefined, compiled: folder });
  expect(readFileSync(outfile, "utf8")).toContain("collection(counts).set(key, 1)");

  process.env["RIVEN_COMPILE"] = "0";
  expect(modules()).toEqual([]);
  process.env["RIVEN_COMPILE"] = "1";
  appendFileSync(join(folder, "count.ts"), "\n");
  expect(modules()).toEqual([]);
});
