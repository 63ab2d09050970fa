import { Node, SyntaxKind, ts, type ClassDeclaration, type ClassMemberTypes, type Decorator } from "ts-morph";
import type { Span } from "../../model/span.ts";
import type { Member } from "../../model/protocol.ts";
import type { AskNames } from "../syntax/ask.ts";
import { bodiesIn } from "../syntax/bodies.ts";
import { rivenDecorators } from "../syntax/riven/decoratorOf.ts";
import { membersOf } from "../syntax/lineage.ts";
import { spanBetween, spanOf } from "../syntax/source/spanOf.ts";
import { visitTree } from "../syntax/walk.ts";

/** Reads the text and the dependencies of each class member, including inherited ones. */
export function readMembers(
  owner: ClassDeclaration,
  handlers: ReadonlySet<string>,
  root: string,
  checker: ts.TypeChecker,
  ask: AskNames,
): readonly Member[] {
  const all = membersOf(owner);
  const names = all.map(memberName);
  return all
    .filter((member) => !isOverload(member))
    .map((member) => {
      const name = memberName(member);
      return {
        name,
        kind: Node.isConstructorDeclaration(member)
          ? "constructor"
          : isField(member)
            ? "field"
            : handlers.has(name)
              ? "handler"
              : "helper",
        span: wholeSpan(member, root),
        decorators: [...markersOf(member), ...overrideOf(member)].map((word) => spanOf(word, root)),
        uses: membersUsed(member, names, ask),
        names: moduleNamesUsed(member, checker, ask),
      } satisfies Member;
    });
}

/** Returns the members that the given ones use, directly or transitively. */
export function closeOverMembers(members: readonly Member[], start: readonly string[]): readonly string[] {
  const found = new Set<string>();
  const visit = (name: string): void => {
    if (found.has(name)) return;
    found.add(name);
    for (const member of members) if (member.name === name) member.uses.forEach(visit);
  };
  start.forEach(visit);
  return [...found];
}

/** Lists the top-level and imported names that a node uses, in types or values. */
export function moduleNamesUsed(node: Node, checker: ts.TypeChecker, ask: AskNames): readonly string[] {
  const names = inParts(node, "uses of its module", ask, (part, excluded) => moduleNamesIn(part, checker, excluded));
  return [...names].sort();
}

/** Collects names from a node, querying each body separately so that the results can be cached. */
function inParts(
  node: Node,
  question: string,
  ask: AskNames,
  find: (part: ts.Node, excluded: ReadonlySet<ts.Node>) => readonly string[],
): Set<string> {
  const bodies = bodiesIn(node);
  const excluded = new Set<ts.Node>(bodies.map(({ compilerNode }) => compilerNode));
  const inBodies = bodies.flatMap((body) => ask(body, question, () => find(body.compilerNode, new Set())));
  return new Set([...find(node.compilerNode, excluded), ...inBodies]);
}

function moduleNamesIn(node: ts.Node, checker: ts.TypeChecker, excluded: ReadonlySet<ts.Node>): readonly string[] {
  const names = new Set<string>();
  const file = node.getSourceFile();
  const declared = namesAtTop(file);
  for (const identifier of identifiersOf(node, file, excluded)) {
    const { parent, text } = identifier;
    if (!declared.has(text) || names.has(text) || isNameOfMember(identifier)) continue;
    const symbol = ts.isShorthandPropertyAssignment(parent)
      ? checker.getShorthandAssignmentValueSymbol(parent)
      : checker.getSymbolAtLocation(identifier);
    if (symbol?.declarations?.some((one) => one.getSourceFile() === file && isTopLevel(one)) === true) names.add(text);
  }
  return [...names];
}

/** Lists the identifiers in a node, including documentation links, which TypeScript counts as uses. */
function identifiersOf(root: ts.Node, file: ts.SourceFile, excluded: ReadonlySet<ts.Node>): readonly ts.Identifier[] {
  const found: ts.Identifier[] = [];
  const hasLinks = /@(link|see)/.test(root.getFullText(file));
  const visit = (node: ts.Node): void => {
    if (ts.isIdentifier(node)) found.push(node);
    if (hasLinks) for (const text of ts.getJSDocCommentsAndTags(node)) if (text.parent === node) visitTree(text, visit);
  };
  visitTree(root, visit, excluded);
  return found;
}

/** A member name never resolves to a top-level declaration, and resolving it requires type checking. */
function isNameOfMember(identifier: ts.Identifier): boolean {
  const { parent } = identifier;
  if (ts.isPropertyAccessExpression(parent)) return parent.name === identifier;
  if (ts.isQualifiedName(parent)) return parent.right === identifier;
  if (ts.isBindingElement(parent)) return parent.propertyName === identifier;
  return ts.isPropertyAssignment(parent) && parent.name === identifier;
}

