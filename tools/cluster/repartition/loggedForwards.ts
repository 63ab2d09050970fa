/** Keeps the two ends of a logged channel consistent when maintenance rewrites the log of one. */
import {
  addressOfLog,
  componentName,
  DamagedLogError,
  listPendingForwards,
  LOGGED,
  printInstance,
  readRecords,
  replayFields,
  type InstanceAddress,
  type Layout,
} from "../../../runtime/index.ts";
import { MaintenanceRefusal } from "./refusal.ts";

type Node = Pick<InstanceAddress, "role" | "id">;

/** @throws MaintenanceRefusal when a component of the node has not applied a forward that another has logged. */
export function requireDelivered(data: string, stored: Layout, node: Node): void {
  const [[sender, [handler]] = [undefined, []]] = listPendingForwards(readLogs(data, stored, node));
  if (sender === undefined) return;
  throw new MaintenanceRefusal(
    `${printInstance(sender)} has yet to deliver the forward ${String(handler)}. Start the previous version once and stop it cleanly.`,
  );
}

/**
 * Returns the runtime's fields for a new log of a sender. Its numbers must continue above all that the receiver has
 * applied, or the receiver would skip new forwards.
 */
export function continueNumbering(data: string, stored: Layout, node: Node): ReadonlyMap<string, unknown> {
  const applied = [...readLogs(data, stored, node).values()].flatMap((fields) =>
    Object.values((fields.get(LOGGED.applied) ?? {}) as Record<string, number>),
  );
  return new Map(applied.length === 0 ? [] : [[LOGGED.sent, Math.max(...applied)]]);
}

/** Reads the intact logs of a node, unless it has no logged channel. */
function readLogs(data: string, stored: Layout, { role, id }: Node): ReadonlyMap<string, ReadonlyMap<string, unknown>> {
  const paths = stored.logs.filter((path) => addressOfLog(path).role === role && addressOfLog(path).id === id);
  if (!paths.some((path) => stored.components[componentName(addressOfLog(path))]?.logsForwards === true))
    return new Map();
  return new Map(
    paths.flatMap((path) => {
      const records = readRecords(data, stored, path);
      return records instanceof DamagedLogError ? [] : [[path, replayFields(records)] as const];
    }),
  );
}
