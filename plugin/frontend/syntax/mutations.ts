/** Where objects are changed in place. */
import { Node, SyntaxKind, ts, type Expression, type PropertyAccessExpression, type SourceFile } from "ts-morph";
import { askAnew, type Ask, type Search } from "./ask.ts";
import { bodiesIn } from "./bodies.ts";
import { symbolOf } from "./declarationOf.ts";
import { withoutAssertions } from "./literalOf.ts";
import { isInvariant } from "./riven/isInvariant.ts";
import { latticeOf } from "./riven/rivenTypes.ts";
import { nodesWhere } from "./walk.ts";

/**
 * An expression that changes the object that `target` evaluates to, or replaces the value of a variable or of a member
 * (then `target` names it: `count`, `this.count`).
 */
export interface Mutation {
  readonly node: Node;
  readonly target: Expression;
  readonly kind: "object" | "variable";
  /** As the author wrote it: `m.list.push`, `m.x = `, `delete m.x`. */
  readonly what: string;
}

/** Methods of Array, Map, Set and typed arrays that change their receiver. */
const MUTATING_METHODS: ReadonlySet<string> = new Set([
  "push",
  "pop",
  "shift",
  "unshift",
  "splice",
  "sort",
  "reverse",
  "fill",
  "copyWithin",
  "set",
  "add",
  "delete",
  "clear",
]);

/** Methods of the lattices of the library that may change their receiver. */
const GROWING_METHODS: ReadonlySet<string> = new Set(["add", "merge", "at", "do"]);

const MUTATING_OBJECT_FUNCTIONS = new Set([
  "Object.assign",
  "Object.defineProperty",
  "Object.defineProperties",
  "Object.setPrototypeOf",
]);

const CHANGING_NAMES: ReadonlySet<string> = new Set([
  ...MUTATING_METHODS,
  ...GROWING_METHODS,
  ...[...MUTATING_OBJECT_FUNCTIONS].map((name) => name.slice("Object.".length)),
]);

/** The mutations that a node is, itself: several for a destructuring assignment. */
export function mutationsAt(node: Node, ask: Ask = askAnew): readonly Mutation[] {
  if (Node.isBinaryExpression(node) && isAssignment(node.getOperatorToken().getKind())) {
    return assigned(node.getLeft()).flatMap((target) => assignmentTo(target, node));
  }
  if (Node.isPrefixUnaryExpression(node) || Node.isPostfixUnaryExpression(node)) {
    const operator = node.getOperatorToken();
    const changes = operator === SyntaxKind.PlusPlusToken || operator === SyntaxKind.MinusMinusToken;
    return changes ? assignmentTo(node.getOperand(), node) : [];
  }
  if (Node.isDeleteExpression(node)) return assignmentTo(node.getExpression(), node);
  if (Node.isCallExpression(node)) return mutatingCall(node.getExpression(), node.getArguments(), node, ask);
  if (Node.isForOfStatement(node) || Node.isForInStatement(node)) {
    const initializer = node.getInitializer();
    return Node.isVariableDeclarationList(initializer) ? [] : assignmentTo(initializer, node);
  }
  return [];
}

function isAssignment(operator: SyntaxKind): boolean {
  return operator >= SyntaxKind.FirstAssignment && operator <= SyntaxKind.LastAssignment;
}

/** The targets of an assignment, those inside of a destructuring pattern too. */
function assigned(left: Expression): readonly Expression[] {
  const bare = withoutAssertions(left);
  if (Node.isArrayLiteralExpression(bare)) return bare.getElements().flatMap(assigned);
  if (Node.isObjectLiteralExpression(bare)) {
    return bare.getProperties().flatMap((property) => {
      if (Node.isShorthandPropertyAssignment(property)) return [property.getNameNode()];
      if (Node.isPropertyAssignment(property)) return assigned(property.getInitializerOrThrow());
      return [];
    });
  }
  if (Node.isSpreadElement(bare)) return assigned(bare.getExpression());
  return [bare];
}

function assignmentTo(left: Node, node: Node): readonly Mutation[] {
  const target = Node.isExpression(left) ? withoutAssertions(left) : undefined;
  if (Node.isIdentifier(target)) return [{ node, target, kind: "variable", what: target.getText() }];
  if (Node.isPropertyAccessExpression(target) && isMember(target)) {
    return [{ node, target, kind: "variable", what: target.getText() }];
  }
  if (Node.isPropertyAccessExpression(target) || Node.isElementAccessExpression(target)) {
    return [{ node, target: target.getExpression(), kind: "object", what: target.getText() }];
  }
  return [];
}

