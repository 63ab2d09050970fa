/** Determines which roles may send to each handler, and reports the sends that a handler's `from` excludes. */
import { Node } from "ts-morph";
import { inferMessageFlow } from "../../analysis/footprints/inferMessageFlow.ts";
import { createDiagnostic } from "../../diagnostics/createDiagnostic.ts";
import type { Diagnostic } from "../../diagnostics/diagnostic.ts";
import { activeRoles, findRole, type Handler, type Protocol } from "../../model/protocol.ts";
import type { Span } from "../../model/span.ts";
import { foreignDecorators } from "../read/foreignDecorators.ts";
import type { OpenProject } from "../project/project.ts";
import { searchAnew } from "../syntax/ask.ts";
import { isRef, refTargets } from "../syntax/riven/rivenTypes.ts";
import { roleDeclaration, roleDeclarations } from "../syntax/riven/roleDeclarations.ts";
import { spanOf } from "../syntax/source/spanOf.ts";
import { decoratorCode, roleCode } from "../validate/roleCode.ts";
import { SearchedCode } from "../validate/searchedCode.ts";
import { handlersNamed, messageOf } from "../../model/variants.ts";

/** A place where the code of one role sends a message. */
interface Send {
  readonly sender: string;
  readonly role: string;
  readonly handler: string;
  readonly span: Span;
}

/**
 * Lists the roles that may send to a handler: those that `from` names; without `from`, those that send to it in the
 * source; and if none does or the option `external` is set, the external roles.
 */
export function permittedSenders(open: OpenProject, protocol: Protocol): (handler: Handler) => readonly string[] {
  const { sends, opaque } = findSends(open, protocol);
  const externals = activeRoles(protocol)
    .filter(({ external }) => external)
    .map(({ name }) => name);
  return (handler) => {
    const [{ role, from, trigger }, name] = [handler, messageOf(handler)];
    if (from !== undefined) return [...from.roles].sort();
    const known = sends.filter((send) => send.role === role && send.handler === name).map(({ sender }) => sender);
    const isPort = findRole(protocol, role)?.isPort === true;
    const isExternal = !isPort && (known.length === 0 || "external" in trigger);
    // Opaque code can send through an alias that has lost the type of the reference.
    return [...new Set([...known, ...(isExternal ? externals : []), ...opaque])].sort();
  };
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
): { readonly sends: readonly Send[]; readonly opaque: ReadonlySet<string> } {
  const { edges } = inferMessageFlow(protocol);
  const opaque = new Set(edges.filter(({ from }) => from.kind === "unknown").map(({ from }) => from.role));
  const analysed = protocol.roles
    .flatMap(({ handlers }) => handlers)
    .flatMap(({ role: sender, body }) =>
      (body?.effects ?? []).flatMap((effect): readonly Send[] =>
        effect.kind === "send"
          ? effect.roles.map((role) => ({ sender, role, handler: effect.message, span: effect.span }))
          : [],
      ),
    );
  if (opaque.size === 0) return { sends: analysed, opaque };
  // In opaque code the types still show the sends. Missing one would open its handler to external roles.
  const code = new SearchedCode(open.cache?.search ?? searchAnew);
  const typed = roleDeclarations(open.sources)
    .filter(({ name }) => opaque.has(name))
    .flatMap((role) =>
      [...roleCode(role, code).units, ...decoratorCode(foreignDecorators(role.node), code)]
        .flatMap((unit) => code.find(unit, "is a member of a Ref", (node) => messagesOf(node).length > 0))
        .flatMap((node) =>
          messagesOf(node).map((to): Send => ({ sender: role.name, ...to, span: spanOf(node, open.root) })),
        ),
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
