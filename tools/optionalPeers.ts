/** Loads the optional peer dependencies, which are too large to install for every user. */
import { UsageError } from "./usageError.ts";

/** The supported major version of each optional peer in package.json. */
export const OPTIONAL_PEERS = { "@hpcc-js/wasm-graphviz": 1 } as const;

/**
 * Calls `load`, which imports the package `name`.
 *
 * @param purpose The subject of the error message, such as "Drawing HTML or SVG".
 * @throws UsageError with the install command, if the package is not installed.
 */
export async function importOptionalPeer<T>(
  purpose: string,
  name: keyof typeof OPTIONAL_PEERS,
  load: () => Promise<T>,
): Promise<T> {
  try {
    return await load();
  } catch (error) {
    if (!reportsMissing(error, name)) throw error;
    throw new UsageError(
      `${purpose} requires the optional package ${name}.`,
      `Run: npm install --save-dev ${name}@${String(OPTIONAL_PEERS[name])}`,
    );
  }
}

/** Matches the package name as well as the code, so that a broken installation keeps its own error. */
function reportsMissing(error: unknown, name: string): boolean {
  if (typeof error !== "object" || error === null || !("code" in error) || !("message" in error)) return false;
  const isNotFound = error.code === "ERR_MODULE_NOT_FOUND" || error.code === "MODULE_NOT_FOUND";
  return isNotFound && String(error.message).includes(`'${name}'`);
}
