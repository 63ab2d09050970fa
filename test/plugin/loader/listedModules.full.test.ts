/** Checks which modules of an application the loader, the bundlers' plugin and Jest's transformer change. */
import { readFileSync, rmSync } from "node:fs";
import { join } from "node:path";
import { build } from "esbuild";
import { createUnplugin } from "unplugin";
import { listBuiltModules, needsBinding } from "../../../plugin/loader/listedModules.ts";
import { BoundModules } from "../../../plugin/transformer/boundModules.ts";
import { BuiltProtocols } from "../../../plugin/transformer/builtProtocols.ts";
import { createBundlerPlugins } from "../../../plugin/transformer/bundlers.ts";
import { createJestTransformer } from "../../../plugin/transformer/jest.ts";
import { writeTemporaryProject } from "../../support/temporaryProject.ts";
import { writeFiles } from "../../support/writeFiles.ts";

const protocol = (members = "", imports = ""): string => `
  import { Ask, Role } from "riven";
  import { soon } from "../helpers/soon.ts"; ${imports}
  @Role({ external: true }) export abstract class Client {}
  @Role() export class Visits {
    private count = 0;
    @Ask() visit(): void { soon(() => this.count++); }
    ${members}
  }`;
const SOON = "export const soon = (run: () => void): void => void setTimeout(run, 1);";
const MODULES = ["visits/protocol", "helpers/soon", "server/soon", "main"];

const protocols = new BuiltProtocols(() => []);
const cwd = process.cwd();
let root: string;
beforeEach(() => {
  const files = {
    "package.json": JSON.stringify({ name: "app", type: "module" }),
    "src/visits/protocol.ts": protocol(),
    "src/helpers/soon.ts": SOON,
    "src/server/soon.ts": SOON,
    "src/main.ts": "export const serve = async (): Promise<number> => Date.now();",
  };
  root = writeTemporaryProject(files, { lib: ["es2023", "dom"] });
  process.chdir(root);
});
afterEach(() => {
  process.chdir(cwd);
  rmSync(root, { recursive: true });
});

const source = (module: string): string => join(root, "src", `${module}.ts`);

describe("riven/register", () => {
  const boundIn = (folder: string, ending: string): readonly string[] =>
    MODULES.filter((module) => needsBinding(join(root, folder, module + ending), listBuiltModules));

  it("binds the modules of a build, also in their compiled form, and all modules without a build", () => {
    expect(boundIn("src", ".ts")).toEqual(MODULES);
    protocols.build(join(root, "src/visits"));
    writeFiles(root, { "dist/visits/rewritten/schema.js": "", "lib/package.json": { name: "lib" } });
    expect(boundIn("src", ".ts")).toEqual(["visits/protocol", "helpers/soon"]);
    expect(boundIn("dist", ".js")).toEqual(["visits/protocol", "helpers/soon"]);
    expect(needsBinding(join(root, "dist/visits/rewritten/schema.js"), listBuiltModules)).toBe(true);
    expect(boundIn("lib", ".js")).toEqual(MODULES);
    // The modules of a driver may load before the one that imports the simulator.
    writeFiles(root, { "harness.ts": 'export { verifySystem } from "riven/testing";' });
    expect(boundIn("src", ".ts")).toEqual(MODULES);
  });

  it.each([
    "constructor(private readonly tell: (n: number) => void) {} @Ask() report(): void { this.tell(this.count); }",
    "constructor(private readonly clock: Clock) {} @Ask() read(): number { return this.clock.now(); }",
  ])("binds all modules if a role may run the application's code: %s", (members) => {
    writeFiles(root, {
      "src/visits/protocol.ts": protocol(members, "export class Clock { now(): number { return 0; } }"),
    });
    expect(protocols.build(join(root, "src/visits")).isWritten).toBe(true);
    expect(boundIn("src", ".ts")).toEqual(MODULES);
  });

  it("binds all modules if another package has roles, which may run them", () => {
    protocols.build(join(root, "src/visits"));
    writeFiles(root, {
      "package.json": { name: "app", dependencies: { locks: "*" } },
      "node_modules/locks/package.json": { peerDependencies: { riven: "*" } },
    });
    expect(boundIn("src", ".ts")).toEqual(MODULES);
  });
});

it("lists the modules before a build, and follows edits", () => {
  const bound = new BoundModules(protocols);
  const list = (of = bound): readonly string[] => MODULES.filter((module) => of.has(source(module)));
  expect(list()).toEqual(["visits/protocol", "helpers/soon"]);
  writeFiles(root, { "src/visits/protocol.ts": protocol("", 'import "../server/soon.ts";') });
  expect(list()).toEqual(["visits/protocol", "helpers/soon", "server/soon"]);
  writeFiles(root, { "visits.test.ts": 'import { verifySystem } from "riven/testing";' });
  expect(list(new BoundModules(protocols))).toEqual(MODULES);
});

it("leaves the other modules alone in a bundle and under Jest", async () => {
  const plugin = createUnplugin<undefined, true>((_, { framework }) => createBundlerPlugins({}, framework, protocols));
  const options = { entryPoints: [source("main"), source("helpers/soon")], outdir: "out", write: false } as const;
  const bundle = async (plugins = [plugin.esbuild(undefined)]): Promise<readonly string[]> =>
    (await build({ ...options, entryPoints: [...options.entryPoints], plugins })).outputFiles.map(({ text }) => text);
  const [[main, soon], [plain]] = [await bundle(), await bundle([])];
  expect([main, soon?.includes("$riven")]).toEqual([plain, true]);

  const transformer = createJestTransformer(protocols);
  const isChanged = (module: string): boolean => {
    const jest = { configString: "", instrument: false, supportsStaticESM: false };
    return transformer
      .process(readFileSync(source(module), "utf8"), source(module), jest)
      .code.includes("riven.ambient");
  };
  expect(MODULES.filter(isChanged)).toEqual(["visits/protocol", "helpers/soon"]);
});
