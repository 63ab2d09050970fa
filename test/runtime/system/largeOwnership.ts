/** A program that prints whether it has found the misplaced entries of a large Map and of a large record. */
import { partitionOf } from "../../../runtime/wire/routing/partitionOf.ts";
import type { RoutingTable } from "../../../runtime/wire/routing/routingTable.ts";
import { listMisplacedEntries } from "../../../runtime/system/ownership.ts";

const owners = { rows: (keys: readonly string[]): string => keys[0] ?? "" };
const components = { main: { partitions: 2, partitioned: true, owners } };
const table: RoutingTable = { roles: { Store: { components, handlers: {}, timers: {} } } };
const instance = { role: "Store", id: "store", component: "main", partition: 0 };

const map = new Map<string, number>();
const record: Record<string, number> = {};
for (let n = 0; map.size < 250_000; n++) {
  const key = `key-${String(n)}`;
  if (partitionOf(key, 2) === 0 || n < 20) map.set(key, (record[key] = n));
}
const strays = [...Array(20).keys()].filter((n) => partitionOf(`key-${String(n)}`, 2) === 1).length;
const found = [map, record].map((rows) => listMisplacedEntries(table, instance, "rows", rows).length);
process.stdout.write(String(strays > 0 && found.every((count) => count === strays)));
