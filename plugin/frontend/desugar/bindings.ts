/** Resolves names to slots and to library values, by symbol. */
import { ts } from "ts-morph";
import { cached } from "../../model/lookUp.ts";
import { resolveAlias } from "../syntax/declarationOf.ts";
import { isScalar } from "../types/typeKinds.ts";
import type { Slot } from "../../core/ir/ir.ts";
import { qualifiedName, type ModuleMember } from "../../model/operator.ts";
import { memoise } from "../../model/term.ts";
import { isAssigned, referencedSymbol, unwrapped } from "../syntax/references.ts";
import { visitTree } from "../syntax/walk.ts";
import { projectFile, variableSymbol } from "./modules.ts";
import { hasModifier, isErased, isStatic, isVar, isVarScope, literalKey, thisContainer } from "./nodes.ts";
import { traitsOf } from "../../../decorators/builtIns.ts";

const assignedNames = memoise((file: ts.SourceFile): readonly ts.Identifier[] => {
  const found: ts.Identifier[] = [];
  visitTree(file, (node) => {
    if (ts.isIdentifier(node) && isAssigned(node)) found.push(node);
  });
  return found;
});

export type ResolvedName =
  | { readonly kind: "slot"; readonly slot: Slot; readonly declaration: ts.Node }
  | { readonly kind: "library"; readonly name: string }
  /** A module of the project or a TypeScript namespace. Its members are global slots, and it has no object. */
  | { readonly kind: "namespace"; readonly symbol: ts.Symbol }
  /** A member of an enumeration, named without the enumeration in the initialiser of another. */
  | { readonly kind: "member"; readonly slot: Slot; readonly key: string }
  | { readonly kind: "undefined" }
  | { readonly kind: "opaque"; readonly why: string };

/** The variables that desugaring introduces. `class` is the binding that a class has inside its own body. */
type Hidden = "this" | "new.target" | "super" | "class" | "key" | "argument" | "arguments";

export class Bindings {
  readonly checker: ts.TypeChecker;
  private readonly names = new Map<ts.Identifier, ResolvedName>();
  private readonly slots = new Map<ts.Node, Slot>();
  private readonly hiddenSlots = new Map<ts.Node, Map<Hidden, Slot>>();
  private readonly scopes = new Map<Slot, ts.Node>();
  private readonly globalNames = new Set<string>();

  /** @param isLibrary The program holds the models, in which every free name is a library value. */
  constructor(
    readonly program: ts.Program,
    readonly pathOf: (file: ts.SourceFile) => string,
    readonly isLibrary: boolean,
  ) {
    this.checker = program.getTypeChecker();
  }

  /** Returns the node outside of which a local slot is invisible. */
  scopeOf(slot: Slot): ts.Node | undefined {
    return this.scopes.get(slot);
  }

  ofName(name: ts.Identifier): ResolvedName {
    return cached(this.names, name, () => this.lookUp(name));
  }

  /** Resolves a name, or a member of a namespace or package. Returns undefined for any other expression. */
  ofPath(expression: ts.Expression): ResolvedName | undefined {
    const node = unwrapped(expression);
    if (ts.isIdentifier(node)) return this.ofName(node);
    if (!ts.isPropertyAccessExpression(node)) return undefined;
    const owner = this.ofPath(node.expression);
    if (owner?.kind === "library" && owner.name === "globalThis") return { kind: "library", name: node.name.text };
    if (owner?.kind === "namespace") return this.exportOf(owner.symbol, node.name.text, new Set());
    if (owner?.kind !== "library" || !owner.name.endsWith("#")) return undefined;
    return { kind: "library", name: owner.name + node.name.text };
  }

  /** Returns the value that a package declares for a member of its enumeration, such as `HttpStatus.NOT_FOUND`. */
  packageEnumValue(node: ts.Node): string | number | undefined {
    if (!ts.isPropertyAccessExpression(node) || ts.isOptionalChain(node)) return undefined;
    const owner = this.ofPath(node.expression);
    if (owner?.kind !== "library" || !owner.name.includes("#")) return undefined;
    // A cast would let the symbols describe another object.
    const root = ts.isPropertyAccessExpression(node.expression) ? node.expression.expression : node.expression;
    if (!ts.isIdentifier(root)) return undefined;
    // A variable can have the type of an enumeration and still hold another object.
    const target = resolveAlias(this.checker.getSymbolAtLocation(node.expression), this.checker);
    if (target === undefined || !(target.flags & ts.SymbolFlags.Enum)) return undefined;
    const member = this.checker.getSymbolAtLocation(node.name)?.valueDeclaration;
    return member !== undefined && ts.isEnumMember(member) ? this.checker.getConstantValue(member) : undefined;
  }

