/**
 * Type-checks emitted files inside the author's project without writing them, and maps each error back to the author's
 * source. The check is independent of the analysis: a component that lacks a member or a value fails here.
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
  /** TypeScript's error number: 2339 for TS2339. */
  readonly code: number;
  readonly message: string;
  readonly emitted: Span;
  /** The corresponding place in the author's source; undefined for generated text. */
  readonly original: Span | undefined;
}

/** Returns the type errors in `files`, and leaves the project unchanged. */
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
      if (file === undefined) throw new Error(`${path} is missing from the program.`);
      // Diagnostics without a file concern the compiler options, which the project's own TypeScript checks.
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

/** Maps a span in a component to the author's source, provided that the span starts in copied text. */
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
