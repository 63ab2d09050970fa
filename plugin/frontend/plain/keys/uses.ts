/**
 * Lists the uses of the keyed fields in some code, with its closures and helpers. Only the code of a holder's class has
 * it as `this`, so every unlisted use of a holder or of a keyed field is an escape.
 */
import { ts } from "ts-morph";
import { KEYED_METHODS } from "../../../../decorators/collections.ts";
import { cached } from "../../../model/lookUp.ts";
import {
  forEachOperand,
  isAccess,
  isAssignment,
  isStatic,
  isThisOrSuper,
  isUnused,
  thisContainer,
  type MemberAccess,
} from "../../desugar/nodes.ts";
import { isIgnored } from "../../read/readEvents.ts";
import { isAssigned, isAssignmentOperator, unwrapped, wrapped } from "../../syntax/references.ts";
import type { ServiceFacts } from "../facts.ts";
import { accessedName, nameOf } from "../pointsTo/evaluate.ts";
import { isThisName } from "../pointsTo/operations.ts";
import { ownerOf } from "../pointsTo/variables.ts";
import { codeOf, initializerOf, isCode, type FunctionCode } from "../serviceClass.ts";
import type { StateHolder } from "./holders.ts";

/** An expression, with the activation in which it is evaluated. */
export interface ScopedExpression {
  readonly node: ts.Expression;
  readonly scope: Scope;
}

/** The activation of a function at one call site of one caller. Its closures belong to it. */
export interface Scope {
  readonly id: number;
  readonly code: ts.Node;
  readonly caller: Scope | undefined;
  /** The activation in which a local function was declared. */
  readonly outer: Scope | undefined;
  /** The arguments of each call. Recursion adds further ones, and undefined stands for unknown ones. */
  readonly calls: (readonly ScopedExpression[] | undefined)[];
  /** The call that has created it. */
  readonly site: ts.Node | undefined;
  /** The holder that is its `this`. */
  readonly self: StateHolder | undefined;
  /** The parameters that hold a keyed field or a holder, with the path of that. */
  readonly aliases: Map<ts.Node, string>;
  readonly entered: Map<ts.Node, Scope>;
}

export type StateUse = { readonly node: ts.Node; readonly scope: Scope } & (
  | {
      readonly kind: "key";
      readonly field: string;
      readonly key: ts.Node;
      readonly writes: boolean;
      readonly stored?: ts.Expression | undefined;
    }
  | { readonly kind: "size" | "keys" | "entries" | "clear" | "replace" | "alias" | "leak"; readonly field: string }
  /** Of a holder, of an unbound method, or of a member of the base class. */
  | { readonly kind: "escape" | "inherited"; readonly field?: undefined }
);

const LISTING = /^(?:Map|Set|Array\.from|Object\.(?:values|entries|fromEntries)|structuredClone)$/;
/** Helpers are inlined, so their number may grow exponentially. */
const MOST_SCOPES = 20_000;
const LONGEST_ALIAS = 8;

function callWith(callee: ts.Node): ts.CallExpression | undefined {
  const { parent } = wrapped(callee);
  return ts.isCallExpression(parent) && unwrapped(parent.expression) === callee ? parent : undefined;
}

export function encloses(outer: ts.Node, inner: ts.Node): boolean {
  return outer.pos <= inner.pos && inner.end <= outer.end && outer.getSourceFile() === inner.getSourceFile();
}

/** Finds the activation that holds a variable. */
export function scopeOf(declaration: ts.Node, scope: Scope | undefined): Scope | undefined {
  return scope === undefined || encloses(scope.code, declaration) ? scope : scopeOf(declaration, scope.outer);
}

/** Tests for a callback that is written in place, and sees no more than so many arguments. */
export function takesAtMost(callback: ts.Node | undefined, count: number): boolean {
  if (callback === undefined || !(ts.isArrowFunction(callback) || ts.isFunctionExpression(callback))) return false;
  return (
    callback.parameters.length <= count &&
    callback.parameters.every(({ dotDotDotToken }) => dotDotDotToken === undefined)
  );
}

export function parametersOf(code: ts.SignatureDeclaration): readonly ts.ParameterDeclaration[] {
  return code.parameters.filter(({ name }) => !isThisName(name));
}

