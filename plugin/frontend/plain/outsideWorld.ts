/** Checks what the service does to the world outside its state: code that is not read, handles, events and sinks. */
import { ts } from "ts-morph";
import { createDiagnostic } from "../../diagnostics/createDiagnostic.ts";
import type { Diagnostic } from "../../diagnostics/diagnostic.ts";
import { isAccess } from "../desugar/nodes.ts";
import { builtInNameOf } from "../syntax/builtInName.ts";
import { isOfStandardLibrary } from "../syntax/isOfStandardLibrary.ts";
import { isErrorType } from "../syntax/plainData.ts";
import { isAssigned } from "../syntax/references.ts";
import { spanOf } from "../syntax/source/spanOf.ts";
import { isCallableType, isScalar, membersOf } from "../types/typeKinds.ts";
import { adviseOn } from "./adviseOn.ts";
import type { ServiceFacts } from "./facts.ts";
import { encloses, takesAtMost, UseSearch } from "./keys/uses.ts";
import { accessedName } from "./pointsTo/evaluate.ts";
import { isReceived, type AbstractObject, type SideEffect } from "./pointsTo/heap.ts";
import { ANY_PACKAGE } from "./pointsTo/operations.ts";
import type { Refusals } from "./refusals.ts";
import { initializerOf } from "./serviceClass.ts";
import type { Unread } from "./sharedState.ts";
import type { ServiceSignatures } from "./signatures.ts";
import type { TopLevels } from "./topLevel.ts";

/** Tests for `process.env.NAME`, `NAME in process.env` and `const { NAME } = process.env`, unless the code writes there. */
function isReadOfEnvironment({ name, node }: SideEffect): boolean {
  if (name !== "process.env") return false;
  const { parent } = node;
  if (ts.isBinaryExpression(parent)) return parent.operatorToken.kind === ts.SyntaxKind.InKeyword;
  if (ts.isVariableDeclaration(parent)) return ts.isObjectBindingPattern(parent.name);
  const isLookUp = isAccess(parent) && parent.expression === node;
  return isLookUp && !isAssigned(parent) && !ts.isDeleteExpression(parent.parent);
}

/** Lists the uses of packages, of native I/O and of whatever else has no model. */
export function foreignUses(facts: ServiceFacts, { forwarded, opaque }: TopLevels): readonly Unread[] {
  const { checker } = facts.service.open;
  /** Creating an error, testing a class and reading an enum or a literal constant reach no state. */
  const isHarmless = (node: ts.Node): boolean => {
    const { parent } = node;
    const isQualifier = isAccess(parent) && parent.expression === node && ts.isIdentifier(node);
    if (isQualifier && isHarmless(parent)) return true;
    if (
      ts.isBinaryExpression(parent) &&
      parent.right === node &&
      parent.operatorToken.kind === ts.SyntaxKind.InstanceOfKeyword
    )
      return true;
    const creation = ts.isNewExpression(parent) && parent.expression === node ? parent : node;
    if (ts.isNewExpression(creation)) return isErrorType(checker, checker.getTypeAtLocation(creation));
    if (ts.isCallExpression(node)) {
      const owner =
        node.expression.kind === ts.SyntaxKind.SuperKeyword ? ts.findAncestor(node, ts.isClassLike) : undefined;
      return owner !== undefined && isErrorType(checker, checker.getTypeAtLocation(owner));
    }
    const type = checker.getTypeAtLocation(node);
    return isScalar(type) && type.isLiteral();
  };
  const isListed = (node: ts.Node): boolean =>
    [...opaque].some(({ declaration }) => facts.pointsTo.variables.isPathFrom(node, declaration));
  const uses = facts
    .effects("foreign", "construct", "call")
    .filter((use) => !isReadOfEnvironment(use))
    .filter(({ node }) => !forwarded.has(node) && !isListed(node) && !isHarmless(node));
  // A value that a package passes to a callback has no name of its own.
  const named = uses.filter(({ name }) => name !== ANY_PACKAGE);
  return (named.length > 0 ? named : uses).map(({ node, name = "" }) => ({
    what: name.includes(" ") ? name : `\`${name}\``,
    node,
  }));
}

