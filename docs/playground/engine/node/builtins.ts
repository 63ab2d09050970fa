/** Node's modules, as far as the compiler and the verifier use them. The build directs each `node:` import here. */
import * as pathe from "pathe";
import { Buffer, isAscii, isUtf8, transcode } from "./buffer.ts";
import { crc32, createHash, randomBytes, randomUUID } from "./crypto.ts";
import { fs } from "./disk.ts";
import { unsupported, withStubs } from "./unsupported.ts";
import { debuglog, inspect, isDeepStrictEqual, types } from "./util.ts";

/** The build defines this. */
declare const BUILTIN_MODULES: readonly string[];

/** The simulator traps the original. */
export const now = performance.now.bind(performance);

/** The packages that Riven loads through `createRequire`. */
export const requirable = new Map<string, unknown>();

/** A browser cannot interrupt a script, so a slow one fails afterwards. The page terminates an endless one. */
class Script {
  readonly #run: () => unknown;

  constructor(expression: string) {
    // oxlint-disable-next-line typescript/no-implied-eval -- the expressions are those of the watchdog
    this.#run = new Function(`return ${expression};`) as () => unknown;
  }

  runInThisContext({ timeout = Infinity } = {}): unknown {
    const start = now();
    const result = this.#run();
    if (now() - start <= timeout) return result;
    throw Object.assign(new Error("Script execution timed out."), { code: "ERR_SCRIPT_EXECUTION_TIMEOUT" });
  }
}

/** A host replaces these functions during an activation. */
function onlyInHandlers(...names: readonly string[]): object {
  return Object.fromEntries(names.map((name) => [name, () => unsupported(`${name} outside handlers`)]));
}

const MODULES: { [name: string]: object } = {
  assert: { AssertionError: class AssertionError extends Error {} },
  buffer: { Buffer, isAscii, isUtf8, transcode },
  crypto: { createHash, randomBytes, randomUUID, ...onlyInHandlers("randomInt") },
  fs,
  module: {
    isBuiltin: (name: string) => BUILTIN_MODULES.includes(name.replace(/^node:/, "")),
    createRequire: () =>
      Object.assign((name: string) => requirable.get(name) ?? unsupported(`the package ${name}`), {
        cache: {},
        resolve: () => unsupported("require.resolve"),
      }),
    // The visitor's modules read a member at each use, and so see the simulator's traps anyway.
    syncBuiltinESMExports: () => undefined,
  },
  path: { ...pathe },
  perf_hooks: { performance },
  timers: onlyInHandlers(
    "setTimeout",
    "setInterval",
    "setImmediate",
    "clearTimeout",
    "clearInterval",
    "clearImmediate",
  ),
  "timers/promises": onlyInHandlers("setTimeout", "setImmediate"),
  url: {
    fileURLToPath: (url: string | URL) => decodeURIComponent(new URL(url).pathname),
    pathToFileURL: (path: string) => new URL(`file://${path}`),
  },
  util: {
    debuglog,
    inspect,
    isDeepStrictEqual,
    types: withStubs("util.types", types),
    promisify: () => () => unsupported("util.promisify"),
  },
  "util/types": types,
  vm: { Script },
  zlib: { crc32 },
};

export function getBuiltinModule(specifier: string): object {
  const name = specifier.replace(/^node:/, "");
  return withStubs(name, (MODULES[name] ??= {}));
}
