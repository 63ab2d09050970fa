/** Edits source maps, so that debuggers and stack traces name the files that the author wrote. */
import { readFileSync } from "node:fs";
import { createRequire } from "node:module";
import { basename, dirname, relative, resolve } from "node:path";
import { fileURLToPath, pathToFileURL } from "node:url";
import type * as mapping from "@jridgewell/trace-mapping";
import { exists } from "../../decorators/manifest.ts";

export function loadMapping(): typeof mapping {
  return createRequire(import.meta.url)("@jridgewell/trace-mapping") as typeof mapping;
}

/** Resolves a source of the map of `file`. Compilers write it as a path or as a URL. */
function pathOf(source: string, file: string): string {
  return source.startsWith("file:") ? fileURLToPath(source) : resolve(dirname(file), source);
}

/**
 * Continues the map of a compiled component to the protocol. `tsc` and `tsx` ignore the map of their input, so theirs
 * ends in `rewritten/`. Any other map is returned unchanged.
 */
export function traceToProtocol(json: string, file: string): string {
  if (basename(dirname(file)) !== "rewritten") return json;
  const { TraceMap, decodedMappings, encodedMap, presortedDecodedMap, traceSegment } = loadMapping();
  const compiled = new TraceMap(json);
  const [component, another] = compiled.resolvedSources.map((source) => pathOf(source, file));
  if (component === undefined || another !== undefined || !exists(`${component}.map`)) return json;
  const generated = new TraceMap(readFileSync(`${component}.map`, "utf8"));
  const mappings = decodedMappings(compiled).map((segments) =>
    segments.map((segment): mapping.SourceMapSegment => {
      const origin = segment.length === 1 ? null : traceSegment(generated, segment[2], segment[3]);
      return origin === null || origin.length === 1 ? [segment[0]] : [segment[0], origin[1], origin[2], origin[3]];
    }),
  );
  const sources = generated.resolvedSources.map((source) => pathToFileURL(pathOf(source, component)).href);
  return JSON.stringify(encodedMap(presortedDecodedMap({ version: 3, names: [], sources, mappings })));
}

/** Reduces the map of a bundle to some of its sources. It names them relative to the bundle, and omits their text. */
export function selectSources(
  map: string,
  bundle: string,
  isKept: (file: string) => boolean,
): mapping.EncodedSourceMap {
  const { TraceMap, decodedMappings, encodedMap, presortedDecodedMap } = loadMapping();
  const whole = new TraceMap(map);
  const files = whole.resolvedSources.map((source) => pathOf(source, bundle));
  const kept = [...new Set(files)].filter((file) => isKept(file) && exists(file));
  const indices = files.map((file) => kept.indexOf(file));
  const mappings = decodedMappings(whole).map((segments) =>
    segments.flatMap((segment): mapping.SourceMapSegment[] => {
      if (segment.length === 1) return [];
      const index = indices[segment[1]] ?? -1;
      return index < 0 ? [] : [[segment[0], index, segment[2], segment[3]]];
    }),
  );
  const sources = kept.map((file) => relative(dirname(bundle), file).replaceAll("\\", "/"));
  return encodedMap(presortedDecodedMap({ version: 3, names: [], sources, mappings }));
}

/** Shrinks the map of a bundle, by omitting the columns of some sources. */
export function withLinesOnly(map: string, bundle: string, isCoarse: (file: string) => boolean): string {
  const { TraceMap, decodedMap, encodedMap, presortedDecodedMap } = loadMapping();
  const whole = new TraceMap(map);
  const coarse = whole.resolvedSources.map((source) => isCoarse(pathOf(source, bundle)));
  const decoded = decodedMap(whole);
  const mappings = decoded.mappings.map((segments): mapping.SourceMapSegment[] => {
    const [first] = segments;
    if (first === undefined || first.length === 1 || coarse[first[1]] !== true) return [...segments];
    return [[0, first[1], first[2], 0]];
  });
  return JSON.stringify(encodedMap(presortedDecodedMap({ ...decoded, mappings })));
}
