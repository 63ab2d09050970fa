/**
 * Detects that a key function has changed since durable data was stored, although its code is the same.
 *
 *     const PINNED = loadConfig().pinned; // a package reads the environment
 *     plan(Store, { main: { by: (m) => shardOf(m.key), into: 3 } }); // `shardOf` reads `PINNED`
 *
 * The compiler's `keyCode` covers neither the value of such a constant, which has a digest of its own, nor the
 * dependencies of a package, whose changes show in the owners of some fixed keys.
 */
import { digestOf } from "../state/constants/digests.ts";
import { findConstant, mayChange, type ModuleConstant } from "../state/constants/moduleConstant.ts";
import { hashKey } from "../wire/routing/partitionOf.ts";
import type { ComponentRoute } from "../wire/routing/routingTable.ts";
import { digest } from "../wire/routing/tableVersion.ts";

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

/** Returns, for each partitioned durable field, a digest of the owners of some fixed keys. */
export function sampleOwners({ owners = {} }: Pick<ComponentRoute, "owners">): Readonly<Record<string, string>> {
  const sample = (owner: Parameters<typeof probe>[0]): string =>
    digest([...TEXTS, ...NUMBERS].map((key) => probe(owner, key)));
  return Object.fromEntries(Object.entries(owners).map(([field, owner]) => [field, sample(owner)]));
}

function probe(owner: (keys: never) => Parameters<typeof hashKey>[0], key: string | number): number | undefined {
  try {
    return hashKey(owner([key, key, key, key] as never));
  } catch {
    return undefined; // the field's keys have another type or form
  }
}

/** Returns digests of the constants that a component's keys read, by `NAME of file`. */
export function digestKeyConstants(
  { keyConstants = [] }: Pick<ComponentRoute, "keyConstants">,
  constants: readonly ModuleConstant[],
): Readonly<Record<string, string>> {
  const digests = constants.flatMap((constant) => {
    const name = `${constant.name} of ${constant.file}`;
    if (!keyConstants.includes(name)) return [];
    const value = constant.beside === undefined ? constant.value : findConstant(constant).value;
    return [[name, digest(digestOf(value, [], (_, path) => mayChange(constant, path)))] as const];
  });
  return Object.fromEntries(digests);
}
