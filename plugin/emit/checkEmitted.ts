/**
 * Type-checks what was emitted within the author's project, without writing it, and leads every error back to the line
 * that the author wrote. A component that lacks something shows here: TypeScript is one more judge of the split.
 */
import { originalPositionFor, TraceMap } from "@jridgewell/trace-mapping";
import { posix } from "node:path";
import { ts } from "ts-morph";
import { asDeclared } from "../frontend/config/compilerOptions.ts";
import type { OpenProject } from "../frontend/project/project.ts";
import { withTexts } from "../frontend/project/withTexts.ts";
import type { Span } from "../model/span.ts";
import type { EmittedFile } from "./text/emittedFile.ts";

export interface EmittedError {
  /** TypeScript's number: 2339 for TS2339. */
  readonly code: number;
  readonly message: string;
  /** Where the error is in what was emitted. */
  readonly emitted: Span;
  /** Where the text there comes from; undefined for text that the author did not write. */
  readonly original: Span | undefined;
}

/** @param open The author's project; it is the same afterwards as before. */
export function checkEmitted(open: OpenProject, files: readonly EmittedFile[]): readonly EmittedError[] {
  const maps = new Map(
    files.filter(({ path }) => path.endsWith(".map")).map(({ path, text }) => [path, new TraceMap(text)]),
  );
  const sources = files.filter(({ path }) => !path.endsWith(".map"));
  const texts = new Map(sources.map(({ path, text }) => [posix.join(open.root, path), text]));
  return withTexts(open, texts, ({ project }) => {
    const program = project.getProgram().compilerObject;
    return sources.flatMap(({ path }) => {
      const file = program.getSourceFile(posix.join(open.root, path));
      if (file === undefined) throw new Error(`${path} was to be checked, and is not there.`);
      // Diagnostics without a file are about the options, which the project's own TypeScript judges.
      const errorsIn = (one: ts.Program): readonly ts.Diagnostic[] =>
        ts.getPreEmitDiagnostics(one, file).filter((error) => error.file === file);
      const errors = errorsIn(program).length === 0 ? [] : errorsIn(asDeclared(program));
      return errors.map((error) => describe(error, file, path, maps.get(`${path}.map`), program));
    });
  });
}

function describe(
  { code, messageText, start = 0, length = 0 }: ts.Diagnostic,
  file: ts.SourceFile,
  path: string,
  map: TraceMap | undefined,
  program: ts.Program,
): EmittedError {
  const emitted = spanIn(file, path, start, start + length);
  return {
    code,
    message: ts.flattenDiagnosticMessageText(messageText, "\n"),
    emitted,
    original: map === undefined ? undefined : originalSpan(emitted, file, map, program),
  };
}

/** The author's text behind a place in a component, as far as it begins with some. */
function originalSpan(emitted: Span, file: ts.SourceFile, map: TraceMap, program: ts.Program): Span | undefined {
  const found = originalPositionFor(map, { line: emitted.line, column: emitted.column - 1 });
  if (found.source === null) return undefined;
  const origin = program.getSourceFile(posix.join(posix.dirname(file.fileName), found.source));
  if (origin === undefined) return undefined;
  const start = origin.getPositionOfLineAndCharacter(found.line - 1, found.column);
  const isSameText = origin.text.startsWith(file.text.slice(emitted.start, emitted.end), start);
  const end = isSameText ? start + emitted.end - emitted.start : start;
  return spanIn(origin, posix.join(posix.dirname(emitted.file), found.source), start, end);
}

function spanIn(file: ts.SourceFile, path: string, start: number, end: number): Span {
  const first = file.getLineAndCharacterOfPosition(start);
  const last = file.getLineAndCharacterOfPosition(end);
  return {
    file: path,
    start,
    end,
    line: first.line + 1,
    column: first.character + 1,
    endLine: last.line + 1,
    endColumn: last.character + 1,
  };
}
