/** Finds the changes of an argument that may be meant for the caller. On a thread they would change a copy. */
import { ts } from "ts-morph";
import { createDiagnostic } from "../../diagnostics/createDiagnostic.ts";
import type { Diagnostic } from "../../diagnostics/diagnostic.ts";
import { isAccess, isAssignment, isUpdate } from "../desugar/nodes.ts";
import { isWrapper, unwrapped } from "../syntax/references.ts";
import { spanOf } from "../syntax/source/spanOf.ts";
import { nodesIn } from "../syntax/walk.ts";
import { isScalar } from "../types/typeKinds.ts";
import type { ServiceFacts, ServiceParameters } from "./facts.ts";
import { encloses, isDropped, UseSearch } from "./keys/uses.ts";
import { outputSlice } from "./outputSlice.ts";
import { accessedName, nameOf } from "./pointsTo/evaluate.ts";
import { ARGUMENT, ELEMENTS, type AbstractObject, type SideEffect } from "./pointsTo/heap.ts";
import { ownerOf } from "./pointsTo/variables.ts";
import { initializerOf, type FunctionCode } from "./serviceClass.ts";

/** The properties that lead from a parameter to a value. Undefined stands for an element, or a computed name. */
type Path = readonly (string | undefined)[];

/** These return no element of their receiver, and nothing that is computed from one. */
const COUNTING = /^(?:push|unshift|has|includes|delete)$/;
const LONGEST_PATH = 16;

export function findOutParameters(facts: ServiceFacts, { ofMethods }: ServiceParameters): readonly Diagnostic[] {
  const written = new Set(facts.effects("write", "call").flatMap(({ objects }) => [...objects]));
  const changed = [...written].filter(({ name }) => name === ARGUMENT);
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
          help: "return the data instead. If the caller does not need the change, make it in a copy, such as `structuredClone` returns.",
        },
      );
    }),
  );
}

