/** Tells which package, module of Node or global an expression names. */
import { isBuiltin } from "node:module";
import { ts } from "ts-morph";
import type { CallGraph } from "../ahead/callGraph.ts";
import { isAccess } from "../desugar/nodes.ts";
import type { ExternalName } from "../syntax/externalName.ts";
import { referencedSymbol, unwrapped } from "../syntax/references.ts";

/** Resolves `secp.utils.sha256`, also through the project's re-exports. Returns undefined for the project's own values. */
export function foreignNameOf(graph: CallGraph, expression: ts.Expression): ExternalName | undefined {
  const node = unwrapped(expression);
  if (ts.isIdentifier(node)) return ofSymbol(graph, referencedSymbol(node, graph.checker), node.text);
  if (ts.isCallExpression(node)) return ofLoading(graph, node);
  if (!isAccess(node)) return undefined;
  const owner = foreignNameOf(graph, node.expression);
  const key = ts.isPropertyAccessExpression(node) ? node.name : node.argumentExpression;
  const name = ts.isPropertyAccessExpression(node) || ts.isStringLiteralLike(key) ? (key as ts.Identifier).text : "";
  if (owner === undefined) {
    // A module of the project may re-export the name.
    const member = graph.checker.getSymbolAtLocation(key);
    const isReExport = member?.declarations?.some(
      (declaration) => ts.isExportSpecifier(declaration) && graph.isOwn(declaration),
    );
    return isReExport === true ? ofSymbol(graph, member, name) : undefined;
  }
  const isGlobalObject = owner.module === undefined && ["globalThis", "global"].includes(owner.path.join());
  return { module: owner.module, path: isGlobalObject ? [name] : [...owner.path, name] };
}

/** Returns the package of a name, such as `@noble/curves`. Returns undefined for a global and for a module of Node. */
export function packageOfName(name: ExternalName | undefined): string | undefined {
  return packageNamedBy(name?.module ?? "");
}

export function packageNamedBy(specifier: string): string | undefined {
  return isBuiltin(specifier) || specifier.startsWith(".") ? undefined : /^(?:@[^/]+\/)?[^/]+/.exec(specifier)?.[0];
}

/** Returns the module specifier of an import or a re-export, given any of its parts. */
export function specifierAround(declaration: ts.Node): ts.StringLiteralLike | undefined {
  const statement = ts.findAncestor(declaration, (node) => ts.isStatement(node));
  let specifier: ts.Expression | undefined;
  if (statement === undefined) return undefined;
  if (ts.isImportDeclaration(statement) || ts.isExportDeclaration(statement)) specifier = statement.moduleSpecifier;
  else if (ts.isImportEqualsDeclaration(statement) && ts.isExternalModuleReference(statement.moduleReference))
    specifier = statement.moduleReference.expression;
  return specifier && ts.isStringLiteralLike(specifier) ? specifier : undefined;
}

/** Returns the module of the project that a specifier names. */
export function ownModuleOf(graph: CallGraph, specifier: ts.Expression): ts.SourceFile | undefined {
  const file = graph.checker.getSymbolAtLocation(specifier)?.declarations?.find(ts.isSourceFile);
  return file && graph.files.has(file) ? file : undefined;
}

function ofSymbol(graph: CallGraph, symbol: ts.Symbol | undefined, text: string): ExternalName | undefined {
  const [declaration] = symbol?.declarations ?? [];
  if (symbol === undefined || declaration === undefined || !graph.isOwn(declaration))
    return text === "undefined" ? undefined : { module: undefined, path: [text] };
  if (ts.isBindingElement(declaration)) return ofBinding(graph, declaration);
  if (ts.isVariableDeclaration(declaration))
    return declaration.initializer && foreignNameOf(graph, declaration.initializer);
  if ((symbol.flags & ts.SymbolFlags.Alias) === 0) return undefined;
  const specifier = specifierAround(declaration);
  if (specifier === undefined || ownModuleOf(graph, specifier) !== undefined) {
    const next = graph.checker.getImmediateAliasedSymbol(symbol);
    const isOwn = next?.declarations?.some((other) => graph.isOwn(other)) === true;
    return isOwn ? ofSymbol(graph, next, text) : undefined;
  }
  const isNamed = ts.isImportSpecifier(declaration) || ts.isExportSpecifier(declaration);
  const module = specifier.text.replace(/^node:/, "");
  if (isNamed) return { module, path: [(declaration.propertyName ?? declaration.name).text] };
  // The default export of Node's modules is the module itself.
  return { module, path: ts.isImportClause(declaration) && !isBuiltin(specifier.text) ? ["default"] : [] };
}

/** Resolves `random` in `const { random } = Math`. */
function ofBinding(
  graph: CallGraph,
  { parent: { parent }, propertyName, name }: ts.BindingElement,
): ExternalName | undefined {
  const whole = ts.isVariableDeclaration(parent) ? parent.initializer : undefined;
  const owner = whole && foreignNameOf(graph, whole);
  return owner && { module: owner.module, path: [...owner.path, (propertyName ?? name).getText()] };
}

/** Resolves `require("fs")`. */
function ofLoading(
  graph: CallGraph,
  { expression, arguments: [specifier] }: ts.CallExpression,
): ExternalName | undefined {
  if (specifier === undefined || !ts.isStringLiteralLike(specifier) || !ts.isIdentifier(expression)) return undefined;
  const isRequire = expression.text === "require" && foreignNameOf(graph, expression) !== undefined;
  return isRequire ? { module: specifier.text.replace(/^node:/, ""), path: [] } : undefined;
}
