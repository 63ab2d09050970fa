import { Node, TypeFlags, type MethodDeclaration, type ParameterDeclaration, type Type } from "ts-morph";
import type { Fix } from "../../../diagnostics/diagnostic.ts";
import { symbolOf } from "../../syntax/declarationOf.ts";
import { removeModifier } from "../../syntax/source/modifierEdits.ts";
import { isOnlyRef, isRef, refTargets } from "../../syntax/riven/rivenTypes.ts";
import { isAsk } from "../../syntax/riven/asks.ts";
import { roleDeclaration, type DecoratedClass } from "../../syntax/riven/roleDeclarations.ts";
import { spanBetween, spanOf } from "../../syntax/source/spanOf.ts";
import { evaluatedIn } from "../../syntax/walk.ts";
import { membersOf } from "../../types/typeKinds.ts";
import type { Check, LanguageCheck } from "../check.ts";
import { isObjectType, parameterNames } from "../../types/parameterNames.ts";
import { checkNamedParameters, ONE_PAYLOAD_NOTE } from "../namedParameters.ts";
import { isMessage } from "../../read/roleCode.ts";

const ROUTING_NOTE = "messages are routed by the named properties of their payload.";

const INVALID_NAME = {
  label: "invalid handler name",
  help: "rename the handler.",
};

const INVALID_SENDER = {
  label: "expected a `Ref` of a role",
  help: "write `from: Ref<Sender>`, or `from: Ref<A | B>` if several roles send the message.",
};

/** Checks the signatures of handlers (RVN112). */
export const validateHandlers: LanguageCheck = (check) => {
  for (const { role, messages, entries } of check.roles) {
    const own = role.external ? [] : entries;
    for (const { method, trigger } of own) {
      checkModifiers(method, trigger.node.getFullName(), check);
      if (!isMessage(trigger.name)) checkTimer(method, trigger.name, check);
    }
    for (const method of messages) {
      checkHandler(method, role, check);
      if (parameterNames(role.node, method.getName()) === undefined) checkPayloadAndSender(method, check);
    }
    checkNamedParameters(role.node, own, check);
  }
};

function checkModifiers(method: MethodDeclaration, decorator: string, { report, open }: Check): void {
  for (const modifier of ["private", "protected", "static", "abstract"]) {
    const found = method.getModifiers().find((candidate) => candidate.getText() === modifier);
    if (found === undefined) continue;
    const edit = modifier === "abstract" ? undefined : removeModifier(method, modifier, open.root);
    const fixes = edit === undefined ? [] : [{ title: `Remove \`${modifier}\``, edits: [edit] }];
    const help = modifier === "abstract" ? "implement the method, or remove the decorator." : `remove \`${modifier}\`.`;
    report("RVN112", `\`${method.getName()}\` has \`@${decorator}\`, so it cannot be \`${modifier}\``, found, {
      label: "not allowed on a handler",
      help,
      fixes,
    });
  }
}

function checkHandler(method: MethodDeclaration, role: DecoratedClass, check: Check): void {
  const { report } = check;
  const name = method.getName();
  checkHandlerName(method, role.name, check);
  // `getOverloads` asks each decorator of the class for its name, and throws if one is a computed expression.
  const overload = method
    .getParent()
    .forEachChildAsArray()
    .filter(Node.isMethodDeclaration)
    .find((other) => other !== method && other.getName() === name && other.isStatic() === method.isStatic());
  if (overload !== undefined) {
    report("RVN112", `the handler \`${name}\` cannot have overloads`, overload.getNameNode(), {
      label: "this is an overload",
      help: "use a discriminated union as the payload, or two handlers with different names.",
      scenario: ["routing and `Ref` types assume one payload type per message."],
    });
  }
  if (!isAsk(role.node, name)) checkResult(method, check);
}

function checkPayloadAndSender(method: MethodDeclaration, check: Check): void {
  const { report } = check;
  const name = method.getName();
  const parameters = method.getParameters();
  const [payload, from, third] = parameters;
  if (third !== undefined) {
    report(
      "RVN112",
      `the handler \`${name}\` has ${String(parameters.length)} parameters, but at most 2 are allowed`,
      third,
      {
        scenario: [ONE_PAYLOAD_NOTE],
        ...(method.isAbstract()
          ? { help: "take the arguments as one object; an external role cannot list parameters." }
          : {}),
      },
    );
  }
  for (const parameter of parameters.slice(0, 2)) checkParameter(parameter, name, check);
  if (payload !== undefined) checkPayload(payload, name, check);
  if (from !== undefined) checkSender(from, name, check);
}

/** Every `Ref` has an `id`. The other names have a meaning on every JavaScript object. */
const TAKEN_NAMES = new Set(["id", "constructor", "toString", "valueOf", "toJSON", "then", "__proto__"]);

function checkHandlerName(method: MethodDeclaration, role: string, { report }: Check): void {
  const node = method.getNameNode();
  const name = method.getName();
  if (!Node.isIdentifier(node)) {
    report("RVN112", "the name of a handler must be an identifier", node, INVALID_NAME);
  } else if (TAKEN_NAMES.has(name)) {
    report(
      "RVN112",
      `a handler cannot be named \`${name}\`, which is reserved on \`Ref<${role}>\``,
      node,
      INVALID_NAME,
    );
  }
}

