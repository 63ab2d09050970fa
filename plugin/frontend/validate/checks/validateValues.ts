import {
  Node,
  type CallExpression,
  type ClassDeclaration,
  type MethodDeclaration,
  type ParameterDeclaration,
  type PropertyAccessExpression,
  type PropertyDeclaration,
} from "ts-morph";
import type { Fix } from "../../../diagnostics/diagnostic.ts";
import { contains } from "../../../model/span.ts";
import { decoratorEffectOf } from "../../read/decoratedClasses.ts";
import { spanOf } from "../../syntax/source/spanOf.ts";
import { isRef, latticeOf, refTargets } from "../../syntax/riven/rivenTypes.ts";
import { parameterNames, parametersOf } from "../../types/parameterNames.ts";
import { type Check, checkEach, isClassTest, type LanguageCheck } from "../check.ts";
import { findLiveCode } from "../liveCode.ts";
import { storeIdsFix } from "./storeIdsFix.ts";
import { classesIn, comesFromSink, isBehaviour, notHoldable, notPlain, type NotPlain } from "../../syntax/plainData.ts";
import { isMessage, type RoleCode } from "../../read/roleCode.ts";
import { handleOf } from "../../types/handleOf.ts";
import { holdsCode } from "../../types/typeKinds.ts";
import { lineageOf } from "../../syntax/lineage.ts";
import { roleDeclaration, type DecoratedClass } from "../../syntax/riven/roleDeclarations.ts";
import { decoratorOf, rivenDecorators } from "../../syntax/riven/decoratorOf.ts";
import { isolatedFields } from "../../read/readIsolated.ts";
import { isBound, isKeptInstance, mayBeForeign, notVolatile } from "../../read/foreignState.ts";
import { requestedChange } from "../../read/requestedChange.ts";
import { declaredFields } from "../../read/readFields.ts";
import { stageMethods } from "../../read/readStages.ts";

/**
 * Checks the types of payloads, replies, state and collection keys (RVN121, RVN122, RVN125, RVN126, RVN144, RVN175).
 */
export const validateValues: LanguageCheck = (check) => {
  const tested = testedClasses(check);
  for (const code of check.roles) {
    checkPayloadTypes(code, tested, check);
    checkReplyTypes(code, check);
    if (!code.role.external) checkFields(code, check);
  }
  checkPackageInstances(check);
  checkDecoratedReplies(check);
  checkEach(check, "sends or keeps what it cannot", (node, context) => {
    if (Node.isCallExpression(node)) checkSend(node, context);
    if (Node.isPropertyAccessExpression(node)) checkMessage(node, context);
    if (Node.isNewExpression(node)) checkCollection(node, context);
  });
};

/** Lists the classes on the right of `instanceof`, with their base classes. A received instance has lost its class. */
function testedClasses({ find }: Check): readonly string[] {
  return find("tests a class", isClassTest)
    .filter(isClassTest)
    .flatMap((test) => test.getRight().getType().getSymbol()?.getDeclarations().filter(Node.isClassDeclaration) ?? [])
    .flatMap((node) => lineageOf(node).classes.map((owner) => owner.getName() ?? ""));
}

/** The type of a `Ref` has every public member of its role, but only handlers are messages. */
function checkMessage(access: PropertyAccessExpression, { report }: Check): void {
  const receiver = access.getExpression();
  const name = access.getName();
  if (name === "id" || !isRef(receiver.getType())) return;
  for (const target of refTargets(receiver.getType().getNonNullableType()) ?? []) {
    const role = roleDeclaration(target);
    const member = lineageOf(target).classes.flatMap((node) => node.getInstanceMember(name) ?? []);
    if (role === undefined || role.external || member[0] === undefined) continue;
    const decorators = member.filter(Node.isMethodDeclaration).flatMap(rivenDecorators);
    if (decorators.some((decorator) => isMessage(decorator.name))) continue;
    report(
      "RVN110",
      `\`${role.name}.${name}\` is not a message handler, so a \`Ref\` does not have it`,
      access.getNameNode(),
      {
        related: [{ message: "declared here", at: member[0].getNameNode() }],
      },
    );
  }
}

