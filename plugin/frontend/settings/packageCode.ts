/**
 * Opens the JavaScript of a package, and finds the functions that an expression in it may stand for. Bundles have no
 * types, so the search is field-based: variables go by their symbols, and all properties of one name count as one.
 */
import { posix } from "node:path";
import { ts } from "ts-morph";
import { readPackage } from "../../loader/packageOf.ts";
import { cached } from "../../model/lookUp.ts";
import { memoise } from "../../model/term.ts";
import { isAssignment, literalKey } from "../desugar/nodes.ts";
import { resolveAlias } from "../syntax/declarationOf.ts";
import { isAssignmentOperator, isWrapper, referencedSymbol, unwrapped } from "../syntax/references.ts";
import { nodesIn, returnedBy } from "../syntax/walk.ts";
import { isCallee, type FunctionWithBody } from "../ahead/callGraph.ts";

/** The declaration of a variable, or the name of a property. */
type Place = ts.Node | string;

/** Bounds the search through functions that return functions, which may be recursive. */
const MAX_FACTORIES = 3;

const OPTIONS: ts.CompilerOptions = {
  allowJs: true,
  noLib: true,
  types: [],
  maxNodeModuleJsDepth: Infinity,
  module: ts.ModuleKind.Preserve,
  customConditions: ["node"],
};

/** Hides the declarations, which TypeScript would prefer. */
function createHost(): ts.CompilerHost {
  const readFile = (path: string): string | undefined =>
    path.endsWith("/package.json")
      ? JSON.stringify({ ...readPackage(posix.dirname(path)), typesVersions: undefined })
      : ts.sys.readFile(path);
  const fileExists = (path: string): boolean => !/\.d\.[cm]?ts$/.test(path) && ts.sys.fileExists(path);
  return { ...ts.createCompilerHost(OPTIONS), readFile, fileExists, jsDocParsingMode: ts.JSDocParsingMode.ParseNone };
}

/** An editor checks after each edit, and lodash takes half a second to read. */
const opened = new Map<string, PackageCode>();

export function openPackage(specifier: string, importer: string): PackageCode | undefined {
  const { resolvedModule: found } = ts.resolveModuleName(specifier, importer, OPTIONS, createHost());
  if (found === undefined) return undefined;
  const path = found.resolvedFileName;
  return cached(opened, `${path} ${found.packageId?.version ?? ""}`, () => new PackageCode(path));
}

export class PackageCode {
  private readonly checker: ts.TypeChecker;
  private readonly entry: ts.SourceFile | undefined;
  private readonly stored = new Map<Place, ts.Node[]>();

  constructor(path: string) {
    const program = ts.createProgram([path], OPTIONS, createHost());
    this.checker = program.getTypeChecker();
    this.entry = program.getSourceFile(path);
    for (const file of program.getSourceFiles()) {
      for (const node of nodesIn(file)) this.record(node);
      const module = this.checker.getSymbolAtLocation(file);
      for (const symbol of module === undefined ? [] : this.checker.getExportsOfModule(module))
        this.store(symbol.name, resolveAlias(symbol, this.checker).valueDeclaration);
    }
  }

  /** @param name The last name in the path to the function. It is absent for the default export. */
  exported(name: string | undefined): readonly FunctionWithBody[] {
    if (name !== undefined) return this.valuesOf(name).flatMap(this.functionsOf);
    const values = [...this.valuesOf("default"), ...this.valuesOf("exports")];
    return values.filter((value) => value.getSourceFile() === this.entry).flatMap(this.functionsOf);
  }

  variableOf(name: ts.Identifier): ts.Declaration | undefined {
    const symbol = referencedSymbol(name, this.checker);
    return resolveAlias(symbol, this.checker)?.valueDeclaration ?? symbol?.declarations?.[0];
  }

  valuesOf(place: Place | undefined): readonly ts.Node[] {
    return (place === undefined ? undefined : this.stored.get(place)) ?? [];
  }

  readonly functionsOf = memoise((root: ts.Node): readonly FunctionWithBody[] => {
    // Each step carries the number of calls that lie between its node and the root.
    const seen = Array.from({ length: MAX_FACTORIES + 1 }, () => new Set<ts.Node>());
    const found = new Set<FunctionWithBody>();
    const steps: (readonly [ts.Node, number])[] = [[root, 0]];
    const follow = (nodes: readonly ts.Node[], calls: number): void => {
      for (const node of nodes.filter((next) => seen[calls]?.has(next) === false)) {
        seen[calls]?.add(node);
        steps.push([node, calls]);
      }
    };
    for (const [node, calls] of steps)
      if (!isCallee(node)) {
        follow(this.sourcesOf(node), calls);
        if (ts.isCallExpression(node)) follow([node.expression], calls + 1);
      } else if (calls === 0) found.add(node);
      else follow(returnedBy(node), calls - 1);
    return [...found];
  });

  /** Lists the nodes whose value a node may have. */
  private sourcesOf(node: ts.Node): readonly ts.Node[] {
    if (isWrapper(node)) return [node.expression];
    if (ts.isClassLike(node)) return node.members.filter(ts.isConstructorDeclaration);
    if (ts.isConditionalExpression(node)) return [node.whenTrue, node.whenFalse];
    if (ts.isBinaryExpression(node)) {
      const { kind } = node.operatorToken;
      return isAssignmentOperator(kind) || kind === ts.SyntaxKind.CommaToken ? [node.right] : [node.left, node.right];
    }
    // A wrapper, such as `deprecate(text, set)` or `set.bind(this)`, calls what it is given.
    if (ts.isCallExpression(node)) return [...node.arguments, ...borrowedBy(node)];
    const place = this.placeOf(node);
    return typeof place === "object" && place !== node ? [place] : this.valuesOf(place);
  }

  private placeOf(node: ts.Node): Place | undefined {
    if (ts.isIdentifier(node)) return this.variableOf(node);
    if (ts.isPropertyAccessExpression(node)) return node.name.text;
    if (ts.isBindingElement(node)) return (node.propertyName ?? node.name).getText();
    if (!ts.isElementAccessExpression(node)) return node;
    return ts.isStringLiteralLike(node.argumentExpression) ? node.argumentExpression.text : undefined;
  }

  private record(node: ts.Node): void {
    if (isAssignment(node)) this.store(this.placeOf(node.left), node.right);
    else if (ts.isVariableDeclaration(node)) this.store(node, node.initializer);
    else if (ts.isExportAssignment(node)) this.store(node, node.expression);
    else if (ts.isShorthandPropertyAssignment(node)) this.store(node.name.text, node.name);
    else if (ts.isMethodDeclaration(node)) this.store(literalKey(node.name), node);
    else if (ts.isPropertyAssignment(node) || ts.isPropertyDeclaration(node))
      this.store(literalKey(node.name), node.initializer);
    else if (ts.isCallExpression(node)) {
      // A UMD bundle passes its factory to a function that it calls at once.
      const callee = unwrapped(node.expression);
      if (isCallee(callee))
        callee.parameters.forEach((parameter, index) => this.store(parameter, node.arguments[index]));
    }
  }

  private store(place: Place | undefined, value: ts.Node | undefined): void {
    if (place !== undefined && value !== undefined) cached(this.stored, place, () => []).push(value);
  }
}

/** Returns `set` for `set.call(…)`, `set.apply(…)` and `set.bind(…)`. */
export function borrowedBy({ expression }: ts.CallExpression): readonly ts.Expression[] {
  const isBorrowed =
    ts.isPropertyAccessExpression(expression) && ["call", "apply", "bind"].includes(expression.name.text);
  return isBorrowed ? [expression.expression] : [];
}
