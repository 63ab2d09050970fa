/** Loads the optional peer dependencies, which are too large to install for every user. */
import { UsageError } from "./usageError.ts";

/** The supported major version of each optional peer in package.json. */
export const OPTIONAL_PEERS = { "@hpcc-js/wasm-graphviz": 1, vega: 6, "vega-lite": 6 } as const;

export class MissingPeerError extends UsageError {}

/**
 * Calls `load`, which imports `packages`.
 *
 * @param purpose The subject of the error message, such as "Drawing plots".
 * @throws MissingPeerError with the install command, if one of `packages` is not installed.
 */
export async function importOptionalPeers<T>(
  purpose: string,
  packages: readonly (keyof typeof OPTIONAL_PEERS)[],
  load: () => Promise<T>,
): Promise<T> {
  try {
    return await load();
  } catch (error) {
    if (!packages.some((name) => reportsMissing(error, name))) throw error;
    const specifiers = packages.map((name) => `${name}@${String(OPTIONAL_PEERS[name])}`);
    throw new MissingPeerError(
      `${purpose} requires the optional ${packages.length === 1 ? "package" : "packages"} ${packages.join(" and ")}.`,
      `Run: npm install --save-dev ${specifiers.join(" ")}`,
    );
  }
}

/** Matches the package name as well as the code, so that a broken installation keeps its own error. */
function reportsMissing(error: unknown, name: string): boolean {
  if (typeof error !== "object" || error === null || !("code" in error) || !("message" in error)) return false;
  const isNotFound = error.code === "ERR_MODULE_NOT_FOUND" || error.code === "MODULE_NOT_FOUND";
  return isNotFound && String(error.message).includes(`'${name}'`);
}
