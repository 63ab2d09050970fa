/**
 * Refuses a test for the class of an error that loses this class in a reply (RVN174).
 *
 *     try { await this.bank.charge(m); } catch (error) { if (error instanceof Declined) … }
 *
 * This is accepted if the protocol exports `Declined`, or if only the role's own code throws it.
 */
import { Node, ts, type BinaryExpression, type CallExpression, type Expression, type Identifier } from "ts-morph";
import { BUILT_IN_ERRORS } from "../../../../decorators/conventions.ts";
import { classesOf, errorClassesOf } from "../../read/classesOf.ts";
import { packageOf } from "../../read/decoratedClasses.ts";
import { symbolOf, valueExports } from "../../syntax/declarationOf.ts";
import { externalName } from "../../syntax/externalName.ts";
import { isErrorType } from "../../syntax/plainData.ts";
import { isAssigned } from "../../syntax/references.ts";
import { isAsk } from "../../syntax/riven/asks.ts";
import { RIVEN, rivenName } from "../../syntax/riven/rivenName.ts";
import { holdsPort, refTargets } from "../../syntax/riven/rivenTypes.ts";
import { roleDeclaration } from "../../syntax/riven/roleDeclarations.ts";
import { quoteNode } from "../../syntax/source/quoteNode.ts";
import { instanceMethods } from "../../syntax/lineage.ts";
import { type Check, isClassTest, type LanguageCheck } from "../check.ts";

export const validateErrorTests: LanguageCheck = (check) => {
  for (const test of check.find("tests a class", isClassTest).filter(isClassTest)) {
    const type = test.getRight();
    if (!isLostInReply(type, check)) continue;
    const local = codeReachedFrom(originsOf(test.getLeft(), check));
    const requests = requestsIn(local);
    if (requests.length === 0 || isAggregatedLocally(test, local, check)) continue;
    // The code of a port or a client is unknown, so the test is taken to be meant for it unless it has another use.
    const hasOtherUse = usesClass(local, type) || isPrivateToRole(test, check);
    const request = requests.find((call) => mayRejectWith(call, type)) ?? (hasOtherUse ? undefined : requests[0]);
    if (request === undefined) continue;
    const name = quoteNode(type, "that this tests");
    check.report("RVN174", `an error loses the class ${name} on its way from another role`, test, {
      related: [{ message: "this request rejects with a copy of the error", at: request }],
    });
  }
};

function isLostInReply(type: Expression, { open, checker }: Check): boolean {
  const instance = type.getType().getProperty("prototype")?.getTypeAtLocation(type);
  const isOfProject = declarationOfClass(type)?.getSourceFile().isDeclarationFile === false;
  // The data of an error may hold a `Date` or a `Map`, which keeps its class.
  if (instance === undefined || !(isOfProject || isErrorType(checker, instance.compilerType))) return false;
  // The caller's own runtime creates these errors.
  if (rivenName(type) !== undefined || externalName(type)?.module === `${RIVEN}/runtime`) return false;
  const builtIns = ["Error", ...BUILT_IN_ERRORS.map(({ name }) => name)];
  if (builtIns.includes(globalName(type))) return false;
  const classes = classesOf(open);
  return !errorClassesOf(open).some((name) => classes.get(name) === declarationOfClass(type));
}

/** Tests for an `AggregateError` that the role may create itself, as `Promise.any` and `quorum` do. */
function isAggregatedLocally(test: BinaryExpression, local: readonly Node[], check: Check): boolean {
  if (globalName(test.getRight()) !== "AggregateError") return false;
  const isParameter = (callee: Node): boolean =>
    Node.isIdentifier(callee) && Node.isParameterDeclaration(symbolOf(callee)?.getValueDeclaration());
  const runsCallback = local.filter(Node.isCallExpression).some((call) => isParameter(call.getExpression()));
  const aggregates = (name: Expression): boolean =>
    ["AggregateError", "Promise.any"].includes(globalName(name)) || rivenName(name) === "quorum";
  return (runsCallback ? codeOfRolesWith(test, check) : local).some(
    (node) => Node.isExpression(node) && aggregates(node),
  );
}