/** Tests whether no code can see the value of an expression. */
export function isDropped(node: ts.Node, checker: ts.TypeChecker): boolean {
  const { parent } = wrapped(node);
  if (isUnused(node)) return true;
  if (ts.isConditionalExpression(parent)) return !encloses(parent.condition, node) && isDropped(parent, checker);
  if (ts.isBinaryExpression(parent) && !isAssignmentOperator(parent.operatorToken.kind))
    return encloses(parent.right, node) && isDropped(parent, checker);
  if (!ts.isArrowFunction(parent) || !encloses(parent.body, node)) return false;
  const signatures = checker.getContextualType(parent)?.getNonNullableType().getCallSignatures() ?? [];
  return (
    signatures.length > 0 &&
    signatures.every((signature) => (signature.getReturnType().flags & ts.TypeFlags.Void) !== 0)
  );
}

export class UseSearch {
  #count = 0;
  #found: StateUse[] = [];
  #walked = new Set<Scope>();
  #skipped: ReadonlySet<ts.Node> = new Set();

  constructor(readonly facts: ServiceFacts) {}

  createScope(code: ts.Node, caller?: Scope, outer?: Scope, self = outer?.self, site?: ts.Node): Scope {
    return { id: this.#count++, code, caller, outer, site, self, calls: [], aliases: new Map(), entered: new Map() };
  }

  /** @param skipped Code that is examined by itself. */
  usesIn(node: ts.Node, scope: Scope, skipped: ReadonlySet<ts.Node> = new Set()): readonly StateUse[] {
    [this.#found, this.#walked, this.#skipped] = [[], new Set([scope]), skipped];
    this.#visit(node, scope);
    return this.#found;
  }

  declarationOf(node: ts.Node): ts.Node | undefined {
    // A property may have the name of a variable.
    const isVariable =
      ts.isIdentifier(node) && !(ts.isPropertyAccessExpression(node.parent) && node.parent.name === node);
    const meaning = isVariable ? this.facts.pointsTo.variables.meaningOf(node) : undefined;
    return typeof meaning === "object" ? meaning : undefined;
  }

  /** Returns the keyed field that an expression is. */
  fieldOf(node: ts.Expression, scope: Scope): string | undefined {
    const path = this.#pathOf(node, scope);
    return path !== undefined && this.facts.keyed.has(path) ? path : undefined;
  }

  holderOf(node: ts.Expression, scope: Scope | undefined): StateHolder | undefined {
    const path = this.#pathOf(node, scope);
    return path === undefined ? undefined : this.facts.holders.get(path);
  }

  /** Returns the path of the keyed field or the holder that an expression is. */
  #pathOf(written: ts.Expression, scope: Scope | undefined, depth = 0): string | undefined {
    const node = unwrapped(written);
    // Constants may name each other in a cycle.
    const pathOf = (part: ts.Expression | undefined): string | undefined =>
      part && depth < LONGEST_ALIAS ? this.#pathOf(part, scope, depth + 1) : undefined;
    const fieldIn = (owner: ts.Expression | undefined, name = "?"): string | undefined =>
      this.facts.holders.get(pathOf(owner) ?? "?")?.fields.get(name);
    if (isThisOrSuper(node)) {
      const member = thisContainer(node);
      const isOwn = member !== undefined && !isStatic(member) && scope?.self?.classes.includes(member.parent as never);
      if (isOwn === true) return scope?.self?.path;
      return this.facts.isSelf(node) ? "" : undefined;
    }
    if (isAccess(node)) return fieldIn(node.expression, accessedName(node));
    const declaration = this.declarationOf(node);
    if (declaration === undefined) return undefined;
    if (ts.isParameter(declaration))
      return scopeOf(declaration, scope)?.aliases.get(declaration) ?? scope?.self?.given.get(declaration);
    if ((ts.getCombinedNodeFlags(declaration) & ts.NodeFlags.Const) === 0) return undefined;
    if (ts.isVariableDeclaration(declaration)) return pathOf(initializerOf(declaration));
    if (!ts.isBindingElement(declaration) || declaration.dotDotDotToken !== undefined) return undefined;
    return fieldIn(initializerOf(declaration.parent.parent), nameOf(declaration.propertyName ?? declaration.name));
  }

  /** Lists the declarations that `holder.name` or `super.name` selects. */
  #membersOf(access: MemberAccess, { classes, members }: StateHolder): readonly ts.NamedDeclaration[] {
    const name = accessedName(access) ?? "?";
    const depthOf = (member: ts.Node | undefined): number =>
      classes.findIndex((owner) => member && encloses(owner, member));
    const depth = depthOf(access);
    const isSuper = access.expression.kind === ts.SyntaxKind.SuperKeyword;
    const visible = (members.get(name) ?? []).filter((member) =>
      isSuper ? depthOf(member) > depth : !name.startsWith("#") || depthOf(member) === depth,
    );
    return visible.filter((member) => depthOf(member) === depthOf(visible[0]));
  }

