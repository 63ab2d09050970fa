/** Matches what plugin/emit/printSources.ts writes. */
const SOURCES = /^ {2}sources: \{\s+stack: new Error\(\)\.stack,\s+digests: [^]*?^ {2}\},/m;

/**
 * Removes the digests from a generated `schema.ts` that the caller knows to be up to date, so that the compiled program
 * starts without its sources. Any other module stays as it is.
 */
export function markCurrent(text: string): string {
  return text.replace(SOURCES, (found) => found.replaceAll(/.+/g, ""));
}

/**
 * Keeps the digests for as long as the sources are present. After an edit, plain `tsc --incremental` would replace the
 * compiled protocol, and leave the compiled rewrite beside it.
 */
export function allowAbsentSources(text: string): string {
  return text.replace(SOURCES, (found) => found.replace("{", "{ mayBeAbsent: true,"));
}

/** Reads the digests in a generated `schema.ts`, by path, without running the module. It may be compiled. */
export function readDigests(text: string): { readonly [file: string]: string } {
  const entries = [...(/^ +digests: \{$[^]*?^ +\}/m.exec(text)?.[0] ?? "").matchAll(/^ +(".*"): "(\w+)",/gm)];
  return Object.fromEntries(entries.map(([, file = "", digest = ""]) => [JSON.parse(file) as string, digest]));
}
