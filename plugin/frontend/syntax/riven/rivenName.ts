import {
  Node,
  type ExportDeclaration,
  type Expression,
  type ImportDeclaration,
  type SourceFile,
  type Symbol as MorphSymbol,
} from "ts-morph";

export const RIVEN = "riven";

/**
 * Returns the name under which `riven` exports the value of an expression, following aliases (`import { Role as R }`),
 * namespaces (`riven.Role`) and re-exports. Returns undefined for a value from any other module.
 */
export function rivenName(expression: Expression): string | undefined {
  if (Node.isIdentifier(expression)) return nameBehind(expression.getSymbol());
  if (!Node.isPropertyAccessExpression(expression)) return undefined;
  const namespace = expression.getExpression();
  if (Node.isIdentifier(namespace) && isRivenNamespace(namespace.getSymbol())) return expression.getName();
  return nameBehind(expression.getNameNode().getSymbol());
}

/** Returns the name of the `riven` function that a node calls, such as `journal`. */
export function rivenCall(node: Node | undefined): string | undefined {
  return Node.isCallExpression(node) ? rivenName(node.getExpression()) : undefined;
}

/** Tests for a call that binds a field to a facility of the runtime, so that the field holds no state. */
export function isBinding(node: Node | undefined): boolean {
  return ["peers", "peer", "port", "self", "component", "journal", "timers"].includes(rivenCall(node) ?? "");
}

/** Follows a chain of imports and re-exports until one of them names `riven`. */
function nameBehind(symbol: MorphSymbol | undefined): string | undefined {
  const seen = new Set<MorphSymbol>();
  let current = symbol;
  while (current?.isAlias() === true && !seen.has(current)) {
    seen.add(current);
    const next = current.getImmediatelyAliasedSymbol();
    for (const declaration of current.getDeclarations()) {
      if (!Node.isImportSpecifier(declaration) && !Node.isExportSpecifier(declaration)) continue;
      const statement = statementOf(declaration);
      if (statement?.getModuleSpecifierValue() === RIVEN) return declaration.getName();
      const module = statement?.getModuleSpecifierSourceFile();
      if (module === undefined || next?.getDeclarations().some((target) => target.getSourceFile() === module) === true)
        continue;
      if (exportsAllOfRiven(module, new Set())) return declaration.getName();
    }
    current = next;
  }
  return undefined;
}

/** Tests whether a module has `export * from "riven"`, directly or transitively. */
function exportsAllOfRiven(module: SourceFile, seen: Set<SourceFile>): boolean {
  if (seen.has(module)) return false;
  seen.add(module);
  return module.getExportDeclarations().some((statement) => {
    if (statement.hasNamedExports() || statement.getNamespaceExport() !== undefined) return false;
    if (statement.getModuleSpecifierValue() === RIVEN) return true;
    const next = statement.getModuleSpecifierSourceFile();
    return next !== undefined && exportsAllOfRiven(next, seen);
  });
}

function isRivenNamespace(symbol: MorphSymbol | undefined): boolean {
  const declarations = symbol?.getDeclarations() ?? [];
  return declarations.some(
    (node) => Node.isNamespaceImport(node) && statementOf(node)?.getModuleSpecifierValue() === RIVEN,
  );
}

function statementOf(specifier: Node): ImportDeclaration | ExportDeclaration | undefined {
  return specifier.getFirstAncestor((node) => Node.isImportDeclaration(node) || Node.isExportDeclaration(node));
}
