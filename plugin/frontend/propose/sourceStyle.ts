/** Writes edits in the style of the module that they change. */
import { posix } from "node:path";
import { ts } from "ts-morph";
import { indentationAt, withLineEndingsOf, withLineFeeds } from "../../loader/lines.ts";
import type { Edit } from "../../diagnostics/diagnostic.ts";
import { spanOfOffsets } from "../syntax/source/spanOf.ts";

export interface SourceStyle {
  /** The terminator of a statement: a semicolon, or nothing. */
  readonly end: ";" | "";
  readonly quote: string;
  readonly indent: string;
}

export function styleOf(file: ts.SourceFile): SourceStyle {
  const imported = file.statements.find(ts.isImportDeclaration);
  return {
    end: (imported === undefined ? /;$/m.test(file.text) : imported.getText().endsWith(";")) ? ";" : "",
    quote: imported?.moduleSpecifier.getText().charAt(0) ?? '"',
    indent: /\{\n(\t| +)\S/.exec(withLineFeeds(file.text))?.[1] ?? "  ",
  };
}

/** The file of the edit's span is an absolute path. */
export function replaceRange(file: ts.SourceFile, start: number, end: number, text: string): Edit {
  const newText = withLineEndingsOf(text, file.text);
  return { span: spanOfOffsets(file, start, end, file.fileName), newText };
}

export function insertAt(file: ts.SourceFile, offset: number, text: string): Edit {
  return replaceRange(file, offset, offset, text);
}

/** Inserts lines after a statement and the comment on its line, or else at the top of the module. */
export function insertAfter(file: ts.SourceFile, statement: ts.Node | undefined, lines: string): Edit {
  if (statement === undefined)
    return insertAt(file, file.text.startsWith("#!") ? (file.getLineStarts()[1] ?? 0) : 0, `${lines.trim()}\n\n`);
  const comments = ts.getTrailingCommentRanges(file.text, statement.end);
  return insertAt(file, comments?.at(-1)?.end ?? statement.end, `\n${lines}`);
}

/** Returns the indentation of the line on which a node starts. */
export function marginOf(node: ts.Node): string {
  const { text } = node.getSourceFile();
  return indentationAt(text, node.getStart());
}

/** Adds names to the module's import of `specifier`, or else adds an import. */
export function importNames(file: ts.SourceFile, specifier: string, names: readonly string[]): Edit {
  const { quote, end } = styleOf(file);
  const imports = file.statements.filter(ts.isImportDeclaration);
  const [last] = imports
    .filter(({ moduleSpecifier }) => (moduleSpecifier as ts.StringLiteral).text === specifier)
    .flatMap(({ importClause: clause }) => (clause?.phaseModifier === undefined ? (clause?.namedBindings ?? []) : []))
    .flatMap((bindings) => (ts.isNamedImports(bindings) ? bindings.elements.slice(-1) : []));
  if (last !== undefined) return insertAt(file, last.end, `, ${names.join(", ")}`);
  return insertAfter(file, imports.at(-1), `import { ${names.join(", ")} } from ${quote}${specifier}${quote}${end}`);
}

/** Returns the specifier by which one module imports another, with the ending of its other relative imports. */
export function specifierFrom(file: ts.SourceFile, path: string): string {
  const specifiers = file.statements
    .filter(ts.isImportDeclaration)
    .map(({ moduleSpecifier }) => (moduleSpecifier as ts.StringLiteral).text);
  const example = specifiers.find((specifier) => specifier.startsWith(".")) ?? ".js";
  const kind = /\.[cm]?([jt]s)$/.exec(example)?.[1];
  const [, base = path, format = ""] = /^(.*?)(?:\.([cm]?)tsx?)?$/.exec(path) ?? [];
  const relative = posix.relative(posix.dirname(file.fileName), kind === undefined ? base : `${base}.${format}${kind}`);
  return relative.startsWith("../") ? relative : `./${relative}`;
}

/** Returns `name`, or else `name2` or the like. */
export function freshName(name: string, isTaken: (name: string) => boolean): string {
  let fresh = name;
  for (let i = 2; isTaken(fresh); i++) fresh = `${name}${String(i)}`;
  return fresh;
}
