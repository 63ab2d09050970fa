/** Identifies key functions by their results, because their text does not show a change in a function that they call. */
import { hashKey } from "../routing/partitionOf.ts";
import { digest } from "../routing/tableVersion.ts";
import type { Deployment } from "./deployment.ts";

const TEXTS = [
  "",
  "a",
  "Bea",
  " Ann Lee ",
  "user-42",
  "eu/Shop:7|x",
  "Ünï@Example.COM",
  "00fa9c1e-7b3d-4e58-a2c6-91d04b7e35f8",
];
const NUMBERS = [0, 1, 2, 7, 100, 1001, 65_537, 2 ** 40 + 3, -5, 2.5];

/**
 * Returns a digest of the owners that the key functions give to some fixed keys of partitioned durable fields, or undefined if
 * there is no such field. A change that affects none of these keys goes unnoticed.
 */
export function placementOf({ table, roles }: Deployment): string | undefined {
  const results = [...roles.values()].flatMap((role) =>
    role.components
      .filter(({ partitions }) => partitions > 1)
      .flatMap(({ name }) => Object.entries(table.roles[role.name]?.components[name]?.owners ?? {}))
      .map(([field, owner]) =>
        JSON.stringify([role.name, field, [...TEXTS, ...NUMBERS].map((key) => probe(owner, key))]),
      ),
  );
  return results.length === 0 ? undefined : digest(results.sort());
}

function probe(owner: (keys: never) => Parameters<typeof hashKey>[0], key: string | number): number | undefined {
  try {
    return hashKey(owner([key, key, key, key] as never));
  } catch {
    return undefined; // the field's keys have another type or form
  }
}