function checkPayloadTypes(
  { role, messages }: RoleCode,
  tested: readonly string[],
  { ask, report, checker }: Check,
): void {
  const values = [...messages, ...stageMethods(role.node)].flatMap((method) => {
    const isListed = parameterNames(role.node, method.getName()) !== undefined;
    // RVN112 reports a sender in the place of the payload.
    const payloads = (isListed ? parametersOf(method) : method.getParameters().slice(0, 1)).filter(
      (payload) =>
        !messages.includes(method) ||
        ask(payload, "is a Ref", () => (isRef(payload.getType()) ? payload : undefined)) === undefined,
    );
    const isData = (payload: ParameterDeclaration): boolean =>
      !role.isService || handleOf(payload.getType().compilerType, checker) === undefined;
    return payloads.filter(isData).map((payload) => ({
      payload,
      subject: `${isListed ? `the parameter \`${payload.getName()}\`` : "the payload"} of \`${method.getName()}\``,
    }));
  });
  for (const { payload, subject } of values) {
    const problem = ask(payload, `is plain data, without ${tested.join()}`, () =>
      notPlain(payload.getType(), payload, checker, "message", tested),
    );
    if (problem === undefined) continue;
    const path = [subject, ...problem.path];
    reportNotPlain(problem, "RVN121", path, payload.getTypeNode() ?? payload, report);
  }
}

function checkReplyTypes({ entries }: RoleCode, { ask, report, checker }: Check): void {
  for (const { method } of entries.filter(({ trigger }) => trigger.name === "Ask")) {
    const problem = ask(method, "replies with plain data", () => {
      const result = method.getReturnType();
      return notPlain(result.getAwaitedType() ?? result, method, checker);
    });
    if (problem === undefined) continue;
    const path = [`the reply of \`${method.getName()}\``, ...problem.path];
    reportNotPlain(problem, "RVN121", path, method.getReturnTypeNode() ?? method.getNameNode(), report);
  }
}

/** Reports each class with decorators whose instances the application receives. A serialiser finds those by the class. */
function checkDecoratedReplies({ roles, ask, report, checker }: Check): void {
  const outputs = roles.flatMap(({ role, classes, entries }): readonly (MethodDeclaration | ParameterDeclaration)[] =>
    role.external
      ? classes.flatMap((node) => node.getMethods()).flatMap((method) => method.getParameters())
      : entries.filter(({ trigger }) => trigger.name === "Ask").map(({ method }) => method),
  );
  const reported = new Set<ClassDeclaration>();
  for (const output of outputs) {
    const owners = ask(output, "carries an instance", () => {
      const type = Node.isMethodDeclaration(output) ? output.getReturnType() : output.getType();
      const found = classesIn(type.getAwaitedType() ?? type, output, checker);
      return found.length > 0 ? found : undefined;
    });
    for (const owner of owners ?? []) {
      if (reported.has(owner) || roleDeclaration(owner) !== undefined) continue;
      const { classes } = lineageOf(owner);
      if (classes.every(({ compilerNode }) => decoratorEffectOf(compilerNode, checker) === "harmless")) continue;
      reported.add(owner);
      report(
        "RVN175",
        `the decorators of \`${owner.getName() ?? "default"}\` do not apply to what the caller receives`,
        owner.getNameNode() ?? owner,
        {
          related: [{ message: "an instance leaves the node here", at: output.getNameNode() }],
        },
      );
    }
  }
}

function checkFields({ role, classes }: RoleCode, check: Check): void {
  const isolated = isolatedFields(check.open, role);
  const admitsForeign = requestedChange(check.open, role) !== "rewrite";
  for (const field of classes.flatMap(declaredFields)) {
    const holdsState = Node.isParameterDeclaration(field) || !isBound(field);
    if (holdsState && !isolated.includes(field.getName())) checkField(field, role, admitsForeign, check);
  }
}

/**
 * Reports the instances of packages that the state of a rewritten role holds behind a type that hides them, such as an interface or `any`.
 */
function checkPackageInstances(check: Check): void {
  const { analysis, diagnostics, checker, open, report } = check;
  const roles = check.roles.filter(({ role }) => requestedChange(open, role) === "rewrite");
  if (diagnostics.some(({ code }) => code === "RVN122")) return;
  const held = roles
    .flatMap(({ role }) => analysis.role(role.node)?.classes ?? [])
    .flatMap(({ name }) => analysis.classNamed(name) ?? []);
  const owners = [...roles.flatMap(({ classes }) => classes), ...held.flatMap((owner) => lineageOf(owner).classes)];
  for (const node of check.find("puts an instance of a package into a property", isKeptInstance)) {
    const owner = node.getFirstAncestor(Node.isClassDeclaration);
    if (owner === undefined || !owners.includes(owner)) continue;
    const type = node.getType();
    // The author may declare an instance that is only data with `Pick`.
    if (!type.getProperties().some(isBehaviour) && !holdsCode(checker, type.compilerType, false)) continue;
    const problem = notPlain(type, node, checker, "volatile");
    if (problem !== undefined && findLiveCode(check)(spanOf(node, open.root)))
      reportNotPlain(problem, "RVN122", ["this part of a role's state", ...problem.path], node, report);
  }
}

