/** Merges the state of a component's partitions, and splits it again. */
import {
  listEntries,
  memberOf,
  ownersWithin,
  partOf,
  shareContainers,
  type ComponentRoute,
  type InstanceAddress,
  type LogExchange,
  removeEntry,
} from "../../../runtime/index.ts";
import { encodePartitionState, readPartitionState, type PartitionState } from "./partitionState.ts";
import { gatherLent, withShares } from "./lentState.ts";
import { MaintenanceRefusal } from "./refusal.ts";
import { isSameValue, mergeField, splitField, withPart } from "./partitionField.ts";

/**
 * Merges the state of all partitions. Journals are concatenated, because entries of different partitions are unordered.
 *
 * @param replicates The fields of which every partition had a replica.
 * @throws MaintenanceRefusal when partitions disagree.
 */
export function mergeComponent(replicates: readonly string[], shares: readonly PartitionState[]): PartitionState {
  const names = new Set(shares.flatMap(({ fields }) => [...fields.keys()]));
  const united = [...names].map((name) => {
    // A replaced partition of a coordinated component has the replicated fields only.
    const values = shares.filter(({ fields }) => fields.has(name)).map(({ fields }) => fields.get(name));
    for (const field of replicates.filter((one) => memberOf(one) === name))
      requireEqualReplicas(
        field,
        values.map((value) => partOf(value, field)),
      );
    return [name, mergeField(name, values)] as const;
  });
  return { fields: new Map(united), journals: shares.flatMap(({ journals }) => journals) };
}

/**
 * Finds the entries that two partitions have, which merging them would hide.
 *
 * @param discards Deletes every copy but the owner's, or else the first.
 * @returns the field and the keys of each deleted copy.
 * @throws MaintenanceRefusal when there is such an entry, unless `discards` is set.
 */
export function resolveDuplicates(
  { owners }: ComponentRoute,
  shares: readonly PartitionState[],
  discards: boolean,
): readonly string[] {
  const deleted: string[] = [];
  for (const [name, owner] of Object.entries(owners ?? {})) {
    const entries = shares.flatMap(({ fields }, index) =>
      listEntries(owner, partOf(fields.get(memberOf(name)), name), shares.length).map((entry) => ({
        ...entry,
        isOwned: entry.partitions.includes(index),
      })),
    );
    const seen = new Set<string>();
    for (const { keys, container } of entries.toSorted((a, b) => Number(b.isOwned) - Number(a.isOwned))) {
      const identity = JSON.stringify(keys.map((key) => [typeof key, String(key)]));
      if (!seen.has(identity)) seen.add(identity);
      else if (!discards) {
        throw new MaintenanceRefusal(
          `${name} has the entry ${keys.map(String).join(", ")} on two partitions. riven migrate --accept-data-loss ` +
            "keeps the copy on the partition that the current key function selects.",
        );
      } else {
        removeEntry(container, keys.at(-1));
        deleted.push(`${name}[${keys.map(String).join("][")}]`);
      }
    }
  }
  return deleted;
}

/**
 * Stages the logs of a component's partitions, and reads them back as a check. The coordinator gets a log that records
 * only that it has started.
 *
 * @returns the number of entries of partitioned fields on each partition.
 * @throws MaintenanceRefusal when the state cannot be split.
 */
export function stageComponent(
  exchange: LogExchange,
  component: Omit<InstanceAddress, "partition">,
  route: ComponentRoute,
  state: PartitionState,
): readonly number[] {
  const entries = Array.from({ length: route.partitions }, () => 0);
  const split = [...state.fields].map(([name, whole]) => {
    // The other properties of a helper object are constants or replicas, which every partition has.
    let shares = entries.map(() => whole);
    for (const [field, owner] of requireOwners(route, name)) {
      const split = splitField(field, owner, partOf(whole, field), route.partitions);
      for (const partition of split.owners) entries[partition] = (entries[partition] ?? 0) + 1;
      shares = shares.map((share, i) => withPart(share, field.split(".").slice(1), split.shares[i]));
    }
    return { name, shares };
  });
  const written = entries.map((_, partition) => {
    const fields = new Map(split.map(({ name, shares }) => [name, shares[partition]] as const));
    const records = encodePartitionState(
      withShares(route, { fields, journals: partition === 0 ? state.journals : [] }, partition),
    );
    return exchange.stage({ ...component, partition }, records);
  });
  if (route.coordinator !== undefined) {
    const address = { ...component, component: route.coordinator, partition: 0 };
    exchange.stage(address, encodePartitionState({ fields: new Map(), journals: [] }));
  }
  const read = written.flatMap((path) => (path === undefined ? [] : (readPartitionState(path) ?? [])));
  if (!exchange.isDryRun && !isSameValue(state, mergeComponent(route.replicates ?? [], gatherLent(route, read)))) {
    throw new Error(
      "The new logs do not reproduce the stored state. Nothing was changed. Please report this as a bug in Riven.",
    );
  }
  return entries;
}

/**
 * Tests whether entries of different partitions hold one object, of which each partition would get a copy. That is
 * harmless for a shared default, but not for a link that an earlier version has stored. The log does not say which of
 * the two it is.
 */
export function separatesAliases({ owners = {}, partitions }: ComponentRoute, { fields }: PartitionState): boolean {
  const split = Object.entries(owners).map(
    ([field, owner]) => splitField(field, owner, partOf(fields.get(memberOf(field)), field), partitions).shares,
  );
  return shareContainers(Array.from({ length: partitions }, (_, index) => split.map((shares) => shares[index])));
}

function requireOwners(route: ComponentRoute, member: string): ReturnType<typeof ownersWithin> {
  const owners = ownersWithin(route, member);
  const keyless = [...(route.replicates ?? []), ...(route.lent ?? []), ...Object.keys(route.merges ?? {})];
  const parts = Object.keys(route.state ?? {}).filter((field) => memberOf(field) === member);
  const hasParts = owners.length + parts.length > 0 || route.replicates?.map(memberOf).includes(member) === true;
  const field = (hasParts ? parts : [member]).find(
    (one) => !keyless.includes(one) && !owners.some(([other]) => other === one),
  );
  if (field === undefined || route.partitions === 1) return owners;
  throw new MaintenanceRefusal(
    `The routing table does not say to which partition the entries of ${field} belong. Build the protocol again: riven build. ` +
      "If only a key function has changed, and returns the same keys as before, add --accept-data-loss.",
  );
}

function requireEqualReplicas(name: string, values: readonly unknown[]): void {
  const different = values.findIndex((value) => !isSameValue(value, values[0]));
  if (different < 0) return;
  throw new MaintenanceRefusal(
    `The replica of ${name} on partition ${String(different)} differs from that on partition 0. ` +
      "riven migrate gives all partitions the same replica.",
  );
}
