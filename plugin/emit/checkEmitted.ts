/**
 * Validates emitted files inside the author's project without writing them, and maps each error back to the author's
 * source. The files must type-check, their names must keep their meanings, and each component must fit its proof.
 */
import { originalPositionFor, TraceMap } from "@jridgewell/trace-mapping";
import { posix } from "node:path";
import { ts } from "ts-morph";
import { asDeclared } from "../frontend/config/compilerOptions.ts";
import type { OpenProject } from "../frontend/project/project.ts";
import { spanOfOffsets } from "../frontend/syntax/source/spanOf.ts";
import { withoutFronts, type Rewrite } from "../model/component.ts";
import { findRole, type Protocol } from "../model/protocol.ts";
import type { Span } from "../model/span.ts";
import { checkNames } from "./checkNames.ts";
import { checkSummaries, type GeneratedClass } from "./checkSummaries.ts";
import { rangeOf } from "./text/ranges.ts";
import { outputClasses } from "./outputClasses.ts";
import { ProgramSources } from "./source/sources.ts";
import type { EmittedFile } from "./text/emittedFile.ts";

export interface EmittedError {
  /** TypeScript's error number, such as 2339 for TS2339. Undefined for a fault of the emitter that type-checks. */
  readonly code: number | undefined;
  readonly message: string;
  readonly emitted: Span;
  /** The corresponding span in the author's source; undefined for generated text. */
  readonly original: Span | undefined;
}

/** The input from which the files were emitted. */
export interface Translation {
  readonly protocol: Protocol;
  readonly rewrite: Rewrite;
  /** The output folder, relative to the project root. */
  readonly folder: string;
  /** False for a forced rewrite, which has no proof to fit. @defaultValue true */
  readonly isProven?: boolean;
}

type Problem = Pick<EmittedError, "code" | "message"> & { readonly start: number; readonly end: number };

/** Returns the errors in `files`, and leaves the project unchanged. */
export function checkEmitted(
  open: OpenProject,
  files: readonly EmittedFile[],
  translation: Translation,
): readonly EmittedError[] {
  const maps = new Map(
    files.filter(({ path }) => path.endsWith(".map")).map(({ path, text }) => [path, new TraceMap(text)]),
  );
  const sources = files.filter(({ path }) => !path.endsWith(".map"));
  const texts = new Map(sources.map(({ path, text }) => [posix.join(open.root, path), text]));
  const changed = open.withTexts(texts);
  const { program } = changed;
  const check = (
    find: (file: ts.SourceFile, path: string, map?: TraceMap) => readonly Problem[],
  ): readonly EmittedError[] =>
    sources.flatMap(({ path }) => {
      const file = program.getSourceFile(posix.join(open.root, path));
      if (file === undefined) throw new Error(`${path} is missing from the program.`);
      const map = maps.get(`${path}.map`);
      return find(file, path, map).map(({ code, message, start, end }) => {
        const emitted = spanOfOffsets(file, start, end, path);
        return { code, message, emitted, original: map && originalSpan(emitted, file, map, program) };
      });
    });
  const errors = check((file) => typeErrorsIn(file, program));
  if (errors.length > 0) return errors;
  const classes = generatedClasses(translation, new ProgramSources(open));
  const misbound = check((file, path, map) => {
    const forwards = classes.find(({ output }) => output.path === path)?.component.forwards;
    const found = map === undefined ? [] : checkNames(file, map, forwards ?? [], program, open.root);
    return found.map(({ identifier, message }) => ({ code: undefined, message, ...rangeOf(identifier) }));
  });
  if (misbound.length > 0 || translation.isProven === false || classes.length === 0) return misbound;
  const mismatches = checkSummaries(changed, classes);
  return check((_, path) =>
    mismatches
      .filter((mismatch) => mismatch.path === path)
      .map(({ message, span }) => ({
        code: undefined,
        message,
        ...(span.file === path ? span : { start: 0, end: 0 }),
      })),
  );
}

function typeErrorsIn(file: ts.SourceFile, program: ts.Program): readonly Problem[] {
  // Diagnostics without a file concern the compiler options, which the project's own TypeScript checks.
  const errorsIn = (checked: ts.Program): readonly ts.Diagnostic[] =>
    ts.getPreEmitDiagnostics(checked, file).filter((error) => error.file === file);
  const errors = errorsIn(program).length === 0 ? [] : errorsIn(asDeclared(program));
  return errors.map(({ code, messageText, start = 0, length = 0 }) => {
    return { code, message: ts.flattenDiagnosticMessageText(messageText, "\n"), start, end: start + length };
  });
}

function generatedClasses(
  { protocol, rewrite, folder }: Translation,
  sources: ProgramSources,
): readonly GeneratedClass[] {
  return outputClasses(protocol, rewrite, folder, sources).flatMap((output) => {
    const role = findRole(protocol, output.role);
    const rewritten = withoutFronts(rewrite).roles.find((candidate) => candidate.role === output.role);
    const component = rewritten?.components.find(({ name }) => name === output.component);
    return role && rewritten && component ? [{ output, role, rewritten, component }] : [];
  });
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
  return spanOfOffsets(origin, start, end, posix.join(posix.dirname(emitted.file), found.source));
}
