/**
 * Lists the uses of the keyed fields in some code, with its closures and helpers. Only the class's own code has `this`,
 * so every other use of `this`, and every unlisted use of a keyed field, is an escape.
 */
import { ts } from "ts-morph";
import { cached } from "../../../model/lookUp.ts";
import {
  forEachOperand,
  isAccess,
  isAssignment,
  isUnused,
  thisContainer,
  type MemberAccess,
} from "../../desugar/nodes.ts";
import { isIgnored } from "../../read/readEvents.ts";
import { isAssigned, isAssignmentOperator, isWrapper, unwrapped } from "../../syntax/references.ts";
import type { ServiceFacts } from "../facts.ts";
import { accessedName, nameOf } from "../pointsTo/evaluate.ts";
import { isThisName } from "../pointsTo/operations.ts";
import { ownerOf } from "../pointsTo/variables.ts";
import { codeOf, initializerOf, isCode, type FunctionCode } from "../serviceClass.ts";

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
  /** The parameters that hold a keyed field. */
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
  /** Of `this`, of an unbound method, or of a member of the base class. */
  | { readonly kind: "escape" | "inherited"; readonly field?: undefined }
);

const BY_KEY = new Set(["get", "has", "set", "add", "delete", "getOrInsert", "getOrInsertComputed"]);
const LISTING = /^(?:Map|Set|Array\.from|Object\.(?:values|entries|fromEntries)|structuredClone)$/;
/** Helpers are inlined, so their number may grow exponentially. */
const MOST_SCOPES = 20_000;
const LONGEST_ALIAS = 8;

function outermost(node: ts.Node): ts.Node {
  return isWrapper(node.parent) ? outermost(node.parent) : node;
}

