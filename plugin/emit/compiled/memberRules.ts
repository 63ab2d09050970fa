/**
 * The part of the allow-list that decides which members code may read, call and assign. Code never holds a built-in method that
 * writes, so it does not matter on which receiver a function runs.
 */
import { ts } from "ts-morph";
import { mayWrite, MUTATORS, NAMESPACES, READERS, WITH_FACTORIES } from "./library.ts";
import { declarationsOf, excerpt, type Program, refuse } from "./program.ts";
import { isCalled, isTopLevelConstant, isWritten, outermost, skipWrappers } from "./syntax.ts";
import { isLanguageLibrary, isListedKey, isReferenceType, literalsOf, mayBeFunction } from "./types.ts";

export class MemberRules {
  /** The names of the methods of the hosted class and of its base classes. */
  private readonly roleMethods = new Set<string>();
  private readonly checker: ts.TypeChecker;

  constructor(private readonly program: Program) {
    this.checker = program.sources.checker;
  }

  addRole(node: ts.ClassDeclaration): void {
    for (const { name } of node.members.filter(ts.isMethodDeclaration))
      for (const one of this.namesOf(name)) this.roleMethods.add(one);
  }

  checkElement(node: ts.ElementAccessExpression): void {
    this.checkTarget(node);
    // A logical assignment also yields the old value.
    if (isWritten(node) && !isLogicallyAssigned(node)) return;
    this.checkKey(node.argumentExpression, node);
    const names = literalsOf(this.checker.getTypeAtLocation(node.argumentExpression));
    this.checkTaken(names, this.checker.getTypeAtLocation(node.expression), node);
  }

  /** A key that the types do not list could name a mutating method, or a method of the role. */
  private checkKey(key: ts.Expression, taken: ts.Node): void {
    if (!isListedKey(this.checker.getTypeAtLocation(key)) && mayBeFunction(this.checker.getTypeAtLocation(taken)))
      refuse("a computed member that may be a method", key);
  }

  /**
   * A member of the library must be listed. Any value may be a built-in object, even `this`, so the name alone decides whether
   * a member may write.
   */
  checkMember(name: string, declarations: readonly ts.Declaration[], use: ts.Node, isCallee: boolean): void {
    // On another receiver the method would leave compiled code without notice, so the usual forms are reported here.
    if (!isCallee && this.roleMethods.has(name) && mayBeFunction(this.checker.getTypeAtLocation(use)))
      refuse("a method of a role that is used as a value", use);
    const isLogged = isCallee && (MUTATORS.has(name) || this.isSend(use));
    const isOwnMethod = declarations.length > 0 && declarations.every(ts.isMethodDeclaration);
    const mayRebind = isCallee && ["apply", "bind", "call"].includes(name) && !isOwnMethod;
    if ((mayWrite(name) || mayRebind) && !isLogged) refuse(`the member \`${name}\``, use);
    const owners = declarations
      .filter((one) => !this.program.isOwn(one.getSourceFile()))
      .map((one) => this.ownerOf(one));
    if (owners.includes("other") || (owners.includes("language") && !isLogged && !READERS.has(name)))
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
  isBehindSink(node: ts.Expression): boolean {
    if (ts.isPropertyAccessExpression(node) || ts.isCallExpression(node)) return this.isBehindSink(node.expression);
    const [declaration] = declarationsOf(node, this.program);
    const value = declaration && isTopLevelConstant(declaration) ? declaration.initializer : undefined;
    return value !== undefined && ts.isCallExpression(value) && this.program.rivenName(value.expression) === "sink";
  }

  checkTarget(node: ts.PropertyAccessExpression | ts.ElementAccessExpression): void {
    const isMutated = isWritten(node) || (ts.isPropertyAccessExpression(node) && MUTATORS.has(node.name.text));
    if (!isMutated) return;
    if (isWritten(node) && ts.isOptionalChain(node)) refuse("a deletion in an optional chain", node);
    if (node.expression.kind === ts.SyntaxKind.SuperKeyword) {
      if (isWritten(node)) refuse("an assignment through `super`", node);
      return;
    }
    const type = this.checker.getNonNullableType(this.checker.getTypeAtLocation(node.expression));
    if (type.getProperty("BYTES_PER_ELEMENT") !== undefined) refuse("a write to a typed array", node);
  }

  checkBinding(node: ts.BindingElement): void {
    if (!ts.isObjectBindingPattern(node.parent) || node.dotDotDotToken !== undefined) return;
    const name = node.propertyName ?? node.name;
    if (ts.isComputedPropertyName(name)) this.checkKey(name.expression, node.name);
    this.checkTaken(this.namesOf(name), this.checker.getTypeAtLocation(node.parent), node.name);
  }

  checkProperty(node: ts.PropertyAssignment | ts.ShorthandPropertyAssignment): void {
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
}

export function checkGlobalMember(global: string, node: ts.PropertyAccessExpression): void {
  const { name } = node;
  const isAllowed = NAMESPACES.has(global) && (NAMESPACES.get(global)?.has(name.text) ?? true);
  if (
    isWritten(node) ||
    name.text === "prototype" ||
    name.text in Function.prototype ||
    (WITH_FACTORIES.has(global) && name.text !== "isArray" && !isCalled(node)) ||
    !(isAllowed || freezesLiteral(global, node))
  )
    refuse(`\`${excerpt(node)}\``, node);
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

function isLogicallyAssigned(node: ts.Node): boolean {
  const { parent } = outermost(node);
  const kind = ts.isBinaryExpression(parent) ? parent.operatorToken.kind : undefined;
  return kind === ts.SyntaxKind.BarBarEqualsToken || kind === ts.SyntaxKind.QuestionQuestionEqualsToken;
}
