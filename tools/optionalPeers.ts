/** Loads the one optional peer dependency, which is too large to install for every user. */
import { UsageError } from "./usageError.ts";

const NAME = "@hpcc-js/wasm-graphviz";

/**
 * Calls `load`, which imports Graphviz.
 *
 * @throws UsageError with the install command, if the package is not installed.
 */
export function importOptionalPeer<T>(load: () => Promise<T>): Promise<T> {
  return load().catch((error: unknown) => {
    if (!reportsMissing(error)) throw error;
    throw new UsageError(
      `Drawing HTML or SVG requires the optional package ${NAME}.`,
      `Run: npm install --save-dev ${NAME}@1`,
    );
  });
}

/** Matches the package name as well as the code, so that a broken installation keeps its own error. */
function reportsMissing(error: unknown): boolean {
  if (typeof error !== "object" || error === null || !("code" in error) || !("message" in error)) return false;
  const isNotFound = error.code === "ERR_MODULE_NOT_FOUND" || error.code === "MODULE_NOT_FOUND";
  return isNotFound && String(error.message).includes(`'${NAME}'`);
}
