/**
 * Finds the default registry of each copy of `@prometheus-io/client`, and of its predecessor `prom-client`. A project that
 * uses another version than Riven has a copy of its own, and records its metrics there.
 */
import { Module } from "node:module";
import type { Registry } from "@prometheus-io/client";

/** Matches the path of the package's main module. */
const PROM_CLIENT = /[\\/](?:prom-client|@prometheus-io[\\/]client)[\\/]index\.js$/;

const bundled: Registry[] = [];

/** Each copy in a cluster's bundle calls this function, because Node's cache does not list it. */
export function addBundledRegistry(registry: Registry): void {
  bundled.push(registry);
}

export function listDefaultRegistries(): readonly Registry[] {
  const loaded = Object.entries(Module.createRequire(process.execPath).cache)
    .filter(([path]) => PROM_CLIENT.test(path))
    .flatMap(([, module]) => (module?.exports as { readonly register?: Registry } | undefined)?.register ?? []);
  return [...bundled, ...loaded];
}
