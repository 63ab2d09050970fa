/**
 * Finds all code that the instances of a class can run, and checks it against the allow-list. If the check passes, each
 * change that the code makes to an object is an assignment, a `delete` or a call of one of the {@link MUTATORS}.
 */
import { ts } from "ts-morph";
import type { Sources } from "../source/sources.ts";
import {
  isBuiltInMember,
  isBuiltInMethod,
  MUTATORS,
  NAMESPACES,
  READERS,
  RIVEN_CALLS,
  VALUES,
  WITH_FACTORIES,
  writesBytes,
} from "./library.ts";
import { isWritten, lastOptional, outermost, skipWrappers, visitEvaluated } from "./syntax.ts";
import {
  isData,
  isLanguageLibrary,
  isListedKey,
  isPrimitive,
  isPrimitiveOrBytes,
  isReferenceType,
  literalsOf,
  mayBeFunction,
} from "./types.ts";

/** A construct for which a class keeps the membrane. */
export class Uncompilable extends Error {
  /** @param what A noun phrase. */
  constructor(
    readonly what: string,
    readonly node: ts.Node,
  ) {
    super(what);
  }
}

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
  /** Tests whether the code may assign a field of the given class, also through an alias or by a computed name. */
  readonly mayAssign: (field: string) => boolean;
}

export interface Program {
  readonly sources: Sources;
  /** The classes of all roles and components. Only a host constructs them. */
  readonly hosted: ReadonlySet<ts.Node>;
  /** Tests for a file of the author's or the emitter's, which is TypeScript. */
  readonly isOwn: (file: ts.SourceFile) => boolean;
  /** Lists a file and the own files that it imports, directly or not. */
  readonly importedBy: (file: ts.SourceFile) => readonly ts.SourceFile[];
  /** Returns the name under which `riven` exports the value of an expression. */
  readonly rivenName: (expression: ts.Expression) => string | undefined;
}

/** @throws Uncompilable at the first construct that is not on the allow-list. */
export function reachCode(root: ts.ClassDeclaration, program: Program): ReachedCode {
  const reach = new Reach(program);
  reach.addClass(root, true);
  reach.checkAll(program.importedBy(root.getSourceFile()).flatMap((file) => initializationOf(file, program)));
  return reach;
}

/** Tests for a call of one of Riven's functions. Its arguments are not part of the code around it. */
export function isRivenCall(node: ts.Node, { rivenName }: Program): node is ts.CallExpression {
  return ts.isCallExpression(node) && RIVEN_CALLS.has(rivenName(skipWrappers(node.expression)) ?? "");
}

const Kind = ts.SyntaxKind;

/** The syntax that needs no check of its own. Tokens, such as operators, keywords and literals, are allowed too. */
const PLAIN: ReadonlySet<ts.SyntaxKind> = new Set([
  ...[
    Kind.Block,
    Kind.EmptyStatement,
    Kind.ExpressionStatement,
    Kind.IfStatement,
    Kind.DoStatement,
    Kind.WhileStatement,
  ],
  ...[Kind.ForStatement, Kind.ForInStatement, Kind.ForOfStatement, Kind.ContinueStatement, Kind.BreakStatement],
  ...[
    Kind.ReturnStatement,
    Kind.SwitchStatement,
    Kind.CaseBlock,
    Kind.CaseClause,
    Kind.DefaultClause,
    Kind.CatchClause,
  ],
  ...[Kind.LabeledStatement, Kind.ThrowStatement, Kind.TryStatement, Kind.VariableStatement, Kind.VariableDeclaration],
  ...[Kind.VariableDeclarationList, Kind.ObjectBindingPattern, Kind.ArrayBindingPattern, Kind.Parameter],
  ...[Kind.FunctionDeclaration, Kind.FunctionExpression, Kind.ArrowFunction, Kind.MethodDeclaration, Kind.Constructor],
  ...[Kind.PropertyDeclaration, Kind.SemicolonClassElement, Kind.ArrayLiteralExpression, Kind.ObjectLiteralExpression],
  ...[Kind.SpreadAssignment, Kind.SpreadElement, Kind.OmittedExpression, Kind.ComputedPropertyName, Kind.NewExpression],
  ...[Kind.ParenthesizedExpression, Kind.TypeOfExpression, Kind.VoidExpression, Kind.DeleteExpression],
  ...[Kind.PrefixUnaryExpression, Kind.PostfixUnaryExpression, Kind.BinaryExpression, Kind.ConditionalExpression],
  ...[Kind.TemplateExpression, Kind.TemplateSpan, Kind.AsExpression, Kind.SatisfiesExpression, Kind.NonNullExpression],
  Kind.TypeAssertionExpression,
]);

