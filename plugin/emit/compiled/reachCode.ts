/**
 * Finds all code that the instances of a class can run, and checks it against the allow-list. If the check passes, each
 * change that the code makes to an object is an assignment, a `delete` or a call of one of the {@link MUTATORS}.
 */
import { ts } from "ts-morph";
import { checkSyntax } from "./allowedSyntax.ts";
import { initializationOf } from "./initialization.ts";
import { MUTATORS, RIVEN_CALLS, VALUES, WITH_FACTORIES } from "./library.ts";
import { checkGlobalMember, MemberRules } from "./memberRules.ts";
import { declarationsOf, excerpt, globalName, isRivenCall, type Program, refuse, Uncompilable } from "./program.ts";
import {
  baseOf,
  isCalled,
  isConstructedOrTested,
  isLiteralOrName,
  isOnPrototype,
  isReference,
  isStatic,
  isTopLevelConstant,
  isWritten,
  lastOptional,
  mentionsThis,
  skipWrappers,
  visitEvaluated,
} from "./syntax.ts";
import { isData, isPrimitive, isPrimitiveOrBytes } from "./types.ts";

export interface ReachedCode {
  /** The members and top-level declarations to instrument. */
  readonly code: ReadonlySet<ts.Node>;
  /** The classes, other than the given one, that the code names. */
  readonly helpers: ReadonlySet<ts.ClassDeclaration>;
  /** Those of them that extend an error. */
  readonly errors: ReadonlySet<ts.ClassDeclaration>;
  /** All classes with a member in the code. */
  readonly classes: ReadonlySet<ts.ClassDeclaration>;
  /** The calls of `pure` and `injective` whose functions are not part of the code. */
  readonly unchecked: ReadonlySet<ts.CallExpression>;
}

/** @throws Uncompilable at the first construct that is not on the allow-list. */
export function reachCode(root: ts.ClassDeclaration, program: Program): ReachedCode {
  const reach = new Reach(program);
  reach.addClass(root, true);
  reach.checkAll(program.importedBy(root.getSourceFile()).flatMap((file) => initializationOf(file, program)));
  return reach;
}

const Kind = ts.SyntaxKind;

class Reach implements ReachedCode {
  readonly code = new Set<ts.Node>();
  readonly helpers = new Set<ts.ClassDeclaration>();
  readonly errors = new Set<ts.ClassDeclaration>();
  readonly classes = new Set<ts.ClassDeclaration>();
  readonly unchecked = new Set<ts.CallExpression>();
  private readonly members: MemberRules;
  private readonly checker: ts.TypeChecker;

  /** @param isTrial True if the search only decides whether one `pure` function can be compiled. */
  constructor(
    private readonly program: Program,
    private readonly isTrial = false,
  ) {
    this.checker = program.sources.checker;
    this.members = new MemberRules(program);
  }

  /**
   * Adds the instance members of a class and of its base classes.
   *
   * @param isValue True if the class itself is passed on, so that code can use its static members without naming them.
   */
  addClass(node: ts.ClassDeclaration, isHosted: boolean, isValue = false): void {
    if (!isHosted && this.program.hosted.has(node)) refuse("a role that is used as a value", node.name ?? node);
    if (node.name === undefined) refuse("a class without a name", node);
    this.classes.add(node);
    if (!isHosted) this.addHelper(node);
    else this.members.addRole(node);
    this.checkDecorators(node);
    for (const member of node.members) {
      if (!isStatic(member)) this.code.add(member);
      else if (isValue) this.addMember(member, member.name ?? member);
    }
    const base = baseOf(node);
    if (base === undefined) return;
    const global = globalName(base, this.program) ?? "";
    if (!isHosted && VALUES.has(global) && global.endsWith("Error")) return void this.errors.add(node);
    const declaration = declarationsOf(base, this.program).find(ts.isClassDeclaration);
    if (declaration === undefined || !ts.isSourceFile(declaration.parent) || !this.program.isOwn(declaration.parent))
      refuse(`the base class \`${base.getText()}\``, base);
    this.addClass(declaration, isHosted, isValue);
    if (this.errors.has(declaration)) this.errors.add(node);
  }

  /** The membrane anchors an instance with a function of its own when it is stored, and could not do so later. */
  private addHelper(node: ts.ClassDeclaration): void {
    this.helpers.add(node);
    const parameters = node.members.filter(ts.isConstructorDeclaration).flatMap((one) => one.parameters);
    const fields = [
      ...node.members.filter(ts.isPropertyDeclaration).filter((member) => !isStatic(member)),
      ...parameters.filter((one) => ts.isParameterPropertyDeclaration(one, one.parent)),
    ];
    for (const { name, initializer } of fields) {
      const type = this.checker.getNonNullableType(this.checker.getTypeAtLocation(name));
      if (type.getCallSignatures().length > 0 || (initializer && ts.isFunctionLike(skipWrappers(initializer))))
        refuse("a function in a field of a helper", name);
    }
  }