function callWith(callee: ts.Node): ts.CallExpression | undefined {
  const { parent } = outermost(callee);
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
  const { parent } = outermost(node);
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

  createScope(code: ts.Node, caller?: Scope, outer?: Scope): Scope {
    return { id: this.#count++, code, caller, outer, calls: [], aliases: new Map(), entered: new Map() };
  }

  /** @param skipped Code that is examined by itself. */
  usesIn(node: ts.Node, scope: Scope, skipped: ReadonlySet<ts.Node> = new Set()): readonly StateUse[] {
    [this.#found, this.#walked, this.#skipped] = [[], new Set([scope]), skipped];
    this.#visit(node, scope);
    return this.#found;
  }

  declarationOf(node: ts.Node): ts.Node | undefined {
    const meaning = ts.isIdentifier(node) ? this.facts.pointsTo.variables.meaningOf(node) : undefined;
    return typeof meaning === "object" ? meaning : undefined;
  }

  /** Returns the keyed field that an expression is. */
  fieldOf(written: ts.Expression, scope: Scope, depth = 0): string | undefined {
    const node = unwrapped(written);
    if (isAccess(node)) {
      const name = this.facts.isSelf(unwrapped(node.expression)) ? accessedName(node) : undefined;
      return name !== undefined && this.facts.keyed.has(name) ? name : undefined;
    }
    const declaration = this.declarationOf(node);
    if (declaration === undefined) return undefined;
    if (ts.isParameter(declaration)) return scopeOf(declaration, scope)?.aliases.get(declaration);
    if (ts.isVariableDeclaration(declaration)) {
      const value = declaration.parent.flags & ts.NodeFlags.Const ? initializerOf(declaration) : undefined;
      // Constants may name each other in a cycle.
      return value !== undefined && depth < LONGEST_ALIAS ? this.fieldOf(value, scope, depth + 1) : undefined;
    }
    if (!ts.isBindingElement(declaration)) return undefined;
    const whole = initializerOf(declaration.parent.parent);
    const name = whole && this.facts.isSelf(whole) ? nameOf(declaration.propertyName ?? declaration.name) : undefined;
    return name !== undefined && this.facts.keyed.has(name) ? name : undefined;
  }

  /** Lists the declarations that `this.name` or `super.name` selects. */
  #membersOf(access: MemberAccess): readonly ts.NamedDeclaration[] {
    const { classes, members } = this.facts.service;
    const name = accessedName(access) ?? "?";
    const depthOf = (member: ts.Node | undefined): number =>
      classes.findIndex((owner) => member && encloses(owner, member));
    const depth = depthOf(thisContainer(access));
    const isSuper = access.expression.kind === ts.SyntaxKind.SuperKeyword;
    const visible = (members.get(name) ?? []).filter((member) =>
      isSuper ? depthOf(member) > depth : !name.startsWith("#") || depthOf(member) === depth,
    );
    return visible.filter((member) => depthOf(member) === depthOf(visible[0]));
  }

  /** Returns the function that a call certainly runs. */
  calleeOf(call: ts.CallExpression): FunctionCode | undefined {
    const callee = unwrapped(call.expression);
    if (isAccess(callee) && this.facts.isSelf(unwrapped(callee.expression))) {
      const [member] = this.#membersOf(callee);
      return member === undefined || ts.isAccessor(member) ? undefined : codeOf(member);
    }
    const [only, other] = this.facts.pointsTo.heap.callees.get(call) ?? [];
    if (!isCode(only) || other !== undefined) return undefined;
    const declaration = isAccess(callee)
      ? this.facts.service.open.checker.getResolvedSignature(call)?.declaration
      : codeOf(this.declarationOf(callee));
    return declaration === only ? only : undefined;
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
    let active: Scope | undefined = caller;
    while (active !== undefined && active.code !== code) active = active.caller;
    if ((active !== undefined && !mayJoin) || this.#count > MOST_SCOPES) return undefined;
    const scope = active ?? this.createScope(code, caller, scopeOf(code, caller));
    scope.calls.push(
      given?.some(ts.isSpreadElement) === false ? given.map((node) => ({ node, scope: caller })) : undefined,
    );
    caller.entered.set(site, scope);
    return scope;
  }

  #walk(code: ts.Node, site: ts.Node, given: readonly ts.Expression[] | undefined, caller: Scope): void {
    if (this.#skipped.has(code)) return;
    const scope = this.enter(code, site, given, caller);
    if (scope === undefined) return void this.#found.push({ kind: "escape", node: site, scope: caller });
    (isCode(code) ? parametersOf(code) : []).forEach((parameter, index) => {
      const argument = given?.[index];
      const field = argument && this.fieldOf(argument, caller);
      if (scope.calls.length === 1 && field !== undefined) scope.aliases.set(parameter, field);
      const held = field ?? scope.aliases.get(parameter);
      if (held !== undefined && field !== scope.aliases.get(parameter))
        this.#found.push({ kind: "leak", field: held, node: site, scope: caller });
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
    if (this.facts.isSelf(node)) return this.#visitSelf(node, scope);
    if (!ts.isIdentifier(node)) return forEachOperand(node, (child) => this.#visit(child, scope));
    const declaration = this.declarationOf(node);
    if (
      declaration === undefined ||
      (declaration === node.parent && ts.getNameOfDeclaration(node.parent as ts.Declaration) === node)
    )
      return;
    const field = this.fieldOf(node, scope);
    if (field !== undefined) return this.#visitField(field, node, scope);
    const code = declaration === scope.code && isCode(declaration) ? declaration : this.#localCode(declaration, scope);
    if (code !== undefined) this.#walk(code, callWith(node) ?? node, callWith(node)?.arguments, scope);
  }

  #visitSelf(self: ts.Node, scope: Scope): void {
    const { facts } = this;
    const { parent } = outermost(self);
    const report = (kind: "escape" | "inherited", node: ts.Node): void => void this.#found.push({ kind, node, scope });
    if (ts.isCallExpression(parent) && (self.kind === ts.SyntaxKind.SuperKeyword || this.#isBinding(parent))) return;
    if (
      ts.isVariableDeclaration(parent) &&
      ts.isObjectBindingPattern(parent.name) &&
      parent.parent.flags & ts.NodeFlags.Const
    ) {
      for (const element of parent.name.elements) {
        const name = element.dotDotDotToken ? undefined : nameOf(element.propertyName ?? element.name);
        const [member] = facts.service.members.get(name ?? "?") ?? [];
        if (name === undefined || member === undefined || codeOf(member) !== undefined) report("escape", element);
        else if (facts.keyed.has(name)) this.#alias(name, element, scope);
      }
      return;
    }
    if (!isAccess(parent) || !encloses(parent.expression, self) || accessedName(parent) === undefined)
      return report("escape", self);
    const field = this.fieldOf(parent, scope);
    if (field !== undefined) return this.#visitField(field, parent, scope);
    const members = this.#membersOf(parent);
    const call = callWith(parent);
    if (members.length === 0) {
      const isEmitting =
        accessedName(parent) === "emit" && call !== undefined && isIgnored(call, facts.service.open.checker);
      const isClassName = accessedName(parent) === "constructor";
      if (!isEmitting && !isClassName) report(facts.service.foreignBase === undefined ? "escape" : "inherited", parent);
    }
    for (const member of members) {
      const code = codeOf(member);
      const user = outermost(parent).parent;
      const binding = isAccess(user) ? callWith(user) : undefined;
      if (code === undefined) {
        // A function in a field would receive the service as its `this`.
        const callees = call === undefined ? [] : [...(facts.pointsTo.heap.callees.get(call) ?? [])];
        if (
          callees.some((callee) => usesThis(callee) && !facts.service.classes.some((owner) => owner === callee.parent))
        )
          report("escape", parent);
      } else if (ts.isAccessor(code))
        this.#walk(code, code === members[0] ? parent : parent.expression, undefined, scope);
      else if (call !== undefined) this.#walk(code, call, call.arguments, scope);
      else if (binding !== undefined && this.#isBinding(binding)) {
        if (!this.#isRebinding(binding.parent)) this.#walk(code, binding, binding.arguments.slice(1), scope);
      } else if (isAssigned(parent)) {
        if (!this.#isRebinding(user)) report("escape", parent);
      } else this.#walk(code, parent, undefined, scope);
      if (code !== undefined && ts.isFunctionExpression(code) && usesThis(code)) report("escape", parent);
    }
  }

  /** Tests for `this.method.bind(this, …)`. */
  #isBinding({ expression: bind, arguments: [self] }: ts.CallExpression): boolean {
    if (!ts.isPropertyAccessExpression(bind) || bind.name.text !== "bind" || self?.kind !== ts.SyntaxKind.ThisKeyword)
      return false;
    const method = bind.expression;
    return isAccess(method) && this.facts.isSelf(method.expression) && codeOf(this.#membersOf(method)[0]) !== undefined;
  }

  /** Tests for the statement `this.method = this.method.bind(this)`. */
  #isRebinding(node: ts.Node): boolean {
    if (!isAssignment(node) || !isUnused(node)) return false;
    if (!ts.isCallExpression(node.right) || !this.#isBinding(node.right) || node.right.arguments.length > 1)
      return false;
    const method = (node.right.expression as MemberAccess).expression as MemberAccess;
    const { left } = node;
    return isAccess(left) && this.facts.isSelf(left.expression) && accessedName(left) === accessedName(method);
  }

  #alias(field: string, declaration: ts.VariableDeclaration | ts.BindingElement, scope: Scope): void {
    const isFollowed = ts.isIdentifier(declaration.name) && this.fieldOf(declaration.name, scope) === field;
    this.#found.push({ kind: isFollowed ? "alias" : "leak", field, node: declaration, scope });
  }

  #visitField(field: string, written: ts.Node, scope: Scope): void {
    const { facts } = this;
    const node = outermost(written);
    const { parent } = node;
    const isRecord = facts.keyed.get(field)?.kind === "record";
    const whole = (kind: "size" | "keys" | "entries" | "clear" | "replace" | "alias" | "leak"): void =>
      void this.#found.push({ kind, field, node: written, scope });
    const byKey = (at: ts.Node, key: ts.Node, writes: boolean, stored?: ts.Expression): void =>
      void this.#found.push({ kind: "key", field, node: at, scope, key, writes, stored });

    if (isAssigned(node))
      return whole(
        isAssignment(parent) && unwrapped(parent.right) === facts.keyed.get(field)?.value ? "alias" : "replace",
      );
    if (isAccess(parent) && parent.expression === node) {
      if (isRecord) {
        const user = outermost(parent).parent;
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
      if (BY_KEY.has(name) && first !== undefined) {
        if ((name === "set" || name === "add") && !isDropped(call, facts.service.open.checker)) whole("leak");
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
    if (ts.isVariableDeclaration(parent) && parent.parent.flags & ts.NodeFlags.Const)
      return this.#alias(field, parent, scope);
    if (!ts.isCallExpression(parent) && !ts.isNewExpression(parent)) return whole("leak");
    const operands: readonly ts.Expression[] = parent.arguments ?? [];
    const index = operands.findIndex((operand) => operand === node);
    const name = index === 0 ? (facts.libraryNameOf(parent.expression) ?? "") : "";
    if (name === "Object.hasOwn" && isRecord && operands[1] !== undefined) return byKey(parent, operands[1], false);
    if (name === "Object.keys") return whole("keys");
    if (LISTING.test(name)) return whole("entries");
    const code = ts.isCallExpression(parent) && !operands.some(ts.isSpreadElement) ? this.calleeOf(parent) : undefined;
    const parameter = code && parametersOf(code)[index];
    const isPassed =
      parameter !== undefined && ts.isIdentifier(parameter.name) && parameter.dotDotDotToken === undefined;
    if (code === undefined || !isPassed) return whole("leak");
    whole("alias");
    this.#walk(code, parent, operands, scope);
  }
}

const thisUsers = new WeakMap<ts.Node, boolean>();

function usesThis(code: ts.Node): boolean {
  const search = (node: ts.Node): boolean =>
    node.kind === ts.SyntaxKind.ThisKeyword ? thisContainer(node) === code : ts.forEachChild(node, search) === true;
  return cached(thisUsers, code, () => search(code));
}
