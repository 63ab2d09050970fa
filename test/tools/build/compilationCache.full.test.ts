import { mkdirSync, renameSync, rmSync, symlinkSync } from "node:fs";
import { join } from "node:path";
import { compile } from "../../../plugin/compile.ts";
import { openCompilationCache } from "../../../tools/build/compilationCache.ts";
import { writeTemporaryProject } from "../../support/temporaryProject.ts";
import { writeFiles } from "../../support/writeFiles.ts";

const PROTOCOL = `import { On, Role } from "riven";
  import type { Amount } from "money";
  import { LIMIT } from "../shared/limit.js";
  @Role() export class Bank { private total = 0; @On() add(m: Amount): void { this.total += Math.min(m.cents, LIMIT); } }`;

const PLAN = `import { plan } from "riven"; import { Bank } from "./protocol.js"; export default plan(Bank, { main: {} });`;

const MONEY = "export interface Amount { cents: number }";

let root: string;
beforeEach(() => {
  root = writeTemporaryProject({
    "src/bank/protocol.ts": PROTOCOL,
    "src/shared/limit.ts": "export const LIMIT = 5;",
    "node_modules/money/package.json": `{ "name": "money", "types": "index.d.ts" }`,
    "node_modules/money/index.d.ts": MONEY,
  });
});
afterEach(() => rmSync(root, { recursive: true }));

/** Does what a new command does, and tells whether it had to compile. */
function compiles(compiler = "one", meanwhile = (): void => undefined): boolean {
  const folder = join(root, "src/bank");
  let hasCompiled = false;
  const { diagnostics, files } = openCompilationCache(folder, compiler)("result", () => {
    hasCompiled = true;
    const result = compile(folder);
    meanwhile();
    return result;
  });
  expect(diagnostics).toEqual([]);
  expect(files.length).toBeGreaterThan(0);
  return hasCompiled;
}

const writing = (files: { readonly [path: string]: string }) => (): void => writeFiles(root, files);

it("reuses a result after changes that the compiler does not see", () => {
  expect(compiles()).toBe(true);
  writeFiles(root, { "build.log": "", "src/bank/.protocol.ts.swp": "", "src/bank/rewritten/index.ts": "" });
  expect(compiles()).toBe(false);
  expect(compiles("another compiler")).toBe(true);
});

it.each([
  ["a source", writing({ "src/bank/protocol.ts": PROTOCOL.replace("+=", "-=") })],
  ["a module outside the folder", writing({ "src/shared/limit.ts": "export const LIMIT = 6;" })],
  ["a new source", writing({ "src/bank/more.ts": "export {};" })],
  ["a new plan", writing({ "src/bank/riven.plan.ts": PLAN })],
  ["a new global declaration", writing({ "src/globals.d.ts": "declare const VERSION: string;" })],
  ["the types of a package", writing({ "node_modules/money/index.d.ts": `${MONEY} export type Cents = number;` })],
  ["the manifest of a package", writing({ "node_modules/money/package.json": `{ "name": "money" }` })],
  ["a nearer copy of a package", writing({ "src/node_modules/money/index.d.ts": MONEY })],
  ["a nearer configuration", writing({ "src/tsconfig.json": `{ "extends": "../tsconfig.json" }` })],
  [
    "a package that has become a link",
    (): void => {
      mkdirSync(join(root, "node_modules/.store"));
      renameSync(join(root, "node_modules/money"), join(root, "node_modules/.store/money"));
      symlinkSync(join(root, "node_modules/.store/money"), join(root, "node_modules/money"));
    },
  ],
])("compiles again for %s", (_, change) => {
  compiles();
  change();
  expect(compiles()).toBe(true);
});

it("stores nothing if a file changes during the compilation", () => {
  compiles("one", writing({ "src/shared/limit.ts": "export const LIMIT = 6;" }));
  writeFiles(root, { "src/shared/limit.ts": "export const LIMIT = 5;" });
  expect(compiles()).toBe(true);
});

it("does not store a value that is not final", () => {
  const remember = (value: number, isFinal: boolean): number =>
    openCompilationCache(root, "one")(
      "fixes",
      () => value,
      () => isFinal,
    );
  expect([remember(1, false), remember(2, true), remember(3, true)]).toEqual([1, 2, 2]);
});
