/** A protocol as it would be with some text edits: what a fix is judged on, without writing anything. */
import { Project, type SourceFile } from "ts-morph";
import { applyEdits } from "../../diagnostics/applyEdits.ts";
import type { Edit } from "../../diagnostics/diagnostic.ts";
import type { OpenProject } from "./project.ts";
import { relativePath } from "../syntax/source/relativePath.ts";
import { setText, withTexts } from "./withTexts.ts";

/** The texts of a protocol's files and of its plan, by the path that spans name them with. */
export function textsOf(open: OpenProject): ReadonlyMap<string, string> {
  return new Map(filesOf(open).map((file) => [pathOf(open, file), file.getFullText()]));
}

/** Runs something on the protocol with the edits applied; see {@link withTexts}. */
export function withEdits<T>(open: OpenProject, edits: readonly Edit[], run: (edited: OpenProject) => T): T {
  return withTexts(open, textsWith(open, edits), run);
}

/** The protocol with the edits applied for good. A project of our own is changed; what is on disk stays as it is. */
export function edited(open: OpenProject, edits: readonly Edit[]): OpenProject {
  const texts = textsWith(open, edits);
  if (!(open.project instanceof Project)) return open.project.withTexts(texts);
  for (const [path, text] of texts) setText(open.project, path, text);
  return open;
}

/** The texts that the edits change, by absolute path. */
function textsWith(open: OpenProject, edits: readonly Edit[]): ReadonlyMap<string, string> {
  return new Map(
    filesOf(open).flatMap((file) => {
      const mine = edits.filter(({ span }) => span.file === pathOf(open, file));
      return mine.length === 0 ? [] : [[file.getFilePath(), applyEdits(file.getFullText(), mine)]];
    }),
  );
}

/** What TypeScript has to say against the files of a protocol and its plan, one line each. */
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
