/** Applies text edits to a protocol in memory, so that a fix can be checked without writing files. */
import type { SourceFile } from "ts-morph";
import { applyEdits } from "../../diagnostics/applyEdits.ts";
import type { Edit } from "../../diagnostics/diagnostic.ts";
import type { OpenProject } from "./project.ts";
import { relativePath } from "../syntax/source/relativePath.ts";

/** Returns the contents of the protocol's files and plan, keyed by the paths that spans use. */
export function textsOf(open: OpenProject): ReadonlyMap<string, string> {
  return new Map(filesOf(open).map((file) => [pathOf(open, file), file.getFullText()]));
}

/** Derives the protocol with the edits applied. */
export function withEdits(open: OpenProject, edits: readonly Edit[]): OpenProject {
  const texts = filesOf(open).flatMap((file) => {
    const mine = edits.filter(({ span }) => span.file === pathOf(open, file));
    return mine.length === 0 ? [] : [[file.getFilePath(), applyEdits(file.getFullText(), mine)] as const];
  });
  return open.withTexts(new Map(texts));
}

/** Lists TypeScript's errors in the protocol and its plan, one line each. */
export function typeErrorsOf(open: OpenProject): readonly string[] {
  const { program } = open;
  return filesOf(open).flatMap((file) =>
    [...program.getSyntacticDiagnostics(file.compilerNode), ...program.getSemanticDiagnostics(file.compilerNode)].map(
      ({ code, messageText }) => `${pathOf(open, file)} TS${String(code)} ${JSON.stringify(messageText)}`,
    ),
  );
}

function filesOf({ sources, plan }: OpenProject): readonly SourceFile[] {
  return plan === undefined ? sources : [...sources, plan];
}

function pathOf({ root }: OpenProject, file: SourceFile): string {
  return relativePath(root, file.getFilePath());
}
