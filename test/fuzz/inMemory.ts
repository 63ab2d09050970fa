/**
 * Loads TypeScript modules from strings. It uses neither files nor Node's module cache, so one process can load and
 * discard thousands of systems.
 */
import { transformSync } from "@swc/core";
import * as riven from "riven";
import * as runtime from "riven/runtime";
import { bindModule } from "../../plugin/loader/bindModule.ts";

export class ModulesInMemory {
  readonly #files: ReadonlyMap<string, string>;
  readonly #loaded = new Map<string, object>();

  readonly #packages: { readonly [specifier: string]: object };

  /**
   * @param files Source text by path, with forward slashes: `protocol.ts`, `rewritten/index.ts`.
   * @param packages Further modules that the files may import.
   */
  constructor(files: Iterable<readonly [string, string]>, packages: { readonly [specifier: string]: object } = {}) {
    this.#packages = { riven, "riven/runtime": runtime, ...packages };
    this.#files = new Map(files);
  }

  /**
   * Returns a module's exports, evaluating it on first use.
   *
   * @throws Error if the module or one of its imports is missing or throws.
   */
  load(path: string): object {
    const before = this.#loaded.get(path);
    if (before !== undefined) return before;
    const text = this.#files.get(path);
    if (text === undefined) throw new Error(`There is no module ${path}.`);
    const exported = {};
    this.#loaded.set(path, exported);
    const require = (name: string): object => this.#resolve(path, name);
    // The text is a protocol under test or the compiler's output for it.
    // oxlint-disable-next-line typescript/no-implied-eval
    const evaluate = new Function("exports", "require", "__filename", transpile(text)) as (
      exports: object,
      require: (name: string) => object,
      filename: string,
    ) => void;
    evaluate(exported, require, `/fuzzed/${path}`);
    return exported;
  }

  loadDefault(path: string): unknown {
    return "default" in this.load(path) ? (this.load(path) as { readonly default: unknown }).default : undefined;
  }

  #resolve(from: string, name: string): object {
    const known = this.#packages[name];
    if (known !== undefined) return known;
    const builtin = name.startsWith("node:") ? process.getBuiltinModule(name) : undefined;
    if (builtin !== undefined) return builtin;
    const url = new URL(name, `memory:///${from}`);
    return this.load(url.pathname.slice(1));
  }
}

const transpiled = new Map<string, string>();

/** Caches its results, because the same protocols and routing tables recur across plans. */
function transpile(text: string): string {
  const before = transpiled.get(text);
  if (before !== undefined) return before;
  // The system never runs as a program, so its URL does not matter.
  const { code } = transformSync(text.replaceAll("import.meta.url", `""`), {
    module: { type: "commonjs" },
    jsc: {
      target: "es2022",
      parser: { syntax: "typescript", decorators: true },
      transform: { decoratorVersion: "2022-03" },
    },
  });
  if (transpiled.size > 200) transpiled.clear();
  const bound = bindModule(code, "/fuzzed/module.js")?.code ?? code;
  transpiled.set(text, bound);
  return bound;
}
