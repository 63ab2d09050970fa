/** Prints the routing entries of partially partitioned components: their coordinators and their replicated handlers. */
import { SERVICE_CLIENT } from "../../../decorators/conventions.ts";
import type { Role } from "../../model/protocol.ts";
import type { Component, ReplicatedHandler, Replication, SealedColumn } from "../../model/component.ts";
import { lookUp } from "../../model/lookUp.ts";
import { printList, printObject, printStrings } from "../text/objects.ts";
import { printTableKey } from "../text/names.ts";

/** Prints properties such as `coordinator: "acceptorCoordinator", replicates: ["ballot"]`. */
export function printReplication(replication: Replication | undefined): readonly string[] {
  if (replication === undefined) return [];
  const { coordinator, fields, startsEmpty, anyOrder } = replication;
  return [
    `coordinator: ${JSON.stringify(coordinator)}`,
    `replicates: ${printStrings(fields)}`,
    ...(startsEmpty === undefined ? [] : [`startsEmpty: ${printStrings(startsEmpty)}`]),
    ...(anyOrder === undefined ? [] : ['order: "any"']),
  ];
}

/** Prints the coordinator as an additional component of the role, if any state is replicated. */
export function printCoordinator({ name, partitioning }: Component): readonly string[] {
  const coordinator = partitioning?.replication?.coordinator;
  if (coordinator === undefined) return [];
  const properties = ["partitions: 1", "partitioned: false", `coordinates: ${JSON.stringify(name)}`];
  return [`${printTableKey(coordinator)}: { ${properties.join(", ")} },`];
}

/**
 * Prints `replicated: { sends: { "Leader.promised": { sealed: [{ path: ["log"] }] } } }` for a handler that runs on
 * every partition.
 */
export function printReplicated(role: Role, { partitioning }: Component, handler: string): readonly string[] {
  const broadcast = lookUp(partitioning?.broadcasts, handler);
  const handled: ReplicatedHandler | undefined = broadcast ?? lookUp(partitioning?.replication?.handlers, handler);
  if (handled === undefined) return [];
  const sends = Object.entries(sendsAtRunTime(role, handled.sends)).flatMap(([message, send]) => {
    switch (send.kind) {
      case "once":
        return [];
      case "each":
        return [`${JSON.stringify(message)}: "each"`];
      case "sealed": {
        const columns = send.columns.map(printColumn);
        return [`${JSON.stringify(message)}: ${printObject([`sealed: ${printList(columns)}`])}`];
      }
    }
  });
  const properties = [
    ...(sends.length === 0 ? [] : [`sends: ${printObject(sends)}`]),
    ...(broadcast?.replaces.length ? [`replaces: ${JSON.stringify(broadcast.replaces)}`] : []),
    ...(handled.readsClock === true ? ["readsClock: true"] : []),
    ...(handled.isPerEntry === true ? ["perEntry: true"] : []),
    ...(handled.repeats === false ? ["repeats: false"] : []),
    ...(handled.clears === undefined
      ? []
      : [`clears: ${printList(handled.clears.map((name) => JSON.stringify(name)))}`]),
  ];
  const label = broadcast === undefined ? "replicated" : "broadcast";
  return [`${label}: ${properties.length === 0 ? "{}" : printObject(properties)}`];
}

/** The events and the calls of handles all become messages to the application's port, which every partition sends. */
function sendsAtRunTime({ isService }: Role, sends: ReplicatedHandler["sends"]): ReplicatedHandler["sends"] {
  if (isService !== true) return sends;
  return Object.fromEntries(Object.entries(sends).filter(([message]) => !message.startsWith(`${SERVICE_CLIENT}.`)));
}

/**
 * The comparator declares the columns that the analysis found in the elements. The receiver's type need not have them.
 */
function printColumn({ path, order }: SealedColumn): string {
  const steps = printStrings(path);
  return order === undefined ? `{ path: ${steps} }` : printObject([`path: ${steps}`, `order: ${order}`]);
}