  /** Returns the name in `globalThis["name"]`. It is not translated, but a loader binds it like `globalThis.name`. */
  quotedGlobal(node: ts.Node): string | undefined {
    if (!ts.isElementAccessExpression(node)) return undefined;
    const [owner, key] = [this.ofPath(node.expression), unwrapped(node.argumentExpression)];
    return owner?.kind === "library" && owner.name === "globalThis" && ts.isStringLiteralLike(key)
      ? key.text
      : undefined;
  }

  ofSymbol(symbol: ts.Symbol, seen = new Set<ts.Symbol>()): ResolvedName {
    const declarations = symbol.declarations ?? [];
    const declaration = declarations.find((node) => declaresVariable(node) && !isAmbient(node));
    if (declaration !== undefined) return { kind: "slot", slot: this.slotAt(declaration, symbol), declaration };
    const first = declarations.find((node) => !isAmbient(node));
    if (first === undefined) return this.ambient(symbol);
    if (ts.isModuleDeclaration(first) || ts.isSourceFile(first)) return { kind: "namespace", symbol };
    if (ts.isEnumMember(first)) {
      return { kind: "member", slot: this.declaredBy(first.parent), key: literalKey(first.name) ?? "" };
    }
    const target = seen.has(symbol) ? undefined : this.aliased(first, seen.add(symbol));
    return target ?? { kind: "opaque", why: `the name \`${symbol.name}\`, whose declaration is not supported` };
  }

  /** Returns the slot that a function, class, enumeration or default export declares. */
  declaredBy(node: ts.DeclarationStatement | ts.FunctionExpression): Slot {
    if (ts.isFunctionExpression(node) || node.name === undefined) return this.slotAt(node, undefined);
    const symbol = this.checker.getSymbolAtLocation(node.name);
    const binding = symbol && this.ofSymbol(symbol);
    return binding?.kind === "slot" ? binding.slot : this.slotAt(node, symbol);
  }

  /** Returns the slot of a name in a variable declaration or parameter. */
  variable(name: ts.Identifier): Slot {
    const binding = this.ofName(name);
    return binding.kind === "slot" ? binding.slot : this.slotAt(name.parent, undefined);
  }

  /** Returns the slot that a `var` hoists. Its initialiser assigns another one if a `catch` has the same name. */
  hoisted(name: ts.Identifier): Slot {
    const symbol = this.checker.getSymbolAtLocation(name);
    const binding = symbol && this.ofSymbol(symbol);
    return binding?.kind === "slot" ? binding.slot : this.variable(name);
  }

  hidden(owner: ts.Node, name: Hidden, scope = owner): Slot {
    const slots = cached(this.hiddenSlots, owner, () => new Map<Hidden, Slot>());
    return cached(slots, name, () => {
      const slot = { name, mutable: false };
      this.scopes.set(slot, scope);
      return slot;
    });
  }

  /** Returns the slot of `this` at a node, or undefined at the top of a module. Fields share the constructor's. */
  thisAt(node: ts.Node): Slot | undefined {
    const container = thisContainer(node);
    if (container === undefined) return undefined;
    if (ts.isFunctionLike(container) && !ts.isConstructorDeclaration(container)) return this.hidden(container, "this");
    return this.hidden(container.parent, isStatic(container) ? "class" : "this");
  }

  /** Returns the variable of a `new.target` that belongs to the constructor of a class. */
  targetAt(node: ts.MetaProperty): Slot | undefined {
    const owner = node.keywordToken === ts.SyntaxKind.NewKeyword ? thisContainer(node) : undefined;
    return owner !== undefined && ts.isConstructorDeclaration(owner)
      ? this.hidden(owner.parent, "new.target")
      : undefined;
  }

  private lookUp(name: ts.Identifier): ResolvedName {
    const symbol = variableSymbol(this.checker, name);
    if (name.text === "undefined" && (symbol?.declarations ?? []).length === 0) return { kind: "undefined" };
    if (name.text === "eval" || name.text === "arguments") return { kind: "opaque", why: `\`${name.text}\`` };
    if (symbol === undefined) {
      if (this.isLibrary) return { kind: "library", name: name.text };
      return { kind: "opaque", why: `the name \`${name.text}\`, which is not declared` };
    }
    const binding = this.ofSymbol(symbol);
    if (binding.kind !== "slot") return binding;
    const { declaration } = binding;
    if (!isVisible(declaration, name))
      return { kind: "opaque", why: `the name \`${name.text}\`, which is not in scope` };
    if (binding.slot.global !== undefined) return binding;
    const isInside = ts.isClassLike(declaration) && declaration.pos <= name.pos && name.end <= declaration.end;
    return isInside ? { ...binding, slot: this.hidden(declaration, "class") } : binding;
  }

