import { mkdtempSync, readdirSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { CodeCache } from "../../../../plugin/editor/engine/codeCache.ts";

let folder: string;
const at = (name: string): string => join(folder, name);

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
  const cache = new CodeCache(at("cache"));
  const { answer, file: name } = cache.load(file) as { readonly answer: () => number; readonly file: string };
  return { answer: answer(), file: name, cache };
}

describe("CodeCache", () => {
  it("returns a module's exports with and without cached code", () => {
    const file = write("module.cjs", 42);
    const first = load(file);
    expect(first).toMatchObject({ answer: 42, file: "module.cjs" });
    first.cache.save();
    expect(readdirSync(folder).sort()).toEqual(["cache", "module.cjs"]);
    expect(load(file)).toMatchObject({ answer: 42, file: "module.cjs" });
  });

  it("does not reuse code for a different source of the same length", () => {
    const file = write("module.cjs", 42);
    load(file).cache.save();
    expect(load(write("module.cjs", 43)).answer).toBe(43);
  });

  it("does not rewrite an up-to-date cache", () => {
    const file = write("module.cjs", 42);
    load(file).cache.save();
    const { cache } = load(file);
    rmSync(at("cache"));
    cache.save();
    expect(readdirSync(folder)).toEqual(["module.cjs"]);
  });

  it("recovers from a corrupt cache file", () => {
    const file = write("module.cjs", 42);
    writeFileSync(at("cache"), "nothing that V8 would have written");
    const { answer, cache } = load(file);
    expect(answer).toBe(42);
    cache.save();
    expect(load(file).answer).toBe(42);
  });

  it("ignores write errors", () => {
    const { cache } = load(write("module.cjs", 42));
    rmSync(folder, { recursive: true });
    writeFileSync(folder, ""); // file permissions would not stop root
    expect(() => {
      cache.save();
    }).not.toThrow();
  });
});
