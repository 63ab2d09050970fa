import { Node, type ForOfStatement, type Type, type VariableDeclaration } from "ts-morph";
import { contains, type Span } from "../../../model/span.ts";
import { symbolOf } from "../../syntax/declarationOf.ts";
import { withoutAssertions } from "../../syntax/literalOf.ts";
import { isAssigned } from "../../syntax/references.ts";
import { isOrdered, sendAt } from "../../syntax/riven/sends.ts";
import { ownIn, someNode } from "../../syntax/walk.ts";
import { handlersOf, type Check, type Validator } from "../check.ts";
import { quoteNode } from "../../syntax/source/quoteNode.ts";
import { spanOf } from "../../syntax/source/spanOf.ts";

/**
 * Reports code that observes insertion order (RVN127). Such code is legal, but most rewrites need insertions to
 * commute.
 */
export const validateOrder: Validator = (check) => {
  const lists = new StateLists(check);
  for (const node of check.find("may see an order", maySeeOrder)) {
    checkElement(node, lists, check);
    if (Node.isForOfStatement(node) && lists.isOrdered(node.getExpression())) checkLoop(node, check);
  }
};

const ITERATORS: ReadonlySet<string> = new Set(["MapIterator", "SetIterator", "IterableIterator", "IteratorObject"]);
const COLLECTIONS: ReadonlySet<string> = new Set(["Map", "Set", "ReadonlyMap", "ReadonlySet", ...ITERATORS]);

/** Recognises expressions that list the entries of mutable state in insertion order. */
class StateLists {
  readonly #iterations: readonly Span[];
  readonly #root: string;
  readonly #ask: Check["ask"];

  constructor(check: Check) {
    const reads = handlersOf(check, check.roles).flatMap((handler) => {
      // An order that only reaches a log constrains no rewrite.
      const logged = (handler.inert ?? []).filter(({ writes }) => writes.length === 0).flatMap((one) => one.reads);
      return handler.reads.filter((read) => !logged.includes(read));
    });
    this.#iterations = reads.filter(({ cell }) => cell.aspect === "order").map(({ span }) => span);
    this.#root = check.open.root;
    this.#ask = check.ask;
  }

  /** Tests for a map, a set, an iterator over one, or an unsorted list of its entries. */
  isOrdered(expression: Node): boolean {
    return this.isCollection(expression) || this.isList(expression);
  }

  isCollection(expression: Node): boolean {
    const isCollection = (): boolean => isOneOf(expression.getType(), COLLECTIONS);
    return this.#isState(expression) && this.#ask(expression, "is a collection", isCollection);
  }

  /**
   * Tests for `[...this.waiting]`, `Array.from(...)` or `Object.keys(...)`, possibly filtered, mapped or held in a
   * variable.
   */
  isList(expression: Node): boolean {
    if (!Node.isExpression(expression)) return false;
    const bare = withoutAssertions(expression);
    if (Node.isArrayLiteralExpression(bare)) {
      return bare
        .getElements()
        .some((element) => Node.isSpreadElement(element) && this.isOrdered(element.getExpression()));
    }
    if (Node.isIdentifier(bare)) {
      const declaration = symbolOf(bare)?.getValueDeclaration();
      if (!Node.isVariableDeclaration(declaration)) return false;
      const initializer = declaration.getInitializer();
      return initializer !== undefined && this.isList(initializer) && !isSorted(declaration);
    }
    const callee = Node.isCallExpression(bare) ? bare.getExpression() : undefined;
    if (!Node.isCallExpression(bare) || !Node.isPropertyAccessExpression(callee)) return false;
    const [first] = bare.getArguments();
    const called = callee.getText();
    if (called === "Array.from") return first !== undefined && this.isOrdered(first);
    if (/^Object\.(keys|values|entries)$/.test(called)) return first !== undefined && this.#isState(first);
    return ["filter", "map", "slice"].includes(callee.getName()) && this.isList(callee.getExpression());
  }

  #isState(expression: Node): boolean {
    // A pattern iterates over its initializer at its own span.
    const parent = expression.getParent();
    const own = spanOf(Node.isVariableDeclaration(parent) ? parent : expression, this.#root);
    return this.#iterations.some((span) => contains(own, span) || contains(span, own));
  }
}

function isSorted(declaration: VariableDeclaration): boolean {
  const scope =
    declaration.getFirstAncestor((node) => Node.isFunctionLikeDeclaration(node)) ?? declaration.getSourceFile();
  return someNode(scope, (node) => {
    const list = Node.isPropertyAccessExpression(node) && node.getName() === "sort" ? node.getExpression() : undefined;
    return Node.isIdentifier(list) && symbolOf(list)?.getValueDeclaration() === declaration;
  });
}

