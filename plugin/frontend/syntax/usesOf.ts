/** Finds the uses of a variable with the type checker alone. A language service would build a second program. */
import { Node, SyntaxKind, type Identifier, type SourceFile } from "ts-morph";
import { symbolOf } from "./declarationOf.ts";

/**
 * Lists the identifiers that refer to a variable, including those in types, imports and exports, but not its
 * declaration.
 *
 * @param name The declaration of the variable, or one of its uses.
 * @param sources The files to search for uses of an exported variable. Their imports are searched too.
 */
export function usesOf(name: Identifier, sources: readonly SourceFile[]): readonly Identifier[] {
  const declaration = symbolOf(name)?.getDeclarations()[0];
  if (declaration === undefined) return [];
  const isUse = (one: Identifier): boolean =>
    one.getParent() !== declaration || !Node.hasName(declaration) || declaration.getNameNode() !== one
      ? symbolOf(one)?.getDeclarations()[0] === declaration
      : false;
  const home = declaration.getSourceFile();
  const text = name.getText();
  const atHome = identifiersOf(home).filter((one) => one.getText() === text && isUse(one));
  if (!isExported(declaration, atHome)) return atHome;
  // Another module may import the variable under any name.
  const elsewhere = withImports(sources).filter((file) => file !== home);
  return [...atHome, ...elsewhere.flatMap(identifiersOf).filter(isUse)];
}

function identifiersOf(file: SourceFile): readonly Identifier[] {
  return file.getDescendantsOfKind(SyntaxKind.Identifier);
}

function isExported(declaration: Node, uses: readonly Identifier[]): boolean {
  const statement = Node.isVariableDeclaration(declaration) ? declaration.getVariableStatement() : declaration;
  return (
    (Node.isExportable(statement) && statement.hasExportKeyword()) ||
    uses.some((use) => Node.isExportSpecifier(use.getParent()) || Node.isExportAssignment(use.getParent()))
  );
}

/** Returns the files and the sources that they import transitively. */
function withImports(files: readonly SourceFile[]): readonly SourceFile[] {
  const found = new Set<SourceFile>();
  const visit = (file: SourceFile): void => {
    if (found.has(file) || file.isDeclarationFile()) return;
    found.add(file);
    for (const statement of [...file.getImportDeclarations(), ...file.getExportDeclarations()]) {
      const target = statement.getModuleSpecifierSourceFile();
      if (target !== undefined) visit(target);
    }
  };
  files.forEach(visit);
  return [...found];
}
