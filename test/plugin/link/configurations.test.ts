/** Whatever keeps compiled code must notice an edit of any file in the chain of `extends`. */
import { mkdirSync, readFileSync, realpathSync } from "node:fs";
import { join } from "node:path";
import { ts } from "ts-morph";
import { listChanges, readManifest } from "../../../decorators/manifest.ts";
import { cacheWorker } from "../../../plugin/link/cacheWorker.ts";
import { withBaseConfigs } from "../../../plugin/link/configurations.ts";
import { BuiltProtocols } from "../../../plugin/transformer/builtProtocols.ts";
import { createJestTransformer } from "../../../plugin/transformer/jest.ts";
import { temporaryDirectory } from "../../../runtime/index.ts";
import { writeFiles } from "../../support/writeFiles.ts";

const directory = temporaryDirectory("riven-configurations-");
const root = realpathSync(directory.path);
const shop = join(root, "app/src/shop.ts");
const setBase = (useDefineForClassFields: boolean): void =>
  writeFiles(root, { "base.json": { compilerOptions: { useDefineForClassFields } } });

beforeEach(() => {
  writeFiles(root, {
    "app/src/shop.ts": "export class Shop { price?: number; }",
    "app/tsconfig.json": `\uFEFF{ // "extends": "./commented",
      "compilerOptions": { "paths": { "@/*": ["./src/*"], }, }, /* the rest */
      "extends": ["../middle", "plain", "plain/strict", "field", "@shared/exported/node",],
    }`,
    "middle.json": { extends: "./base.json" },
    "node_modules/plain/package.json": { name: "plain" },
    "node_modules/plain/tsconfig.json": {},
    "node_modules/plain/strict.json": {},
    "node_modules/field/package.json": { name: "field", tsconfig: "own.json" },
    "node_modules/field/own.json": {},
    "node_modules/@shared/exported/package.json": { exports: { "./node": "./configs/node20.json" } },
    "node_modules/@shared/exported/configs/node20.json": {},
  });
  setBase(true);
});
afterAll(() => directory.release());

it("finds the files that TypeScript reads", () => {
  const config = join(root, "app/tsconfig.json");
  const source = ts.readJsonConfigFile(config, (file) => ts.sys.readFile(file));
  ts.parseJsonSourceFileConfigFileContent(source, ts.sys, join(root, "app"));
  expect(source.extendedSourceFiles).toHaveLength(6);
  expect(withBaseConfigs(config).toSorted()).toEqual([config, ...(source.extendedSourceFiles ?? [])].sort());
});

function cacheShop(cache: string, checkApplication: () => Promise<readonly string[]>): Promise<boolean> {
  const options = { outfile: join(cache, "w.mjs"), conditions: [], mustBeAnalysed: false, companions: {} };
  return cacheWorker({ roles: [shop], rewritten: undefined }, { ...options, checkApplication });
}

it("makes the threads' program stale after an edit of a base", async () => {
  const cache = join(root, "cache");
  mkdirSync(cache);
  await cacheShop(cache, () => Promise.resolve([]));
  const manifest = readManifest(cache);
  expect(manifest && listChanges(manifest, cache)).toEqual([]);
  setBase(false);
  expect(manifest && listChanges(manifest, cache)).toEqual([join(root, "base.json")]);
});

it.each([
  ["", 0],
  ['import "plain";', 1],
])(
  "checks the application, and records its modules, only for threads that import a package (%p)",
  async (imports, checks) => {
    const [cache, main] = [join(root, `cache${String(checks)}`), join(root, "app/src/main.ts")];
    writeFiles(root, {
      "app/src/shop.ts": `${imports} export class Shop {}`,
      "app/src/main.ts": "",
      "node_modules/plain/index.js": "",
    });
    mkdirSync(cache);
    const check = jest.fn(() => Promise.resolve([main]));
    await cacheShop(cache, check);
    writeFiles(root, { "app/src/main.ts": 'import { set } from "plain"; set();' });
    const manifest = readManifest(cache);
    expect([check.mock.calls.length, manifest && listChanges(manifest, cache).length]).toEqual([checks, checks]);
  },
);

it("changes Jest's cache key after an edit of a base", () => {
  const transformer = createJestTransformer(new BuiltProtocols(() => []));
  const options = { configString: "", instrument: false, supportsStaticESM: false };
  const key = (): string => transformer.getCacheKey(readFileSync(shop, "utf8"), shop, options);
  const before = key();
  expect(key()).toBe(before);
  setBase(false);
  expect(key()).not.toBe(before);
});
