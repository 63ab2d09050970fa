/** Describes what a process assumes about the processes that it exchanges messages with. */
import type { Definitions, Schema } from "../../../decorators/schema.ts";
import { ROUTING_HASH } from "../../wire/routing/partitionOf.ts";
import type { MergedColumn } from "../../wire/routing/routingTable.ts";
import { digest, tableVersion } from "../../wire/routing/tableVersion.ts";
import { sealedReplies } from "../../system/coordinationLayout.ts";
import type { DeployedHandler, DeployedRole, Deployment } from "../../system/deployment.ts";
import { sampleOwners } from "../../system/placement.ts";

/** Incremented when the format of frames or payloads changes. */
export const WIRE_VERSION = 12;

/** It includes no placement, and nothing about arguments, because clients receive it. */
export interface Contract {
  readonly wire: number;
  /** Digests of the code and of the whole routing table, on which only siblings must agree. */
  readonly build: string;
  readonly table: string;
  /** The facts that number the instances and assign keys to them, by a description such as `the nodes of Store`. */
  readonly layout: { readonly [fact: string]: string };
  /** The names behind the numbers in this process's frames. */
  readonly handlers: readonly string[];
  readonly roles: { readonly [role: string]: RoleContract };
  readonly definitions: Definitions;
}

interface RoleContract {
  readonly external: boolean;
  readonly handlers: { readonly [handler: string]: HandlerContract };
}

/** A handler that other nodes can reach. Its types are `unknown` without a schema. */
export interface HandlerContract {
  readonly senders: readonly string[];
  /** Describes how a sender chooses the instance. */
  readonly route: string;
  readonly message: MessageContract;
  readonly reply?: MessageContract | undefined;
}

export interface MessageContract {
  readonly schema: Schema;
  /** For each handler that sends it in fragments, a digest of the way in which its receiver merges them. */
  readonly merges: readonly string[];
}

/** @param build Identifies the program's code. */
export function contractOf(deployment: Deployment, build: string): Contract {
  const { table, schema, handlers } = deployment;
  const roles = [...deployment.roles.values()].filter(({ name }) => schema?.roles[name]?.isPort !== true);
  const describeRole = (role: DeployedRole): RoleContract => {
    const reachable = [...role.handlers.values()].filter(({ internal }) => !internal);
    const described = reachable.map((handler) => [handler.name, describeHandler(deployment, role, handler)] as const);
    return { external: role.external, handlers: Object.fromEntries(described) };
  };
  return {
    wire: WIRE_VERSION,
    build,
    table: tableVersion(table),
    layout: {
      "the hash functions": ROUTING_HASH,
      "the roles": roles.flatMap(({ name, external }) => (external ? [] : name)).join(", "),
      ...Object.fromEntries(roles.flatMap(describeLayout)),
    },
    handlers,
    roles: Object.fromEntries(roles.map((role) => [role.name, describeRole(role)])),
    definitions: schema?.definitions ?? {},
  };
}

function describeLayout({
  name: role,
  nodes,
  isOpen,
  components,
  handlers,
}: DeployedRole): (readonly [string, string])[] {
  const keys = components.flatMap(({ name, route, partitions }) => {
    if (partitions === 1) return [];
    const codes = new Map(Object.entries(route.messageKeyCode ?? {}));
    const own = [...handlers.values()].filter(
      (handler) => codes.has(handler.name) || components[handler.component]?.name === name,
    );
    const digests = [
      ...Object.entries({ "its state": route.keyCode, ...sampleOwners(route) }),
      ...own.map((handler) => [`the message ${handler.name}`, codes.get(handler.name)] as const),
    ];
    return digests.map(([part, code = "none"]) => [`the key functions of ${role}.${name} for ${part}`, code] as const);
  });
  return [
    [`the nodes of ${role}`, isOpen ? "any" : JSON.stringify(nodes.map(({ id }) => id))],
    [
      `the partitions of ${role}`,
      components.map(({ name, partitions }) => `${String(partitions)} of ${name}`).join(", "),
    ],
    ...keys,
  ];
}

function describeHandler(
  { table, schema, roles }: Deployment,
  role: DeployedRole,
  handler: DeployedHandler,
): HandlerContract {
  const { name, message, variant, ask, input, sealedBy = [] } = handler;
  const routes = table.roles[role.name]?.handlers ?? {};
  const entry = role.components[handler.component];
  const { by } = entry?.route.ahead?.[name] ?? routes[name] ?? {};
  const unknown: Schema = { kind: "unknown" };
  const types = schema?.roles[role.name]?.handlers[message] ?? { payload: unknown, reply: unknown };
  const repliers = Object.entries(routes).flatMap(([other, { replies, yields }]) =>
    other === name || replies === message || yields === true ? `${role.name}.${other}` : [],
  );
  const replies = [...(sealedReplies(table) ?? [])].filter(([sender]) => repliers.includes(sender));
  return {
    senders: [...roles.keys()].filter((sender) => input?.findSenderProblem(sender) === undefined),
    route: [
      entry?.name,
      by && `by ${by}`,
      handler.rotates === true && "in turn",
      handler.replicated && "for all partitions",
      routes[name]?.escalates && "with loans",
      variant && `where ${variant.path.join(".")} is ${JSON.stringify(variant.value)}`,
    ]
      .filter(Boolean)
      .join(" "),
    message: { schema: types.payload ?? { kind: "undefined" }, merges: [...sealedBy].map(digestOfMerge) },
    reply: ask && { schema: types.reply ?? unknown, merges: replies.map(digestOfMerge) },
  };
}

function digestOfMerge([sender, columns]: readonly [string, readonly MergedColumn[]]): string {
  return digest([sender, columns.map(({ path, order }) => [path, order !== undefined])]);
}
