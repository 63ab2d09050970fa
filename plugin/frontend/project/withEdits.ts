/** Applies text edits to a protocol in memory, so that a fix can be checked without writing files. */
import { ts, type SourceFile } from "ts-morph";
import { applyEdits } from "../../diagnostics/applyEdits.ts";
import type { Edit } from "../../diagnostics/diagnostic.ts";
import { absolutePath } from "../../diagnostics/typeScriptPath.ts";
import type { OpenProject } from "./project.ts";
import { relativePath } from "../syntax/source/relativePath.ts";

/** Returns the contents of the protocol's files and plan, keyed by the paths that spans use. */
export function textsOf(open: OpenProject): ReadonlyMap<string, string> {
  return new Map(filesOf(open).map((file) => [pathOf(open, file), file.getFullText()]));
}

/** Returns the contents of a module of the application, which the protocol's program does not contain. */
export function textOutside({ root, program, unsaved }: OpenProject, file: string): string | undefined {
  const path = absolutePath(root, file);
  return program.getSourceFile(path) === undefined ? (unsaved?.get(path) ?? ts.sys.readFile(path)) : undefined;
}

/** Derives the protocol with the edits applied. The edited modules of the application become unsaved texts. */
export function withEdits(open: OpenProject, edits: readonly Edit[]): OpenProject {
  const texts = filesOf(open).flatMap((file) => {
    const mine = edits.filter(({ span }) => span.file === pathOf(open, file));
    return mine.length === 0 ? [] : [[file.getFilePath(), applyEdits(file.getFullText(), mine)] as const];
  });
  const unsaved = new Map(open.unsaved);
  for (const [file, mine] of Map.groupBy(edits, ({ span }) => span.file)) {
    const text = textOutside(open, file);
    if (text !== undefined) unsaved.set(absolutePath(open.root, file), applyEdits(text, mine));
  }
  const edited = open.withTexts(new Map(texts));
  return unsaved.size === 0 ? edited : { ...edited, unsaved };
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
