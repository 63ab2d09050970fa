/**
 * Caches TypeScript's errors for the files of a protocol. If only method bodies changed, only those bodies are checked
 * again.
 */
import { ts } from "ts-morph";
import { asDeclared } from "../config/compilerOptions.ts";
import { contains } from "../syntax/contains.ts";
import { methodOf } from "./hiddenBodies.ts";
import type { SeenSources } from "./seenSources.ts";

export interface TypeError {
  readonly start: number;
  readonly end: number;
  readonly text: string;
}

interface Found {
  readonly sources: SeenSources;
  readonly errors: readonly TypeError[];
}

export class CachedErrors {
  readonly #found = new Map<string, Found>();

  /** Handles a change to visible code, which may cause errors anywhere. */
  forget(): void {
    this.#found.clear();
  }

  in(file: ts.SourceFile, program: ts.Program, sources: SeenSources): readonly TypeError[] {
    const before = this.#found.get(file.fileName);
    const errors =
      (before === undefined ? undefined : again(file, program, sources, before)) ??
      describe(program.getSemanticDiagnostics(file));
    this.#found.set(file.fileName, { sources, errors });
    return errors;
  }
}

/** Lists TypeScript's errors in a file, syntax errors first. */
export function typeErrorsIn(
  file: ts.SourceFile,
  program: ts.Program,
  semantic = describe(program.getSemanticDiagnostics(file)),
): readonly TypeError[] {
  const declared = semantic.length === 0 ? program : asDeclared(program);
  const errors = declared === program ? semantic : describe(declared.getSemanticDiagnostics(file));
  return [...syntaxErrorsIn(file, program), ...errors];
}

export function syntaxErrorsIn(file: ts.SourceFile, program: ts.Program): readonly TypeError[] {
  return describe(program.getSyntacticDiagnostics(file));
}

function describe(diagnostics: readonly ts.Diagnostic[]): readonly TypeError[] {
  return diagnostics
    .filter(({ category }) => category === ts.DiagnosticCategory.Error)
    .map(({ start = 0, length = 0, messageText }) => ({
      start,
      end: start + length,
      text: ts.flattenDiagnosticMessageText(messageText, " "),
    }));
}

/** Updates the previous errors by rechecking the changed bodies. Returns undefined if a full check is needed. */
function again(
  file: ts.SourceFile,
  program: CheckOfParts,
  sources: SeenSources,
  before: Found,
): readonly TypeError[] | undefined {
  const changed = sources.changedSince(before.sources, file.fileName);
  const methods = changed?.flatMap(({ now }) => methodOf(file, now) ?? []);
  if (changed === undefined || methods === undefined || methods.length < changed.length) return undefined;
  if (methods.length > 0 && !(canCheckParts(program.getCompilerOptions(), file) && methods.every(isPlain))) {
    return undefined;
  }
  const cached = before.errors.flatMap((error) => {
    // TypeScript reports a missing return value at the return type.
    if (changed.some(({ then }) => then.typeStart <= error.start && error.start < then.end)) return [];
    const [start, end] = [error.start, error.end].map((at) => sources.offset(before.sources, file.fileName, at));
    return start === undefined || end === undefined ? [] : [{ ...error, start, end }];
  });
  if (methods.length === 0) return cached;
  const found = describe(program.getSemanticDiagnostics(file, undefined, methods)).filter(({ start }) =>
    changed.some(({ now }) => now.typeStart <= start && start < now.end),
  );
  return [...cached, ...found].sort((a, b) => a.start - b.start);
}

/** TypeScript's language service can check selected nodes, but the public types of `Program` omit that parameter. */
interface CheckOfParts extends Pick<ts.Program, "getCompilerOptions"> {
  getSemanticDiagnostics(
    file: ts.SourceFile,
    cancellation: undefined,
    parts: readonly ts.Node[],
  ): readonly ts.Diagnostic[];
}

/** Unused declarations and unmet error expectations are reported only by a check of the whole file. */
function canCheckParts(options: ts.CompilerOptions, { text }: ts.SourceFile): boolean {
  const reportsUnused = options.noUnusedLocals === true || options.noUnusedParameters === true;
  const hasModernTarget = (options.target ?? ts.ScriptTarget.Latest) >= ts.ScriptTarget.ES2022;
  return !reportsUnused && hasModernTarget && !text.includes("@ts-expect-error");
}

/** Renaming a destructured parameter in a function type is an error that only a check of the whole file reports. */
function isPlain(method: ts.MethodDeclaration): boolean {
  return !contains(method, (node) => ts.isParameter(node) && !ts.isIdentifier(node.name) && !("body" in node.parent));
}