  /** Returns the function that a call certainly runs. */
  calleeOf(call: ts.CallExpression, scope?: Scope): FunctionCode | undefined {
    const callee = unwrapped(call.expression);
    const holder = isAccess(callee) ? this.holderOf(callee.expression, scope) : undefined;
    if (isAccess(callee) && holder !== undefined) {
      const [member] = this.#membersOf(callee, holder);
      return member === undefined || ts.isAccessor(member) ? undefined : codeOf(member);
    }
    const [only, other] = this.facts.pointsTo.heap.callees.get(call) ?? [];
    if (!isCode(only) || other !== undefined) return undefined;
    const declaration = isAccess(callee)
      ? this.facts.service.open.checker.getResolvedSignature(call)?.declaration
      : codeOf(this.declarationOf(callee));
    return declaration === only ? only : undefined;
  }

  /** Returns the holder on which a call or an access runs its code. */
  #receiverAt(site: ts.Node, scope: Scope): StateHolder | undefined {
    const callee = ts.isCallExpression(site) ? unwrapped(site.expression) : site;
    if (!isAccess(callee))
      return ts.isCallOrNewExpression(site) || !isAccess(site.parent)
        ? undefined
        : this.#receiverAt(site.parent, scope);
    const isBinding = ts.isCallExpression(site) && this.#isBinding(site, scope);
    return this.holderOf((isBinding ? (callee.expression as MemberAccess) : callee).expression, scope);
  }

  /**
   * Returns the activation for a call. A recursive call joins the one that it repeats.
   *
   * @param mayJoin False once keys have been derived from the arguments.
   */
  enter(
    code: ts.Node,
    site: ts.Node,
    given: readonly ts.Expression[] | undefined,
    caller: Scope,
    mayJoin = true,
  ): Scope | undefined {
    const known = caller.entered.get(site);
    if (known?.code === code) return known;
    const outer = scopeOf(code, caller);
    const isMember = ts.isClassElement(code) || ts.isPropertyDeclaration(wrapped(code).parent);
    const self = isMember ? this.#receiverAt(site, caller) : outer?.self;
    let active: Scope | undefined = caller;
    while (active !== undefined && (active.code !== code || active.self !== self)) active = active.caller;
    if ((active !== undefined && !mayJoin) || this.#count > MOST_SCOPES) return undefined;
    const scope = active ?? this.createScope(code, caller, isMember ? undefined : outer, self, site);
    scope.calls.push(
      given?.some(ts.isSpreadElement) === false ? given.map((node) => ({ node, scope: caller })) : undefined,
    );
    for (const [index, parameter] of (active === undefined && isCode(code) ? parametersOf(code) : []).entries()) {
      const path = given?.[index] && this.#pathOf(given[index], caller);
      if (path !== undefined) scope.aliases.set(parameter, path);
    }
    caller.entered.set(site, scope);
    return scope;
  }

  #walk(code: ts.Node, site: ts.Node, given: readonly ts.Expression[] | undefined, caller: Scope): void {
    if (this.#skipped.has(code)) return;
    const scope = this.enter(code, site, given, caller);
    if (scope === undefined) return void this.#found.push({ kind: "escape", node: site, scope: caller });
    (isCode(code) ? parametersOf(code) : []).forEach((parameter, index) => {
      const argument = given?.[index];
      const path = argument && this.#pathOf(argument, caller);
      const held = path ?? scope.aliases.get(parameter);
      if (held !== undefined && path !== scope.aliases.get(parameter)) this.#leak(held, site, caller);
    });
    if (this.#walked.has(scope)) return;
    this.#walked.add(scope);
    forEachOperand(code, (child) => this.#visit(child, scope));
  }

  /** Tests for a function that a constant or a declaration inside another function names. It is walked where it is named. */
  #localCode(declaration: ts.Node | undefined, scope: Scope): FunctionCode | undefined {
    if (declaration === undefined || declaration === scope.code || ts.isSourceFile(ownerOf(declaration)))
      return undefined;
    const isFixed = ts.isVariableDeclaration(declaration) && (declaration.parent.flags & ts.NodeFlags.Const) !== 0;
    return isFixed || ts.isFunctionDeclaration(declaration) ? codeOf(declaration) : undefined;
  }

  #visit(node: ts.Node, scope: Scope): void {
    if (this.#skipped.has(node) || ts.isDecorator(node) || this.#localCode(node, scope) !== undefined) return;
    const self = isThisOrSuper(node) ? this.#pathOf(node, scope) : undefined;
    if (self !== undefined) return this.#visitPath(self, node, scope);
    // A parameter property keeps its argument.
    const given = scope.self?.given.get(node);
    if (given !== undefined && ts.isParameterPropertyDeclaration(node, node.parent))
      if (scope.self?.fields.get(node.name.text) !== given) this.#leak(given, node, scope);
    if (!ts.isIdentifier(node)) return forEachOperand(node, (child) => this.#visit(child, scope));
    const declaration = this.declarationOf(node);
    if (
      declaration === undefined ||
      (declaration === node.parent && ts.getNameOfDeclaration(node.parent as ts.Declaration) === node)
    )
      return;
    const path = this.#pathOf(node, scope);
    if (path !== undefined) return this.#visitPath(path, node, scope);
    const code = declaration === scope.code && isCode(declaration) ? declaration : this.#localCode(declaration, scope);
    if (code !== undefined) this.#walk(code, callWith(node) ?? node, callWith(node)?.arguments, scope);
  }

  #leak(path: string, node: ts.Node, scope: Scope): void {
    this.#found.push(
      this.facts.keyed.has(path) ? { kind: "leak", field: path, node, scope } : { kind: "escape", node, scope },
    );
  }

  /** Visits an expression that is a holder or a keyed field. */
  #visitPath(path: string, written: ts.Node, scope: Scope): void {
    const { facts } = this;
    const node = wrapped(written);
    const { parent } = node;
    const [holder, isKeyed] = [facts.holders.get(path), facts.keyed.has(path)];
    if (isAssigned(node)) {
      const value = isAssignment(parent) ? unwrapped(parent.right) : undefined;
      const isShared = value !== undefined && holder !== undefined && this.#pathOf(value, scope) === path;
      const isInitial = value !== undefined && value === (holder?.node ?? facts.keyed.get(path)?.value);
      if ((isInitial || isShared) && isConstructing(scope)) return;
      return isKeyed
        ? void this.#found.push({ kind: "replace", field: path, node: written, scope })
        : this.#leak(path, written, scope);
    }
    const isReceiver = isAccess(parent) && parent.expression === node;
    if (holder !== undefined && isReceiver) {
      const isOfCollection = isKeyed && this.#membersOf(parent, holder).length === 0;
      if (!isOfCollection) return this.#visitMember(holder, parent, scope);
    }
    if (ts.isVariableDeclaration(parent) && parent.parent.flags & ts.NodeFlags.Const)
      return this.#alias(path, parent, scope);
    if (holder !== undefined && this.#isKnownUse(path, node, scope)) return;
    if (this.#walkReceiving(path, node, scope)) return;
    if (isKeyed) this.#visitField(path, written, scope);
    else this.#leak(path, written, scope);
  }

  /** Tests for `super(…)`, `bind(this)`, a dropped `return this`, and the ways in which holders come to share one. */
  #isKnownUse(path: string, node: ts.Node, scope: Scope): boolean {
    const { parent } = node;
    if (ts.isCallExpression(parent)) return node.kind === ts.SyntaxKind.SuperKeyword || this.#isBinding(parent, scope);
    if (isAssignment(parent))
      return isUnused(parent) && isAccess(parent.left) && this.#pathOf(parent.left, scope) === path;
    if (!ts.isNewExpression(parent)) return this.#isDropped(node, scope);
    const index = parent.arguments?.indexOf(node as ts.Expression);
    const isGiven = ([parameter, given]: readonly [ts.Node, string]): boolean =>
      given === path && (parameter.parent as ts.ConstructorDeclaration).parameters[index ?? -1] === parameter;
    return this.facts.holders.values().some((made) => made.node === parent && [...made.given].some(isGiven));
  }

  /** Also follows a `return` to the call of this activation. */
  #isDropped(node: ts.Node, scope: Scope): boolean {
    const { parent } = wrapped(node);
    const { code, site, caller, calls } = scope;
    if (isDropped(node, this.facts.service.open.checker)) return true;
    const isReturned =
      (ts.isReturnStatement(parent) || ts.isArrowFunction(parent)) && ts.findAncestor(parent, isCode) === code;
    const isCalled = site !== undefined && ts.isCallExpression(site) && !this.#isBinding(site, caller);
    const hasOneCaller = caller !== undefined && calls.length === 1;
    if (!isCalled || !hasOneCaller) return false;
    return isReturned && this.#isDropped(site, caller);
  }

  /** Walks the function of the project to which an expression is passed, if there is one. */
  #walkReceiving(path: string, node: ts.Node, scope: Scope): boolean {
    const { parent } = node;
    if (!ts.isCallExpression(parent) || parent.arguments.some(ts.isSpreadElement)) return false;
    const index = parent.arguments.indexOf(node as ts.Expression);
    const code = index < 0 ? undefined : this.calleeOf(parent, scope);
    const parameter = code && parametersOf(code)[index];
    if (code === undefined || parameter === undefined) return false;
    if (!ts.isIdentifier(parameter.name) || parameter.dotDotDotToken !== undefined) return false;
    if (this.facts.keyed.has(path)) this.#found.push({ kind: "alias", field: path, node, scope });
    this.#walk(code, parent, parent.arguments, scope);
    return true;
  }

  #visitMember(holder: StateHolder, parent: MemberAccess, scope: Scope): void {
    const { facts } = this;
    const report = (kind: "escape" | "inherited", node: ts.Node): void => void this.#found.push({ kind, node, scope });
    if (accessedName(parent) === undefined) return report("escape", parent.expression);
    const path = this.#pathOf(parent, scope);
    if (path !== undefined) return this.#visitPath(path, parent, scope);
    const members = this.#membersOf(parent, holder);
    const call = callWith(parent);
    if (members.length === 0) {
      const isInherited = holder.path === "" && facts.service.foreignBase !== undefined;
      const isEmitting =
        accessedName(parent) === "emit" && call !== undefined && isIgnored(call, facts.service.open.checker);
      const isClassName = accessedName(parent) === "constructor";
      if (!isEmitting && !isClassName) report(isInherited ? "inherited" : "escape", parent);
    }
    for (const member of members) {
      const code = codeOf(member);
      const user = wrapped(parent).parent;
      const binding = isAccess(user) ? callWith(user) : undefined;
      if (code === undefined) {
        // A function in a field would receive the holder as its `this`.
        const callees = call === undefined ? [] : [...(facts.pointsTo.heap.callees.get(call) ?? [])];
        if (callees.some((callee) => usesThis(callee) && !holder.classes.some((owner) => owner === callee.parent)))
          report("escape", parent);
      } else if (ts.isAccessor(code))
        this.#walk(code, code === members[0] ? parent : nameNodeOf(parent), undefined, scope);
      else if (call !== undefined) this.#walk(code, call, call.arguments, scope);
      else if (binding !== undefined && this.#isBinding(binding, scope)) {
        if (!this.#isRebinding(binding.parent, scope)) this.#walk(code, binding, binding.arguments.slice(1), scope);
      } else if (isAssigned(parent)) {
        if (!this.#isRebinding(user, scope)) report("escape", parent);
      } else this.#walk(code, parent, undefined, scope);
      if (code !== undefined && ts.isFunctionExpression(code) && usesThis(code)) report("escape", parent);
    }
  }

  /** Tests for `this.method.bind(this, …)`. */
  #isBinding({ expression: bind, arguments: [self] }: ts.CallExpression, scope: Scope | undefined): boolean {
    if (!ts.isPropertyAccessExpression(bind) || bind.name.text !== "bind" || self?.kind !== ts.SyntaxKind.ThisKeyword)
      return false;
    const [method, holder] = [bind.expression, this.holderOf(self, scope)];
    if (holder === undefined || !isAccess(method) || !isThisOrSuper(method.expression)) return false;
    return codeOf(this.#membersOf(method, holder)[0]) !== undefined;
  }

  /** Tests for the statement `this.method = this.method.bind(this)`. */
  #isRebinding(node: ts.Node, scope: Scope): boolean {
    if (!isAssignment(node) || !isUnused(node)) return false;
    if (!ts.isCallExpression(node.right) || !this.#isBinding(node.right, scope) || node.right.arguments.length > 1)
      return false;
    const method = (node.right.expression as MemberAccess).expression as MemberAccess;
    const { left } = node;
    return isAccess(left) && isThisOrSuper(left.expression) && accessedName(left) === accessedName(method);
  }

  #alias(path: string, declaration: ts.VariableDeclaration | ts.BindingElement, scope: Scope): void {
    const { name } = declaration;
    const [holder, isKeyed] = [this.facts.holders.get(path), this.facts.keyed.has(path)];
    if (holder !== undefined && !isKeyed && ts.isObjectBindingPattern(name)) {
      for (const element of name.elements) {
        const property = element.dotDotDotToken ? "?" : (nameOf(element.propertyName ?? element.name) ?? "?");
        const [[member], field] = [holder.members.get(property) ?? [], holder.fields.get(property)];
        if (member === undefined || codeOf(member) !== undefined) this.#leak(path, element, scope);
        else if (field !== undefined) this.#alias(field, element, scope);
      }
    } else if (!ts.isIdentifier(name) || this.#pathOf(name, scope) !== path) this.#leak(path, declaration, scope);
    else if (isKeyed) this.#found.push({ kind: "alias", field: path, node: declaration, scope });
  }

  #visitField(field: string, written: ts.Node, scope: Scope): void {
    const { facts } = this;
    const node = wrapped(written);
    const { parent } = node;
    const isRecord = facts.keyed.get(field)?.kind === "record";
    const whole = (kind: "size" | "keys" | "entries" | "clear" | "leak"): void =>
      void this.#found.push({ kind, field, node: written, scope });
    const byKey = (at: ts.Node, key: ts.Node, writes: boolean, stored?: ts.Expression): void =>
      void this.#found.push({ kind: "key", field, node: at, scope, key, writes, stored });

    if (isAccess(parent) && parent.expression === node) {
      if (isRecord) {
        const user = wrapped(parent).parent;
        const key = ts.isElementAccessExpression(parent) ? parent.argumentExpression : parent.name;
        // A function that is called as a property would receive the record as its `this`.
        if (callWith(parent) !== undefined) return whole("leak");
        const value = isAssignment(user) ? user.right : parent;
        const stored = isAssigned(parent) ? value : undefined;
        return byKey(parent, key, stored !== undefined || ts.isDeleteExpression(user), stored);
      }
      const [name = "", call] = [accessedName(parent), callWith(parent)];
      const [first, second] = call?.arguments ?? [];
      if (name === "size") return whole("size");
      if (call === undefined) return whole("leak");
      if (KEYED_METHODS.includes(name) && first !== undefined) {
        if ((name === "set" || name === "add") && !this.#isDropped(call, scope)) whole("leak");
        return byKey(call, first, name !== "get" && name !== "has", name === "add" ? first : second);
      }
      if (name === "keys" || name === "clear") return whole(name);
      // The third argument of a callback is the collection.
      const isVisiting = name === "forEach" && takesAtMost(first, 2);
      return whole(isVisiting || name === "values" || name === "entries" ? "entries" : "leak");
    }
    const isSearched =
      ts.isBinaryExpression(parent) && parent.operatorToken.kind === ts.SyntaxKind.InKeyword && parent.right === node;
    if (isSearched && isRecord) return byKey(parent, parent.left, false);
    if (ts.isForInStatement(parent)) return whole("keys");
    if (ts.isForOfStatement(parent) || ts.isSpreadElement(parent) || ts.isSpreadAssignment(parent))
      return whole("entries");
    if (!ts.isCallExpression(parent) && !ts.isNewExpression(parent)) return whole("leak");
    const operands: readonly ts.Expression[] = parent.arguments ?? [];
    const index = operands.findIndex((operand) => operand === node);
    const name = index === 0 ? (facts.libraryNameOf(parent.expression) ?? "") : "";
    if (name === "Object.hasOwn" && isRecord && operands[1] !== undefined) return byKey(parent, operands[1], false);
    if (name === "Object.keys") return whole("keys");
    // `structuredClone` does not go through the methods, by which a subclass gets its copy.
    whole(LISTING.test(name) && !(name === "structuredClone" && facts.holders.has(field)) ? "entries" : "leak");
  }
}

/** A setter needs another site than its getter. */
function nameNodeOf(access: MemberAccess): ts.Node {
  return ts.isPropertyAccessExpression(access) ? access.name : access.argumentExpression;
}

function isConstructing({ code, caller }: Scope): boolean {
  return caller === undefined
    ? ts.isConstructorDeclaration(code) || ts.isPropertyDeclaration(code)
    : isConstructing(caller);
}

const thisUsers = new WeakMap<ts.Node, boolean>();

function usesThis(code: ts.Node): boolean {
  const search = (node: ts.Node): boolean =>
    node.kind === ts.SyntaxKind.ThisKeyword ? thisContainer(node) === code : ts.forEachChild(node, search) === true;
  return cached(thisUsers, code, () => search(code));
}
