/** Runs services under Node and tsx, where their workers import the application's own modules. */
import { spawnSync } from "node:child_process";
import { mkdirSync } from "node:fs";
import { resolve } from "node:path";
import { temporaryDirectory } from "../../../runtime/index.ts";
import { writeFiles } from "../../support/writeFiles.ts";

mkdirSync("test/.tmp", { recursive: true });
const directory = temporaryDirectory("imported-", resolve("test/.tmp"));

const shop = (options: string): string => `import { Ask, Service } from "riven";
  import { RATE } from "../rates.ts";
  const FEES = { flat: 1 };
  @Service(${options}) export class Shop {
    readonly #totals = new Map<string, number>();
    @Ask() buy(user: string): number {
      const total = (this.#totals.get(user) ?? 0) + RATE + FEES.flat;
      this.#totals.set(user, total);
      return total;
    }
  }`;

beforeAll(() =>
  writeFiles(directory.path, {
    "package.json": { name: "shop", type: "module" },
    "tsconfig.json": { extends: "../../../tsconfig.json", include: ["."], exclude: [] },
    "rates.ts": "export const RATE: number = 100;",
    "other.mjs": "export const RATE = 130;",
    "alias.mjs": `import { registerHooks } from "node:module";
      const other = new URL(process.argv[3] ?? "other.mjs", import.meta.url).href;
      registerHooks({ resolve: (name, context, next) => next(name.endsWith("rates.ts") ? other : name, context) });`,
    "plain/shop.ts": shop(""),
    "hosted/shop.ts": shop("{ hosted: true }"),
    "main.mjs": `const { service } = await import("riven/runtime");
      const { Shop } = await import(\`./\${process.argv[2]}/shop.ts\`);
      for (const shop of [new Shop(), await service(Shop, { threads: 2, log() {} })])
        console.log(await shop.buy("ada"), await shop.buy("bob"), await shop.buy("ada"));`,
    "env.mjs": 'process.env.DATABASE = "main";',
    ".env": "SECRET=kept",
    "limits/limits.ts": `import { Ask, Service } from "riven";
      const größen = [Number(process.argv[2] ?? 1)];
      @Service() export class Limits { @Ask() limit(): number { return größen[0] ?? 0; } }`,
    "settings.mjs": `import { service } from "riven/runtime";
      import { Limits } from "./limits/limits.ts";
      process.env.DATABASE = "scratch";
      delete process.env.SECRET;
      const limits = await service(Limits, { threads: 2, log() {} });
      console.log(await limits.limit(), process.env.DATABASE, process.env.SECRET);`,
    "counter.mjs": "let calls = 0;\nexport const RATE = { valueOf: () => ++calls };",
    "registers.mjs": 'import { register } from "tsx/esm/api"; register(); await import("./main.mjs");',
  }),
);
afterAll(() => directory.release());

function run(...command: readonly string[]): string {
  const env = { ...process.env, NODE_OPTIONS: "" };
  const { stdout, stderr } = spawnSync(process.execPath, command, { cwd: directory.path, encoding: "utf8", env });
  return stdout + stderr;
}

it.each(["plain", "hosted"])(
  "gives a %s service the application's loaders",
  (kind) => expect(run("--import=tsx", "--import=./alias.mjs", "main.mjs", kind)).toBe("131 131 262\n".repeat(2)),
  120_000,
);

it("refuses a module with state that a loader has put in place of the analysed one", () => {
  const output = run("--import=tsx", "--import=./alias.mjs", "main.mjs", "plain", "counter.mjs");
  expect(output).toContain("counter.mjs:2 may keep state");
}, 120_000);

it("runs an edited service, whose threads have loaded during its proof", () => {
  writeFiles(directory.path, { "plain/shop.ts": shop("").replace("flat: 1", "flat: 2") });
  expect(run("--import=tsx", "main.mjs", "plain")).toBe("102 102 204\n".repeat(2));
  writeFiles(directory.path, { "plain/shop.ts": shop("") });
}, 120_000);

it("gives threads the application's arguments, and keeps their preloads from changing its environment", () => {
  const flags = ["--title", "shop", "--expose-gc", "--env-file", ".env", "--import=tsx", "--import", "./env.mjs"];
  expect(run(...flags, "settings.mjs", "100")).toBe("100 scratch undefined\n");
}, 120_000);

it("links a program where the application registers tsx in its code", () => {
  expect(run("registers.mjs", "plain")).toBe("101 101 202\n".repeat(2));
}, 120_000);