/** The syntax that only creates or names a value. Any other may run code, if only a getter or a conversion. */
const INERT: ReadonlySet<ts.SyntaxKind> = new Set([
  ...[Kind.VariableDeclaration, Kind.PropertyDeclaration, Kind.ExportAssignment, Kind.ArrayLiteralExpression],
  ...[Kind.ObjectLiteralExpression, Kind.PropertyAssignment, Kind.ShorthandPropertyAssignment],
  ...[Kind.ParenthesizedExpression, Kind.AsExpression, Kind.SatisfiesExpression],
]);

/** Lists the parts of a module that may run code when it is loaded. The analysis follows its decorators. */
function initializationOf(file: ts.SourceFile, program: Program): readonly ts.Node[] {
  const parts = file.statements.flatMap((statement): readonly ts.Node[] => {
    if (ts.isVariableStatement(statement)) return statement.declarationList.declarations;
    if (!ts.isClassDeclaration(statement)) return [statement];
    const members = statement.members.map((member) => (isStatic(member) ? member : computedNameOf(member)));
    return [baseOf(statement), ...members].filter((part) => part !== undefined);
  });
  const acting = new Set<ts.Node>();
  // The list grows during the iteration.
  for (const part of parts) {
    visitEvaluated(part, (node) => {
      if (isRivenCall(node, program)) parts.push(...node.arguments);
      else if (ts.isFunctionLike(node) ? computedNameOf(node) : !ts.isToken(node) && !INERT.has(node.kind))
        acting.add(part);
      return !isRivenCall(node, program) && !ts.isFunctionLike(node);
    });
  }
  return [...acting];
}

class Reach implements ReachedCode {
  readonly code = new Set<ts.Node>();
  readonly helpers = new Set<ts.ClassDeclaration>();
  readonly errors = new Set<ts.ClassDeclaration>();
  readonly classes = new Set<ts.ClassDeclaration>();
  readonly unchecked = new Set<ts.CallExpression>();
  /** The names of the properties that the code assigns, on any object. */
  private readonly assigned = new Set<string>();
  /** True if the code assigns a property whose name the types do not list. */
  private assignsUnlisted = false;
  /** True if the code uses the hosted instance other than to name one of its members. */
  private exposesRole = false;
  /** The members that the hosted instance calls on itself. Any but its own method may hand it on as `this`. */
  private readonly calledOnRole = new Set<string>();
  /** The hosted class and its base classes. */
  private readonly roleClasses = new Set<ts.Node>();
  /** The names of the methods of the hosted class and of its base classes. */
  private readonly roleMethods = new Set<string>();
  private readonly checker: ts.TypeChecker;

  /** @param isTrial True if the search only decides whether one `pure` function can be compiled. */
  constructor(
    private readonly program: Program,
    private readonly isTrial = false,
  ) {
    this.checker = program.sources.checker;
  }

