import { readFileSync } from "node:fs";
import { SourceMap, type SourceMapPayload } from "node:module";

/**
 * Makes stack traces name the author's files, by the source map at the end of the bundle. Node itself does so only with
 * a flag, which a running program cannot set for its own file.
 */
export function mapStackTraces(bundleUrl: string): void {
  const encoded = /^\/\/# sourceMappingURL=data:.*,(.+)\s*(?![^])/m.exec(
    readFileSync(new URL(bundleUrl), "latin1"),
  )?.[1];
  if (encoded === undefined) return;
  const map = new SourceMap(JSON.parse(Buffer.from(encoded, "base64").toString()) as SourceMapPayload);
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
