/** Moves the refusal of a module's variable (RVN108) to the expressions through which a role shares its objects. */
import { ts } from "ts-morph";
import { createDiagnostic } from "../diagnostics/createDiagnostic.ts";
import type { Diagnostic } from "../diagnostics/diagnostic.ts";
import { cellOf, reachableFrom } from "./plain/pointsTo/heap.ts";
import { runClasses } from "./plain/pointsTo/runClasses.ts";
import type { OpenProject } from "./project/project.ts";
import { describeSharing, findSharing } from "./sharedDefaults.ts";
import { lineageOf } from "./syntax/lineage.ts";
import { analysedRoles } from "./syntax/riven/roleDeclarations.ts";
import { spanOf } from "./syntax/source/spanOf.ts";
import { nodeAround } from "./syntax/walk.ts";

export function blameSharing(open: OpenProject, violations: readonly Diagnostic[]): readonly Diagnostic[] {
  const { program, checker, root } = open;
  // The interpreter knows that an object changes, but not which references have led to it.
  let run: ReturnType<typeof runClasses> | undefined;
  return violations.flatMap((violation) => {
    const { code, span } = violation;
    const file = code === "RVN108" ? program.getSourceFile(`${root}/${span.file}`) : undefined;
    const mention = file && nodeAround(file, span.start, span.end);
    if (file === undefined || mention === undefined || !ts.isIdentifier(mention)) return violation;
    run ??= runClasses(
      program,
      file,
      analysedRoles(open).map(({ node }) => lineageOf(node).classes.map(({ compilerNode }) => compilerNode)),
    );
    const { heap, variables } = run.pointsTo;
    const declaration = variables.meaningOf(mention);
    if (typeof declaration !== "object") return violation;
    const objects = reachableFrom(cellOf(variables.moduleFrame(declaration.getSourceFile()), declaration).values);
    const found = findSharing(checker, { declaration, objects, heap, state: run.state }).map((sharing) => {
      const { message, details } = describeSharing(open, sharing);
      return createDiagnostic(code, message, spanOf(sharing.source, root), details);
    });
    return found.length === 0 ? violation : found;
  });
}