  readonly mayAssign = (field: string): boolean => {
    const isForeign = (name: string): boolean => !this.roleMethods.has(name) || this.assigned.has(name);
    const isExposed = this.exposesRole || [...this.calledOnRole].some(isForeign);
    return this.assigned.has(field) || (this.assignsUnlisted && isExposed);
  };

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
    else {
      this.roleClasses.add(node);
      for (const { name } of node.members.filter(ts.isMethodDeclaration))
        for (const one of this.namesOf(name)) this.roleMethods.add(one);
    }
    this.checkDecorators(node);
    for (const member of node.members) {
      if (!isStatic(member)) this.code.add(member);
      else if (isValue) this.addMember(member, member.name ?? member);
    }
    const base = baseOf(node);
    if (base === undefined) return;
    const global = this.globalName(base) ?? "";
    if (!isHosted && VALUES.has(global) && global.endsWith("Error")) return void this.errors.add(node);
    const declaration = this.declarationsOf(base).find(ts.isClassDeclaration);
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
        for (const one of this.declarationsOf(node)) {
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
    else if (ts.isElementAccessExpression(node)) this.checkElement(node);
    else if (node.kind === Kind.ThisKeyword || node.kind === Kind.SuperKeyword) this.checkThis(node);
    else if (ts.isBindingElement(node)) this.checkBinding(node);
    else if (replacesInstance(node)) refuse("a constructor that returns a value", node);
    else if (ts.isPropertyAssignment(node) || ts.isShorthandPropertyAssignment(node)) this.checkProperty(node);
    else if (ts.isAccessor(node) && ts.isClassDeclaration(node.parent)) return true;
    else if (ts.isRegularExpressionLiteral(node) && /\/[a-z]*[gy][a-z]*$/.test(node.text) && !isArgument(node))
      refuse("a regular expression with a position", node);
    else if (node.kind === Kind.AsyncKeyword || node.kind === Kind.AwaitKeyword) refuse("asynchronous code", node);
    else if (node.kind === Kind.AsteriskToken && !ts.isBinaryExpression(node.parent)) refuse("a generator", node);
    else if (ts.isPrivateIdentifier(node) || node.kind === Kind.AccessorKeyword) refuse("a private name", node);
    else if (node.kind === Kind.ImportKeyword || (!ts.isToken(node) && !PLAIN.has(node.kind)))
      refuse(`the syntax \`${excerpt(node)}\``, node);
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
    const global = this.globalName(node);
    if (global !== undefined && VALUES.has(global)) {
      if (WITH_FACTORIES.has(global) && !isConstructedOrTested(node) && !isCalled(node))
        refuse(`\`${global}\` as a value`, node);
      return;
    }
    if (global !== undefined) refuse(`\`${global}\``, node);
    const declarations = this.declarationsOf(node);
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
    if (this.roleClasses.has(member.parent)) {
      if (!ts.isPropertyAccessExpression(node.parent)) this.exposesRole = true;
      else if (isCalled(node.parent)) this.calledOnRole.add(node.parent.name.text);
    }
    const isData =
      this.helpers.has(member.parent) && !this.errors.has(member.parent) && !member.parent.members.some(isOnPrototype);
    const isContained = ts.isPropertyAccessExpression(node.parent)
      ? !isCalled(node.parent)
      : node.kind !== Kind.ThisKeyword;
    if (isData && !isContained) refuse("an instance without methods that escapes from its constructor", node);
  }

  private checkElement(node: ts.ElementAccessExpression): void {
    this.checkTarget(node);
    if (isWritten(node)) return;
    this.checkKey(node.argumentExpression, node);
    const names = literalsOf(this.checker.getTypeAtLocation(node.argumentExpression));
    this.checkTaken(names, this.checker.getTypeAtLocation(node.expression), node);
  }

  /** A key that the types do not list could name a mutating method, or a method of the role. */
  private checkKey(key: ts.Expression, taken: ts.Node): void {
    if (!isListedKey(this.checker.getTypeAtLocation(key)) && mayBeFunction(this.checker.getTypeAtLocation(taken)))
      refuse("a computed member that may be a method", key);
  }

