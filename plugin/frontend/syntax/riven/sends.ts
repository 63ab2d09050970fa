import { Node, type CallExpression, type Expression } from "ts-morph";
import type { Ask } from "../ask.ts";
import { decoratorOf } from "./decoratorOf.ts";
import { isRef } from "./rivenTypes.ts";

/** A method call on a `Ref`, which sends a message. */
export interface Send {
  readonly call: CallExpression;
  readonly receiver: Expression;
  readonly message: string;
}

/** Returns the send that a node performs, if any. */
export function sendAt(node: Node, ask: Ask): Send | undefined {
  const callee = Node.isCallExpression(node) ? node.getExpression() : undefined;
  if (!Node.isCallExpression(node) || !Node.isPropertyAccessExpression(callee)) return undefined;
  const receiver = callee.getExpression();
  return ask(receiver, "is a Ref", () => isRef(receiver.getType()))
    ? { call: node, receiver, message: callee.getName() }
    : undefined;
}

/** Tests whether the receiving handler relies on the order of its sender's messages. */
export function isOrdered(send: Send, ask: Ask): boolean {
  const callee = send.call.getExpression();
  const name = Node.isPropertyAccessExpression(callee) ? callee.getNameNode() : callee;
  return ask(name, "names an ordered message", () => {
    const declarations = name.getSymbol()?.getDeclarations() ?? [];
    return declarations.some((node) => Node.isMethodDeclaration(node) && decoratorOf(node, "Fifo") !== undefined);
  });
}
