import { Node, type CallExpression, type ParameterDeclaration, type PropertyDeclaration, type Type } from "ts-morph";
import type { Fix } from "../../../diagnostics/diagnostic.ts";
import { rivenName } from "../../syntax/riven/rivenName.ts";
import { isRef, latticeOf } from "../../syntax/riven/rivenTypes.ts";
import { checkEach, type Check, type Validator } from "../check.ts";
import { storeIdsFix } from "./storeIdsFix.ts";
import { notPlain, type NotPlain } from "../../syntax/plainData.ts";
import { isMessage, type RoleCode } from "../roleCode.ts";

/** Checks the types of payloads, state and collection keys (RVN121, RVN122, RVN125, RVN126, RVN144). */
export const validateValues: Validator = (check) => {
  for (const code of check.roles) {
    checkPayloadTypes(code, check);
    if (!code.role.external) checkFields(code, check);
  }
  checkEach(check, "sends or keeps what it cannot", (node, context) => {
    if (Node.isCallExpression(node)) checkSend(node, context);
    if (Node.isNewExpression(node)) checkCollection(node, context);
  });
};

function checkPayloadTypes({ role, classes, entries }: RoleCode, { ask, report }: Check): void {
  const methods = role.external
    ? classes.flatMap((node) => node.getMethods()).filter((method) => method.isAbstract())
    : entries.filter(({ trigger }) => isMessage(trigger.name)).map(({ method }) => method);
  for (const method of methods) {
    const payload = method.getParameters()[0];
    if (payload === undefined || ask(payload, "is a Ref", () => isRef(payload.getType()))) continue;
    if (ask(payload, "is plain data", () => notPlain(payload.getType(), payload) === undefined)) continue;
    const problem = notPlain(payload.getType(), payload);
    if (problem === undefined) continue;
    const path = [`the payload of \`${method.getName()}\``, ...problem.path];
    reportNotPlain(problem, "RVN121", path, payload.getTypeNode() ?? payload, report);
  }
}

function checkFields({ role, classes }: RoleCode, check: Check): void {
  for (const node of classes) {
    for (const field of node.getProperties())
      if (!field.isStatic() && !isBound(field)) checkField(field, role.name, check);
    const parameters = node.getConstructors().flatMap((constructor) => constructor.getParameters());
    for (const parameter of parameters) if (parameter.isParameterProperty()) checkField(parameter, role.name, check);
  }
}

const BINDINGS: ReadonlySet<string> = new Set(["peers", "peer", "self", "component", "journal", "timers"]);

/** Tests whether a field is bound to a runtime facility instead of holding state. */
function isBound(field: PropertyDeclaration): boolean {
  const initializer = field.getInitializer();
  return Node.isCallExpression(initializer) && BINDINGS.has(rivenName(initializer.getExpression()) ?? "");
}

function checkField(
  field: PropertyDeclaration | ParameterDeclaration,
  role: string,
  { ask, report, open }: Check,
): void {
  if (ask(field, "is plain data", () => notPlain(field.getType(), field) === undefined)) return;
  const type = field.getType();
  // A readonly function field is equivalent to a helper method.
  if (field.isReadonly() && (type.getCallSignatures().length > 0 || isUnchanging(type))) return;
  if (latticeOf(type) !== undefined) return; // see validateLattices
  const problem = notPlain(type, field);
  if (problem === undefined) return;
  const isRefField = problem.kind === "ref" && Node.isPropertyDeclaration(field);
  const fix = isRefField ? storeIdsFix(field, open.sources, open.root) : undefined;
  const path = [`\`${role}.${field.getName()}\``, ...problem.path];
  reportNotPlain(problem, "RVN122", path, field.getNameNode(), report, fix === undefined ? [] : [fix]);
}

/** Tests for stateless library classes, which count as configuration in a readonly field. */
function isUnchanging(type: Type): boolean {
  return ["RegExp", "TextEncoder", "TextDecoder", "KeyObject"].includes(type.getSymbol()?.getName() ?? "");
}

/**
 * Checks the argument of a send, whose type may be more specific than the payload's, as with a spread or a class
 * instance.
 */
function checkSend(call: CallExpression, { ask, report }: Check): void {
  const callee = call.getExpression();
  const [argument] = call.getArguments();
  if (argument === undefined || !Node.isPropertyAccessExpression(callee)) return;
  const receiver = callee.getExpression();
  if (!ask(receiver, "is a Ref", () => isRef(receiver.getType()))) return;
  if (ask(argument, "is plain data", () => notPlain(argument.getType(), argument) === undefined)) return;
  const problem = notPlain(argument.getType(), argument);
  if (problem !== undefined)
    reportNotPlain(problem, "RVN121", [`the argument of \`${callee.getName()}\``, ...problem.path], argument, report);
}

/** Checks local collections, which also compare object keys by identity. */
function checkCollection(node: Node, { ask, report }: Check): void {
  if (ask(node, "is no collection by objects", () => keyedByObjects(node) === undefined)) return;
  const problem = keyedByObjects(node);
  const name = node.getType().getSymbol()?.getName() ?? "";
  if (problem !== undefined)
    reportNotPlain(problem, problem.kind === "ref" ? "RVN125" : "RVN126", [`this \`${name}\``], node, report);
}

function keyedByObjects(node: Node): NotPlain | undefined {
  if (node.getAncestors().some(Node.isPropertyDeclaration)) return undefined;
  const type = node.getType();
  const name = type.getSymbol()?.getName();
  if (name !== "Map" && name !== "Set") return undefined;
  const problem = notPlain(type, node);
  return problem?.kind === "other" || problem?.path.length !== 0 ? undefined : problem;
}

function reportNotPlain(
  problem: NotPlain,
  otherwise: "RVN121" | "RVN122" | "RVN125" | "RVN126",
  path: readonly string[],
  place: Node,
  report: Check["report"],
  fixes: readonly Fix[] = [],
): void {
  const code =
    problem.kind === "lattice"
      ? "RVN144"
      : problem.kind === "identity"
        ? "RVN126"
        : problem.kind === "ref" && otherwise === "RVN122"
          ? "RVN125"
          : otherwise;
  const [root = "", ...steps] = path;
  const where = steps.length === 0 ? "" : ` at \`${steps.join(".").replaceAll(".[]", "[]")}\``;
  const verb =
    problem.kind !== "other" && problem.kind !== "lattice" && problem.what.includes(" as ")
      ? "has"
      : steps.length === 0
        ? "is"
        : "contains";
  const related = problem.declaration === undefined ? [] : [{ message: "declared here", at: problem.declaration }];
  report(code, `${root} ${verb} ${problem.what}${where}`, place, {
    related,
    fixes,
  });
}
