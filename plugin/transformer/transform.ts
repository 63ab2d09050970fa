/**
 * The transform of which every integration is an adapter. It has one step on each side of the project's own compiler:
 *
 * 1. {@link prepareSource} activates `Ahead`, builds the protocols that a module needs, and attaches their rewrites.
 * 2. `bindModule` lowers `async`, binds the globals and records the constants, in the modules that a build lists.
 *
 * `riven/register` and `bundleModules` build no protocol, because they run what `riven build` has written.
 *
 * The compiler runs no protocol, so the entry files `riven/transformer` and `riven/unplugin` in tools/build supply the
 * verifier.
 */
import remapping from "@jridgewell/remapping";
import { ABSENT } from "../../decorators/manifest.ts";
import { renderDiagnostics, sourceFiles, type Diagnostic } from "../diagnostics/index.ts";
import { bindModule, withInlineMap, type BindOptions } from "../loader/bindModule.ts";
import { rewriteInPlace, type UnlinkedComponent } from "../loader/rewriteInPlace.ts";
import { adaptationOf } from "./adaptationOf.ts";
import type { AdaptedModule, AdaptOptions } from "./adaptModule.ts";
import type { BuiltProtocol, BuiltProtocols } from "./builtProtocols.ts";

export interface PreparedSource extends AdaptedModule {
  /** The protocols whose diagnostics the integration must report. */
  readonly built: readonly BuiltProtocol[];
  /** True if the module may start worker threads for them. */
  readonly startsThreads: boolean;
  /** The component that a bundler must append. */
  readonly unlinked?: UnlinkedComponent | undefined;
}

/** Returns the TypeScript to compile in place of a module's text, or undefined if that needs no change. */
export function prepareSource(
  text: string,
  file: string,
  options: AdaptOptions,
  protocols: BuiltProtocols,
): PreparedSource | undefined {
  const inPlace = prepareInPlace(text, file, options);
  const adaptation = adaptationOf(inPlace?.code ?? text, file, options);
  if (adaptation === undefined) return inPlace;
  const built = [
    ...adaptation.folders.map((folder) => protocols.build(folder)),
    ...adaptation.asWritten.map((folder) => protocols.checkAsWritten(folder)),
  ];
  const { code, map } = adaptation.adapt(built);
  return {
    code,
    map: map && inPlace?.map ? composeMaps(map, inPlace.map) : map,
    built: [...built, ...(inPlace?.built ?? [])],
    startsThreads: adaptation.startsThreads === true,
    unlinked: inPlace?.unlinked,
  };
}

function prepareInPlace(
  text: string,
  file: string,
  { rewrite, leavesUnlinked }: AdaptOptions,
): PreparedSource | undefined {
  const rewritten = rewrite === false ? undefined : rewriteInPlace(text, file, { leavesUnlinked });
  if (rewritten === undefined) return undefined;
  const { module, application } = rewritten;
  const { root, manifest } = application;
  const built: BuiltProtocol = {
    folder: application.configuration,
    root,
    diagnostics: application.diagnostics as readonly Diagnostic[],
    inputs: Object.keys(manifest.inputs).filter((input) => manifest.inputs[input] !== ABSENT),
    // The rewrite is inside the module, so there are no files to import.
    ...{ isWritten: false, roles: [], plain: [], outputs: [] },
  };
  return {
    code: module?.code ?? text,
    map: module?.map,
    built: [built],
    startsThreads: false,
    unlinked: module?.unlinked,
  };
}

/**
 * Binds the JavaScript of a compiler that reads no source maps, and makes its map lead to the author's file.
 *
 * @param source What the compiler received in place of the file's text.
 * @param binding Absent for a module that stays as it is.
 */
export function finishCompiled(
  compiled: AdaptedModule,
  file: string,
  source: AdaptedModule | undefined,
  binding: BindOptions | undefined,
): AdaptedModule {
  const map = compiled.map && source?.map ? composeMaps(compiled.map, source.map) : compiled.map;
  const mapped = { code: compiled.code, map };
  return (binding && bindModule(textOf(mapped), file, binding)) ?? mapped;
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