/** Tests for an unexported class that only the testing role uses, so that no port or client can throw it. */
function isPrivateToRole(test: BinaryExpression, check: Check): boolean {
  const type = test.getRight();
  const symbol = type.getType().getSymbol();
  const file = symbol?.getValueDeclaration()?.getSourceFile();
  if (symbol === undefined || file === undefined || file.isDeclarationFile()) return false;
  if (valueExports(file.compilerNode, check.checker).has(symbol.compilerSymbol)) return false;
  const own = new Set(codeOfRolesWith(test, check));
  // The module may also implement a port.
  const others = codeReachedFrom([file]).filter((node) => !own.has(node));
  return !usesClass(others, type) && !requestsIn([...own]).some((request) => mayRejectWith(request, type));
}

function codeOfRolesWith(test: Node, { roles }: Check): readonly Node[] {
  const owners = roles.filter(({ units }) => test.getAncestors().some((ancestor) => units.includes(ancestor)));
  return codeReachedFrom(owners.flatMap(({ classes }) => classes));
}

function globalName(node: Node): string {
  const external = externalName(node);
  return external?.module === undefined ? (external?.path.join(".") ?? "") : "";
}

function declarationOfClass(type: Node): ts.Node | undefined {
  return type.getType().getSymbol()?.compilerSymbol.valueDeclaration;
}

/** Lists the code whose errors a value may be: `try` blocks, and the promises whose rejections it takes. */
function originsOf(value: Node, check: Check, seen = new Set<Node>()): readonly Node[] {
  if (seen.has(value)) return [];
  seen.add(value);
  const follow = (next: Node): readonly Node[] => originsOf(next, check, seen);
  if (Node.isAwaitExpression(value)) return keepsRejection(value.getExpression()) ? [value] : [];
  // An access or an assertion, as in `(result as Rejected).reason`, keeps the origin of its operand.
  if (Node.isExpressioned(value) || Node.isLeftHandSideExpressioned(value)) return follow(value.getExpression());
  if (!Node.isIdentifier(value)) return [];
  const declaration = symbolOf(value)?.getValueDeclaration();
  const owner = declaration?.getParent();
  if (declaration === undefined || owner === undefined) return [];
  if (Node.isCatchClause(owner)) return [owner.getParentIfKindOrThrow(ts.SyntaxKind.TryStatement).getTryBlock()];
  if (Node.isParameterDeclaration(declaration)) {
    const position = owner.getChildrenOfKind(ts.SyntaxKind.Parameter).indexOf(declaration);
    return [owner, ...referencesTo(owner, check)].flatMap((use) => originsOfParameter(use, position, follow));
  }
  return valuesOf(declaration, check).flatMap(follow);
}

/** Tests for a promise that may be fulfilled with an error, as `request.catch((error) => error)` is. */
function keepsRejection(promise: Node): boolean {
  const callee = Node.isCallExpression(promise) ? promise.getExpression() : undefined;
  return Node.isPropertyAccessExpression(callee) && ["allSettled", "catch"].includes(callee.getName());
}

/** @param use A function, or an expression that names it. */
function originsOfParameter(use: Node, position: number, follow: (value: Node) => readonly Node[]): readonly Node[] {
  const call = use.getParent();
  if (!Node.isCallExpression(call)) return [];
  const [callee, values] = [call.getExpression(), call.getArguments()];
  if (callee === use) return values.slice(position, position + 1).flatMap(follow);
  if (!Node.isPropertyAccessExpression(callee)) return [];
  const takesRejection = callee.getName() === "catch" || (callee.getName() === "then" && values[1] === use);
  // Any other callback, such as that of `results.filter`, receives parts of its receiver.
  return takesRejection ? [callee.getExpression()] : follow(callee.getExpression());
}

/** Lists the values that a variable receives, or of which it receives a part. */
function valuesOf(declaration: Node, check: Check): readonly Node[] {
  const variable = Node.isBindingElement(declaration)
    ? declaration.getFirstAncestor(Node.isVariableDeclaration)
    : declaration;
  if (!Node.isVariableDeclaration(variable)) return [];
  const loop = variable.getParent().getParent();
  const initial = Node.isForOfStatement(loop) ? loop.getExpression() : variable.getInitializer();
  const assigned = referencesTo(variable, check).flatMap((use) => {
    const assignment = use.getParent();
    const isTarget = Node.isBinaryExpression(assignment) && assignment.getLeft() === use;
    return isTarget && isAssigned(use.compilerNode) ? assignment.getRight() : [];
  });
  return initial === undefined ? assigned : [initial, ...assigned];
}