/** Returns a write to an argument, unless the method stores, returns or sends what each one has changed. */
function lostWrite(facts: ServiceFacts, code: FunctionCode, argument: AbstractObject): ts.Node | undefined {
  const { checker } = facts.service.open;
  const search = new UseSearch(facts);

  /** Returns undefined if the syntax does not show the path. */
  const pathOf = (written: ts.Node, depth = 0): Path | undefined => {
    const node = ts.isExpression(written) ? unwrapped(written) : written;
    if (node === argument.node) return [];
    const step = (from: ts.Node | undefined, ...names: Path): Path | undefined =>
      from && depth < LONGEST_PATH ? pathOf(from, depth + 1)?.concat(names) : undefined;
    if (isAccess(node)) return step(node.expression, accessedName(node));
    if (ts.isBindingElement(node)) return node.dotDotDotToken ? undefined : step(node.parent.parent, boundName(node));
    if (!ts.isVariableDeclaration(node)) return step(search.declarationOf(node));
    if ((node.parent.flags & ts.NodeFlags.Const) === 0) return undefined;
    const statement = node.parent.parent;
    return ts.isForOfStatement(statement) ? step(statement.expression, undefined) : step(initializerOf(node));
  };
  const targetOf = ({ node }: SideEffect): Path | undefined => {
    if (isAccess(node)) return pathOf(node.expression);
    if (!ts.isCallExpression(node)) return undefined;
    const [callee, [first]] = [unwrapped(node.expression), node.arguments];
    if (facts.libraryNameOf(callee) !== undefined) return first && pathOf(first);
    return isAccess(callee) ? pathOf(callee.expression) : undefined;
  };
  // A write that reaches a stored argument in another way changes an entry.
  const writes = facts
    .effectsOf(code)
    .filter(({ kind, objects }) => kind === "write" && objects.has(argument))
    .filter((write) => !facts.state.has(argument) || targetOf(write) !== undefined);
  if (writes.length === 0) return undefined;

  const changeBy = ({ node }: SideEffect): ts.Node => {
    const { parent } = node;
    const isTarget = isAssignment(parent) || isUpdate(parent) || ts.isDeleteExpression(parent);
    return isAccess(node) && isTarget ? parent : node;
  };
  const outputs = outputSlice(search, code, new Set(writes.map(changeBy).filter((node) => isDropped(node, checker))));
  const holdsArgument = (node: ts.Node): boolean =>
    facts.valuesOf(node).includes(argument) && !isScalar(checker.getTypeAtLocation(node));
  const isRepeated = (node: ts.Node): boolean => ts.isFunctionLike(node) || ts.isIterationStatement(node, false);

  const isPassedOn = (write: SideEffect): boolean => {
    const [change, target] = [changeBy(write), targetOf(write)];
    const isEarlier = (read: ts.Node): boolean =>
      ts.findAncestor(read, isRepeated) === code && encloses(code, change) && read.end <= change.pos;
    /** @param name Undefined for an element, and for a computed name. */
    const readsChange = (name: string | undefined, read: ts.Node): boolean => {
      // A count, as in `return errors.length === 0`, leaves the elements to the caller.
      const isElement = name === undefined || /^\d+$/.test(name);
      const isChanged = write.name === ELEMENTS ? isElement : (write.name ?? name) === (name ?? write.name);
      return isChanged && !isEarlier(read);
    };
    const leadsToTarget = (node: ts.Node): boolean =>
      target === undefined ||
      (pathOf(node) ?? []).every(
        (name, index) => index < target.length && (name ?? target[index]) === (target[index] ?? name),
      );
    const seesChange = (node: ts.Node): boolean => {
      const { parent } = node;
      if (ts.isBindingElement(node)) return node.dotDotDotToken !== undefined || readsChange(boundName(node), node);
      if (!holdsArgument(node) || !leadsToTarget(node)) return false;
      // The slice also has the uses of the value that these pass on.
      if (isWrapper(parent) || ts.isVariableDeclaration(parent) || ts.isConditionalExpression(parent)) return false;
      if (ts.isPrefixUnaryExpression(parent) || ts.isTypeOfExpression(parent)) return false;
      if (ts.isBinaryExpression(parent)) return isAssignment(parent) && parent.right === node;
      if (ts.isForOfStatement(parent)) return readsChange(undefined, node);
      if (ts.isCallExpression(parent))
        return search.calleeOf(parent)?.parameters.some(({ dotDotDotToken }) => dotDotDotToken !== undefined) ?? true;
      if (!isAccess(parent)) return true;
      const [name, call] = [accessedName(parent), parent.parent];
      if (!ts.isCallExpression(call) || call.expression !== parent) return readsChange(name, parent);
      return !COUNTING.test(name ?? "") && (call === change || !isEarlier(call));
    };
    const isValueUsed = !ts.isCallExpression(change) && outputs.has(change);
    // The method itself is the user of a default, even if it only tests it.
    const readers = isDefault(search, change)
      ? facts.codeRunBy(code).flatMap((run) => nodesIn(run, (node) => node !== change))
      : outputs;
    return isValueUsed || [...readers].some(seesChange);
  };
  return writes.find((write) => !isPassedOn(write))?.node;
}

/** Tests for `options.limit ??= 10`, whose value comes from no state. */
function isDefault(search: UseSearch, change: ts.Node): boolean {
  if (!ts.isBinaryExpression(change) || change.operatorToken.kind !== ts.SyntaxKind.QuestionQuestionEqualsToken)
    return false;
  const mayVary = (node: ts.Node): boolean => {
    const declaration = search.declarationOf(node);
    if (declaration !== undefined) return !ts.isSourceFile(ownerOf(declaration));
    return node.kind === ts.SyntaxKind.ThisKeyword || ts.isCallExpression(node);
  };
  return !nodesIn(change.right).some(mayVary);
}

function boundName(element: ts.BindingElement): string | undefined {
  return ts.isObjectBindingPattern(element.parent) ? nameOf(element.propertyName ?? element.name) : undefined;
}
