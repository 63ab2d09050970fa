import { mkdtempSync, readdirSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { CodeCache } from "../../../plugin/bundle/codeCache.ts";

let folder: string;
const at = (name: string): string => join(folder, name);
const cacheFiles = (): readonly string[] => readdirSync(folder).filter((name) => name.endsWith(".v8cache"));

beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), "riven-code-"));
});
afterEach(() => {
  rmSync(folder, { recursive: true, force: true });
});

function write(name: string, answer: number): string {
  writeFileSync(
    at(name),
    `const { basename } = require("node:path");\nmodule.exports = { answer: () => ${String(answer)}, file: basename(__filename) };\n`,
  );
  return at(name);
}

/** Loads a file with a fresh cache instance, as a new process would. */
function load(file: string): { readonly answer: number; readonly file: string; readonly cache: CodeCache } {
  const cache = new CodeCache(folder);
  const { answer, file: name } = cache.load(file) as { readonly answer: () => number; readonly file: string };
  return { answer: answer(), file: name, cache };
}

describe("CodeCache", () => {
  it("returns a module's exports with and without cached code", () => {
    const file = write("module.cjs", 42);
    const first = load(file);
    expect(first).toMatchObject({ answer: 42, file: "module.cjs" });
    first.cache.save(1);
    expect(cacheFiles()).toHaveLength(1);
    expect(load(file)).toMatchObject({ answer: 42, file: "module.cjs" });
  });

  it("gives each release of Node a cache of its own, because V8 may accept code that it cannot run", () => {
    load(write("module.cjs", 42)).cache.save(1);
    expect(cacheFiles()).toEqual([expect.stringContaining(`${process.version}-${process.platform}-${process.arch}`)]);
  });

  it("does not reuse code for a different source of the same length", () => {
    const file = write("module.cjs", 42);
    load(file).cache.save(1);
    expect(load(write("module.cjs", 43)).answer).toBe(43);
  });

  it("rewrites an up-to-date cache only after much more work", () => {
    const file = write("module.cjs", 42);
    load(file).cache.save(10);
    const { cache } = load(file);
    for (const name of cacheFiles()) rmSync(at(name));
    cache.save(15);
    expect(cacheFiles()).toEqual([]);
    cache.save(50);
    expect(cacheFiles()).toHaveLength(1);
  });

  it("evaluates a required file once", () => {
    write("module.cjs", 42);
    writeFileSync(at("main.cjs"), 'exports.isSame = require("./module.cjs") === require("./module.cjs");');
    expect(new CodeCache(folder).load(at("main.cjs"))).toEqual({ isSame: true });
  });

  it("recovers from a corrupt cache file", () => {
    const file = write("module.cjs", 42);
    load(file).cache.save(1);
    for (const name of cacheFiles()) writeFileSync(at(name), "nothing that V8 would have written");
    const { answer, cache } = load(file);
    expect(answer).toBe(42);
    cache.save(1);
    expect(load(file).answer).toBe(42);
  });

  it("ignores write errors", () => {
    const { cache } = load(write("module.cjs", 42));
    rmSync(folder, { recursive: true });
    writeFileSync(folder, ""); // file permissions would not stop root
    expect(() => {
      cache.save(1);
    }).not.toThrow();
  });
});
