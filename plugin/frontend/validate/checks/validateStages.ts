import { Node, TypeFlags, type MethodDeclaration, type ParameterDeclaration } from "ts-morph";
import { isParameterName } from "../../../../decorators/markers.ts";
import type { RoleCode } from "../../read/roleCode.ts";
import { decoratorOf } from "../../syntax/riven/decoratorOf.ts";
import { membersOf } from "../../types/typeKinds.ts";
import type { Check, LanguageCheck } from "../check.ts";

interface Problem {
  /** Completes "a stage cannot". */
  readonly what: string;
  readonly at: Node;
  readonly help: string;
}

/** Checks the declarations of stages, and that no constructor calls one (RVN113). `validateValues` checks their types. */
export const validateStages: LanguageCheck = (check) => {
  const classes = new Set(check.roles.flatMap(({ units }) => units.filter(Node.isClassDeclaration)));
  for (const owner of classes) {
    for (const method of owner.getMethods().filter((member) => decoratorOf(member, "Stage") !== undefined)) {
      const roles = check.roles.filter((code) => code.classes.includes(owner));
      const problem = findMisplacement(method, roles) ?? findInSignature(method, check) ?? findEarlyCall(method, roles);
      if (problem === undefined) continue;
      check.report("RVN113", `the stage \`${method.getName()}\` cannot ${problem.what}`, problem.at, {
        help: problem.help,
      });
    }
  }
};

function findMisplacement(method: MethodDeclaration, roles: readonly RoleCode[]): Problem | undefined {
  const [name, at] = [method.getName(), method.getNameNode()];
  if (roles.some(({ role }) => role.isService))
    return {
      what: "be declared in a service",
      at,
      help: "remove `@Stage()`. Only the plan of a `@Role()` can move a stage.",
    };
  if (roles.length === 0 || roles.some(({ role }) => role.external))
    return { what: "be declared in this class", at, help: "declare the stage in a class with `@Role()`." };
  if (method.isStatic() || !Node.isIdentifier(at))
    return { what: "be declared in this way", at, help: "declare it as `@Stage() private name(…): void`." };
  const other = method.getDecorators().find((decorator) => decorator !== decoratorOf(method, "Stage")?.node);
  if (other !== undefined)
    return { what: "have another decorator", at: other, help: "put that decorator on a method that calls the stage." };
  const members = roles.flatMap(({ classes }) => classes).flatMap((owner) => owner.compilerNode.members);
  const namesake = members.find((member) => member !== method.compilerNode && member.name?.getText() === name);
  if (namesake === undefined) return undefined;
  const help = `declare \`${name}\` once, and let it call a method that has the variants.`;
  return { what: "have an overload or an override", at, help };
}

function findInSignature(method: MethodDeclaration, { checker }: Check): Problem | undefined {
  const nothing = TypeFlags.Void | TypeFlags.Undefined | TypeFlags.Never;
  const signature = checker.getSignatureFromDeclaration(method.compilerNode);
  if (signature === undefined || !membersOf(signature.getReturnType()).every(({ flags }) => flags & nothing)) {
    const at = method.getReturnTypeNode() ?? method.getNameNode();
    if (method.isAsync()) return { what: "be `async`", at, help: "wait in the caller, and pass the stage the result." };
    return { what: "return a value", at, help: "let the stage send the result in a message, also to its own node." };
  }
  const parameter = method.getParameters().find((candidate) => !isSimple(candidate));
  const help = "give the parameter a plain name, and apply a pattern or a default in the body.";
  return parameter && { what: "have this parameter", at: parameter, help };
}

function isSimple(parameter: ParameterDeclaration): boolean {
  const name = parameter.getName();
  if (parameter.isRestParameter() || parameter.hasInitializer()) return false;
  return name !== "this" && isParameterName(name);
}

/** Finds only the direct calls. The runtime refuses the others. */
function findEarlyCall(method: MethodDeclaration, roles: readonly RoleCode[]): Problem | undefined {
  const constructors = roles.flatMap(({ classes }) => classes).flatMap((owner) => owner.getConstructors());
  const call = constructors
    .flatMap((constructor) =>
      constructor
        .getDescendants()
        .filter((node) => node.getFirstAncestor((outer) => Node.isFunctionLikeDeclaration(outer)) === constructor),
    )
    .filter(Node.isCallExpression)
    .find((candidate) => candidate.getExpression().getSymbol()?.getValueDeclaration() === method);
  return call && { what: "be called by a constructor", at: call, help: "call it from an `@OnStart()` method." };
}
