/**
 * TypeScript's errors in the files of a protocol. When nothing is different but the bodies of some methods, these are checked,
 * and not the files that they are in.
 */
import { ts } from "ts-morph";
import { asDeclared } from "../config/compilerOptions.ts";
import { visitTree } from "../syntax/walk.ts";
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

  /** Somebody else's code looks different now, and there may be errors anywhere. */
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

/** TypeScript's errors in a file, what it cannot parse first. */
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

/** The errors of before, with those in the bodies that have changed found anew; undefined when that is not possible. */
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
  const kept = before.errors.flatMap((error) => {
    // Whether a body returns what it should is said at the type.
    if (changed.some(({ then }) => then.typeStart <= error.start && error.start < then.end)) return [];
    const [start, end] = [error.start, error.end].map((at) => sources.offset(before.sources, file.fileName, at));
    return start === undefined || end === undefined ? [] : [{ ...error, start, end }];
  });
  if (methods.length === 0) return kept;
  const found = describe(program.getSemanticDiagnostics(file, undefined, methods)).filter(({ start }) =>
    changed.some(({ now }) => now.typeStart <= start && start < now.end),
  );
  return [...kept, ...found].sort((a, b) => a.start - b.start);
}

/** TypeScript's own language service names the parts that it wants checked; the types of a program do not say so. */
interface CheckOfParts extends Pick<ts.Program, "getCompilerOptions"> {
  getSemanticDiagnostics(
    file: ts.SourceFile,
    cancellation: undefined,
    parts: readonly ts.Node[],
  ): readonly ts.Diagnostic[];
}

/** What is not used, or not wrong where it is expected to be, shows only when all of a file is checked. */
function canCheckParts(options: ts.CompilerOptions, { text }: ts.SourceFile): boolean {
  return (
    options.noUnusedLocals !== true &&
    options.noUnusedParameters !== true &&
    (options.target ?? ts.ScriptTarget.Latest) >= ts.ScriptTarget.ES2022 &&
    !text.includes("@ts-expect-error")
  );
}

/** In the type of a function, names that are given to parts of a parameter are errors, which show only with the whole file. */
function isPlain(method: ts.MethodDeclaration): boolean {
  const patterns: ts.Node[] = [];
  visitTree(method, (node) => {
    if (ts.isParameter(node) && !ts.isIdentifier(node.name) && !("body" in node.parent)) patterns.push(node);
  });
  return patterns.length === 0;
}