  private ambient(symbol: ts.Symbol): ResolvedName {
    const { name } = symbol;
    const isGlobal = this.checker.resolveName(name, undefined, ts.SymbolFlags.Value, false) === symbol;
    const isStandard = (node: ts.Node): boolean => this.program.isSourceFileDefaultLibrary(node.getSourceFile());
    // A declaration file cannot change what the globals of Node are.
    const isKnown = traitsOf(name).length > 0 || symbol.declarations?.some(isStandard) === true;
    return { kind: "library", name: this.isLibrary || (isGlobal && isKnown) ? name : `ambient#${name}` };
  }

  /** Follows one import or export. The checker would skip the specifiers, which identify packages. */
  private aliased(node: ts.Node, seen: Set<ts.Symbol>): ResolvedName | undefined {
    const statement = ts.findAncestor(node, (outer) => ts.isImportDeclaration(outer) || ts.isExportDeclaration(outer));
    if (statement === undefined) return undefined;
    const specifier = statement.moduleSpecifier;
    const name =
      ts.isImportSpecifier(node) || ts.isExportSpecifier(node) ? (node.propertyName ?? node.name) : undefined;
    if (specifier !== undefined)
      return this.imported(specifier, ts.isImportClause(node) ? "default" : name?.text, seen);
    const local = name && variableSymbol(this.checker, name);
    return local && this.ofSymbol(local, seen);
  }

  /** Resolves an export of a module or, without a name, the module itself. */
  private imported(specifier: ts.Expression, name: string | undefined, seen: Set<ts.Symbol>): ResolvedName | undefined {
    if (!ts.isStringLiteralLike(specifier)) return undefined;
    const file = projectFile(this.program, specifier);
    if (file === undefined) return { kind: "library", name: `${specifier.text}#${name ?? ""}` };
    const symbol = this.checker.getSymbolAtLocation(file);
    if (symbol === undefined) return undefined;
    return name === undefined ? { kind: "namespace", symbol } : this.exportOf(symbol, name, seen);
  }

  exportOf(module: ts.Symbol, name: string, seen: Set<ts.Symbol>): ResolvedName | undefined {
    const own = module.exports?.get(ts.escapeLeadingUnderscores(name));
    if (own !== undefined) return this.ofSymbol(own, seen);
    for (const statement of module.declarations?.find(ts.isSourceFile)?.statements ?? []) {
      if (!ts.isExportDeclaration(statement) || statement.exportClause !== undefined || statement.isTypeOnly) continue;
      const specifier = statement.moduleSpecifier;
      const source = specifier && this.checker.getSymbolAtLocation(specifier);
      if (specifier === undefined || source === undefined || seen.has(source)) continue;
      if (this.checker.tryGetMemberInModuleExports(name, source) === undefined) continue;
      const binding = this.imported(specifier, name, new Set(seen).add(source));
      if (binding !== undefined) return binding;
    }
    return undefined;
  }

  private slotAt(declaration: ts.Node, symbol: ts.Symbol | undefined): Slot {
    const known = this.slots.get(declaration);
    if (known !== undefined) return known;
    const identifier = ts.getNameOfDeclaration(declaration as ts.Declaration);
    const isNamed = identifier !== undefined && ts.isIdentifier(identifier) && !ts.isExportAssignment(declaration);
    const name = isNamed ? identifier.text : "default";
    const root = ts.isBindingElement(declaration) ? ts.walkUpBindingElementsAndPatterns(declaration) : declaration;
    const isConstant = (root.parent.flags & ts.NodeFlags.Constant) !== 0;
    const mutable =
      ts.isParameter(root) || (ts.isVariableDeclaration(root) ? !isConstant : isNamed && this.isReplaced(identifier));
    const scope = scopeOf(root);
    const isGlobal = ts.isSourceFile(scope) || ts.isModuleBlock(scope);
    const isProperty =
      ts.isModuleBlock(scope) &&
      hasModifier(ts.isVariableDeclaration(root) ? root.parent.parent : root, ts.SyntaxKind.ExportKeyword);
    const slot = isGlobal
      ? { name, mutable, ...this.globalName(declaration, name, symbol), ...(isProperty && { isProperty }) }
      : { name, mutable, isPrimitive: () => isScalar(this.checker.getTypeAtLocation(declaration)) };
    if (!isGlobal) this.scopes.set(slot, scope);
    this.slots.set(declaration, slot);
    return slot;
  }

