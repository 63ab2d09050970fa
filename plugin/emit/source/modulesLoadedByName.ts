import type { ts } from "ts-morph";
import { evaluationOrder, loadedBy } from "../../frontend/desugar/modules.ts";
import type { OpenProject } from "../../frontend/project/project.ts";
import { isRelative } from "../text/specifiers.ts";

/**
 * Lists the modules that a protocol loads through a specifier that is no path, directly or not. Such a specifier may lead to
 * compiled files at run time, so a path to the source could load a second copy.
 *
 * @param counts Selects among those specifiers.
 */
export function modulesLoadedByName(
  { project, sources }: OpenProject,
  counts: (specifier: string, importer: ts.SourceFile, loaded: ts.SourceFile) => boolean = () => true,
): ReadonlySet<ts.SourceFile> {
  const program = project.getProgram().compilerObject;
  const { files } = evaluationOrder(
    program,
    sources.map(({ compilerNode }) => compilerNode),
  );
  const named = files.flatMap((importer) =>
    loadedBy(program, importer).flatMap(({ specifier, file }) =>
      !isRelative(specifier) && counts(specifier, importer, file) ? [file] : [],
    ),
  );
  return new Set(evaluationOrder(program, named).files);
}
