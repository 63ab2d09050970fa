/** Finds the state in all that a service hands to the application: results, events, and the arguments for handles. */
import { ts } from "ts-morph";
import type { CopiedState, PartsByName, StateParts } from "../../../decorators/plainService.ts";
import { isAccess } from "../desugar/nodes.ts";
import { unwrapped } from "../syntax/references.ts";
import { nodesIn, returnedBy } from "../syntax/walk.ts";
import { isScalar, membersOf } from "../types/typeKinds.ts";
import type { ServiceFacts, ServiceParameters } from "./facts.ts";
import { accessedName } from "./pointsTo/evaluate.ts";
import type { AbstractObject, SideEffect } from "./pointsTo/heap.ts";
import { ANY_PACKAGE } from "./pointsTo/operations.ts";
import { readAfterSend } from "./readAfterSend.ts";
import { lastingAmong, retainedAt } from "./retainedState.ts";
import { resultTypeOf, type FunctionCode } from "./serviceClass.ts";
import { merge, mergeByName, PartSearch, withoutPrimitives, withParts } from "./stateParts.ts";

/** Returns undefined if no copy holds state. */
export function findCopiedState(
  facts: ServiceFacts,
  { ofConstructor, ofMethods }: ServiceParameters,
): CopiedState | undefined {
  const sends = facts.effects("send", "call");
  const sentTo = (isTarget: (object: AbstractObject) => boolean): PartsByName | undefined =>
    mergeByName(
      sends.flatMap((send) =>
        [...send.objects].filter(isTarget).flatMap((target) => {
          const parts = inArguments(facts, send);
          return namesOf(facts, send.node, target).map((name) => [name, parts] as const);
        }),
      ),
    );
  const results = withParts([...facts.service.methods].map(([name, code]) => [name, inResult(facts, name, code)]));
  const events = sentTo((object) => facts.isService(object));
  const handles = [["constructor", ofConstructor] as const, ...ofMethods].flatMap(([member, parameters]) =>
    parameters.flatMap(({ node }, index) => {
      const calls = sentTo((object) => object.kind === "handle" && object.node === node);
      return calls === undefined ? [] : [{ member, index, calls }];
    }),
  );
  const state = { ...(results && { results }), ...(events && { events }), ...(handles.length > 0 && { handles }) };
  return Object.keys(state).length === 0 ? undefined : state;
}

/** Tests whether the plain class could see a write of a package to the arguments of a call. */
export function passesState(facts: ServiceFacts, call: ts.CallExpression): boolean {
  const operands = call.arguments.map((node) => (ts.isSpreadElement(node) ? node.expression : node));
  const read = readAfterSend(facts, call);
  return operands.some((operand) => inOperand(facts, operand, read) !== undefined);
}

function inResult(facts: ServiceFacts, name: string, code: FunctionCode): StateParts | undefined {
  const type = resultTypeOf(facts.service, name);
  if (isScalar(type)) return undefined;
  const parts = merge(
    returnedBy(code).map((node) => new PartSearch(facts, retainedAt(facts, code, node)).inExpression(node)),
  );
  return parts && withoutPrimitives(parts, [type], facts.service.open.checker);
}

/** Describes the array of a send's arguments. The call may be indirect, as in `rooms.forEach(notify)`. */
function inArguments(facts: ServiceFacts, { node }: SideEffect): StateParts | undefined {
  const written = ts.isCallExpression(node) ? node.arguments : [];
  const operands = [...(facts.pointsTo.heap.sent.get(node) ?? [])];
  const read = readAfterSend(facts, node);
  return withParts(
    operands.map(([position, values]) => {
      const name = position === undefined ? null : String(position);
      const operand = position === undefined ? undefined : written[position];
      if (operand !== undefined && values.isSubsetOf(new Set(facts.valuesOf(operand))))
        return [name, inOperand(facts, operand, read)];
      return [name, new PartSearch(facts, lastingAmong(facts, [...values]).union(read)).inObjects([...values])];
    }),
  );
}

/** @param read The objects that code may read after the call. */
function inOperand(
  facts: ServiceFacts,
  operand: ts.Expression,
  read: ReadonlySet<AbstractObject>,
): StateParts | undefined {
  const { open, methods } = facts.service;
  const code = ts.findAncestor(operand.parent, ts.isFunctionLike);
  if (code !== undefined && isOnlyPassedOn(facts, code, operand)) return undefined;
  // The caller of a helper may store again what that has removed.
  const method = methods.values().find((own) => own === code);
  const retained = method ? retainedAt(facts, method, operand) : lastingAmong(facts, facts.valuesOf(operand));
  const parts = new PartSearch(facts, retained.union(read)).inExpression(operand);
  return parts && withoutPrimitives(parts, [open.checker.getTypeAtLocation(operand)], open.checker);
}

/**
 * Tests for the only use of a parameter that only a package fills, as in `(bytes) => socket.send(bytes)`. One abstract
 * object stands for all such values, so any that is stored would make it state. If the package keeps the value, a write to
 * it breaks the promise of `isolated`.
 */
function isOnlyPassedOn(facts: ServiceFacts, code: ts.SignatureDeclaration, operand: ts.Expression): boolean {
  const { variables } = facts.pointsTo;
  const uses = (parameter: ts.ParameterDeclaration): readonly ts.Node[] =>
    nodesIn(code).filter(
      (node) => ts.isIdentifier(node) && node !== parameter.name && variables.meaningOf(node) === parameter,
    );
  const isOnlyUse = code.parameters.map(uses).some(([only, other]) => only === operand && other === undefined);
  return isOnlyUse && facts.valuesOf(operand).every(({ name }) => name === ANY_PACKAGE);
}

/** Lists the events, or the methods of a handle, that a send may name. `null` stands for any. */
function namesOf(facts: ServiceFacts, node: ts.Node, target: AbstractObject): readonly (string | null)[] {
  if (!ts.isCallExpression(node)) return [null];
  const callee = unwrapped(node.expression);
  const isDirect = isAccess(callee) && facts.valuesOf(callee.expression).includes(target);
  const name = isDirect ? accessedName(callee) : undefined;
  if (name === undefined || name in Function.prototype) return [null];
  if (target.kind === "handle") return [name];
  const [event] = node.arguments;
  const types = event && membersOf(facts.service.open.checker.getTypeAtLocation(event));
  return types?.map((type) => (type.isStringLiteral() ? type.value : null)) ?? [null];
}
