/**
 * Overrides the partition counts of a routing table for one run, as `--partitions` asks.
 *
 *     plan(Leader, { collector: { moves: ["voted"], by: "id", into: 3 } });
 *
 * With `--partitions 8`, `collector` gets eight partitions. `main` keeps its single one, because the compiler has not
 * proved that it can be partitioned.
 */
import { MAX_PARTITIONS } from "../../../decorators/conventions.ts";
import type { RoutingTable } from "./routingTable.ts";

/**
 * Returns a copy of the table in which every partitioned component has `partitions` partitions.
 *
 * @throws RangeError when `partitions` is not a whole number from 1 to 256.
 */
export function withPartitions(table: RoutingTable, partitions: number): RoutingTable {
  const problem = findPartitionsProblem(partitions);
  if (problem !== undefined) throw new RangeError(`The number of ${problem}.`);
  return {
    ...table,
    roles: mapValues(table.roles, (role) => ({
      ...role,
      components: mapValues(role.components, (component) =>
        component.partitioned ? { ...component, partitions } : component,
      ),
    })),
  };
}

export function findPartitionsProblem(partitions: number): string | undefined {
  if (Number.isInteger(partitions) && partitions >= 1 && partitions <= MAX_PARTITIONS) return undefined;
  return `partitions must be a whole number from 1 to ${String(MAX_PARTITIONS)}, not ${String(partitions)}`;
}

function mapValues<T>(record: Readonly<Record<string, T>>, change: (value: T) => T): Readonly<Record<string, T>> {
  return Object.fromEntries(Object.entries(record).map(([name, value]) => [name, change(value)]));
}