const PICKS: ReadonlySet<string> = new Set(["at", "find", "findLast", "findIndex", "indexOf", "pop", "shift", "join"]);

function maySeeOrder(node: Node): boolean {
  if (Node.isForOfStatement(node) || Node.isElementAccessExpression(node)) return true;
  if (Node.isVariableDeclaration(node)) return Node.isArrayBindingPattern(node.getNameNode());
  const callee = Node.isCallExpression(node) ? node.getExpression() : undefined;
  return Node.isPropertyAccessExpression(callee) && (PICKS.has(callee.getName()) || callee.getName() === "next");
}

function checkElement(node: Node, lists: StateLists, check: Check): void {
  if (Node.isElementAccessExpression(node) && lists.isList(node.getExpression()))
    observed(node, node.getExpression(), check);
  if (Node.isVariableDeclaration(node) && Node.isArrayBindingPattern(node.getNameNode())) {
    const initializer = node.getInitializer();
    if (initializer !== undefined && lists.isOrdered(initializer)) observed(node, initializer, check);
  }
  const callee = Node.isCallExpression(node) ? node.getExpression() : undefined;
  if (!Node.isPropertyAccessExpression(callee)) return;
  const receiver = callee.getExpression();
  if (PICKS.has(callee.getName()) && lists.isList(receiver)) observed(node, receiver, check);
  const isIterator = callee.getName() === "next" && isOneOf(receiver.getType(), ITERATORS);
  if (isIterator && lists.isCollection(receiver)) observed(node, receiver, check);
}

function observed(place: Node, collection: Node, { report }: Check): void {
  report("RVN127", `this value depends on the insertion order of ${quoteNode(collection, "a collection")}`, place);
}

function checkLoop(loop: ForOfStatement, check: Check): void {
  const { ask, report } = check;
  const collection = quoteNode(loop.getExpression(), "a collection");
  const body = ownIn(loop.getStatement());
  const sends = body.flatMap((node) => sendAt(node, ask) ?? []);
  for (const send of sends.filter((candidate) => isOrdered(candidate, ask) && !dependsOn(candidate.receiver, loop))) {
    const message = `the ordered messages \`${send.message}\` are sent in the insertion order of ${collection}`;
    report("RVN127", message, send.call);
  }
  const returns = body.filter((node) => Node.isReturnStatement(node));
  const exit = body.find((node) => Node.isReturnStatement(node) || (Node.isBreakStatement(node) && leaves(node, loop)));
  if (exit === undefined) return;
  // An early exit that only tests for existence is independent of order. Using the entry that it found is not.
  const isOneThatMatters =
    sends.length > 0 ||
    returns.some((node) => dependsOn(node, loop)) ||
    body.some((node) => isAssigned(node.compilerNode) && !isCount(node.getParent()) && !isDeclaredIn(node, loop)) ||
    handlersOf(check, check.roles).some(({ effects }) =>
      effects.some(
        (effect) =>
          effect.kind === "write" &&
          effect.operation !== "increment" &&
          contains(spanOf(loop, check.open.root), effect.span),
      ),
    );
  if (!isOneThatMatters) return;
  report("RVN127", `this loop exits early, so its result depends on the insertion order of ${collection}`, exit);
}

function isCount(node: Node | undefined): boolean {
  return Node.isPrefixUnaryExpression(node) || Node.isPostfixUnaryExpression(node);
}

/** Tests whether a `break` ends this loop, rather than a nested loop or switch. */
function leaves(node: Node, loop: ForOfStatement): boolean {
  const target = node.getFirstAncestor(
    (ancestor) => Node.isIterationStatement(ancestor) || Node.isSwitchStatement(ancestor),
  );
  return target === loop;
}

/** Tests whether an expression uses a variable that the loop or its body declares. */
function dependsOn(expression: Node, loop: ForOfStatement): boolean {
  return someNode(expression, (node) => Node.isIdentifier(node) && isDeclaredIn(node, loop));
}

function isDeclaredIn(node: Node, loop: ForOfStatement): boolean {
  if (Node.isPropertyAccessExpression(node) || Node.isElementAccessExpression(node))
    return isDeclaredIn(node.getExpression(), loop);
  const declaration = Node.isIdentifier(node) ? symbolOf(node)?.getValueDeclaration() : undefined;
  return declaration !== undefined && declaration.getAncestors().includes(loop);
}

function isOneOf(type: Type, names: ReadonlySet<string>): boolean {
  return type.isUnion()
    ? type.getUnionTypes().some((part) => isOneOf(part, names))
    : names.has(type.getSymbol()?.getName() ?? "");
}