function checkField(
  field: PropertyDeclaration | ParameterDeclaration,
  role: DecoratedClass,
  admitsForeign: boolean,
  { ask, report, open, checker, diagnostics }: Check,
): void {
  const use = Node.isPropertyDeclaration(field) && decoratorOf(field, "Durable") !== undefined ? "durable" : "volatile";
  const problem =
    admitsForeign && mayBeForeign(field)
      ? ask(field, "can be held", () => notHoldable(field.getType(), field, checker))
      : ask(field, `is plain data in ${role.name}`, () =>
          use === "volatile" ? notVolatile(open, role, field) : notPlain(field.getType(), field, checker, use),
        );
  if (problem === undefined) return;
  if (use === "volatile" && comesFromSink(field)) return;
  if (latticeOf(field.getType()) !== undefined) return; // see validateLattices
  // A socket or a file has one error, at the call that opens it.
  if (diagnostics.some(({ code, span }) => code === "RVN103" && contains(spanOf(field, open.root), span))) return;
  const isRefField = problem.kind === "ref" && Node.isPropertyDeclaration(field);
  const fix = isRefField ? storeIdsFix(field, open.sources, open.root) : undefined;
  const path = [`${use === "durable" ? "the durable field " : ""}\`${role.name}.${field.getName()}\``, ...problem.path];
  reportNotPlain(problem, "RVN122", path, field.getNameNode(), report, fix === undefined ? [] : [fix]);
}

/**
 * Checks the argument of a send, whose type may be more specific than the payload's, as with a spread or a class
 * instance.
 */
function checkSend(call: CallExpression, { report, checker }: Check): void {
  const callee = call.getExpression();
  const [argument] = call.getArguments();
  if (argument === undefined || !Node.isPropertyAccessExpression(callee)) return;
  const receiver = callee.getExpression();
  if (!isRef(receiver.getType())) return;
  const problem = notPlain(argument.getType(), argument, checker);
  if (problem !== undefined)
    reportNotPlain(problem, "RVN121", [`the argument of \`${callee.getName()}\``, ...problem.path], argument, report);
}

/**
 * Checks local collections for references as keys. Other objects keep their identity for as long as such a collection
 * lives.
 */
function checkCollection(node: Node, { report, checker }: Check): void {
  if (node.getAncestors().some(Node.isPropertyDeclaration)) return;
  const name = node.getType().getSymbol()?.getName();
  if (name !== "Map" && name !== "Set") return;
  const problem = notPlain(node.getType(), node, checker, "volatile");
  if (problem?.kind === "ref" && problem.path.length === 0)
    reportNotPlain(problem, "RVN125", [`this \`${name}\``], node, report);
}

function reportNotPlain(
  problem: NotPlain,
  otherwise: "RVN121" | "RVN122" | "RVN125",
  path: readonly string[],
  location: Node,
  report: Check["report"],
  fixes: readonly Fix[] = [],
): void {
  const ofRef = otherwise === "RVN122" ? "RVN125" : otherwise;
  const code = ({ lattice: "RVN144", identity: "RVN126", ref: ofRef, other: otherwise } as const)[problem.kind];
  const [root = "", ...steps] = path;
  const where = steps.length === 0 ? "" : ` at \`${steps.join(".").replaceAll(".[]", "[]")}\``;
  const isKey = (problem.kind === "ref" || problem.kind === "identity") && problem.what.includes(" as ");
  const verbOfValue = steps.length === 0 ? "is" : "contains";
  const verb = isKey ? "has" : verbOfValue;
  const related = problem.declaration === undefined ? [] : [{ message: "declared here", at: problem.declaration }];
  const [what = "", reason] = problem.what.split(", ");
  report(code, `${root} ${verb} ${what}${where}${reason === undefined ? "" : `, ${reason}`}`, location, {
    related,
    fixes,
    ...(problem.help !== undefined && { help: problem.help }),
  });
}