  /** Tests whether code assigns the name of a function, a class or an enumeration, which only TypeScript forbids. */
  private isReplaced(name: ts.Identifier): boolean {
    if (ts.isExpression(name.parent)) return false;
    const declares = (use: ts.Identifier): boolean =>
      referencedSymbol(use, this.checker)?.declarations?.some((declaration) => declaration === name.parent) === true;
    return assignedNames(name.getSourceFile()).some((use) => use.text === name.text && declares(use));
  }

  private globalName(
    declaration: ts.Node,
    own: string,
    symbol: ts.Symbol | undefined,
  ): Pick<Slot, "global" | "declaration"> {
    let name = own;
    for (let node = declaration.parent; !ts.isSourceFile(node); node = node.parent) {
      if (ts.isModuleDeclaration(node)) name = `${node.name.text}.${name}`;
    }
    const file = declaration.getSourceFile();
    const outside = this.checker.getSymbolAtLocation(file)?.exports?.get(ts.escapeLeadingUnderscores(name));
    const meant = resolveAlias(outside, this.checker);
    const isValue = meant !== undefined && outside?.declarations?.some(ts.isTypeOnlyExportDeclaration) !== true;
    const exportsThisSymbol = isValue && (meant === symbol || outside === symbol);
    const isExported = name === "default" || exportsThisSymbol;
    // Two blocks of one namespace may each have a local variable of the same name.
    let unique: ModuleMember = { kind: "module", file: this.pathOf(file), name, exported: isExported };
    if (this.globalNames.has(qualifiedName(unique)))
      unique = { ...unique, name: `${name}$${String(declaration.pos)}`, exported: false };
    const global = qualifiedName(unique);
    this.globalNames.add(global);
    return { global, declaration: unique };
  }
}

function declaresVariable(node: ts.Node): boolean {
  if (ts.isVariableDeclaration(node) || ts.isBindingElement(node) || ts.isParameter(node)) return true;
  const definesCode = ts.isFunctionDeclaration(node) || ts.isFunctionExpression(node) || ts.isClassLike(node);
  return definesCode || ts.isEnumDeclaration(node) || ts.isExportAssignment(node);
}

/**
 * The checker also resolves a name to the top of a file without imports and exports, although each file runs as a
 * module, and to a declaration that is the body of a branch or loop, which is a syntax error.
 */
function isVisible(declaration: ts.Node, name: ts.Identifier): boolean {
  const file = declaration.getSourceFile();
  if (!ts.isExternalModule(file) && file !== name.getSourceFile()) return false;
  const root = ts.isBindingElement(declaration) ? ts.walkUpBindingElementsAndPatterns(declaration) : declaration;
  const statement = ts.isVariableDeclaration(root) && !isVar(root.parent) ? root.parent.parent : root;
  const kinds = [ts.isVariableStatement, ts.isFunctionDeclaration, ts.isClassDeclaration, ts.isEnumDeclaration];
  return !kinds.some((is) => is(statement)) || "statements" in statement.parent;
}

function isAmbient(declaration: ts.Node): boolean {
  if (declaration.getSourceFile().isDeclarationFile || isErased(declaration)) return true;
  return ts.findAncestor(declaration, (node) => hasModifier(node, ts.SyntaxKind.DeclareKeyword)) !== undefined;
}

function scopeOf(declaration: ts.Node): ts.Node {
  if (ts.isFunctionExpression(declaration) || ts.isClassExpression(declaration)) return declaration;
  const { parent } = declaration;
  return ts.findAncestor(parent, isVar(parent) ? isVarScope : isScope) ?? declaration.getSourceFile();
}

export function isScope(node: ts.Node): boolean {
  if (isVarScope(node) || ts.isClassLike(node)) return true;
  const isBlock = ts.isBlock(node) || ts.isCaseBlock(node) || ts.isCatchClause(node);
  const isLoopWithVariables = ts.isForStatement(node) || ts.isForOfStatement(node) || ts.isForInStatement(node);
  return isBlock || isLoopWithVariables;
}
