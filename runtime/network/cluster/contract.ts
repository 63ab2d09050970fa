/** Decides whether two versions of a system can run in one cluster. */
import type { Definitions, Schema } from "../../../decorators/schema.ts";
import { digest, tableVersion } from "../../kernel/routing/tableVersion.ts";
import type { Deployment } from "../../kernel/system/deployment.ts";
import { sampleOwners } from "../../kernel/system/placement.ts";
import { printInstance, printLogical } from "../../kernel/wire/address.ts";
import { serverInstances } from "../../kernel/system/membership.ts";
import { replyHandler, resumptionOf } from "../../kernel/wire/reservedHandlers.ts";

/** Incremented when the format of frames or payloads changes. */
export const WIRE_VERSION = 9;

/** What a process assumes about the processes that it exchanges messages with. It includes no placement. */
export interface Contract {
  readonly wire: number;
  /** A digest of the routing table, the permitted senders and the membership, without the nodes of open roles. */
  readonly routing: string;
  /** A digest of the code and the configuration, on which only siblings must agree. */
  readonly build: string;
  /** The payload type of each `Role.handler`. Empty without a schema. */
  readonly messages: { readonly [handler: string]: Schema };
  readonly definitions: Definitions;
}

/** @param code Identifies the program's code. */
export function contractOf(deployment: Deployment, code: string): Contract {
  const { table, roles, schema } = deployment;
  const handlers = Object.entries(schema?.roles ?? {}).flatMap(([role, described]) =>
    Object.entries(described.handlers).map(([name, handler]) => ({ name: `${role}.${name}`, ...handler })),
  );
  const listedClients = [...roles.values()].filter(({ external, isOpen }) => external && !isOpen);
  const owners = Object.values(table.roles)
    .flatMap(({ components }) => Object.values(components))
    .flatMap((route) => (route.partitions > 1 ? Object.values(sampleOwners(route)) : []));
  const routing = digest([
    tableVersion({ roles: table.roles }),
    [...new Set(owners)].sort(),
    serverInstances(deployment).map(printInstance),
    listedClients.flatMap(({ nodes }) => nodes.map(printLogical)),
    handlers.map(({ name, senders }) => [name, ...senders.toSorted()].join()).sort(),
    ...deployment.handlers.filter((name) => resumptionOf(name) !== undefined),
  ]);
  return {
    wire: WIRE_VERSION,
    routing,
    build: code,
    messages: Object.fromEntries<Schema>([
      ...handlers.map(({ name, payload = { kind: "undefined" } }) => [name, payload] as const),
      ...handlers.flatMap(({ name, reply }) => (reply === undefined ? [] : [[replyHandler(name), reply] as const])),
    ]),
    definitions: schema?.definitions ?? {},
  };
}

/** Returns the reason why processes of different nodes cannot exchange messages, if there is one. */
export function findIncompatibility(one: Contract, other: Contract): string | undefined {
  if (one.wire !== other.wire) return `the wire format has versions ${String(one.wire)} and ${String(other.wire)}`;
  if (one.routing !== other.routing)
    return `the routing, the handlers or the membership differ, or a key function does (digests ${one.routing} and ${other.routing})`;
  const changed = Object.keys(one.messages).find(
    (name) => !differByOptionalProperties(one.messages[name], other.messages[name], one, other, new Set()),
  );
  return changed && `the payload types of ${changed} differ by more than optional properties`;
}

/** Compares two schemas, or corresponding values inside them. `assumed` closes the cycles of recursive types. */
function differByOptionalProperties(
  a: unknown,
  b: unknown,
  one: Contract,
  other: Contract,
  assumed: Set<string>,
): boolean {
  if (typeof a !== "object" || typeof b !== "object" || a === null || b === null) return a === b;
  const matches = (left: unknown, right: unknown): boolean =>
    differByOptionalProperties(left, right, one, other, assumed);
  const [left, right] = [a as Schema, b as Schema];
  if (left.kind === "reference" && right.kind === "reference") {
    const pair = JSON.stringify([left.name, right.name]);
    if (assumed.has(pair)) return true;
    assumed = new Set([...assumed, pair]);
    return matches(one.definitions[left.name], other.definitions[right.name]);
  }
  if (left.kind === "object" && right.kind === "object") {
    const names = new Set([...left.properties, ...right.properties].map(({ name }) => name));
    return (
      matches(left.index, right.index) &&
      [...names].every((name) => {
        const [here, there] = [left, right].map(({ properties }) => properties.find((named) => named.name === name));
        return here === undefined || there === undefined ? (here ?? there)?.optional === true : matches(here, there);
      })
    );
  }
  if (left.kind === "union" && right.kind === "union") {
    // TypeScript orders the members of a union by first use in the program, so unrelated edits can reorder them.
    return (
      left.members.every((member) => right.members.some((candidate) => matches(member, candidate))) &&
      right.members.every((member) => left.members.some((candidate) => matches(candidate, member)))
    );
  }
  return Object.keys({ ...a, ...b }).every((key) => matches(Reflect.get(a, key), Reflect.get(b, key)));
}
