/** Derives an external role from the type of each `port<T>(name)`. Only the signatures of `T` are read. */
import { Node, type ts, type CallExpression, type Symbol as MorphSymbol } from "ts-morph";
import { isParameterName } from "../../../decorators/markers.ts";
import type { Schema } from "../../../decorators/schema.ts";
import type { Handler, Role } from "../../model/protocol.ts";
import { isNonPublic } from "../desugar/nodes.ts";
import { modulesLoaded } from "../project/modulesReached.ts";
import type { OpenProject } from "../project/project.ts";
import { globalType } from "../syntax/declarationOf.ts";
import { notPlain } from "../syntax/plainData.ts";
import { rivenCall } from "../syntax/riven/rivenName.ts";
import { analysedRoles } from "../syntax/riven/roleDeclarations.ts";
import { spanOf } from "../syntax/source/spanOf.ts";
import { describeParameters, describeReply } from "../types/payloadType.ts";

export interface PortDeclaration {
  /** The first call of `port` with this name. */
  readonly call: CallExpression;
  /** The types of the methods that a handler can call. */
  readonly methods: ReadonlyMap<string, ts.Type>;
}

/** Finds the ports of a protocol, by name. RVN194 reports the calls of `port` that this omits. */
export function portDeclarations(open: OpenProject): ReadonlyMap<string, PortDeclaration> {
  const { checker } = open;
  const ports = new Map<string, PortDeclaration>();
  for (const call of findPortCalls(open)) {
    const name = portName(call);
    if (name === undefined || ports.has(name) || analysedRoles(open).some((role) => role.name === name)) continue;
    const methods = call
      .getType()
      .getProperties()
      .filter((member) => findMethodProblem(member, call, checker) === undefined)
      .map((member) => [member.getName(), member.getTypeAtLocation(call).compilerType] as const);
    ports.set(name, { call, methods: new Map(methods) });
  }
  return ports;
}

function findPortCalls(open: OpenProject): readonly CallExpression[] {
  const files = modulesLoaded(open);
  // Resolving callees is slow, and even an alias of the function must spell its name somewhere.
  if (!files.some(({ text }) => /\bport\b/.test(text))) return [];
  const calls: CallExpression[] = [];
  for (const { fileName } of files) {
    open.fileAt(fileName)?.forEachDescendant((node, traversal) => {
      // An editor relies on no type depending on the body of a method.
      if (Node.isMethodDeclaration(node)) traversal.skip();
      else if (Node.isCallExpression(node) && rivenCall(node) === "port") calls.push(node);
    });
  }
  return calls;
}

/** Returns the name that a call of `port` gives, if that is a constant identifier. */
export function portName(call: CallExpression): string | undefined {
  const name = call.getArguments()[0]?.getType().getLiteralValue();
  return typeof name === "string" && isParameterName(name) ? name : undefined;
}

/** Says why a member of a port's type cannot be a request, as a phrase that follows the member's name. */
export function findMethodProblem(member: MorphSymbol, at: Node, checker: ts.TypeChecker): string | undefined {
  const name = member.getName();
  if (!isParameterName(name) || name === "id" || name === "then") return "has a name that no request can have";
  if (member.compilerSymbol.declarations?.some(isNonPublic) === true) return "is not public";
  const [signature, overload] = member.getTypeAtLocation(at).getCallSignatures();
  if (signature === undefined || member.isOptional()) return "is not a required method";
  if (overload !== undefined) return "has overloads";
  for (const parameter of signature.getParameters()) {
    const declaration = parameter.getValueDeclaration();
    if (Node.isParameterDeclaration(declaration) && declaration.isRestParameter()) return "has a rest parameter";
    const problem = notPlain(parameter.getTypeAtLocation(at), at.getSourceFile(), checker);
    if (problem !== undefined) return `takes ${problem.what}`;
  }
  const result = signature.getReturnType();
  const promise = globalType("Promise", checker);
  if (result.compilerType.getSymbol() !== promise) return "does not return a `Promise`";
  const problem = notPlain(result.getAwaitedType() ?? result, at.getSourceFile(), checker);
  return problem && `returns ${problem.what}`;
}

/** Describes the request and the reply of a port's method. The payload has one property for each parameter. */
export function describePortMethod(
  method: ts.Type,
  checker: ts.TypeChecker,
  describe: (type: ts.Type) => Schema,
): { readonly parameters: readonly string[]; readonly payload: Schema; readonly reply: Schema } {
  const symbols = method.getCallSignatures()[0]?.parameters ?? [];
  const parameters = symbols.map(({ name }, i) => (isParameterName(name) ? name : `argument${String(i + 1)}`));
  const payload = describeParameters(parameters, symbols, checker, describe);
  return { parameters, payload, reply: describeReply(method, checker, describe, true) };
}

/** Models each port as an external role, so that no rule needs to know about ports. */
export function readPorts(open: OpenProject): readonly Role[] {
  return [...portDeclarations(open)].map(([role, { call, methods }]) => {
    const span = spanOf(call, open.root);
    const handlers = [...methods.keys()].map((name): Handler => ({
      role,
      name,
      trigger: { kind: "message", fifo: false, replies: true },
      span,
      nameSpan: span,
      payload: undefined,
      from: undefined,
      body: undefined,
    }));
    return {
      name: role,
      external: true,
      isPort: true,
      exported: false,
      file: span.file,
      span,
      nameSpan: span,
      handlers,
      fields: [],
      members: [],
      decorators: [],
      foreignDecorators: [],
      opaque: [],
    };
  });
}
