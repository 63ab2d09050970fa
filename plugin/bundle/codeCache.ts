/** A V8 code cache for large CommonJS files. Without it, every process compiles TypeScript and the analysis again. */
import { createHash } from "node:crypto";
import { readFileSync, renameSync, writeFileSync } from "node:fs";
import { createRequire, isBuiltin } from "node:module";
import { dirname, join } from "node:path";
import { cachedDataVersionTag, deserialize, serialize } from "node:v8";
import { Script } from "node:vm";

type Factory = (exports: object, require: unknown, module: object, file: string, folder: string) => void;

interface Saved {
  /** Keyed by a hash of the source, because V8 checks only the source's length. */
  readonly code: ReadonlyMap<string, Buffer>;
  /** The CPU time of the process that saved the code, in microseconds. */
  readonly work: number;
}

/**
 * V8 compiles a function when it first runs, so a cache that `riven init` has saved lacks most of the compiler. A
 * process that has worked this many times as long replaces it.
 */
const MORE_WORK = 2;

export class CodeCache {
  readonly #file: string;
  readonly #saved: Saved;
  readonly #scripts = new Map<string, Script>();
  readonly #modules = new Map<string, { exports: object }>();
  #hasMissed = false;

  /**
   * @param folder Holds the cache. It should be that of the code, so that write access to it grants no further
   * privilege.
   */
  constructor(folder: string) {
    // The tag stands for V8's version and flags. A patch release of Node can keep it, and yet crash on earlier code.
    const engine = [process.version, process.platform, process.arch, cachedDataVersionTag()];
    this.#file = join(folder, `${engine.join("-")}.v8cache`);
    this.#saved = read(this.#file);
  }

  /** Evaluates a CommonJS file and the files that it requires, and returns its exports. */
  load(path: string): unknown {
    const known = this.#modules.get(path);
    if (known !== undefined) return known.exports;
    const module = { exports: {} };
    this.#modules.set(path, module);
    const plain = createRequire(path);
    const require = (name: string): unknown => (isBuiltin(name) ? plain(name) : this.load(plain.resolve(name)));
    this.#compile(path)(module.exports, require, module, path, dirname(path));
    return module.exports;
  }

  #compile(filename: string): Factory {
    const source = readFileSync(filename);
    const key = createHash("sha1").update(source).digest("base64");
    const cachedData = this.#saved.code.get(key);
    const wrapped = `(function (exports, require, module, __filename, __dirname) { ${source.toString()}\n})`;
    const script = new Script(wrapped, { filename, ...(cachedData !== undefined && { cachedData }) });
    if (cachedData === undefined || script.cachedDataRejected === true) this.#hasMissed = true;
    this.#scripts.set(key, script);
    return script.runInThisContext() as Factory;
  }

  /**
   * Saves the code that has been compiled so far, if that is likely to improve the cache.
   *
   * @param work The CPU time of this process so far, in microseconds.
   */
  save(work: number): void {
    if (!this.#hasMissed && work < MORE_WORK * this.#saved.work) return;
    const code = new Map([...this.#scripts].map(([key, script]) => [key, script.createCachedData()]));
    const staged = `${this.#file}.${String(process.pid)}`;
    try {
      writeFileSync(staged, serialize({ code, work } satisfies Saved));
      renameSync(staged, this.#file); // atomic for concurrent readers
    } catch {
      // A read-only installation still works, but starts without a cache.
    }
  }
}

function read(file: string): Saved {
  try {
    return deserialize(readFileSync(file)) as Saved;
  } catch {
    return { code: new Map(), work: 0 }; // missing or corrupt
  }
}
