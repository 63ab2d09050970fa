import { Node, type CallExpression, type PropertyAccessExpression } from "ts-morph";
import { findMethodProblem, portDeclarations, portName, type PortDeclaration } from "../../read/readPorts.ts";
import { rivenCall } from "../../syntax/riven/rivenName.ts";
import { holdsPort } from "../../syntax/riven/rivenTypes.ts";
import { checkEach, type Check, type LanguageCheck } from "../check.ts";

/** Reports the ports from which no role can be derived, and the uses of members that cannot be requests (RVN194). */
export const validatePorts: LanguageCheck = (check) => {
  const calls = check.find("declares a port", (node) => rivenCall(node) === "port").filter(Node.isCallExpression);
  if (calls.length === 0) return;
  const ports = portDeclarations(check.open);
  for (const call of calls) checkDeclaration(call, ports.get(portName(call) ?? ""), check);
  checkEach(check, "uses a member of a port", (node, context) => {
    if (Node.isPropertyAccessExpression(node) && holdsPort(node.getExpression())) checkMember(node, context);
  });
};

function checkDeclaration(call: CallExpression, first: PortDeclaration | undefined, { report }: Check): void {
  if (first === undefined) {
    report("RVN194", "this port has no usable name, or is declared in a method", call, {
      label: "declared here",
      help: "call `port` in a field initialiser, with a string literal that is an identifier and names no role.",
    });
  } else if (first.call.getType().compilerType !== call.getType().compilerType) {
    report("RVN194", `the port \`${String(portName(call))}\` is declared with two types`, call, {
      label: "declared here",
      related: [{ message: "and here", at: first.call }],
      help: "name the same type in both places, or give the ports different names.",
    });
  }
}

function checkMember(access: PropertyAccessExpression, { checker, report }: Check): void {
  const member = access.getExpression().getType().getNonNullableType().getProperty(access.getName());
  const problem = member && findMethodProblem(member, access, checker);
  if (problem !== undefined) report("RVN194", `the port's \`${access.getName()}\` ${problem}`, access.getNameNode());
}