function checkParameter(parameter: ParameterDeclaration, handler: string, { report }: Check): void {
  const problem = findParameterProblem(parameter);
  if (problem === undefined) return;
  report("RVN112", `a parameter of the handler \`${handler}\` cannot ${problem}`, parameter, {
    scenario: [ONE_PAYLOAD_NOTE],
  });
}

function findParameterProblem(parameter: ParameterDeclaration): string | undefined {
  if (parameter.isRestParameter()) return "be a rest parameter";
  if (parameter.hasInitializer()) return "have a default value";
  return parameter.hasQuestionToken() ? "be optional" : undefined;
}

function checkPayload(parameter: ParameterDeclaration, handler: string, { report }: Check): void {
  // `checkParameter` reports the question mark.
  const type = parameter.hasQuestionToken() ? parameter.getType().getNonNullableType() : parameter.getType();
  const location = parameter.getTypeNode() ?? parameter;
  if (isRef(type)) {
    report("RVN112", `the first parameter of \`${handler}\` must be the payload, not the sender`, location, {
      label: "expected an object type",
      scenario: [ROUTING_NOTE],
      help: "add a payload parameter, such as `_m: object`, before the sender.",
    });
  } else if (!isObjectType(type)) {
    report("RVN112", `the payload of \`${handler}\` must be an object`, location, {
      label: describe(type),
      help: "wrap the value in an object, such as `{ id: string }`.",
      scenario: [ROUTING_NOTE],
    });
  }
}

function describe(type: Type): string {
  if (type.isArray() || type.isReadonlyArray() || type.isTuple()) return "this is an array";
  return `this has type \`${type.getText(undefined)}\``;
}

function checkSender(parameter: ParameterDeclaration, handler: string, { report }: Check): void {
  const type = parameter.getType();
  const location = parameter.getTypeNode() ?? parameter;
  if (!isOnlyRef(type)) {
    report(
      "RVN112",
      `the second parameter of \`${handler}\` is the sender, so it must be a \`Ref\``,
      location,
      INVALID_SENDER,
    );
    return;
  }
  const targets = refTargets(type);
  if (targets === undefined || targets.some((target) => roleDeclaration(target) === undefined)) {
    report("RVN112", `the sender type of \`${handler}\` must name only roles`, location, INVALID_SENDER);
  }
}

function checkResult(method: MethodDeclaration, { report, open }: Check): void {
  if (method.isGenerator()) return;
  const { checker } = open;
  const type = checker.getAwaitedType(method.getReturnType().compilerType);
  const nothing = TypeFlags.Void | TypeFlags.Undefined | TypeFlags.Never;
  if (type !== undefined && membersOf(type).every(({ flags }) => flags & nothing)) return;
  const annotation = method.getReturnTypeNode();
  const valued = Node.isStatement(method.getBody()) ? firstValuedReturn(method) : undefined;
  const fixes: Fix[] = [];
  if (annotation !== undefined && valued === undefined && !method.isAsync()) {
    const span = spanOf(annotation, open.root);
    fixes.push({ title: "Change the return type to `void`", edits: [{ span, newText: "void" }] });
  }
  const message = `\`${method.getName()}\` cannot return a value`;
  report("RVN112", message, annotation ?? valued ?? method.getNameNode(), {
    label: "this result would be discarded",
    help:
      fixes.length > 0
        ? "change the return type to `void`."
        : "mark the handler with `@Ask()`, or send the result in a message, as in `from.answer({ ... })`.",
    scenario: ["sends are one-way, so no caller receives the result."],
    fixes,
  });
}

function firstValuedReturn(method: MethodDeclaration): Node | undefined {
  return method.getDescendants().find((node) => {
    if (!Node.isReturnStatement(node) || node.getExpression() === undefined) return false;
    return node.getAncestors().find((ancestor) => Node.isFunctionLikeDeclaration(ancestor)) === method;
  });
}

function checkTimer(method: MethodDeclaration, trigger: string, check: Check): void {
  const { report, open } = check;
  checkResult(method, check);
  const parameters = method.getParameters();
  const [first] = parameters;
  const last = parameters.at(-1);
  if (first === undefined || last === undefined) return;
  if (trigger === "After" && parameters.length === 1) return; // the key of the timer: see validateTimers
  const isUsed = evaluatedIn(method.getBody() ?? method).some((node) => {
    const declaration = Node.isIdentifier(node) ? symbolOf(node)?.getValueDeclaration() : undefined;
    return parameters.some(
      (parameter) => declaration === parameter || declaration?.getAncestors().includes(parameter) === true,
    );
  });
  const span = spanBetween(method.getSourceFile(), first.getStart(), last.getEnd(), open.root);
  const fixes = isUsed ? [] : [{ title: "Remove the parameters", edits: [{ span, newText: "" }] }];
  report(
    "RVN112",
    `\`${method.getName()}\` has \`@${trigger}\`, so it takes ${trigger === "After" ? "only the timer's key" : "no parameters"}`,
    span,
    {
      label: "the runtime does not supply this",
      help: "remove the parameters; only an `@After` handler takes one, the timer's key.",
      scenario: ["no message triggers this method, so it has no payload and no sender."],
      fixes,
    },
  );
}
