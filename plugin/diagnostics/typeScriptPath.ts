import { resolve, sep } from "node:path";
import { fileURLToPath } from "node:url";

/**
 * Spells an absolute path or a `file:` URI as TypeScript spells the files that it has resolved, so that paths can be compared
 * as strings. `c:\app\a.ts` and `file:///c%3A/app/a.ts` both become `C:/app/a.ts`.
 */
export function typeScriptPath(pathOrUri: string): string {
  const path = pathOrUri.startsWith("file:") ? fileURLToPath(pathOrUri) : pathOrUri;
  return path.replaceAll(sep, "/").replace(/^[a-z]:/, (drive) => drive.toUpperCase());
}

/** Resolves the file of a span, in the form of {@link typeScriptPath}. */
export function absolutePath(root: string, file: string): string {
  return typeScriptPath(resolve(root, file));
}
