/**
 * Names a `pure` function so that another thread finds its own copy. The two run differently compiled code, so the name
 * is the module and the rank among its calls of `pure`. In doubt there is no name, and the function is not audited.
 */
import { Module } from "node:module";
import { ambient, type DeclaredPure } from "../../decorators/ambient.ts";

export interface PureSite {
  readonly module: string;
  /** Only for messages. */
  readonly line: number;
  readonly rank: number;
  /** The number of calls of `pure` in that module. */
  readonly count: number;
  /** The top-level variable that holds it, if a loader has recorded one. */
  readonly variable: string | undefined;
}

interface Located {
  readonly pure: DeclaredPure;
  readonly module: string;
  readonly line: number;
  readonly column: number;
}

/** Runs on a worker, whose program is a bundle with a source map. */
export function siteOf(pure: DeclaredPure, loaded: readonly DeclaredPure[]): PureSite | undefined {
  const all = loaded.map(inSource);
  const variable = variableOf(pure);
  const isGenerated = ({ module }: Located): boolean => /[\\/]rewritten[\\/]/.test(module);
  const own = inSource(pure);
  // A component copies the declarations that the source does not export.
  const isOriginal = (other: Located): boolean => !isGenerated(other) && variableOf(other.pure) === variable;
  const place = isGenerated(own) ? onlyOf(all.filter(isOriginal)) : own;
  if (place === undefined || isFromFactory(pure, loaded)) return undefined;
  const ranked = rank(all, place.module);
  const position = ranked.findIndex(({ line, column }) => line === place.line && column === place.column);
  return { module: place.module, line: place.line, rank: position, count: ranked.length, variable };
}

/** Runs on the application's thread. */
export function findPure(site: PureSite): DeclaredPure | undefined {
  const loaded = ambient.pureFunctions ?? [];
  const all = loaded.map((pure) => ({ pure, ...pure.site }));
  const modules = Map.groupBy(new Set(all.map(({ module }) => module)), (module) => sharedEnd(module, site.module));
  const longest = Math.max(0, ...modules.keys());
  // A bundle has only one module, but its plugin has recorded the variables of each.
  const isNamed = (pure: DeclaredPure): boolean => site.variable !== undefined && variableOf(pure) === site.variable;
  const ranked = longest === 0 ? [] : rank(all, onlyOf(modules.get(longest) ?? []));
  const found = ranked.length === site.count ? ranked[site.rank]?.pure : onlyOf(loaded.filter(isNamed));
  return found === undefined || isFromFactory(found, loaded) ? undefined : found;
}

function inSource(pure: DeclaredPure): Located {
  const { module, line, column } = pure.site;
  const origin = Module.findSourceMap(module)?.findOrigin(line, column);
  return origin !== undefined && "fileName" in origin
    ? { pure, module: origin.fileName, line: origin.lineNumber, column: origin.columnNumber }
    : { pure, module, line, column };
}

function rank(all: readonly Located[], module: string | undefined): readonly Located[] {
  const own = all.filter((located) => located.module === module);
  const distinct = new Map(own.map((located) => [`${String(located.line)}:${String(located.column)}`, located]));
  return [...distinct.values()].sort((a, b) => a.line - b.line || a.column - b.column);
}

/** One call of `pure` has then made several functions, which its place cannot tell apart. */
function isFromFactory(pure: DeclaredPure, loaded: readonly DeclaredPure[]): boolean {
  const { module, line, column } = pure.site;
  return loaded.filter(({ site }) => site.module === module && site.line === line && site.column === column).length > 1;
}

function variableOf({ declared }: DeclaredPure): string | undefined {
  const [scope = []] = ambient.modules?.scopes.get(declared) ?? [];
  return [...scope].find(([, value]) => value === declared)?.[0];
}

/** Counts the last segments in which two paths agree. One may be a URL, and the other its compiled form in `dist`. */
function sharedEnd(first: string, second: string): number {
  const [ours, theirs] = [segmentsOf(first), segmentsOf(second)];
  const different = ours.findIndex((segment, index) => segment !== theirs[index]);
  return different < 0 ? ours.length : different;
}

function segmentsOf(module: string): readonly string[] {
  const path = module.startsWith("file:") ? decodeURIComponent(module) : module;
  return path
    .replace(/\.[cm]?[jt]sx?(?:\?.*)?$/, "")
    .split(/[\\/:]/)
    .reverse();
}

function onlyOf<T>(candidates: readonly T[]): T | undefined {
  return candidates.length === 1 ? candidates[0] : undefined;
}
