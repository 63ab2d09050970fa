/**
 * The top-level code of the project's modules, as a graph of references. Syntax and declared types do not show what
 * code reads and changes, so the graph takes that from the analysis, which has executed the modules.
 */
import { ts } from "ts-morph";
import type { Loading } from "../../core/declarations.ts";
import { isThisOrSuper } from "../../frontend/desugar/nodes.ts";
import { lineage } from "../../frontend/regions/helpers.ts";
import { isReference, referencedSymbol } from "../../frontend/syntax/references.ts";
import { isScalar } from "../../frontend/types/typeKinds.ts";
import { cached } from "../../model/lookUp.ts";
import type { Span } from "../../model/span.ts";
import { memoise } from "../../model/term.ts";
import { findNodes, rangeOf, type Range } from "../text/ranges.ts";
import { exposes, isConstant, isFunctionLiteral, isInert, isStatic } from "./exposure.ts";
import type { ProgramSources } from "./sources.ts";

/**
 * The unit of copying: a top-level statement, or one declarator of a variable statement. The class of a role is no
 * item, because no component runs it, but each of its static members is one.
 */
export type ModuleItem = ts.Node;

/** A reference to the value of an item. */
export interface ItemReference {
  readonly target: ModuleItem;
  /** The reference may change the item's objects, or observe their identity. */
  readonly exposes: boolean;
}

export class ModuleGraph {
  readonly items: readonly ModuleItem[];
  /** The classes of the roles, and their base classes. */
  readonly roleClasses: ReadonlySet<ts.Node>;
  /** An item that changes the prototype of one of those classes. */
  readonly patches = new Map<ts.Node, ModuleItem>();
  /** The modules that the analysis has executed, in that order. */
  private readonly order: readonly ts.SourceFile[];
  private readonly changers = new Map<ModuleItem, Set<ModuleItem>>();
  /** The items whose variables and objects each item has read while the modules loaded. */
  private readonly used = new Map<ModuleItem, Set<ModuleItem>>();
  /** The items whose changes are not all known. */
  readonly unanalysed: Set<ModuleItem>;
  /** The items whose objects or variables unanalysed code has obtained, or that the analysis has not executed. */
  private readonly escaped: ReadonlySet<ModuleItem>;

  constructor(
    private readonly sources: ProgramSources,
    roles: readonly ts.ClassDeclaration[],
    { changes, uses, unanalysed, escaped, modules }: Loading,
  ) {
    this.roleClasses = new Set(roles.flatMap((role) => lineage(role, sources.checker)));
    this.items = [...sources.modules]
      .flatMap(({ statements }) => [...statements])
      .flatMap((statement): readonly ModuleItem[] => {
        if (ts.isImportDeclaration(statement) || ts.isExportDeclaration(statement)) return [];
        if (ts.isVariableStatement(statement)) return statement.declarationList.declarations;
        const isRole = ts.isClassDeclaration(statement) && this.roleClasses.has(statement);
        return isRole
          ? statement.members.filter((member) => isStatic(member) || ts.isClassStaticBlockDeclaration(member))
          : [statement];
      });
    // Modules that import each other are listed twice, and run at their second place.
    this.order = [...new Set(modules.map((span) => sources.rangeAt(span).file).reverse())].reverse();
    const { itemAt } = this;
    const classAt = (span: Span): ts.Node | undefined => [...this.roleClasses].find(encloses(sources.rangeAt(span)));
    this.unanalysed = new Set([
      ...unanalysed.flatMap((span) => itemAt(span) ?? []),
      ...this.items.filter((item) => !this.order.includes(item.getSourceFile()) && !isInert(item, sources)),
    ]);
    this.escaped = new Set([
      ...escaped.flatMap((span) => itemAt(span) ?? []),
      ...this.items.filter((item) => !this.order.includes(item.getSourceFile())),
    ]);
    // The class of a role is no item, so its static members stand for it.
    const staticsAt = memoise((span: Span) => {
      const owner = classAt(span);
      return this.items.filter(({ parent }) => parent === owner);
    });
    for (const { by, of, isRecord } of changes) {
      const [changer, changed] = [itemAt(by), of && itemAt(of)];
      if (changer === undefined) continue;
      const owner = isRecord && of !== undefined ? classAt(of) : undefined;
      if (changed === undefined && owner !== undefined) this.patches.set(owner, changer);
      if (changed === undefined && (of && classAt(of)) === undefined) this.unanalysed.add(changer);
      const statics = of === undefined || ts.isPropertyDeclaration(changer) ? [] : staticsAt(of);
      for (const target of changed === undefined ? statics : [changed])
        cached(this.changers, target, () => new Set()).add(changer);
    }
    for (const [by, creators] of uses) {
      const user = itemAt(by);
      if (user === undefined) continue;
      for (const creator of [...creators].flatMap((of) => itemAt(of) ?? [classAt(of) ?? user, ...staticsAt(of)]))
        cached(this.used, user, () => new Set()).add(creator);
    }
  }

  readonly itemAt = memoise((span: Span) => this.items.find(encloses(this.sources.rangeAt(span))));

  /** Returns the items that declare a top-level symbol. */
  itemsOf({ declarations = [] }: ts.Symbol): readonly ModuleItem[] {
    return declarations.flatMap((declaration) => {
      if (!this.sources.modules.has(declaration.getSourceFile())) return [];
      const item = ts.findAncestor(declaration, isItem);
      return item === undefined || !isModuleLevel(declaration) ? [] : [item];
    });
  }

