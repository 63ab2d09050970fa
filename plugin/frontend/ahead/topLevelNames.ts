/** Finds out how generated code reaches a top-level declaration, and which of those a pure function reads. */
import { ts } from "ts-morph";
import type { PureDeclaration, TopLevelName } from "../../model/predictor.ts";
import { contains } from "../desugar/nodes.ts";
import { valueExports } from "../syntax/declarationOf.ts";
import { isReference } from "../syntax/references.ts";
import { relativePath } from "../syntax/source/relativePath.ts";
import { spanOf } from "../syntax/source/spanOf.ts";
import { visitTree, nodesIn } from "../syntax/walk.ts";
import { functionOf, isCallee, isTopLevel, nameOf, type CallGraph } from "./callGraph.ts";
import { isCallable, isHarmlessLibrary } from "./harmless.ts";

/** Returns undefined if the module neither exports the declaration, nor anything by which the loader could find it. */
export function topLevelName(graph: CallGraph, declaration: ts.Node, root: string): TopLevelName | undefined {
  const { checker, pure } = graph;
  const source = declaration.getSourceFile();
  const exported = [...valueExports(source, checker)].flatMap(([{ declarations = [] }, name]) =>
    declarations.filter((node) => node.getSourceFile() === source).map((node) => ({ node, name })),
  );
  const own = exported.find(({ node }) => node === declaration);
  // The loader skips a module that declares only functions and literals.
  const variables = source.statements.filter(ts.isVariableStatement).flatMap((one) => one.declarationList.declarations);
  const isRecorded =
    source.statements.some(ts.isClassDeclaration) || variables.some((one) => !functionOf(one) && isComputed(one));
  const isObject = (node: ts.Node): boolean =>
    ts.isClassDeclaration(node) || pure.has(node) || functionOf(node) !== undefined;
  const anchor = own ?? exported.find(({ node }) => isRecorded && isObject(node) && nameOf(node) !== "");
  const file = relativePath(root, source.fileName);
  return (
    anchor && { name: nameOf(declaration) || "imported", file, exportName: anchor.name, isExported: own !== undefined }
  );
}

/**
 * Describes a pure function. It may keep a cache, but with `const SECRET = randomBytes(32)` or a table that handlers
 * fill, it is another function in each process.
 */
export function describePure(graph: CallGraph, declaration: ts.Node, root: string): PureDeclaration | undefined {
  const reached = reachedFrom(graph, [declaration]);
  const variables = reached
    .filter((one) => ts.isVariableDeclaration(one) || ts.isBindingElement(one))
    .filter((one) => !graph.pure.has(one));
  const owners = reachedFrom(graph, [...graph.pure]);
  const foreignWrite = variables
    .flatMap((variable) => graph.writesOf(variable))
    .find((write) => ts.findAncestor(write, (node) => owners.includes(node)) === undefined);
  const constants = variables.filter((one) => !functionOf(one) && isComputed(one) && graph.writesOf(one).length === 0);
  const closures = reached.filter((one) => ts.isVariableDeclaration(one) && isCallable(graph, one));
  const isHidden = (one: ts.Node): boolean => topLevelName(graph, one, root) === undefined;
  const unstable = foreignWrite ?? findInput(graph, reached) ?? constants.find(isHidden) ?? findDraw(graph, closures);
  const name = topLevelName(graph, declaration, root);
  return (
    name && {
      ...name,
      captures: [...constants, ...reached.filter(ts.isClassDeclaration)].flatMap(
        (one) => topLevelName(graph, one, root) ?? [],
      ),
      ...(unstable && { unstableAt: spanOf(unstable, root) }),
    }
  );
}

/**
 * Finds the draw in `pure(createSigner(randomBytes(32)))`. No process can compare what a closure holds, so the code that
 * creates one may use only harmless parts of the library.
 */
function findDraw(graph: CallGraph, closures: readonly ts.Node[]): ts.Node | undefined {
  const loading = new Set(closures);
  const find = (node: ts.Node): ts.Node | undefined => {
    if (isCallee(node) || ts.isTypeNode(node)) return undefined;
    // The argument of `pure` may name a function of a package, for which the author has thereby vouched.
    if (ts.isCallExpression(node) && graph.pure.has(node.parent))
      return node.arguments.filter((one) => contains(one, ts.isCallOrNewExpression)).map(find)[0];
    const used = ts.isCallOrNewExpression(node)
      ? node.expression
      : ts.isIdentifier(node) && isReference(node)
        ? node
        : undefined;
    const declaration = used && graph.declarationOf(used);
    if (declaration && !graph.isOwn(declaration) && !isHarmlessLibrary(declaration)) return node;
    if (ts.isCallOrNewExpression(node) && !isHarmlessLibrary(declaration)) {
      const factory = declaration && functionOf(declaration);
      if (factory === undefined) return node;
      for (const code of [...factory.parameters, factory.body]) loading.add(code);
    }
    return ts.forEachChild(node, find);
  };
  for (const code of loading) {
    const found = find(code);
    if (found !== undefined) return found;
  }
  return undefined;
}

const INPUTS = ["now", "random", "randomUUID", "randomBytes", "randomInt", "getRandomValues"];

/** Finds a call that contradicts `pure`, such as the reading of the clock in the test of a token's expiry. */
function findInput(graph: CallGraph, code: readonly ts.Node[]): ts.Node | undefined {
  const calls = code.flatMap((one) => nodesIn(one)).filter(ts.isCallOrNewExpression);
  return calls.find((call) => {
    const callee = ts.findAncestor(call, isCallee) && graph.declarationOf(call.expression);
    if (callee === undefined || graph.isOwn(callee)) return false;
    return INPUTS.includes(nameOf(callee)) || (nameOf(callee) === "Date" && call.arguments?.[0] === undefined);
  });
}

function isComputed({ initializer, kind }: ts.VariableDeclaration | ts.BindingElement): boolean {
  return kind === ts.SyntaxKind.BindingElement || initializer === undefined || !ts.isLiteralExpression(initializer);
}

function reachedFrom(graph: CallGraph, roots: readonly ts.Node[]): readonly ts.Node[] {
  const reached = new Set(roots);
  for (const code of reached) {
    visitTree(code, (node) => {
      const isName = ts.isPropertyAccessExpression(node) || (ts.isIdentifier(node) && isReference(node));
      const used = isName && !ts.isPartOfTypeNode(node) ? graph.declarationOf(node) : undefined;
      if (used !== undefined && graph.isOwn(used) && isTopLevel(used)) reached.add(used);
    });
  }
  return [...reached];
}
