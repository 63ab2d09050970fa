/** Starts from the output of the latest `tsc`, without its sources. */
import { execFileSync } from "node:child_process";
import { mkdirSync, readFileSync } from "node:fs";
import { join, resolve } from "node:path";
import { digestOfCompiled } from "../../../decorators/manifest.ts";
import { digestCompiled } from "../../../plugin/emit/digestCompiled.ts";
import { openProject } from "../../../plugin/internal.ts";
import { temporaryDirectory } from "../../../runtime/index.ts";
import { writeFiles } from "../../support/writeFiles.ts";

const SHOP = `import { Ask, Service } from "riven";
  import { Kind, rate } from "./rates.js";
  /** Sells tea. */
  @Service() export class Shop {
    readonly #sold = new Map<string, number>();
    @Ask() price(user: string | null, seen: Set<string>): number { return rate(Kind.Tea) + this.#sold.size; } // cents
  }`;

it.each([
  ["module", { target: "es2024" }],
  ["commonjs", { target: "es2021", strict: false, experimentalDecorators: true, emitDecoratorMetadata: true }],
])("predicts what tsc makes of a %s package with %j", (type, options) => {
  mkdirSync("test/.tmp", { recursive: true });
  const directory = temporaryDirectory("compiled-", resolve("test/.tmp"));
  const output = { rootDir: "src", outDir: "dist", sourceMap: true, noCheck: true };
  const compilerOptions = { module: "nodenext", types: [], ...output, ...options };
  writeFiles(directory.path, {
    "package.json": { type },
    "tsconfig.json": { compilerOptions },
    "src/shop.ts": SHOP,
    "src/rates.ts": "export const enum Kind { Tea = 3 }\nexport const rate = (kind: Kind): number => kind * 10;",
  });
  execFileSync(process.execPath, [resolve("node_modules/typescript-7/bin/tsc"), "-p", directory.path]);
  const emitted = ["rates.js", "shop.js"].map((name) => [
    name,
    readFileSync(join(directory.path, "dist", name), "utf8"),
  ]);
  const opened = openProject(join(directory.path, "src"));
  if (opened.diagnostics !== undefined) throw new Error(JSON.stringify(opened.diagnostics));
  const { program } = opened.project;
  const modules = ["rates", "shop"].flatMap((name) => program.getSourceFile(`${directory.path}/src/${name}.ts`) ?? []);
  const predicted = digestCompiled(opened.project, modules);
  directory.release();
  expect(predicted).toEqual(Object.fromEntries(emitted.map(([name, text = ""]) => [name, digestOfCompiled(text)])));
});

it.each([
  ["a number", "f(10);", "f(12);"],
  ["a string after two slashes", 'f("https://a.test");', 'f("https://b.test");'],
  ["a space in a string", 'f("a b");', 'f("ab");'],
  ["the path of an import", 'import { f } from "./2025.js";', 'import { f } from "./2026.js";'],
  ["a line with a pattern", "f(/^https:\\/\\//, 5);", "f(/^https:\\/\\//, 7);"],
])("sees an edit of %s", (_, before, after) => {
  expect(digestOfCompiled(after)).not.toBe(digestOfCompiled(before));
});
