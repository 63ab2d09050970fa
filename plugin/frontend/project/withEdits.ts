/** Applies text edits to a protocol in memory, so that a fix can be checked without writing files. */
import { Project, type SourceFile } from "ts-morph";
import { applyEdits } from "../../diagnostics/applyEdits.ts";
import type { Edit } from "../../diagnostics/diagnostic.ts";
import type { OpenProject } from "./project.ts";
import { relativePath } from "../syntax/source/relativePath.ts";
import { setText, withTexts } from "./withTexts.ts";

/** Returns the contents of the protocol's files and plan, keyed by the paths that spans use. */
export function textsOf(open: OpenProject): ReadonlyMap<string, string> {
  return new Map(filesOf(open).map((file) => [pathOf(open, file), file.getFullText()]));
}

/** Runs a function on the protocol with the edits applied; see {@link withTexts}. */
export function withEdits<T>(open: OpenProject, edits: readonly Edit[], run: (edited: OpenProject) => T): T {
  return withTexts(open, textsWith(open, edits), run);
}

/** Applies the edits permanently. This modifies a project that Riven owns, but never the files on disk. */
export function edited(open: OpenProject, edits: readonly Edit[]): OpenProject {
  const texts = textsWith(open, edits);
  if (!(open.project instanceof Project)) return open.project.withTexts(texts);
  for (const [path, text] of texts) setText(open.project, path, text);
  return open;
}

/** Returns the edited contents of the affected files, by absolute path. */
function textsWith(open: OpenProject, edits: readonly Edit[]): ReadonlyMap<string, string> {
  return new Map(
    filesOf(open).flatMap((file) => {
      const mine = edits.filter(({ span }) => span.file === pathOf(open, file));
      return mine.length === 0 ? [] : [[file.getFilePath(), applyEdits(file.getFullText(), mine)]];
    }),
  );
}

/** Lists TypeScript's errors in the protocol and its plan, one line each. */
export function typeErrorsOf(open: OpenProject): readonly string[] {
  const program = open.project.getProgram().compilerObject;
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
