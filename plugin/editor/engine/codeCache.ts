/**
 * A V8 code cache for large CommonJS files. Compiling TypeScript and the analysis otherwise adds about half a second to
 * the language server's startup.
 */
import { createHash } from "node:crypto";
import { readFileSync, renameSync, writeFileSync } from "node:fs";
import { createRequire } from "node:module";
import { dirname } from "node:path";
import { deserialize, serialize } from "node:v8";
import { constants, Script } from "node:vm";

type Factory = (exports: object, require: NodeJS.Require, module: NodeJS.Module, file: string, folder: string) => void;

export class CodeCache {
  readonly #file: string;
  /** Keyed by a hash of the source, because V8 checks only the source's length. */
  readonly #known: ReadonlyMap<string, Buffer>;
  readonly #scripts = new Map<string, Script>();
  #isComplete = true;

  /**
   * @param file The cache file. It belongs beside the source, so that write access to it grants no additional
   *   privilege.
   */
  constructor(file: string) {
    this.#file = file;
    this.#known = read(file);
  }

  /** Evaluates a CommonJS file and returns its exports. Its dependencies are loaded without the cache. */
  load(path: string): unknown {
    const source = readFileSync(path, "utf8");
    const key = createHash("sha256").update(source).digest("base64");
    const cachedData = this.#known.get(key);
    const script = new Script(`(function (exports, require, module, __filename, __dirname) { ${source}\n})`, {
      filename: path,
      importModuleDynamically: constants.USE_MAIN_CONTEXT_DEFAULT_LOADER,
      ...(cachedData !== undefined && { cachedData }),
    });
    // V8 rejects data from a different version or with different flags.
    if (cachedData === undefined || script.cachedDataRejected === true) this.#isComplete = false;
    this.#scripts.set(key, script);
    const module = { exports: {} } as NodeJS.Module;
    (script.runInThisContext() as Factory)(module.exports as object, createRequire(path), module, path, dirname(path));
    return module.exports;
  }

  /**
   * Saves the code compiled so far, unless every script was loaded from the cache. V8 compiles functions lazily, so
   * call this after some typical work. Write errors are ignored.
   */
  save(): void {
    if (this.#isComplete) return;
    this.#isComplete = true;
    const compiled = new Map([...this.#scripts].map(([key, script]) => [key, script.createCachedData()]));
    const written = `${this.#file}.${String(process.pid)}`;
    try {
      writeFileSync(written, serialize(compiled));
      renameSync(written, this.#file); // atomic for concurrent readers
    } catch {
      // A read-only installation still works, but starts without a cache.
    }
  }
}

function read(file: string): ReadonlyMap<string, Buffer> {
  try {
    return deserialize(readFileSync(file)) as ReadonlyMap<string, Buffer>;
  } catch {
    return new Map(); // missing or corrupt
  }
}
