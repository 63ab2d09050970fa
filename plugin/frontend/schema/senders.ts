/**
 * Determines which roles may send to each handler, and reports the sends that a handler's `from` excludes.
 *
 * A handler that no role sends to is open to clients. If `notify` is opaque, it may hide a send, so `Ledger.credit` must
 * say who may call it:
 *
 *     @On() pay(m: { id: string }) { notify(this.ledger, "credit", m); } // in Gateway
 *     @On({ external: false }) credit(m: { id: string }) {}              // in Ledger
 */
import { Node } from "ts-morph";
import { inferMessageFlow } from "../../analysis/footprints/inferMessageFlow.ts";
import { createDiagnostic } from "../../diagnostics/createDiagnostic.ts";
import type { Diagnostic } from "../../diagnostics/diagnostic.ts";
import { activeRoles, externalOption, findRole, type Handler, type Protocol, sendsIn } from "../../model/protocol.ts";
import type { Span } from "../../model/span.ts";
import { foreignDecorators } from "../read/foreignDecorators.ts";
import type { OpenProject } from "../project/project.ts";
import { rivenCall } from "../syntax/riven/rivenName.ts";
import { isPeers, isRef, refTargets } from "../syntax/riven/rivenTypes.ts";
import { roleDeclaration, analysedRoles } from "../syntax/riven/roleDeclarations.ts";
import { spanOf } from "../syntax/source/spanOf.ts";
import { decoratorCode, roleCode } from "../read/roleCode.ts";
import { SearchedCode } from "../read/searchedCode.ts";
import { handlersNamed, messageOf } from "../../model/variants.ts";

/** A place where the code of one role sends a message. */
interface Send {
  readonly sender: string;
  readonly role: string;
  readonly handler: string;
  readonly span: Span;
}

/** A role with code that the analysis does not follow. */
interface OpaqueSender {
  readonly name: string;
  /** The first such code. */
  readonly span: Span;
  readonly units: readonly Node[];
}

/**
 * Lists the roles that may send to a handler: those that `from` names; without `from`, those that send to it in the
 * source, and the external roles. The option `external` decides about those, or else the lack of such a send.
 */
export function permittedSenders(open: OpenProject, protocol: Protocol): (handler: Handler) => readonly string[] {
  const { sends, opaque } = findSends(open, protocol);
  const externals = activeRoles(protocol)
    .filter(({ external }) => external)
    .map(({ name }) => name);
  return (handler) => {
    const [{ role, from }, name] = [handler, messageOf(handler)];
    if (from !== undefined) return [...from.roles].sort();
    const known = sends.filter((send) => send.role === role && send.handler === name).map(({ sender }) => sender);
    const isPort = findRole(protocol, role)?.isPort === true;
    const isExternal = !isPort && (externalOption(handler) ?? known.length === 0);
    // Opaque code can send through an alias that has lost the type of the reference.
    return [...new Set([...known, ...(isExternal ? externals : []), ...opaque.map((sender) => sender.name)])].sort();
  };
}

/** Reports RVN173 for each handler that would be open to clients only because a send to it may be hidden. */
export function refuseUnknownSenders(open: OpenProject, protocol: Protocol): readonly Diagnostic[] {
  const { sends, opaque } = findSends(open, protocol);
  const isUndecided = (handler: Handler): boolean => {
    if (handler.trigger.kind !== "message" || handler.from !== undefined) return false;
    const isSent = sends.some((send) => send.role === handler.role && send.handler === messageOf(handler));
    return !isSent && externalOption(handler) === undefined;
  };
  const code = new SearchedCode(open);
  const servers = protocol.roles.filter(({ external }) => !external);
  return servers.flatMap(({ name: role, handlers }) => {
    // The variants of a handler share its declaration.
    const undecided = new Map(handlers.filter(isUndecided).map((handler) => [messageOf(handler), handler.nameSpan]));
    const sender = undecided.size > 0 ? opaque.find((found) => mayReferTo(role, found, protocol, code)) : undefined;
    if (sender === undefined) return [];
    const related = [{ span: sender.span, message: `this opaque code of \`${sender.name}\` may send any message` }];
    const scenario = ["if the handler is meant for that code, a client could call it too."];
    return [...undecided].map(([name, span]) =>
      createDiagnostic("RVN173", `\`${role}.${name}\` must say who may call it`, span, { related, scenario }),
    );
  });
}

/** A reference starts as the sender of a message, or as the result of a call such as `peer`, whatever type it has later. */
function mayReferTo(role: string, sender: OpaqueSender, protocol: Protocol, code: SearchedCode): boolean {
  const handlers = findRole(protocol, sender.name)?.handlers ?? [];
  if (handlers.some(({ from }) => from?.roles.includes(role))) return true;
  return sender.units
    .flatMap((unit) => code.find(unit, "creates references", createsReferences))
    .some((call) => rolesReferredBy(call)?.includes(role) ?? true);
}

