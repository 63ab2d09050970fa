/** Asks Node, with the program's own conditions and loaders, where the imports of pure functions lead. */
import { createRequire, registerHooks } from "node:module";
import { isAbsolute } from "node:path";
import { fileURLToPath, pathToFileURL } from "node:url";
import { moduleNameOf, packageFolderOf } from "./packageOf.ts";

/** An import, with the absolute paths of both modules. */
export interface ResolvedImport {
  readonly importer: string;
  readonly specifier: string;
  readonly file: string;
  readonly isRequire?: boolean;
}

/**
 * Returns the imports that Node resolves to another module, with that module.
 *
 * @param locate Returns the path by which Node loads a source.
 * @throws Error if that module is no file.
 */
export function correctImports(
  imports: readonly ResolvedImport[],
  locate: (source: string) => string,
): ResolvedImport[] {
  return imports.flatMap((linked) => {
    const { importer, specifier, file } = linked;
    const found = resolveWithNode(specifier, locate(importer), linked.isRequire === true) ?? file;
    if (!isAbsolute(found))
      throw new Error(
        `Riven cannot give ${found} to the workers, which a loader puts in place of ${specifier} in ${importer}.`,
      );
    const folder = packageFolderOf(file);
    // A workspace's package may name its compiled entry differently.
    const isNamedAlike = moduleNameOf(found) === moduleNameOf(file) || folder !== packageFolderOf(importer);
    const isBuiltFromIt = /tsx?$/.test(file) && found.endsWith("js") && folder === packageFolderOf(found);
    return found === file || (isBuiltFromIt && isNamedAlike) ? [] : { ...linked, file: found };
  });
}

function resolveWithNode(specifier: string, importer: string, isRequire: boolean): string | undefined {
  // The newest hook runs first, so all others see this parent.
  const parentURL = pathToFileURL(importer).href;
  const hooks = registerHooks({ resolve: (name, context, next) => next(name, { ...context, parentURL }) });
  try {
    const found = isRequire ? createRequire(importer).resolve(specifier) : import.meta.resolve(specifier);
    return found.startsWith("file:") ? fileURLToPath(found) : found;
  } catch {
    return undefined; // the application's own import reports it
  } finally {
    hooks.deregister();
  }
}