function mutatingCall(callee: Expression, args: readonly Node[], node: Node, ask: Ask): readonly Mutation[] {
  if (!Node.isPropertyAccessExpression(callee)) return [];
  const [first] = args;
  if (MUTATING_OBJECT_FUNCTIONS.has(callee.getText()) && Node.isExpression(first)) {
    return [{ node, target: first, kind: "object", what: callee.getText() }];
  }
  const [name, receiver] = [callee.getName(), callee.getExpression()];
  const grows =
    GROWING_METHODS.has(name) && ask(receiver, "is a lattice", () => latticeOf(receiver.getType()) !== undefined);
  const changes = MUTATING_METHODS.has(name) && ask(callee, "is a method of the language", () => isBuiltIn(callee));
  if (!grows && !changes) return [];
  return [{ node, target: callee.getExpression(), kind: "object", what: callee.getText() }];
}

/** Whether a method is declared by TypeScript's library, not by the project. */
function isBuiltIn(callee: Expression): boolean {
  const name = Node.isPropertyAccessExpression(callee) ? callee.getNameNode() : callee;
  const declarations = name.getSymbol()?.getDeclarations() ?? [];
  return (
    declarations.length > 0 && declarations.every((declaration) => declaration.getSourceFile().isDeclarationFile())
  );
}

/** Every mutation in a node, and in the functions inside. */
export function mutationsIn(root: Node, ask: Ask = askAnew): readonly Mutation[] {
  return nodesWhere(root, mayChange, isInvariant).flatMap((node) => mutationsAt(node, ask));
}

/** Whether a node is of a kind that {@link mutationsAt} knows, and a call one of a method that may change something. */
function mayChange(node: ts.Node): boolean {
  if (ts.isCallExpression(node)) {
    return ts.isPropertyAccessExpression(node.expression) && CHANGING_NAMES.has(node.expression.name.text);
  }
  return (
    (ts.isBinaryExpression(node) && isAssignment(node.operatorToken.kind)) ||
    ts.isPrefixUnaryExpression(node) ||
    ts.isPostfixUnaryExpression(node) ||
    ts.isDeleteExpression(node) ||
    ts.isForOfStatement(node) ||
    ts.isForInStatement(node)
  );
}

/** The mutations in a program that does not change meanwhile: each file is searched once, however often somebody asks. */
export class Mutations {
  readonly #ofFile = new Map<SourceFile, readonly Mutation[]>();
  readonly #ask: Ask;
  readonly #search: Search;

  constructor(ask: Ask, search: Search) {
    this.#ask = ask;
    this.#search = search;
  }

  /** See {@link mutationsIn}. */
  in(root: Node): readonly Mutation[] {
    const file = root.getSourceFile();
    const all = this.#ofFile.get(file) ?? this.#inFile(file);
    this.#ofFile.set(file, all);
    const [start, end] = [root.getPos(), root.getEnd()];
    return all.filter(({ node }) => start <= node.getPos() && node.getEnd() <= end);
  }

  /** In the order of the source, as {@link mutationsIn}, but what an edit has left as it was is not searched again. */
  #inFile(file: SourceFile): readonly Mutation[] {
    const bodies = bodiesIn(file);
    const apart = new Set(bodies.map(({ compilerNode }) => compilerNode));
    const nodes = [
      ...nodesWhere(file, mayChange, isInvariant, apart),
      ...bodies
        .filter((body) => !isInvariant(body.getParentOrThrow()))
        .flatMap((body) => this.#search(body, "may change something", () => nodesWhere(body, mayChange, isInvariant))),
    ];
    return nodes.sort((a, b) => a.getPos() - b.getPos()).flatMap((node) => mutationsAt(node, this.#ask));
  }
}

/** `this.x`, or `Leader.x` for a class. */
export function isMember(access: PropertyAccessExpression): boolean {
  const object = access.getExpression();
  if (Node.isThisExpression(object)) return true;
  return Node.isIdentifier(object) && Node.isClassDeclaration(symbolOf(object)?.getValueDeclaration());
}