function createsReferences(node: Node): boolean {
  if (!Node.isCallExpression(node)) return false;
  return ["peer", "peers"].includes(rivenCall(node) ?? "") || isPeers(node.getType()) || isRef(node.getType());
}

/** Returns undefined if the type does not tell, as in a generic helper. */
function rolesReferredBy(call: Node): readonly string[] | undefined {
  const type = call.getType().getNonNullableType();
  const classes = isPeers(type)
    ? type.getTypeArguments().map((target) => target.getSymbol()?.getDeclarations().find(Node.isClassDeclaration))
    : (refTargets(type) ?? []);
  const names = classes.map((target) => target && roleDeclaration(target)?.name);
  return names.length > 0 && names.every((name) => name !== undefined) ? names : undefined;
}

/** Reports RVN170 for each send from a role that the handler's `from` does not name. */
export function checkSenders(open: OpenProject, protocol: Protocol): readonly Diagnostic[] {
  const diagnostics = findSends(open, protocol).sends.flatMap(({ sender, role, handler, span }) => {
    const receiver = findRole(protocol, role);
    const from = receiver && handlersNamed(receiver, handler)[0]?.from;
    // A `from` that names no role is reported separately.
    if (from === undefined || from.roles.length === 0 || from.roles.includes(sender)) return [];
    const message = `\`${role}.${handler}\` does not accept messages from \`${sender}\``;
    const related = [{ span: from.span, message: `only ${from.roles.join(" and ")} can send this message` }];
    const scenario = ["the receiver would reject the message at run time."];
    const help = `change the type of the sender to \`Ref<${[...from.roles, sender].join(" | ")}>\`.`;
    // A helper that several handlers call is reported once.
    const key = JSON.stringify([span.file, span.line, message]);
    return [[key, createDiagnostic("RVN170", message, span, { related, scenario, help })] as const];
  });
  return [...new Map(diagnostics.reverse()).values()].reverse();
}

/** Finds the sends of the source, and the roles that have code which the analysis does not follow. */
function findSends(
  open: OpenProject,
  protocol: Protocol,
): { readonly sends: readonly Send[]; readonly opaque: readonly OpaqueSender[] } {
  const { edges } = inferMessageFlow(protocol);
  const unknown = edges.map(({ from }) => from).filter(({ kind }) => kind === "unknown");
  const analysed = protocol.roles
    .flatMap(({ handlers }) => handlers)
    .flatMap((handler) =>
      sendsIn(handler).flatMap(({ roles, message, span }) =>
        roles.map((role): Send => ({ sender: handler.role, role, handler: message, span })),
      ),
    );
  if (unknown.length === 0) return { sends: analysed, opaque: [] };
  const code = new SearchedCode(open);
  const opaque = analysedRoles(open).flatMap((role): readonly OpaqueSender[] => {
    const span = unknown.find((sender) => sender.role === role.name)?.span;
    if (span === undefined) return [];
    const units = [...roleCode(role, code).units, ...decoratorCode(foreignDecorators(role.node), code)];
    return [{ name: role.name, span, units }];
  });
  // In opaque code the types still show most sends.
  const typed = opaque.flatMap(({ name: sender, units }) =>
    units
      .flatMap((unit) => code.find(unit, "is a member of a Ref", (node) => messagesOf(node).length > 0))
      .flatMap((node) => messagesOf(node).map((to): Send => ({ sender, ...to, span: spanOf(node, open.root) }))),
  );
  return { sends: [...analysed, ...typed], opaque };
}

/** Lists the handlers that `ref.name`, `ref[name]` or `const { name } = ref` may denote. */
function messagesOf(node: Node): readonly Pick<Send, "role" | "handler">[] {
  const access = memberAccess(node);
  const type = access?.object.getType().getNonNullableType();
  if (access === undefined || type === undefined || !isRef(type)) return [];
  const roles = (refTargets(type) ?? []).flatMap((target) => roleDeclaration(target)?.name ?? []);
  return roles.flatMap((role) => access.names().map((handler) => ({ role, handler })));
}

function memberAccess(node: Node): { readonly object: Node; readonly names: () => readonly string[] } | undefined {
  if (Node.isPropertyAccessExpression(node)) return { object: node.getExpression(), names: () => [node.getName()] };
  if (Node.isObjectBindingPattern(node)) {
    const names = (): readonly string[] =>
      node.getElements().map((element) => element.getPropertyNameNode()?.getText() ?? element.getName());
    return { object: node, names };
  }
  if (!Node.isElementAccessExpression(node)) return undefined;
  const names = (): readonly string[] => {
    const key = node.getArgumentExpressionOrThrow().getType();
    return (key.isUnion() ? key.getUnionTypes() : [key])
      .map((member) => member.getLiteralValue())
      .filter((name) => typeof name === "string");
  };
  return { object: node.getExpression(), names };
}