  /**
   * Checks all code, together with each part of an initialization that can reach it. Such a part could store a function in a
   * constant or a prototype, where a handler would find it without naming it.
   */
  checkAll(initialization: readonly ts.Node[] = []): void {
    // The set grows during the iteration.
    for (const node of this.code) visitEvaluated(node, (one) => this.check(one));
    const due = initialization.filter((part) => !this.code.has(part) && this.leadsToCode(part));
    for (const part of due) this.code.add(part);
    if (due.length > 0) this.checkAll(initialization);
  }

  /** Tests whether a part names an object of the reached code, directly or through other declarations. */
  private leadsToCode(part: ts.Node): boolean {
    const named = new Set([part]);
    let isFound = false;
    for (const root of named) {
      visitEvaluated(root, (node) => {
        isFound ||= this.code.has(node) || (ts.isClassDeclaration(node) && this.helpers.has(node));
        if (ts.isClassElement(node) && node === part && mentionsThis(node)) named.add(node.parent);
        if (!ts.isIdentifier(node) || !isReference(node)) return !isFound;
        for (const one of declarationsOf(node, this.program)) {
          const isOutside = this.program.isOwn(one.getSourceFile()) && !ts.findAncestor(one, (at) => at === root);
          if (isOutside && !isPrimitive(this.checker.getTypeAtLocation(node)))
            named.add(ts.findAncestor(one, ts.isVariableDeclaration) ?? one);
        }
        return false;
      });
    }
    return isFound;
  }

  /** Checks one node, and returns false if its children need no check. */
  private check(node: ts.Node): boolean {
    if (ts.canHaveDecorators(node)) this.checkDecorators(node);
    if (ts.isIdentifier(node)) this.checkIdentifier(node);
    else if (ts.isCallExpression(node)) return this.checkCall(node);
    else if (ts.isPropertyAccessExpression(node)) return this.checkAccess(node);
    else if (ts.isElementAccessExpression(node)) this.members.checkElement(node);
    else if (node.kind === Kind.ThisKeyword || node.kind === Kind.SuperKeyword) this.checkThis(node);
    else if (ts.isBindingElement(node)) this.members.checkBinding(node);
    else if (ts.isPropertyAssignment(node) || ts.isShorthandPropertyAssignment(node)) this.members.checkProperty(node);
    else checkSyntax(node);
    return true;
  }

  private checkDecorators(node: ts.HasDecorators): void {
    for (const decorator of ts.getDecorators(node) ?? []) {
      const { expression } = decorator;
      const name = this.program.rivenName(ts.isCallExpression(expression) ? expression.expression : expression);
      if (name === undefined || name === "Forget" || RIVEN_CALLS.has(name) || name === "inert")
        refuse(`the decorator \`${excerpt(decorator)}\``, decorator);
    }
  }

  private checkIdentifier(node: ts.Identifier): void {
    if (!isReference(node)) return;
    const global = globalName(node, this.program);
    if (global !== undefined && VALUES.has(global)) {
      if (WITH_FACTORIES.has(global) && !isConstructedOrTested(node) && !isCalled(node))
        refuse(`\`${global}\` as a value`, node);
      return;
    }
    if (global !== undefined) refuse(`\`${global}\``, node);
    const declarations = declarationsOf(node, this.program);
    if (declarations.length === 0) refuse(`\`${node.text}\``, node);
    for (const declaration of declarations) this.addDeclaration(declaration, node);
  }

  private addDeclaration(declaration: ts.Declaration, use: ts.Node): void {
    if (ts.isInterfaceDeclaration(declaration) || ts.isTypeAliasDeclaration(declaration)) return;
    const file = declaration.getSourceFile();
    const isAmbient = (ts.getCombinedModifierFlags(declaration) & ts.ModifierFlags.Ambient) !== 0;
    if (!this.program.isOwn(file) || isAmbient || ts.isSourceFile(declaration)) refuse(`\`${excerpt(use)}\``, use);
    // A local name lies inside code that has been reached.
    if (ts.findAncestor(declaration.parent, (ancestor) => this.code.has(ancestor)) !== undefined) return;
    if (ts.isEnumDeclaration(declaration) && declaration.parent === file) return;
    if (ts.isClassDeclaration(declaration) && declaration.parent === file)
      return this.addClass(declaration, false, !isConstructedOrTested(use));
    const isFunction = ts.isFunctionDeclaration(declaration) && declaration.parent === file;
    if (!isFunction && !isTopLevelConstant(declaration)) refuse(`the module's variable \`${excerpt(use)}\``, use);
    this.addConstant(declaration, use);
  }

  /** A constant must be one function or plain data. A module that imports the protocol could put code into any other. */
  private addConstant(declaration: ts.Declaration, use: ts.Node): void {
    if (this.code.has(declaration)) return;
    const type = this.checker.getTypeAtLocation(ts.getNameOfDeclaration(declaration) ?? declaration);
    const initializer = (declaration as Partial<ts.HasExpressionInitializer>).initializer;
    const value = initializer === undefined ? declaration : skipWrappers(initializer);
    const isFunction = ts.isFunctionLike(value) && type.getProperties().length === 0;
    if (!isFunction && !isRivenCall(value, this.program) && !isData(type, this.checker))
      refuse(`the constant \`${excerpt(use)}\`, which may hold code`, use);
    this.code.add(declaration);
  }

