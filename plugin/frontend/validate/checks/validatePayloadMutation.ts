import { Node, type Expression, type Type } from "ts-morph";
import { quoteNode } from "../../syntax/source/quoteNode.ts";
import { withoutAssertions } from "../../syntax/literalOf.ts";
import type { Mutation } from "../../syntax/mutations.ts";
import type { Check, Validator } from "../check.ts";
import type { Origins } from "../origins.ts";

/** Reports modifications of frozen payloads, directly (RVN123) or through state (RVN136). */
export const validatePayloadMutation: Validator = (check) => {
  const stored = storedPayloads(check);
  for (const mutation of check.units.flatMap((unit) => check.mutations.in(unit))) {
    if (mutation.kind === "object") checkMutation(mutation, stored, check);
  }
};

/** An object from a payload that is stored in state. */
interface StoredPayload {
  readonly field: Node;
  readonly path: readonly string[];
  readonly at: Node;
}

function checkMutation(mutation: Mutation, stored: readonly StoredPayload[], { origins, report }: Check): void {
  for (const { kind, root, path, isCopy } of origins.of(mutation.target)) {
    if (isCopy) continue;
    if (kind === "payload") {
      report(
        "RVN123",
        `cannot modify ${quoteNode(mutation.target, "this object")}, which belongs to a message payload`,
        mutation.node,
      );
      return;
    }
    const alias = stored.find((part) => part.field === root && part.path.every((step, i) => path[i] === step));
    if (alias === undefined) continue;
    report(
      "RVN136",
      `modifying ${quoteNode(mutation.target, "this state")} throws when it holds an object from a payload`,
      mutation.node,
      {
        related: [{ message: "the frozen object is stored here", at: alias.at }],
      },
    );
    return;
  }
}

function storedPayloads({ find, origins, ask }: Check): readonly StoredPayload[] {
  const stored: StoredPayload[] = [];
  const keep = (place: Expression, steps: readonly string[], value: Node | undefined): void => {
    if (value === undefined || !Node.isExpression(value)) return;
    const parts = payloadParts(value, origins, ask);
    if (parts.length === 0) return;
    for (const { kind, root, path, isCopy } of origins.of(place)) {
      if (kind !== "state" || isCopy) continue;
      for (const part of parts) stored.push({ field: root, path: [...path, ...steps, ...part], at: value });
    }
  };
  for (const node of find("may keep a payload", mayKeep)) {
    if (Node.isBinaryExpression(node) && node.getOperatorToken().getText() === "=") {
      const left = node.getLeft();
      if (Node.isElementAccessExpression(left)) keep(left.getExpression(), ["[]"], node.getRight());
      else if (Node.isPropertyAccessExpression(left)) keep(left, [], node.getRight());
    }
    const callee = Node.isCallExpression(node) ? node.getExpression() : undefined;
    if (!Node.isCallExpression(node) || !Node.isPropertyAccessExpression(callee)) continue;
    const [first, second] = node.getArguments();
    if (callee.getName() === "set") keep(callee.getExpression(), ["[]"], second);
    if (["add", "push", "unshift"].includes(callee.getName())) keep(callee.getExpression(), ["[]"], first);
  }
  return stored;
}

function mayKeep(node: Node): boolean {
  if (Node.isBinaryExpression(node)) return node.getOperatorToken().getText() === "=";
  const callee = Node.isCallExpression(node) ? node.getExpression() : undefined;
  return Node.isPropertyAccessExpression(callee) && ["set", "add", "push", "unshift"].includes(callee.getName());
}

/** Lists the paths in a value that lead to payload objects. The empty path is the value itself. */
function payloadParts(value: Expression, origins: Origins, ask: Check["ask"]): readonly (readonly string[])[] {
  const bare = withoutAssertions(value);
  if (Node.isObjectLiteralExpression(bare)) {
    const parts = new Map<string, readonly (readonly string[])[]>();
    for (const property of bare.getProperties()) {
      if (Node.isSpreadAssignment(property)) {
        const from = property.getExpression();
        const isPayload = origins.of(from).some(({ kind }) => kind === "payload");
        for (const name of objectProperties(from.getType(), from)) parts.set(name, isPayload ? [[]] : []);
      } else if (Node.isPropertyAssignment(property)) {
        parts.set(property.getName(), payloadParts(property.getInitializerOrThrow(), origins, ask));
      } else if (Node.isShorthandPropertyAssignment(property)) {
        parts.set(property.getName(), payloadParts(property.getNameNode(), origins, ask));
      }
    }
    return [...parts].flatMap(([name, inside]) => inside.map((path) => [name, ...path]));
  }
  const payloads = origins.of(bare).filter(({ kind }) => kind === "payload");
  if (payloads.length === 0 || !ask(bare, "is mutable", () => isMutable(bare.getType()))) return [];
  return payloads.flatMap(({ isCopy }) => (isCopy ? copiedParts(bare) : [[]]));
}

function copiedParts(value: Expression): readonly (readonly string[])[] {
  const type = value.getType();
  const element = type.getArrayElementType();
  if (element !== undefined) return isMutable(element) ? [["[]"]] : [];
  return objectProperties(type, value).map((name) => [name]);
}

function objectProperties(type: Type, at: Node): readonly string[] {
  return type
    .getProperties()
    .filter((property) => isMutable(property.getTypeAtLocation(at)))
    .map((property) => property.getName());
}

function isMutable(type: Type): boolean {
  return type.isUnion() ? type.getUnionTypes().some(isMutable) : type.isObject() || type.isIntersection();
}