  /** Lists the other items that may change an object or a variable of an item while the modules load. */
  readonly changersOf = memoise((item: ModuleItem): readonly ModuleItem[] => {
    const mayChange = (other: ModuleItem): boolean =>
      (this.isMutable(item) || !ts.isVariableDeclaration(other)) &&
      this.reach(other).some(({ target, exposes }) => exposes && target === item);
    const known = [...(this.changers.get(item) ?? [])];
    const parts = [item, ...known, ...this.reach(item).map(({ target }) => target)];
    const further = parts.some((part) => this.escaped.has(part)) ? [...this.unanalysed].filter(mayChange) : [];
    return [...known, ...further].filter((other) => other !== item);
  });

  /** Lists the items on which the value of an item may depend: those that it reaches, and those that change them. */
  sourcesOf(item: ModuleItem): ReadonlySet<ModuleItem> {
    const found = new Set([item]);
    for (const source of found)
      for (const other of [...this.edgesOf(source).map(({ target }) => target), ...this.changersOf(source)])
        found.add(other);
    return found;
  }

  /**
   * Lists the sources of an item and of all that it has read on loading, by whatever path. That may be the class of a
   * role.
   */
  readBy(item: ModuleItem): ReadonlySet<ModuleItem> {
    return new Set([item, ...(this.used.get(item) ?? [])].flatMap((read) => [...this.sourcesOf(read)]));
  }

  /** Tests whether an item runs before another when the modules load. */
  precedes(item: ModuleItem, other: ModuleItem): boolean {
    const [first, second] = [item, other].map((compared) => this.order.indexOf(compared.getSourceFile()));
    return first === second ? item.pos < other.pos : (first ?? 0) < (second ?? 0);
  }

  /** Tests whether unanalysed code could change the value of an item. */
  private isMutable(item: ModuleItem): boolean {
    if (ts.isClassDeclaration(item))
      return item.members.some((member) => ts.isPropertyDeclaration(member) && isStatic(member));
    if (ts.isPropertyDeclaration(item)) return !isScalar(this.sources.checker.getTypeAtLocation(item));
    if (!ts.isVariableDeclaration(item)) return ts.isModuleDeclaration(item);
    if (!isConstant(item)) return true;
    return !isFunctionLiteral(item, this.sources) && !isScalar(this.sources.checker.getTypeAtLocation(item.name));
  }

  /** Lists the references of an item, and of every item that it reaches. */
  readonly reach = memoise((item: ModuleItem): readonly ItemReference[] => {
    const reached = new Set([item]);
    for (const source of reached) for (const { target } of this.edgesOf(source)) reached.add(target);
    return [...reached].flatMap((source) => this.edgesOf(source));
  });

  private readonly edgesOf = memoise((item: ModuleItem): readonly ItemReference[] =>
    findNodes([rangeOf(item)], ts.isIdentifier)
      .flatMap((identifier) => this.edgesAt(identifier))
      .filter(({ target }) => target !== item),
  );

  /** Lists the items whose values an identifier refers to, through imports. */
  edgesAt(identifier: ts.Identifier): readonly ItemReference[] {
    if (!isReference(identifier) || isInType(identifier)) return [];
    const symbol = referencedSymbol(identifier, this.sources.checker);
    return symbol === undefined ? [] : this.edgesTo(symbol, identifier, new Set());
  }

  private edgesTo(alias: ts.Symbol, use: ts.Node, seen: Set<ts.Symbol>): readonly ItemReference[] {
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
      return members.flatMap((exported) => this.edgesTo(exported, access ?? use, seen));
    }
    if (declaration !== undefined && this.roleClasses.has(declaration)) {
      // `peers(() => Role)` only names a role. Code that holds the class itself can reach all of its static members.
      const call = ts.isArrowFunction(parent) && ts.isCallExpression(parent.parent) ? parent.parent : undefined;
      if (call !== undefined && ["peer", "peers"].includes(this.sources.libraryName(call.expression) ?? "")) return [];
      const named = member?.declarations?.filter(isStatic) ?? [];
      const usesThis = findNodes(named.map(rangeOf), isThisOrSuper).length > 0;
      const classes: readonly ts.Node[] = ts.isClassLike(declaration) ? lineage(declaration, checker) : [];
      return member === undefined || usesThis
        ? this.items.filter((item) => classes.includes(item.parent)).map((target) => ({ target, exposes: true }))
        : named.map((target) => ({ target, exposes: exposes(access ?? use, this.sources) }));
    }
    const isCalled = ts.isCallExpression(parent) && parent.expression === use;
    return this.itemsOf(symbol).map((target) => ({
      target,
      exposes: !(isCalled && isFunctionLiteral(target, this.sources)) && exposes(use, this.sources),
    }));
  }
}

function encloses({ file, start, end }: Range): (node: ts.Node) => boolean {
  return (node) => node.pos <= start && end <= node.end && node.getSourceFile() === file;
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

/** Tests whether an item declares a `var` of its module. */
export function declaresHoisted(item: ModuleItem): boolean {
  const isHoisted = (node: ts.Node): boolean =>
    ts.isVariableDeclaration(node) && (ts.getCombinedNodeFlags(node) & ts.NodeFlags.BlockScoped) === 0
      ? isModuleLevel(node)
      : ts.forEachChild(node, isHoisted) === true;
  return isHoisted(item);
}

/** Tests whether an identifier is erased, together with the type that it is in. */
export function isInType(identifier: ts.Identifier): boolean {
  const isErased = (node: ts.Node): boolean => {
    if (ts.isHeritageClause(node)) return node.token === ts.SyntaxKind.ImplementsKeyword;
    if (ts.isInterfaceDeclaration(node) || ts.isTypeAliasDeclaration(node)) return true;
    return ts.isTypeNode(node) && !ts.isExpressionWithTypeArguments(node);
  };
  return ts.findAncestor(identifier.parent, isErased) !== undefined;
}