  private checkCall(node: ts.CallExpression): boolean {
    const callee = skipWrappers(node.expression);
    if (isRivenCall(node, this.program)) {
      if (!this.isTrial && ["pure", "injective"].includes(this.program.rivenName(callee) ?? "")) this.checkPure(node);
      return false;
    }
    if (ts.isElementAccessExpression(callee)) refuse("a call of a computed member", callee);
    const optional =
      ts.isPropertyAccessExpression(callee) && MUTATORS.has(callee.name.text) ? lastOptional(callee) : undefined;
    if (optional !== undefined && (ts.isCallExpression(optional) || !ts.isOptionalChain(node)))
      refuse("this form of optional chain", callee);
    return true;
  }

  /**
   * Adds a `pure` function if it passes the check. Any other is watched at run time, and must not hand out code. The type of
   * an object cannot exclude that, because a setter or a subclass fits it too.
   *
   * A function that a call returns may keep a cache. A rollback would undo the writes to its objects, but not to its variables.
   */
  private checkPure(call: ts.CallExpression): void {
    const trial = new Reach(this.program, true);
    for (const argument of call.arguments) trial.code.add(argument);
    try {
      if (!call.arguments.every(isLiteralOrName)) refuse("a computed function", call);
      trial.checkAll();
      for (const argument of call.arguments) this.code.add(argument);
    } catch (error) {
      if (!(error instanceof Uncompilable)) throw error;
      const signatures = this.checker.getTypeAtLocation(call).getCallSignatures();
      if (signatures.length === 0 || !signatures.every((one) => isPrimitiveOrBytes(one.getReturnType())))
        refuse("a `pure` function whose result may hold code", call);
      this.unchecked.add(call);
    }
  }

  /**
   * In a static member, `this` is the class as a value. An instance without methods can be a payload, and nothing logs the
   * definitions of its fields, so it must not escape before they are complete.
   */
  private checkThis(node: ts.Node): void {
    const member = ts.findAncestor(
      node,
      (one): one is ts.ClassElement => ts.isClassElement(one) && ts.isClassDeclaration(one.parent),
    );
    if (member === undefined || !ts.isClassDeclaration(member.parent)) return;
    if (isStatic(member)) return this.addClass(member.parent, false, true);
    const isData =
      this.helpers.has(member.parent) && !this.errors.has(member.parent) && !member.parent.members.some(isOnPrototype);
    const isContained = ts.isPropertyAccessExpression(node.parent)
      ? !isCalled(node.parent)
      : node.kind !== Kind.ThisKeyword;
    if (isData && !isContained) refuse("an instance without methods that escapes from its constructor", node);
  }

  private checkAccess(node: ts.PropertyAccessExpression): boolean {
    const { expression: receiver, name } = node;
    const global = globalName(receiver, this.program);
    if (global !== undefined) {
      checkGlobalMember(global, node);
      return false;
    }
    this.members.checkTarget(node);
    const declarations = declarationsOf(name, this.program);
    const holder = declarationsOf(receiver, this.program);
    if (holder.some(ts.isSourceFile) || holder.some(ts.isClassDeclaration)) {
      // The receiver is not visited, so it must run no code.
      const isComputed = ts.isPropertyAccessExpression(receiver) && !this.namesModule(receiver.expression);
      if (isWritten(node) || declarations.length === 0 || isComputed) refuse(`\`${excerpt(node)}\``, node);
      for (const declaration of declarations) this.addMember(declaration, node);
      // An inherited member finds the subclass in `this`.
      for (const one of holder.filter(ts.isClassDeclaration))
        if (declarations.some((member) => member.parent !== one && mentionsThis(member)))
          this.addClass(one, false, true);
      return false;
    }
    if (!this.members.isBehindSink(receiver)) this.members.checkMember(name.text, declarations, node, isCalled(node));
    return true;
  }

  private namesModule(node: ts.Expression): boolean {
    const isName = ts.isIdentifier(node) || (ts.isPropertyAccessExpression(node) && this.namesModule(node.expression));
    return (
      isName && declarationsOf(node, this.program).some((one) => ts.isSourceFile(one) || ts.isModuleDeclaration(one))
    );
  }

  /** Adds an export of a module, or a static member of a class. */
  private addMember(declaration: ts.Declaration, use: ts.Node): void {
    if (!ts.isClassElement(declaration) || !this.program.isOwn(declaration.getSourceFile()))
      return this.addDeclaration(declaration, use);
    const isFixed = (ts.getCombinedModifierFlags(declaration) & ts.ModifierFlags.Readonly) !== 0;
    if (!ts.isMethodDeclaration(declaration) && !isFixed) refuse(`the static member \`${excerpt(use)}\``, use);
    const owner = declaration.parent;
    if (!ts.isClassDeclaration(owner) || owner.name === undefined) refuse("a class without a name", use);
    this.classes.add(owner);
    this.addConstant(declaration, use);
  }
}
