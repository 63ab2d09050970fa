/**
 * The preload with which `riven plan -- COMMAND` profiles the main thread of each Node process. The profile
 * of `--cpu-prof` would have the positions of the compiled code.
 */
import { readFileSync, writeFileSync } from "node:fs";
import { Session, type Profiler, type Runtime } from "node:inspector";
import { SourceMap, type SourceMapping, type SourceMapPayload } from "node:module";
import { join } from "node:path";
import { fileURLToPath, pathToFileURL } from "node:url";
import { isMainThread } from "node:worker_threads";
import type { ProfiledFunction } from "../../../plugin/internal.ts";
import { PROFILE_VARIABLE, type ProcessProfile } from "./processProfile.ts";

const directory = process.env[PROFILE_VARIABLE];

if (directory !== undefined && isMainThread) {
  const session = new Session();
  const begun = Date.now();
  session.connect();
  session.post("Profiler.enable");
  session.post("Profiler.start");
  // A session with its own thread answers at once.
  process.on("exit", () =>
    session.post("Profiler.stop", (error, result) => {
      if (error !== null) return;
      const profile: ProcessProfile = { begun, script: process.argv[1] ?? "", nodes: nodesOf(result.profile, session) };
      writeFileSync(join(directory, `${String(process.pid)}.json`), JSON.stringify(profile));
    }),
  );
}

function nodesOf(
  { nodes, samples = [], timeDeltas = [] }: Profiler.Profile,
  session: Session,
): ProcessProfile["nodes"] {
  const times = new Map<number, number>();
  for (const [i, id] of samples.entries()) times.set(id, (times.get(id) ?? 0) + (timeDeltas[i + 1] ?? 0));
  const locate = locator(session);
  return nodes.map(({ id, callFrame, children = [] }) => ({
    id,
    children,
    microseconds: times.get(id) ?? 0,
    isModule: callFrame.functionName === "" && callFrame.lineNumber === 0 && callFrame.columnNumber === 0,
    function: locate(callFrame),
  }));
}

/** The debugger knows the source map of every script, also of those that a test runner has evaluated itself. */
function locator(session: Session): (frame: Runtime.CallFrame) => ProfiledFunction {
  const addresses = new Map<string, string | undefined>();
  const maps = new Map<string, ReturnType<typeof readMap>>();
  session.on("Debugger.scriptParsed", ({ params }) => addresses.set(params.scriptId, params.sourceMapURL));
  session.post("Debugger.enable");
  session.post("Debugger.disable");
  return ({ scriptId, url, functionName: name, lineNumber: line, columnNumber: column }) => {
    const file = pathOf(url);
    const address = file.includes("/node_modules/") ? undefined : addresses.get(scriptId);
    if (address && !maps.has(scriptId)) maps.set(scriptId, readMap(address, pathToFileURL(file)));
    const { map, base } = maps.get(scriptId) ?? {};
    const entry: Partial<SourceMapping> = map?.findEntry(line, column) ?? {};
    const { originalSource, originalLine = line, originalColumn = column } = entry;
    if (originalSource === undefined) return { file, name, line, column };
    return { file: pathOf(new URL(originalSource, base).href), name, line: originalLine, column: originalColumn };
  };
}

function readMap(address: string, script: URL): { readonly map: SourceMap; readonly base: URL } | undefined {
  try {
    const isInline = address.startsWith("data:");
    const base = isInline ? script : new URL(address, script);
    const bytes = isInline ? Buffer.from(address.slice(address.indexOf(",") + 1), "base64") : readFileSync(base);
    return { map: new SourceMap(JSON.parse(bytes.toString()) as SourceMapPayload), base };
  } catch {
    return undefined; // a build need not keep the maps that it names
  }
}

/** tsx may append a query. */
function pathOf(url: string): string {
  const path = url.startsWith("file:") ? fileURLToPath(url) : url;
  return path.replaceAll("\\", "/").replace(/\?.*/, "");
}
