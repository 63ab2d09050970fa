/**
 * Remembers the text of each stack on a worker. That applies source maps to every error that it sends, which takes
 * several times as long as a short method, and most errors come from a few places.
 */

const MOST_STACKS = 1000;

/** A worker's program loads this module before the author's, so this is Node's own function. */
const format = Reflect.get(Error, "prepareStackTrace") as (error: Error, sites: NodeJS.CallSite[]) => string;

export function cacheStacks(): void {
  const known = new Map<string, string>();
  // A package may have installed a function whose results are no texts.
  if (Error.prepareStackTrace !== format) return;
  Error.prepareStackTrace = (error, sites): string => {
    const head = format(error, []);
    if (known.size === MOST_STACKS) known.clear();
    return (
      head + known.getOrInsertComputed(sites.map(String).join("\n"), () => format(error, sites).slice(head.length))
    );
  };
}
