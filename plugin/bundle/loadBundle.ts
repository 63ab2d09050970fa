/** Loads the compiler from the bundle of a built package. The entry files that `build.mjs` writes call this module. */
import { fileURLToPath } from "node:url";
import { CodeCache } from "./codeCache.ts";

type Bundle = { readonly [entry: string]: () => unknown };

const cache = new CodeCache(fileURLToPath(new URL(".", import.meta.url)));
const bundle = cache.load(fileURLToPath(new URL("./compiler.cjs", import.meta.url))) as Bundle;

process.once("exit", saveCodeCache);

/** Returns the exports of an entry file, such as `plugin/index`. */
export function loadBundle(entry: string): unknown {
  return bundle[entry]?.();
}

/** A process saves the cache when it exits. One that is usually killed calls this after some typical work. */
export function saveCodeCache(): void {
  cache.save(process.cpuUsage().user);
}
