/** Evaluates the visitor's modules, anew for each simulated process. All copies share Riven. */
import { basename, dirname, resolve } from "pathe";
import * as riven from "../../../../decorators/index.ts";
import * as runtime from "../../../../runtime/entry/index.ts";
import * as testing from "../../../../tools/testing/index.ts";
import type { Loader } from "../../../../tools/verify/worker/loadProgram.ts";
import type { SandboxJob } from "../messages.ts";
import { getBuiltinModule } from "../node/builtins.ts";
import { unsupported } from "../node/unsupported.ts";

type Body = (exports: object, require: (specifier: string) => object, meta: object) => void;

const RIVEN = { riven, "riven/runtime": runtime, "riven/testing": testing };
/** The other modules of Node are imitated only as far as Riven's own code needs them. */
const BUILTINS = ["buffer", "crypto", "perf_hooks", "timers", "timers/promises"];

const PACKAGES = new Map<string, object>([
  ...Object.entries(RIVEN),
  ...BUILTINS.flatMap((name) => [name, `node:${name}`]).map((name) => [name, importBuiltin(name)] as const),
]);

function importBuiltin(name: string): object {
  return new Proxy(getBuiltinModule(name), {
    get(members, key, module): unknown {
      if (key === "__esModule" || key === "default") return module;
      return key in members || typeof key === "symbol" ? Reflect.get(members, key) : unsupported(`${key} of ${name}`);
    },
  });
}

/** Returns a function that creates one copy of the program. */
export function linkModules(modules: SandboxJob["modules"]): () => Loader {
  const bodies = new Map<string, Body>();
  function bodyOf(path: string): Body {
    // oxlint-disable-next-line typescript/no-implied-eval -- this worker exists to run the visitor's code
    const body = bodies.get(path) ?? (new Function("exports", "require", "$importMeta", modules[path] ?? "") as Body);
    bodies.set(path, body);
    return body;
  }
  function locate(specifier: string, importer: string): string {
    const stem = resolve(dirname(importer), specifier).replace(/\.m?[jt]s$/, "");
    const path = [`${stem}.ts`, `${stem}.mts`, `${stem}/index.ts`].find((one) => Object.hasOwn(modules, one));
    if (path === undefined) throw new Error(`${basename(importer)}: Could not resolve "${specifier}"`);
    return path;
  }
  return () => {
    const loaded = new Map<string, object>();
    function load(path: string): object {
      const known = loaded.get(path);
      if (known !== undefined) return known;
      const exports = Object.create(null, { [Symbol.toStringTag]: { value: "Module" } }) as object;
      const require = (specifier: string): object =>
        specifier.startsWith(".")
          ? load(locate(specifier, path))
          : (PACKAGES.get(specifier) ?? unsupported(`the module ${specifier}`));
      loaded.set(path, exports);
      bodyOf(path)(exports, require, { url: `file://${path}`, dirname: dirname(path), filename: path });
      return exports;
    }
    return (path) => ({ import: () => Promise.resolve(path).then(load), require: () => load(path) });
  };
}
