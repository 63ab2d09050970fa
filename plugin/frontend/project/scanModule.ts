/** Questions about one module that its text answers, without a program. */
import { ts } from "ts-morph";
import { contains } from "../syntax/contains.ts";

/** A named import. Offsets refer to the text of the importing module. */
export interface NamedImport {
  /** The local name. */
  readonly local: string;
  /** Covers `name`, or `name as local`. */
  readonly start: number;
  readonly end: number;
  readonly endOfStatement: number;
}

/** Finds `import { name } from "from"`, by syntax alone. */
export function findImport(text: string, file: string, name: string, from: string): NamedImport | undefined {
  if (!text.includes(from)) return undefined;
  const source = ts.createSourceFile(file, text, ts.ScriptTarget.Latest, true);
  for (const { moduleSpecifier, importClause, end } of source.statements.filter(ts.isImportDeclaration)) {
    if (!ts.isStringLiteral(moduleSpecifier) || moduleSpecifier.text !== from) continue;
    const bindings = importClause?.namedBindings;
    if (bindings === undefined || !ts.isNamedImports(bindings)) continue;
    const found = bindings.elements.find((element) => (element.propertyName ?? element.name).text === name);
    if (found === undefined) continue;
    const imported = { local: found.name.text, start: found.getStart(), end: found.end, endOfStatement: end };
    if (!ts.isTypeOnlyImportDeclaration(found)) return imported;
  }
  return undefined;
}

/** Tests whether a module has a decorator, by syntax alone. */
export function hasDecorator(text: string, file: string): boolean {
  return contains(ts.createSourceFile(file, text, ts.ScriptTarget.Latest), ts.isDecorator);
}
