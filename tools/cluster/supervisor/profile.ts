/** Profiles a process with V8's sampling profiler. */
import type { Profiler, Runtime } from "node:inspector";
import { findSourceMap } from "node:module";
import { basename, dirname } from "node:path";
import { setTimeout as elapse } from "node:timers/promises";

/** The samples of one source file. Inlined and built-in code is attributed to its caller. */
export interface ProfileEntry {
  /** A file with its folder, such as `transport/frame.ts`, or a category such as `(garbage collector)`. */
  readonly place: string;
  readonly samples: number;
}

/** Samples this process for `seconds`. Returns the entries by descending sample count, excluding idle time. */
export async function profileProcess(seconds: number): Promise<readonly ProfileEntry[]> {
  const { Session } = await import("node:inspector/promises"); // Node can be built without the inspector
  const session = new Session();
  session.connect();
  try {
    await session.post("Profiler.enable");
    await session.post("Profiler.start");
    await elapse(seconds * 1000);
    return summariseProfile((await session.post("Profiler.stop")).profile.nodes);
  } finally {
    session.disconnect();
  }
}

/** Sums the samples of a call tree by file. Native and generated code is attributed to its caller. */
export function summariseProfile(nodes: readonly Profiler.ProfileNode[]): readonly ProfileEntry[] {
  const callers = new Map<number, string>();
  const samples = new Map<string, number>();
  // Callers precede their callees.
  for (const { id, callFrame, hitCount = 0, children = [] } of nodes) {
    const place = placeOf(callFrame) ?? callers.get(id) ?? "(program)";
    for (const child of children) callers.set(child, place);
    if (hitCount > 0 && !NO_WORK.has(place)) samples.set(place, (samples.get(place) ?? 0) + hitCount);
  }
  return [...samples].map(([place, count]) => ({ place, samples: count })).sort((a, b) => b.samples - a.samples);
}

const NO_WORK = new Set(["(idle)", "(profiler)"]);

function placeOf({ url, functionName, lineNumber, columnNumber }: Runtime.CallFrame): string | undefined {
  if (url === "") return functionName.startsWith("(") ? functionName : undefined;
  if (url.startsWith("node:")) return url.includes("inspector") ? "(profiler)" : "(Node: sockets, files, crypto)";
  const entry = findSourceMap(url)?.findEntry(lineNumber, columnNumber);
  const file = entry !== undefined && "originalSource" in entry ? entry.originalSource : url;
  return `${basename(dirname(file))}/${basename(file)}`;
}