  private checkAccess(node: ts.PropertyAccessExpression): boolean {
    const { expression: receiver, name } = node;
    const global = this.globalName(receiver);
    if (global !== undefined) {
      const isAllowed = NAMESPACES.has(global) && (NAMESPACES.get(global)?.has(name.text) ?? true);
      if (
        isWritten(node) ||
        name.text === "prototype" ||
        name.text in Function.prototype ||
        (WITH_FACTORIES.has(global) && name.text !== "isArray" && !isCalled(node)) ||
        !(isAllowed || freezesLiteral(global, node))
      )
        refuse(`\`${excerpt(node)}\``, node);
      return false;
    }
    this.checkTarget(node);
    const declarations = this.declarationsOf(name);
    const holder = this.declarationsOf(receiver);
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
    if (!this.isBehindSink(receiver)) this.checkMember(name.text, declarations, node, isCalled(node));
    return true;
  }

  private namesModule(node: ts.Expression): boolean {
    const isName = ts.isIdentifier(node) || (ts.isPropertyAccessExpression(node) && this.namesModule(node.expression));
    return isName && this.declarationsOf(node).some((one) => ts.isSourceFile(one) || ts.isModuleDeclaration(one));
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

  /**
   * A member of the library must be listed. A value may be a built-in object although its type is an interface of the
   * author's or `any`, so such a use must also be harmless for every built-in member of that name.
   */
  private checkMember(name: string, declarations: readonly ts.Declaration[], use: ts.Node, isCallee: boolean): void {
    // A role's methods leave it to the accessors of its fields to log `this.x = y`, so they must run on no other object.
    // The name decides, because an interface may describe the role.
    if (!isCallee && this.roleMethods.has(name) && mayBeFunction(this.checker.getTypeAtLocation(use)))
      refuse("a method of a role that is used as a value", use);
    const foreign = declarations.filter((one) => !this.program.isOwn(one.getSourceFile()));
    const owners = foreign.map((one) => this.ownerOf(one));
    if (owners.length > 0 && owners.every((owner) => owner === "topology")) return;
    const isListed = READERS.has(name) || (isCallee && MUTATORS.has(name));
    const isMethod = declarations.length > 0 && declarations.every(ts.isMethodDeclaration);
    const isOnThis = ts.isPropertyAccessExpression(use) && use.expression.kind === Kind.ThisKeyword;
    const mayBeBuiltIn = isBuiltInMember(name) && !(isMethod && (isOnThis || !writesBytes(name)));
    const isDangerous = isCallee
      ? mayBeBuiltIn
      : name === "constructor" ||
        (MUTATORS.has(name) && !isPrimitive(this.checker.getTypeAtLocation(use))) ||
        (mayBeBuiltIn && isBuiltInMethod(name) && mayBeFunction(this.checker.getTypeAtLocation(use)));
    const isPlain = foreign.length === 0 && !isDangerous;
    if (owners.includes("other") || !(isListed || isPlain || (isCallee && this.isSend(use))))
      refuse(`the member \`${name}\``, use);
  }

  private ownerOf(declaration: ts.Declaration): "language" | "topology" | "other" {
    const file = declaration.getSourceFile();
    if (isLanguageLibrary(file)) return "language";
    const exported = this.checker.getSymbolAtLocation(file)?.exports;
    const declares = (...names: readonly string[]): boolean =>
      names.every((name) => exported?.has(ts.escapeLeadingUnderscores(name)) === true);
    return declares("peers", "Messages") || declares("journal", "Timers") ? "topology" : "other";
  }

  private isSend(node: ts.Node): boolean {
    return ts.isPropertyAccessExpression(node) && isReferenceType(this.checker.getTypeAtLocation(node.expression));
  }

  /** Tests for a sink, or a member or result of one. A sink copies its arguments. */
  private isBehindSink(node: ts.Expression): boolean {
    if (ts.isPropertyAccessExpression(node) || ts.isCallExpression(node)) return this.isBehindSink(node.expression);
    const [declaration] = this.declarationsOf(node);
    const value = declaration && isTopLevelConstant(declaration) ? declaration.initializer : undefined;
    return value !== undefined && ts.isCallExpression(value) && this.program.rivenName(value.expression) === "sink";
  }

  private checkTarget(node: ts.PropertyAccessExpression | ts.ElementAccessExpression): void {
    const isMutated = isWritten(node) || (ts.isPropertyAccessExpression(node) && MUTATORS.has(node.name.text));
    if (!isMutated) return;
    const names = ts.isPropertyAccessExpression(node)
      ? [node.name.text]
      : literalsOf(this.checker.getTypeAtLocation(node.argumentExpression));
    if (isWritten(node)) for (const name of names) this.assigned.add(name);
    if (ts.isElementAccessExpression(node))
      this.assignsUnlisted ||= !isListedKey(this.checker.getTypeAtLocation(node.argumentExpression));
    if (isWritten(node) && ts.isOptionalChain(node)) refuse("a deletion in an optional chain", node);
    if (node.expression.kind === Kind.SuperKeyword) {
      if (isWritten(node)) refuse("an assignment through `super`", node);
      return;
    }
    const type = this.checker.getNonNullableType(this.checker.getTypeAtLocation(node.expression));
    if (type.getProperty("BYTES_PER_ELEMENT") !== undefined) refuse("a write to a typed array", node);
  }

  private checkBinding(node: ts.BindingElement): void {
    if (!ts.isObjectBindingPattern(node.parent) || node.dotDotDotToken !== undefined) return;
    const name = node.propertyName ?? node.name;
    if (ts.isComputedPropertyName(name)) this.checkKey(name.expression, node.name);
    this.checkTaken(this.namesOf(name), this.checker.getTypeAtLocation(node.parent), node.name);
  }

  private checkProperty(node: ts.PropertyAssignment | ts.ShorthandPropertyAssignment): void {
    if (ts.isIdentifier(node.name) || ts.isStringLiteral(node.name)) {
      if (node.name.text === "__proto__") refuse("`__proto__`", node.name);
    }
    if (!isWritten(node.parent)) return;
    if (ts.isComputedPropertyName(node.name)) refuse("a computed name in an assigned pattern", node.name);
    const taken = ts.isIdentifier(node.name)
      ? this.checker.getPropertySymbolOfDestructuringAssignment(node.name)
      : undefined;
    for (const name of this.namesOf(node.name)) this.checkMember(name, taken?.declarations ?? [], node, false);
  }

  private checkTaken(names: readonly string[], holder: ts.Type, use: ts.Node): void {
    const type = this.checker.getApparentType(this.checker.getNonNullableType(holder));
    for (const name of names) this.checkMember(name, type.getProperty(name)?.declarations ?? [], use, false);
  }

  /** Lists the names that a key in a pattern is known to have. */
  private namesOf(key: ts.Node): readonly string[] {
    if (ts.isComputedPropertyName(key)) return literalsOf(this.checker.getTypeAtLocation(key.expression));
    return ts.isIdentifier(key) || ts.isStringLiteral(key) ? [key.text] : [];
  }

  private declarationsOf(node: ts.Node): readonly ts.Declaration[] {
    if (!ts.isIdentifier(node) && !ts.isPropertyAccessExpression(node)) return [];
    const { parent } = node;
    const symbol =
      ts.isShorthandPropertyAssignment(parent) && parent.name === node
        ? this.checker.getShorthandAssignmentValueSymbol(parent)
        : this.checker.getSymbolAtLocation(node);
    return (symbol && this.program.sources.target(symbol).declarations) ?? [];
  }

  private globalName(node: ts.Node): string | undefined {
    if (!ts.isIdentifier(node)) return undefined;
    const declarations = this.declarationsOf(node);
    if (node.text === "undefined" && declarations.length === 0) return node.text;
    const isGlobal = (one: ts.Declaration): boolean =>
      (one.getSourceFile().isDeclarationFile &&
        !ts.isExternalModule(one.getSourceFile()) &&
        ts.findAncestor(one, ts.isModuleDeclaration) === undefined) ||
      ts.findAncestor(one, (ancestor) => (ancestor.flags & ts.NodeFlags.GlobalAugmentation) !== 0) !== undefined;
    return declarations.some(isGlobal) ? node.text : undefined;
  }
}

function refuse(what: string, node: ts.Node): never {
  throw new Uncompilable(what, node);
}

function excerpt(node: ts.Node): string {
  return /^[^\s({]+/.exec(node.getText())?.[0] ?? ts.SyntaxKind[node.kind];
}

function baseOf(node: ts.ClassDeclaration): ts.Expression | undefined {
  return node.heritageClauses?.find(({ token }) => token === Kind.ExtendsKeyword)?.types[0]?.expression;
}

function computedNameOf({ name }: ts.NamedDeclaration): ts.Expression | undefined {
  return name !== undefined && ts.isComputedPropertyName(name) ? name.expression : undefined;
}

function isStatic(member: ts.ClassElement): boolean {
  return (
    ts.isClassStaticBlockDeclaration(member) || (ts.getCombinedModifierFlags(member) & ts.ModifierFlags.Static) !== 0
  );
}

function isTopLevelConstant(node: ts.Node): node is ts.VariableDeclaration {
  if (!ts.isVariableDeclaration(node) || (node.parent.flags & ts.NodeFlags.Const) === 0) return false;
  return ts.isVariableStatement(node.parent.parent) && ts.isSourceFile(node.parent.parent.parent);
}

/** Tests whether an identifier is evaluated or assigned, as opposed to naming a member, a declaration or a label. */
function isReference(node: ts.Identifier): boolean {
  const { parent } = node;
  if (ts.isShorthandPropertyAssignment(parent)) return true;
  const { name, propertyName, label } = parent as { name?: ts.Node; propertyName?: ts.Node; label?: ts.Node };
  return name !== node && propertyName !== node && label !== node;
}

/** Tests for a function literal, or a name such as `digest` or `hashes.digest`. */
function isLiteralOrName(expression: ts.Expression): boolean {
  const node = skipWrappers(expression);
  if (ts.isPropertyAccessExpression(node)) return isLiteralOrName(node.expression);
  return ts.isFunctionLike(node) || ts.isIdentifier(node);
}

/** Tests for `new C()` and `x instanceof C`, which give no access to the static members of `C`. */
function isConstructedOrTested(use: ts.Node): boolean {
  const { parent } = use;
  if (ts.isNewExpression(parent)) return parent.expression === use;
  return ts.isBinaryExpression(parent) && parent.operatorToken.kind === Kind.InstanceOfKeyword;
}

function isOnPrototype(member: ts.ClassElement): boolean {
  return !isStatic(member) && (ts.isMethodDeclaration(member) || ts.isAccessor(member)) && member.body !== undefined;
}

/** A subclass would define its fields on the returned object, which may be in the state. */
function replacesInstance(node: ts.Node): boolean {
  if (!ts.isReturnStatement(node) || node.expression === undefined) return false;
  return ts.findAncestor(node, ts.isFunctionLike)?.kind === Kind.Constructor;
}

function mentionsThis(node: ts.Node): boolean {
  return (
    node.kind === Kind.ThisKeyword || node.kind === Kind.SuperKeyword || ts.forEachChild(node, mentionsThis) === true
  );
}

function isCalled(node: ts.Expression): boolean {
  const callee = outermost(node);
  return ts.isCallExpression(callee.parent) && callee.parent.expression === callee;
}

function isArgument(node: ts.Expression): boolean {
  return ts.isCallExpression(node.parent) && node.parent.arguments.includes(node);
}

/** A literal is in no state yet, so freezing it needs no undoing. */
function freezesLiteral(global: string, node: ts.PropertyAccessExpression): boolean {
  const { name, parent } = node;
  const [argument] =
    ts.isCallExpression(parent) && parent.expression === node ? parent.arguments.map(skipWrappers) : [];
  const isLiteral =
    argument !== undefined && (ts.isObjectLiteralExpression(argument) || ts.isArrayLiteralExpression(argument));
  return global === "Object" && name.text === "freeze" && isLiteral;
}
