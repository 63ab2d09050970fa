import { readFileSync } from "node:fs";
import { SourceMap, type SourceMapPayload } from "node:module";

/**
 * Makes stack traces name the author's files, if the source map lies beside the bundle. Node itself does so only with
 * a flag, which a running program cannot set for its own file.
 */
export function mapStackTraces(bundleUrl: string, build: string): void {
  const map = readSourceMap(new URL(`${bundleUrl}.map`), build);
  if (map === undefined) return;
  const translate = (stack: string, site: NodeJS.CallSite): string => {
    const line = site.getLineNumber() ?? 0;
    const column = site.getColumnNumber() ?? 0;
    const entry = map.findEntry(line - 1, column - 1);
    if (site.getFileName() !== bundleUrl || !("generatedLine" in entry)) return stack;
    // For a line of Riven or of a package, which the map omits, Node returns an entry of an earlier line.
    if (entry.generatedLine !== line - 1) return stack;
    const origin = [entry.originalSource, entry.originalLine + 1, entry.originalColumn + 1].join(":");
    return stack.replace([bundleUrl, line, column].join(":"), () => origin);
  };
  const format = Error.prepareStackTrace.bind(Error);
  Error.prepareStackTrace = (error, sites) => sites.reduce(translate, String(format(error, sites)));
}

/** Ignores the map of another build, which would name wrong lines. */
function readSourceMap(url: URL, build: string): SourceMap | undefined {
  try {
    const payload = JSON.parse(readFileSync(url, "utf8")) as SourceMapPayload & { readonly x_riven_build?: string };
    return payload.x_riven_build === build ? new SourceMap(payload) : undefined;
  } catch {
    return undefined; // a process also serves without its map, or with a damaged one
  }
}