/** Finds the uses of an `AsyncLocalStorage`, which no promise makes right. */
export function findContextUses(facts: ServiceFacts): readonly Diagnostic[] {
  const { checker, root } = facts.service.open;
  const isOfStorage = ({ node }: SideEffect): boolean =>
    ts.isCallExpression(node) &&
    builtInNameOf(checker.getResolvedSignature(node)?.declaration) ===
      "async_hooks:.AsyncLocalStorage.prototype.getStore";
  const use = facts.effects("foreign", "construct", "call", "pure").find(isOfStorage);
  if (use === undefined) return [];
  const details = {
    label: "a thread does not have the caller's context",
    help: "read the store in the application, and pass the value as an argument.",
  };
  return [createDiagnostic("RVN108", "a service cannot read an `AsyncLocalStorage`", spanOf(use.node, root), details)];
}

/** Lists what `isolated` covers, or reports it if the service makes no such promise. */
export function checkPromise(facts: ServiceFacts, unread: readonly Unread[], refusals: Refusals): readonly string[] {
  const { options, role } = facts.service;
  const names = [...new Set(unread.map(({ what }) => what))];
  // No promise makes the use of a context right.
  if (options.has("isolated") || unread[0] === undefined || findContextUses(facts).length > 0) return names;
  const list = new Intl.ListFormat("en-GB").format(names);
  refusals.report(unread, "RVN315", `\`${role.name}\` uses ${list}, which Riven does not follow`, unread[0].node, {
    label: "through this, one key could affect another",
    ...adviseOn(
      facts,
      unread.map(({ node }) => node),
    ),
  });
  return names;
}

/** Tests for a comparison that a copy does not affect, although the analysis finds received objects in it. */
function comparesOwnValues(facts: ServiceFacts, node: ts.Node): boolean {
  const { checker } = facts.service.open;
  // A promise stands for its value in the analysis, but is itself never copied.
  const isPromise = (operand: ts.Node): boolean =>
    membersOf(checker.getTypeAtLocation(operand).getNonNullableType()).every(
      ({ symbol }: Partial<ts.Type>) => symbol?.name === "Promise" && symbol.declarations?.some(isOfStandardLibrary),
    );
  if (ts.isBinaryExpression(node)) return isPromise(node.left) && isPromise(node.right);
  // In `list.indexOf(found)` after `found = list.find(…)`, the first match is the element itself, in a list of copies too.
  const search = new UseSearch(facts);
  const constantOf = (name: ts.Node | undefined): ts.Node | undefined => {
    const declaration = name && search.declarationOf(name);
    return declaration && ts.getCombinedNodeFlags(declaration) & ts.NodeFlags.Const ? declaration : undefined;
  };
  const listOf = (call: ts.Node | undefined, method: string): ts.Node | undefined => {
    const callee = call && ts.isCallExpression(call) ? call.expression : undefined;
    return callee && isAccess(callee) && accessedName(callee) === method ? constantOf(callee.expression) : undefined;
  };
  const [list, found] = [
    listOf(node, "indexOf"),
    ts.isCallExpression(node) ? constantOf(node.arguments[0]) : undefined,
  ];
  const origin = found && initializerOf(found);
  if (list === undefined || origin === undefined || listOf(origin, "find") !== list) return false;
  // With the index, the callback could choose the second occurrence of one object.
  return ts.isCallExpression(origin) && takesAtMost(origin.arguments[0], 1);
}

