/** Implements `order: "any"`. A run records the order of each partition's keys, and a replay gives it to the original. */
import { memberOf, partOf, type ComponentHost, type Deployment } from "../../runtime/index.ts";
import type { KeyOrders } from "./trace/run.ts";

export function permutableOrders({ table }: Deployment, host: ComponentHost): KeyOrders | undefined {
  const { order, state = {} } = table.roles[host.instance.role]?.components[host.instance.component] ?? {};
  if (order === undefined) return undefined;
  const fields = Object.keys(state).filter((field) => typeof state[field] === "object");
  return new Map(fields.map((field) => [field, [...(collectionAt(host, field)?.keys() ?? [])]]));
}

/** Changes only the order. A key that one system lacks remains a difference for the replay to find. */
export function permute(host: ComponentHost, orders: KeyOrders): void {
  for (const [field, keys] of orders) {
    const collection = collectionAt(host, field);
    for (const key of new Set(keys)) {
      const value = collection instanceof Map ? collection.get(key) : undefined;
      if (collection?.delete(key) !== true) continue;
      if (collection instanceof Map) collection.set(key, value);
      else collection.add(key);
    }
  }
}

function collectionAt(host: ComponentHost, field: string): Map<unknown, unknown> | Set<unknown> | undefined {
  const value = partOf(host.fields.find(({ name }) => name === memberOf(field))?.value, field);
  return value instanceof Map || value instanceof Set ? value : undefined;
}
