/**
 * Most protocols use nothing of their host. The types of Node and of the browser take several times as long to read as
 * all the rest, so a protocol is first opened without them.
 */
import { posix } from "node:path";
import { ts, type CompilerOptions } from "ts-morph";
import { isOfStandardLibrary } from "../syntax/isOfStandardLibrary.ts";
import { isReference } from "../syntax/references.ts";
import { RIVEN } from "../syntax/riven/rivenName.ts";
import { isProjectImport } from "../syntax/source/isProjectImport.ts";
import type { OpenProject } from "./project.ts";
import { modulesReached } from "./modulesReached.ts";

const HOST_LIBRARY = /^lib\.(dom|webworker|scripthost)\./;

export function withoutHostTypes(options: CompilerOptions): CompilerOptions {
  return { ...withoutBrowserTypes(options), types: [] };
}

export function hasBrowserTypes({ lib }: CompilerOptions): boolean {
  return lib?.some((name) => HOST_LIBRARY.test(name)) ?? true;
}

export function withoutBrowserTypes(options: CompilerOptions): CompilerOptions {
  // The default library of a target, such as `lib.es2022.full.d.ts`, adds the browser's types to those of the language.
  const libraries = options.lib ?? [ts.getDefaultLibFileName(options).replace(".full.", ".")];
  return { ...options, lib: libraries.filter((name) => !HOST_LIBRARY.test(name)) };
}

/**
 * Tests whether a protocol that has been opened without the host's types imports no package, and all of its files
 * type-check.
 */
export function isSelfContained(open: OpenProject): boolean {
  const { program } = open;
  const reachesPackage = program.getSourceFiles().some((file) => {
    const isLibrary = program.isSourceFileDefaultLibrary(file);
    // Riven's decorators import reflect-metadata, whose types need no others.
    return !isLibrary && /\/node_modules\/(?!riven\/|reflect-metadata\/)/.test(file.fileName);
  });
  if (reachesPackage) return false;
  const files = authorsFiles(open);
  const checker = program.getTypeChecker();
  if (!files.every(isChecked) || files.some((file) => hasUnknownName(file, checker))) return false;
  return files.every((file) => program.getSemanticDiagnostics(file).length === 0);
}

/** Tests whether a project or one of its packages uses a name that nothing declares, which would stand for `any`. */
export function lacksDeclaration({ program, checker }: OpenProject): boolean {
  return program
    .getSourceFiles()
    .filter((file) => !isOfStandardLibrary(file))
    .some((file) =>
      file.isDeclarationFile ? hasUnknownType(file, checker) : !isChecked(file) || hasUnknownName(file, checker),
    );
}

function hasUnknownType(node: ts.Node, checker: ts.TypeChecker): boolean {
  if (ts.isIdentifier(node)) {
    const whole = ts.findAncestor(
      node.parent,
      (outer) => !ts.isQualifiedName(outer) && !ts.isPropertyAccessExpression(outer),
    );
    const namesType = whole !== undefined && NAMING_TYPES.has(whole.kind) && isReference(node);
    return namesType && checker.resolveName(node.text, node, ts.SymbolFlags.All, false) === undefined;
  }
  return ts.forEachChild(node, (child) => hasUnknownType(child, checker)) === true;
}

const { TypeReference, TypeQuery, ExpressionWithTypeArguments } = ts.SyntaxKind;
const NAMING_TYPES = new Set([TypeReference, TypeQuery, ExpressionWithTypeArguments]);

/** TypeScript reports no error in a declaration file or in JavaScript, and takes an unknown type there for `any`. */
function isChecked({ isDeclarationFile, fileName }: ts.SourceFile): boolean {
  return !isDeclarationFile && /\.([cm]?ts|tsx|json)$/.test(fileName);
}

function authorsFiles(open: OpenProject): readonly ts.SourceFile[] {
  const { program } = open;
  const references = [...modulesReached(open, isProjectImport).values()].flat();
  const entry = references.find(({ specifier }) => specifier === RIVEN)?.module.declarations?.find(ts.isSourceFile);
  const isRivens = ({ fileName }: ts.SourceFile): boolean =>
    fileName.includes("/node_modules/") ||
    (entry !== undefined && posix.dirname(fileName) === posix.dirname(entry.fileName));
  return program.getSourceFiles().filter((file) => !program.isSourceFileDefaultLibrary(file) && !isRivens(file));
}

/** Finds a use of `setTimeout` or an import of `node:crypto` much sooner than a type check does. */
function hasUnknownName(node: ts.Node, checker: ts.TypeChecker): boolean {
  if (ts.isImportDeclaration(node)) return checker.getSymbolAtLocation(node.moduleSpecifier) === undefined;
  if (ts.isIdentifier(node)) {
    const isUse = isReference(node) && !ts.isConstTypeReference(node.parent) && !ts.isExportSpecifier(node.parent);
    return isUse && checker.resolveName(node.text, node, ts.SymbolFlags.All, false) === undefined;
  }
  return ts.forEachChild(node, (child) => hasUnknownName(child, checker)) === true;
}