/** Tests for code such as `event.constructor.name`. The copy of an error keeps the name of any class. */
export function readsReceivedClass(facts: ServiceFacts): boolean {
  const { checker } = facts.service.open;
  const asksForClass = (node: ts.Node): boolean => {
    const { parent } = node;
    if (isAccess(parent)) return parent.expression === node && accessedName(parent) === "constructor";
    const isOperand = ts.isCallExpression(parent) && parent.arguments[0] === node;
    return isOperand && facts.libraryNameOf(parent.expression) === "Object.getPrototypeOf";
  };
  return facts.pointsTo.heap.values
    .keys()
    .filter((node) => !ts.isSourceFile(node) && asksForClass(node) && facts.valuesOf(node).some(isReceived))
    .some((node) => !isErrorType(checker, checker.getTypeAtLocation(node)));
}

export function checkEffects(facts: ServiceFacts, signatures: ServiceSignatures, refusals: Refusals): void {
  const { open, classes, role, isWhole } = facts.service;
  const { checker } = open;
  const operandsOf = (node: ts.Node): readonly ts.Expression[] => (ts.isCallExpression(node) ? node.arguments : []);
  for (const { node, objects } of facts.effects("send", "call"))
    // In `setTimeout(notify)`, the argument is what is called.
    for (const operand of operandsOf(node).filter(
      (argument) => !facts.valuesOf(argument).some((value) => objects.has(value)),
    ))
      signatures.checkCopy(checker.getTypeAtLocation(operand), facts.valuesOf(operand), "this argument", operand);
  for (const { node, objects } of facts.effects("sink", "call"))
    for (const operand of objects.size > 0 ? operandsOf(node) : [])
      // In `setTimeout(sink(done))`, the argument is what is called.
      if (
        isCallableType(checker.getTypeAtLocation(operand)) &&
        !facts.valuesOf(operand).some((value) => objects.has(value))
      )
        refusals.report(operand, "RVN193", "a sink cannot take a callback", operand, {
          label: "the sink could call this at any time",
          help: "pass data.",
        });
  const isSentAsRecord = ({ node }: AbstractObject): boolean => {
    if (!ts.isClassDeclaration(node) || signatures.classes.has(node)) return false;
    const type = checker.getTypeAtLocation(node);
    return !isErrorType(checker, type) && signatures.copying(type).blocker === undefined;
  };
  for (const { node, objects } of facts.effects("test", "call"))
    if ([...objects].some(isSentAsRecord))
      refusals.report(node, "RVN121", "`instanceof` tests the copy of an argument", node, {
        label: "a copy has no class",
        help: "test a property instead.",
      });
  for (const { node, objects } of facts.effects("compare", "construct", "call", "pure"))
    if ([...objects].some(isReceived) && !comparesOwnValues(facts, node))
      refusals.report(node, "RVN179", "this compares a received object by identity", node, {
        label: "an argument or a reply is a new copy each time",
        help: "compare a property that identifies the object, such as its id, and use that as the key of a Map or a Set.",
      });
  for (const decorator of facts.pointsTo.decorators)
    if (classes.some((owner) => encloses(owner, decorator)))
      refusals.report(decorator, "RVN315", `\`${role.name}\` has a decorator that Riven does not follow`, decorator, {
        label: "this may keep state, and receives the service",
        help: "call the code of the decorator in the method.",
      });
  if (isWhole) return;
  const isPrototype = ({ kind, node, declared }: AbstractObject): boolean =>
    kind === "object" && declared !== undefined && classes.some((owner) => owner === node);
  for (const { node, objects } of facts.effects("write", "load", "construct"))
    if ([...objects].some(isPrototype))
      refusals.report(node, "RVN315", `the prototype of \`${role.name}\` is changed`, node, {
        label: "this may replace a method",
        help: "declare the method in the class, or in a base class.",
      });
  const sinks = facts
    .effects("sink", "construct")
    .filter(({ objects }) => [...objects].some(({ phase, name }) => phase === "load" && name === "sink"));
  for (const { node } of [...facts.effects("send", "construct"), ...sinks])
    refusals.report(node, "RVN196", "each thread would make this call of the constructor", node, {
      label: "every thread constructs an instance",
      help: "make the call in a method, or in the application.",
    });
}