/** Lists the expressions that name a declaration, or the variable that holds a function. */
function referencesTo(target: Node, { find }: Check): readonly Node[] {
  const declaration = Node.isExpression(target) ? target.getParent() : target;
  if (declaration === undefined || !Node.hasName(declaration)) return [];
  const name = declaration.getName();
  return find(`is the name ${name}`, (node) => Node.isIdentifier(node) && node.getText() === name)
    .filter(Node.isIdentifier)
    .filter((use) => use !== declaration.getNameNode() && symbolOf(use)?.getValueDeclaration() === declaration)
    .map((use) => (isMemberName(use) ? use.getParent() : use));
}

function isMemberName(name: Identifier): boolean {
  const access = name.getParent();
  return Node.isPropertyAccessExpression(access) && access.getNameNode() === name;
}

/** Lists the nodes of some code, and of the project's declarations that it names. It stops at other roles. */
function codeReachedFrom(roots: readonly Node[]): readonly Node[] {
  const nodes: Node[] = [];
  const reached = new Set(roots);
  const visit = (node: Node): void => {
    if (Node.isTypeNode(node) && !Node.isExpressionWithTypeArguments(node)) return;
    nodes.push(node);
    if (isClassTest(node)) return visit(node.getLeft());
    if (Node.isCallExpression(node) && isRequest(node)) return node.getArguments().forEach(visit);
    const declaration = Node.isIdentifier(node) ? symbolOf(node)?.getValueDeclaration() : undefined;
    if (declaration !== undefined && mayRunLater(declaration)) reached.add(declaration);
    node.forEachChild(visit);
  };
  for (const root of reached) visit(root);
  return nodes;
}

function mayRunLater(declaration: Node): boolean {
  if (Node.isSourceFile(declaration) || declaration.getSourceFile().isDeclarationFile()) return false;
  if (Node.isClassDeclaration(declaration)) return roleDeclaration(declaration) === undefined;
  // The errors of `const balance = await this.bank.balance(m)` were thrown at that statement.
  return !Node.isVariableDeclaration(declaration) || !Node.isAwaitExpression(declaration.getInitializer());
}

/** Lists the code of the handlers that answer a request, and of those that they ask in turn. */
function codeThatAnswers(first: CallExpression): readonly Node[] {
  const handlers = new Set(handlersAskedBy(first));
  const code: (readonly Node[])[] = [];
  for (const handler of handlers) {
    const nodes = codeReachedFrom([handler]);
    code.push(nodes);
    for (const next of nodes.filter(Node.isCallExpression).flatMap(handlersAskedBy)) handlers.add(next);
  }
  return code.flat();
}

function handlersAskedBy(call: CallExpression): readonly Node[] {
  const callee = call.getExpression();
  if (!Node.isPropertyAccessExpression(callee)) return [];
  const name = callee.getName();
  const roles = refTargets(callee.getExpression().getType())?.filter((role) => isAsk(role, name)) ?? [];
  return roles.flatMap((role) => instanceMethods(role).get(name) ?? []);
}

function mayRejectWith(request: CallExpression, type: Node): boolean {
  return usesClass(codeThatAnswers(request), type);
}

function requestsIn(code: readonly Node[]): readonly CallExpression[] {
  return code.filter(Node.isCallExpression).filter(isRequest);
}

function isRequest(call: CallExpression): boolean {
  const callee = call.getExpression();
  if (!Node.isPropertyAccessExpression(callee)) return false;
  return holdsPort(callee.getExpression()) || handlersAskedBy(call).length > 0;
}

/** Tests whether code names a class or, for that of a package, anything of this package. */
function usesClass(code: readonly Node[], type: Node): boolean {
  const tested = declarationOfClass(type);
  const from = tested && packageOf(tested);
  return code.filter(Node.isIdentifier).some((name) => {
    const declaration = symbolOf(name)?.compilerSymbol.valueDeclaration;
    if (declaration === undefined) return false;
    return declaration === tested || (from !== undefined && packageOf(declaration) === from);
  });
}
