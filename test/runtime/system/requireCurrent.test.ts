/** Compares the manifest that the compiler writes with a project that changes. */
import { mkdirSync, readFileSync, rmSync } from "node:fs";
import { basename, join, relative, resolve } from "node:path";
import { digestOfCompiled, readManifest } from "../../../decorators/manifest.ts";
import { Role } from "../../../decorators/index.ts";
import type { BuiltSources } from "../../../decorators/schema.ts";
import { VERSION } from "../../../decorators/version.ts";
import { compile, writeEmitted } from "../../../plugin/internal.ts";
import { temporaryDirectory } from "../../../runtime/index.ts";
import { requireCurrent } from "../../../runtime/system/requireCurrent.ts";
import { writeFiles } from "../../support/writeFiles.ts";

mkdirSync("test/.tmp", { recursive: true });
const directory = temporaryDirectory("current-", resolve("test/.tmp"));
const root = directory.path;
const FILES = {
  "tsconfig.json": { extends: "./base.json" },
  "base.json": { extends: "../../../tsconfig.json" },
  "src/price.ts": "export const PRICE = 10;\n",
  "src/protocol.ts": `import { Ask, Role } from "riven";
    import { PRICE } from "./price.ts";
    @Role() export class Shop { @Ask() price(): number { return PRICE; } }`,
};
let sources: BuiltSources;
let build: () => void;
const check = (changes: Partial<BuiltSources> = {}): void =>
  requireCurrent({ ...sources, ...changes }, undefined, "ask");

beforeAll(() => {
  writeFiles(root, FILES);
  const { files } = compile(join(root, "src"));
  build = () => void writeEmitted(root, "src/rewritten", files);
  build();
  const digest = readManifest(join(root, "src/rewritten"))?.digest ?? "";
  sources = { riven: VERSION, module: "src/protocol.ts", folder: "src/rewritten", digest };
});
beforeEach(() => {
  writeFiles(root, FILES);
  build();
  jest.spyOn(process, "cwd").mockReturnValue(join(root, "dist"));
});
afterEach(() => jest.restoreAllMocks());
afterAll(() => directory.release());

it("knows the version of the package", () => {
  expect(JSON.parse(readFileSync("package.json", "utf8"))).toMatchObject({ version: VERSION });
});

it("says what was built from what, and gives the generated code its digest", () => {
  const { inputs = {}, configuration = {}, outputs } = readManifest(join(root, "src/rewritten")) ?? {};
  expect(Object.keys(inputs)).toEqual(["../protocol.ts", "../price.ts"]);
  expect(Object.keys(configuration)).toEqual([
    "../../tsconfig.json",
    "../../base.json",
    "../../../../../tsconfig.json",
  ]);
  expect(outputs).toEqual(["index.ts", "routing.ts", "schema.ts"]);
  expect(readFileSync(join(root, "src/rewritten/schema.ts"), "utf8")).toContain(`"digest": "${sources.digest}"`);
});

it("accepts other line endings, and a deployment without the configuration", () => {
  writeFiles(root, { "src/price.ts": "export const PRICE = 10;\r\n" });
  rmSync(join(root, "base.json"));
  expect(check).not.toThrow();
});

it.each(["src/price.ts", "base.json"])("refuses a build after an edit of %s", (file) => {
  writeFiles(root, { [file]: "{}" });
  expect(() => check({ mayBeAbsent: true })).toThrow(`out of date: ${file} has changed. Run riven build`);
});

it("refuses the code of another build, or of another version", () => {
  expect(() => check({ digest: "earlier" })).toThrow("compiled from another build than that in src/rewritten");
  expect(() => check({ riven: "0.0.1", module: "absent.ts", mayBeAbsent: true })).toThrow("another version of Riven");
});

it("refuses sources without their manifest", () => {
  rmSync(join(root, "src/rewritten"), { recursive: true });
  expect(() => check({ mayBeAbsent: true })).toThrow("src/rewritten/manifest.json is missing");
});

it("runs without the sources only if a compiler has checked them", () => {
  rmSync(join(root, "src"), { recursive: true });
  expect(check).toThrow("its source src/protocol.ts was not found");
  expect(() => check({ mayBeAbsent: true })).not.toThrow();
});

it("compares the compiled modules where the sources are absent", () => {
  @Role()
  class Shop {}
  const [own, helper] = [basename(__filename), relative(__dirname, join(root, "dist/price.js"))];
  const compiled = { [own]: digestOfCompiled(readFileSync(__filename, "utf8")), [helper]: digestOfCompiled("f(10);") };
  const start = (): void => requireCurrent({ ...sources, module: "absent.ts", compiled }, Shop, "ask");
  writeFiles(root, { "dist/price.js": "  f(10);\n//# sourceMappingURL=price.js.map\n" });
  expect(start).not.toThrow();
  writeFiles(root, { "dist/price.js": "f(12);" });
  expect(start).toThrow("price.js is not what tsc makes of the source");
});
