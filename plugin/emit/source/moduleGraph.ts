/** The top-level code of the project's modules, as a graph of references. */
import { ts } from "ts-morph";
import { lineage } from "../../frontend/regions/helpers.ts";
import { isScalar } from "../../frontend/regions/types.ts";
import { isReference, referencedSymbol } from "../../frontend/syntax/references.ts";
import { findNodes, rangeOf } from "../text/ranges.ts";
import { exposes, isFunctionLiteral, isStatic, mayAct } from "./exposure.ts";
import type { Sources } from "./sources.ts";

/**
 * The unit of copying: a top-level statement, or one declarator of a variable statement. The class of a role is no item,
 * because no component runs it, but each of its static members is one.
 */
export type Item = ts.Node;

/** A reference to the value of an item. */
export interface Edge {
  readonly target: Item;
  /** The reference may change the item's objects, or observe their identity. */
  readonly exposes: boolean;
}

export class ModuleGraph {
  readonly items: readonly Item[];
  /** The classes of the roles, and their base classes. */
  readonly roleClasses: ReadonlySet<ts.Node>;
  private readonly edges = new Map<Item, readonly Edge[]>();
  private readonly closures = new Map<Item, readonly Edge[]>();

  constructor(
    private readonly sources: Sources,
    roles: readonly ts.ClassDeclaration[],
  ) {
    this.roleClasses = new Set(roles.flatMap((role) => lineage(role, sources.checker)));
    this.items = [...sources.modules]
      .flatMap(({ statements }) => [...statements])
      .flatMap((statement): readonly Item[] => {
        if (ts.isImportDeclaration(statement) || ts.isExportDeclaration(statement)) return [];
        if (ts.isVariableStatement(statement)) return statement.declarationList.declarations;
        const isRole = ts.isClassDeclaration(statement) && this.roleClasses.has(statement);
        return isRole ? statement.members.filter(isStatic) : [statement];
      });
  }

  /** Returns the items that declare a top-level symbol. */
  itemsOf({ declarations = [] }: ts.Symbol): readonly Item[] {
    return declarations.flatMap((declaration) => {
      if (!this.sources.modules.has(declaration.getSourceFile())) return [];
      const item = ts.findAncestor(declaration, isItem);
      return item === undefined || !isModuleLevel(declaration) ? [] : [item];
    });
  }

  /** Tests whether loading the module runs code in an item. */
  acts(item: Item): boolean {
    return !isDeclaration(item) || mayAct(item, this.sources);
  }

  /** Tests whether the value of an item may depend on the state of another when its module loads. */
  readsOnLoad(item: Item): boolean {
    return this.acts(item) || (ts.isVariableDeclaration(item) && !isFunctionLiteral(item, this.sources));
  }

  /** Tests whether code could change the value of an item. */
  isMutable(item: Item): boolean {
    if (ts.isClassDeclaration(item)) return item.members.some((one) => ts.isPropertyDeclaration(one) && isStatic(one));
    if (ts.isPropertyDeclaration(item)) return !isScalar(this.sources.checker.getTypeAtLocation(item));
    if (!ts.isVariableDeclaration(item)) return ts.isModuleDeclaration(item);
    if (!isConstant(item)) return true;
    return !isFunctionLiteral(item, this.sources) && !isScalar(this.sources.checker.getTypeAtLocation(item.name));
  }

  /** Lists the references of an item, and of every item that it reaches. */
  reach(item: Item): readonly Edge[] {
    const known = this.closures.get(item);
    if (known !== undefined) return known;
    const reached = new Set([item]);
    for (const one of reached) for (const { target } of this.edgesOf(one)) reached.add(target);
    const edges = [...reached].flatMap((one) => this.edgesOf(one));
    this.closures.set(item, edges);
    return edges;
  }

  private edgesOf(item: Item): readonly Edge[] {
    const edges =
      this.edges.get(item) ??
      findNodes([rangeOf(item)], ts.isIdentifier)
        .flatMap((identifier) => this.edgesAt(identifier))
        .filter(({ target }) => target !== item);
    this.edges.set(item, edges);
    return edges;
  }

  /** Lists the items whose values an identifier refers to, through imports. */
  edgesAt(identifier: ts.Identifier): readonly Edge[] {
    if (!isReference(identifier) || isInType(identifier)) return [];
    const symbol = referencedSymbol(identifier, this.sources.checker);
    return symbol === undefined ? [] : this.edgesTo(symbol, identifier, new Set());
  }

  private edgesTo(alias: ts.Symbol, use: ts.Node, seen: Set<ts.Symbol>): readonly Edge[] {
    const { checker } = this.sources;
    const symbol = this.sources.target(alias);
    if (seen.has(symbol)) return [];
    seen.add(symbol);
    const { parent } = use;
    const access = ts.isPropertyAccessExpression(parent) && parent.expression === use ? parent : undefined;
    const member = access && checker.getSymbolAtLocation(access);
    const { valueDeclaration: declaration } = symbol;
    if (declaration !== undefined && ts.isSourceFile(declaration)) {
      if (!this.sources.modules.has(declaration)) return [];
      const members = member === undefined ? checker.getExportsOfModule(symbol) : [member];
      return members.flatMap((one) => this.edgesTo(one, access ?? use, seen));
    }
    if (declaration !== undefined && this.roleClasses.has(declaration)) {
      const statics = member?.declarations?.filter(isStatic) ?? [];
      return statics.map((target) => ({ target, exposes: exposes(access ?? use, this.sources) }));
    }
    const isCalled = ts.isCallExpression(parent) && parent.expression === use;
    return this.itemsOf(symbol).map((target) => ({
      target,
      exposes: !(isCalled && isFunctionLiteral(target, this.sources)) && exposes(use, this.sources),
    }));
  }
}

function isItem(node: ts.Node): boolean {
  if (ts.isSourceFile(node)) return false;
  if (!ts.isVariableDeclaration(node)) return ts.isSourceFile(node.parent);
  return ts.isVariableStatement(node.parent.parent) && ts.isSourceFile(node.parent.parent.parent);
}

/** Tests whether a declaration binds a name in the scope of its module. A `var` may do so from inside a statement. */
function isModuleLevel(declaration: ts.Declaration): boolean {
  const root = ts.isBindingElement(declaration) ? ts.walkUpBindingElementsAndPatterns(declaration) : declaration;
  if (isItem(root)) return true;
  const isVar = ts.isVariableDeclaration(root) && (ts.getCombinedNodeFlags(root) & ts.NodeFlags.BlockScoped) === 0;
  return isVar && ts.findAncestor(root, (node) => ts.isFunctionLike(node) || ts.isCatchClause(node)) === undefined;
}

export function isConstant(declaration: ts.VariableDeclaration): boolean {
  return (ts.getCombinedNodeFlags(declaration) & ts.NodeFlags.Const) !== 0;
}

function isDeclaration(item: Item): boolean {
  return ts.isVariableDeclaration(item) || ts.isClassElement(item) || ts.isDeclarationStatement(item);
}

/** Tests whether an identifier is erased, together with the type that it is in. */
export function isInType(identifier: ts.Identifier): boolean {
  const isErased = (node: ts.Node): boolean =>
    ts.isHeritageClause(node)
      ? node.token === ts.SyntaxKind.ImplementsKeyword
      : ts.isInterfaceDeclaration(node) ||
        ts.isTypeAliasDeclaration(node) ||
        (ts.isTypeNode(node) && !ts.isExpressionWithTypeArguments(node));
  return ts.findAncestor(identifier.parent, isErased) !== undefined;
}
