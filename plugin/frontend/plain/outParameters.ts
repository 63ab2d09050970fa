/** Finds the arguments that a method changes only for its caller. On a thread it would change a copy, and nothing would see that. */
import { ts } from "ts-morph";
import { createDiagnostic } from "../../diagnostics/createDiagnostic.ts";
import type { Diagnostic } from "../../diagnostics/diagnostic.ts";
import { isAccess, isAssignment, isUpdate } from "../desugar/nodes.ts";
import { isWrapper, unwrapped } from "../syntax/references.ts";
import { spanOf } from "../syntax/source/spanOf.ts";
import { nodesIn, returnedBy } from "../syntax/walk.ts";
import { isScalar } from "../types/typeKinds.ts";
import type { ServiceFacts, ServiceParameters } from "./facts.ts";
import { encloses, isDropped, UseSearch } from "./keys/uses.ts";
import { accessedName, nameOf } from "./pointsTo/evaluate.ts";
import { ARGUMENT, ELEMENTS, type AbstractObject, type SideEffect } from "./pointsTo/heap.ts";
import type { FunctionCode } from "./serviceClass.ts";

/** These only hand the elements to a callback, or return one. */
const VISITING = /^(?:forEach|map|find|some|every)$/;

export function findOutParameters(facts: ServiceFacts, { ofMethods }: ServiceParameters): readonly Diagnostic[] {
  const written = new Set(facts.effects("write", "call").flatMap(({ objects }) => [...objects]));
  const changed = [...written].filter((object) => object.name === ARGUMENT && !facts.state.has(object));
  return [...facts.service.methods].flatMap(([method, code]) =>
    (ofMethods.get(method) ?? []).flatMap(({ node, described: { name } }) => {
      const argument = changed.find((object) => object.node === node);
      const write = argument && lostWrite(facts, code, argument);
      if (write === undefined) return [];
      return createDiagnostic(
        "RVN196",
        `\`${method}\` fills its argument \`${name}\`, which is a copy`,
        spanOf(write, facts.service.open.root),
        {
          label: "the caller would not see this",
          help: "return the data instead.",
        },
      );
    }),
  );
}

/** Returns a write to an argument, unless the method may use what it writes. This is an error, so any doubt accepts. */
function lostWrite(facts: ServiceFacts, code: FunctionCode, argument: AbstractObject): ts.Node | undefined {
  const { checker } = facts.service.open;
  const search = new UseSearch(facts);
  const effects = facts.effectsOf(code);
  const writes = effects.filter(({ kind, objects }) => kind === "write" && objects.has(argument));

  const startsAtParameter = (node: ts.Node): boolean => {
    if (isAccess(node) || ts.isCallExpression(node)) return startsAtParameter(unwrapped(node.expression));
    const declaration = search.declarationOf(node);
    return declaration !== undefined && ts.isParameter(declaration);
  };
  const certain = writes.find(
    ({ node, objects }) => startsAtParameter(node) || [...objects].every(({ name }) => name === ARGUMENT),
  );
  if (certain === undefined) return undefined;

  const isVisible = ({ kind, objects }: SideEffect): boolean =>
    kind === "write"
      ? [...objects].some((object) => facts.state.has(object) || object.kind === "foreign")
      : ["assign", "send", "sink", "foreign", "throw"].includes(kind);
  if (returnedBy(code).length === 0 && !effects.some(isVisible)) return certain.node;

  const changes = writes.map(({ node }) => {
    const { parent } = node;
    const isTarget = isAssignment(parent) || isUpdate(parent) || ts.isDeleteExpression(parent);
    return isAccess(node) && isTarget ? parent : node;
  });
  // The values that these read go only into the argument.
  const closed = changes.filter((node) => isDropped(node, checker) && !facts.effectsOf(node).some(isVisible));
  const names = new Set(writes.map(({ name }) => name));
  const isRepeated = (node: ts.Node): boolean => ts.isFunctionLike(node) || ts.isIterationStatement(node, false);
  const isEarlier = (read: ts.Node): boolean =>
    ts.findAncestor(read, isRepeated) === code && changes.every((node) => encloses(code, node) && read.end <= node.pos);
  /** @param name Undefined for an element, and for a computed name. */
  const readsChange = (name: string | undefined, read: ts.Node): boolean => {
    // A count, as in `return errors.length === 0`, leaves the elements to the caller.
    const isElement = name === undefined || /^\d+$/.test(name);
    const isComputed = names.has(undefined) || (name === undefined && ts.isElementAccessExpression(read));
    const isChanged = names.has(name) || (isElement && names.has(ELEMENTS));
    return (isComputed || isChanged) && !isEarlier(read);
  };

  /** Tests the use of an expression whose value may be the argument, or a part of it. */
  const seesChange = (node: ts.Node): boolean => {
    const { parent } = node;
    // The points-to analysis follows the value from there.
    if (isWrapper(parent) || ts.isVariableDeclaration(parent) || ts.isConditionalExpression(parent)) return false;
    if (ts.isIfStatement(parent) || ts.isExpressionStatement(parent)) return false;
    if (ts.isBinaryExpression(parent)) return parent.operatorToken.kind !== ts.SyntaxKind.QuestionQuestionToken;
    if (ts.isForOfStatement(parent)) return readsChange(undefined, node);
    if (ts.isCallExpression(parent))
      return search.calleeOf(parent)?.parameters.some(({ dotDotDotToken }) => dotDotDotToken !== undefined) ?? true;
    if (!isAccess(parent)) return true;
    const [name, call] = [accessedName(parent), parent.parent];
    if (!ts.isCallExpression(call) || call.expression !== parent) return readsChange(name, parent);
    // A test before the write, as in `if (!out.includes(tag))`, does not use what was written.
    const isGuard = ts.isPrefixUnaryExpression(call.parent) && ts.isIfStatement(call.parent.parent);
    if (isGuard && (name === "has" || name === "includes")) return false;
    const isFollowed = VISITING.test(name ?? "") && facts.pointsTo.heap.callees.has(call);
    return !isFollowed || readsChange(undefined, call);
  };
  const isUse = (node: ts.Node): boolean => {
    if (ts.isBindingElement(node)) {
      if (node.dotDotDotToken !== undefined) return true;
      return readsChange(
        ts.isObjectBindingPattern(node.parent) ? nameOf(node.propertyName ?? node.name) : undefined,
        node,
      );
    }
    return facts.valuesOf(node).includes(argument) && !isScalar(checker.getTypeAtLocation(node)) && seesChange(node);
  };
  const nodes = facts.codeRunBy(code).flatMap((run) => nodesIn(run, (node) => !closed.includes(node)));
  return closed.length === changes.length && !nodes.some(isUse) ? certain.node : undefined;
}
