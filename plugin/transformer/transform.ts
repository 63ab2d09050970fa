/**
 * The transform of which every integration is an adapter. It has one step on each side of the project's own compiler:
 *
 * 1. {@link prepareSource} builds the protocols that a module needs, and attaches their rewrites.
 * 2. `bindModule` lowers `async`, binds the globals and records the constants.
 *
 * `riven/register` and `bundleModules` take only the second step, because they run what `riven build` has written.
 *
 * The compiler runs no protocol, so the entry files `riven/transformer` and `riven/unplugin` in tools/build supply the
 * verifier.
 */
import remapping from "@jridgewell/remapping";
import { renderDiagnostics, sourceFiles, type Diagnostic } from "../diagnostics/index.ts";
import { bindModule, isProjectModule, withInlineMap } from "../loader/bindModule.ts";
import { adaptationOf } from "./adaptationOf.ts";
import type { AdaptedModule, AdaptOptions } from "./adaptModule.ts";
import type { BuiltProtocol, BuiltProtocols } from "./builtProtocols.ts";

export interface PreparedSource extends AdaptedModule {
  /** The protocols whose diagnostics the integration must report. */
  readonly built: readonly BuiltProtocol[];
  /** True if the module may start worker threads for them. */
  readonly startsThreads: boolean;
}

/** Returns the TypeScript to compile in place of a module's text, or undefined if that needs no change. */
export function prepareSource(
  text: string,
  file: string,
  options: AdaptOptions,
  protocols: BuiltProtocols,
): PreparedSource | undefined {
  const adaptation = adaptationOf(text, file, options);
  if (adaptation === undefined) return undefined;
  const built = adaptation.folders.map((folder) => protocols.build(folder));
  return { ...adaptation.adapt(built), built, startsThreads: adaptation.startsThreads === true };
}

/**
 * Binds the JavaScript of a compiler that reads no source maps, and makes its map lead to the author's file.
 *
 * @param source What the compiler received in place of the file's text.
 */
export function finishCompiled(
  compiled: AdaptedModule,
  file: string,
  source: AdaptedModule | undefined,
  isCovered = false,
): AdaptedModule {
  const map = compiled.map && source?.map ? composeMaps(compiled.map, source.map) : compiled.map;
  const mapped = { code: compiled.code, map };
  return (isProjectModule(file) ? bindModule(textOf(mapped), file, { isCovered }) : undefined) ?? mapped;
}

function composeMaps(later: string, earlier: string): string {
  const excludeContent = !("sourcesContent" in JSON.parse(later));
  return remapping(later, (_, { depth }) => (depth === 1 ? earlier : null), { excludeContent }).toString();
}

/** Joins code and source map, for a tool that composes an inline map with its own. */
export function textOf({ code, map }: AdaptedModule): string {
  return map === undefined ? code : withInlineMap({ code, map });
}

/** Reverses {@link textOf}. */
export function splitInlineMap(text: string): AdaptedModule {
  const found = /\/\/# sourceMappingURL=data:[^,\s]*,([\w+/=]*)\s*$/.exec(text);
  if (found === null) return { code: text };
  return { code: text.slice(0, found.index), map: Buffer.from(found[1] ?? "", "base64").toString() };
}

/** Renders diagnostics as the command line does. The text is empty if there are none. */
export function renderAll(built: readonly BuiltProtocol[], severity: Diagnostic["severity"]): string {
  const texts = built.flatMap(({ root, diagnostics }) => {
    const selected = diagnostics.filter((diagnostic) => diagnostic.severity === severity);
    return selected.length === 0 ? [] : [renderDiagnostics(selected, sourceFiles(root, process.cwd()))];
  });
  return texts.join("\n");
}
