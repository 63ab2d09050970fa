/** Questions about one module that its text answers, without a program. */
import { ts } from "ts-morph";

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
    const found = bindings.elements.find((one) => (one.propertyName ?? one.name).text === name);
    if (found === undefined) continue;
    const place = { local: found.name.text, start: found.getStart(), end: found.end, endOfStatement: end };
    if (!ts.isTypeOnlyImportDeclaration(found)) return place;
  }
  return undefined;
}

/** Tests whether a module has a decorator, by syntax alone. */
export function hasDecorator(text: string, file: string): boolean {
  const search = (node: ts.Node): boolean => ts.isDecorator(node) || ts.forEachChild(node, search) === true;
  return search(ts.createSourceFile(file, text, ts.ScriptTarget.Latest));
}

/** Lists the top-level classes of a module that take their names from their variables, by syntax alone. */
export function topLevelClasses(text: string, file: string): readonly string[] {
  const hasOwnName = ({ members }: ts.ClassLikeDeclaration): boolean =>
    members.some(
      (one) =>
        one.name !== undefined &&
        ts.isIdentifier(one.name) &&
        one.name.text === "name" &&
        hasFlag(one, ts.ModifierFlags.Static),
    );
  const hasFlag = (node: ts.Declaration, flag: ts.ModifierFlags): boolean =>
    (ts.getCombinedModifierFlags(node) & flag) !== 0;
  return ts.createSourceFile(file, text, ts.ScriptTarget.Latest).statements.flatMap((statement) => {
    if (ts.isClassDeclaration(statement))
      return hasFlag(statement, ts.ModifierFlags.Ambient) || hasOwnName(statement) ? [] : (statement.name?.text ?? []);
    const variables = ts.isVariableStatement(statement) ? statement.declarationList.declarations : [];
    return variables.flatMap(({ name, initializer: value }) =>
      ts.isIdentifier(name) &&
      value !== undefined &&
      ts.isClassExpression(value) &&
      value.name === undefined &&
      !hasOwnName(value)
        ? name.text
        : [],
    );
  });
}