const namesOfFile = new WeakMap<ts.SourceFile, ReadonlySet<string>>();

/** Lists the candidate top-level names, to avoid a slow symbol lookup for every other identifier. */
function namesAtTop(file: ts.SourceFile): ReadonlySet<string> {
  const known = namesOfFile.get(file);
  if (known !== undefined) return known;
  const names = new Set(["default"]);
  const visit = (node: ts.Node): void => {
    if (ts.isIdentifier(node)) names.add(node.text);
    else if (!ts.isBlock(node) && !ts.isClassElement(node)) ts.forEachChild(node, visit);
  };
  file.statements.forEach(visit);
  namesOfFile.set(file, names);
  return names;
}

function isTopLevel(declaration: ts.Node): boolean {
  if (ts.isImportSpecifier(declaration) || ts.isImportClause(declaration) || ts.isNamespaceImport(declaration))
    return true;
  if (!ts.isBindingElement(declaration) && !ts.isVariableDeclaration(declaration))
    return ts.isSourceFile(declaration.parent);
  let around: ts.Node = declaration;
  while (!ts.isVariableStatement(around)) {
    if (ts.isSourceFile(around) || ts.isFunctionLike(around)) return false;
    around = around.parent;
  }
  return ts.isSourceFile(around.parent);
}

/** @param all The names of all members of the class. */
function membersUsed(member: ClassMemberTypes, all: readonly string[], ask: AskNames): readonly string[] {
  const names = inParts(member, "members used", ask, membersIn);
  if (names.delete(EVERY)) for (const name of all) names.add(name);
  names.delete(memberName(member));
  return [...names];
}

/** Stands for all members of the class, which differ between the subclasses that inherit the code. */
const EVERY = "*";

function membersIn(root: ts.Node, excluded: ReadonlySet<ts.Node>): readonly string[] {
  const names = new Set<string>();
  const file = root.getSourceFile();
  const others: ts.Node[] = [];
  const visit = (node: ts.Node): void => {
    if (ts.isPropertyAccessExpression(node) && node.expression.kind === SyntaxKind.ThisKeyword)
      names.add(node.name.getText(file));
    const isSelf = node.kind === SyntaxKind.ThisKeyword || node.kind === SyntaxKind.ThisType;
    if (isSelf && !ts.isPropertyAccessExpression(node.parent)) others.push(node);
  };
  visitTree(root, visit, excluded);
  // `const { votes } = this` and `this["votes"]` also name members. Any other use of `this` counts as using all of
  // them.
  if (others.length > 0) names.add(EVERY);
  return [...names];
}

function memberName(member: Node): string {
  if (Node.isConstructorDeclaration(member)) return "constructor";
  if (
    Node.isParameterDeclaration(member) ||
    Node.isPropertyDeclaration(member) ||
    Node.isMethodDeclaration(member) ||
    Node.isGetAccessorDeclaration(member) ||
    Node.isSetAccessorDeclaration(member)
  ) {
    return member.getName();
  }
  return "";
}

function isField(member: Node): boolean {
  return Node.isPropertyDeclaration(member) || Node.isParameterDeclaration(member);
}

function isOverload(member: Node): boolean {
  return (Node.isMethodDeclaration(member) || Node.isConstructorDeclaration(member)) && member.isOverload();
}

/** Lists the decorators that a component may lose. `@Forget` applies wherever its field is. */
function markersOf(member: ClassMemberTypes): readonly Decorator[] {
  const decorators = Node.isDecoratable(member) ? rivenDecorators(member) : [];
  return decorators.filter(({ name }) => name !== "Forget").map(({ node }) => node);
}

/** Locates the `override` keyword, which must be removed because components have no base class. */
function overrideOf(member: ClassMemberTypes): readonly Node[] {
  return Node.isModifierable(member) ? member.getModifiers().filter((word) => word.getText() === "override") : [];
}

/** Covers a node from its first leading comment to the end of the trailing text on its last line. */
export function wholeSpan(node: Node, root: string): Span {
  const start = node.getLeadingCommentRanges()[0]?.getPos() ?? node.getStart(true);
  const trailing = node.getTrailingCommentRanges();
  return spanBetween(
    node.getSourceFile(),
    Math.min(start, node.getStart()),
    trailing[trailing.length - 1]?.getEnd() ?? node.getEnd(),
    root,
  );
}
