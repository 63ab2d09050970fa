/** Discards logs that are missing, damaged or not the recorded ones, so that their processes can start again. */
import {
  addressOfLog,
  componentName,
  DamagedLogError,
  exchangeLogs,
  instanceDirectory,
  logPath,
  memberOf,
  printInstance,
  readRecords,
  replayFields,
  type ComponentLayout,
  type ExchangeOptions,
  type ExchangeResult,
  type InstanceAddress,
  type Layout,
} from "../../runtime/index.ts";
import { ROUND, roundOf } from "../repartition/readPartitions.ts";
import { encodePartitionState, readPartitionState } from "../repartition/partitionState.ts";
import { MaintenanceRefusal } from "../repartition/refusal.ts";
import { continueNumbering } from "../repartition/loggedForwards.ts";

export interface ReplaceOptions extends ExchangeOptions {
  /** Names of the form `Role/id#component.partition`. */
  readonly processes: readonly string[];
  readonly acceptDataLoss: boolean;
}

export interface ReplaceResult extends ExchangeResult {
  readonly replaced: readonly string[];
}

/**
 * Gives each process an empty log, and moves the remains of the old one to a backup.
 *
 * @throws Error when a process is unknown, its log is intact, or the loss was not accepted. The data is then unchanged.
 */
export function replaceLogs(options: ReplaceOptions): Promise<ReplaceResult> {
  const { data, processes, acceptDataLoss } = options;
  return exchangeLogs(options, (exchange) => {
    const known = exchange.stored.logs.map(addressOfLog);
    const replaced = [...new Set(processes)];
    const lost = replaced.map((name) => requireLost(data, exchange.stored, name));
    if (!acceptDataLoss) {
      throw new Error(
        `Replacing ${replaced.join(", ")} discards durable state, including writes that were acknowledged. ` +
          "Nothing was changed. Put the files back if you can; otherwise add --accept-data-loss.",
      );
    }
    const coordinated = known.flatMap((instance) => {
      const layout = instance.partition === 0 ? exchange.stored.components[componentName(instance)] : undefined;
      return layout === undefined ? [] : replacementsInGroup(data, exchange.stored, instance, layout, replaced);
    });
    const senders = lost
      .filter((instance) => exchange.stored.components[componentName(instance)]?.logsForwards === true)
      .map((instance): Replacement => [
        instance,
        encodePartitionState({ fields: continueNumbering(data, exchange.stored, instance), journals: [] }),
      ]);
    const replacements = [...lost.map(emptyLog), ...coordinated, ...senders];
    const lastOfEach = new Map(replacements.map((replacement) => [printInstance(replacement[0]), replacement]));
    for (const [instance, records] of lastOfEach.values()) exchange.stage(instance, records);
    return { layout: exchange.stored, result: { replaced } };
  });
}

type Replacement = readonly [instance: InstanceAddress, records: readonly Uint8Array[]];

function emptyLog(instance: InstanceAddress): Replacement {
  return [instance, []];
}

function requireLost(data: string, stored: Layout, name: string): InstanceAddress {
  const known = stored.logs.map(addressOfLog);
  const instance = known.find((one) => printInstance(one) === name);
  if (instance === undefined) {
    throw new Error(
      `No process ${name} has a log in ${data}. These processes do: ${known.map(printInstance).join(", ")}.`,
    );
  }
  if (readRecords(data, stored, logPath(instance)) instanceof DamagedLogError) return instance;
  throw new Error(`The log of ${name} is intact, so there is nothing to replace. Nothing was changed.`);
}

/**
 * Keeps a coordinator and its partitions consistent. They must agree on the round and on the replicated fields, so a
 * replaced member takes both from the most advanced surviving partition.
 */
function replacementsInGroup(
  data: string,
  stored: Layout,
  first: InstanceAddress,
  { partitions, coordinator: coordinatorName, replicates }: ComponentLayout,
  replaced: readonly string[],
): readonly Replacement[] {
  if (coordinatorName === undefined) return [];
  const isReplaced = (instance: InstanceAddress): boolean => replaced.includes(printInstance(instance));
  const coordinator = { ...first, component: coordinatorName };
  const members = Array.from({ length: partitions }, (_, partition) => ({ ...first, partition }));
  if (![coordinator, ...members].some(isReplaced)) return [];
  const survivors = members.flatMap((instance) => {
    const records = readRecords(data, stored, logPath(instance));
    return records instanceof DamagedLogError ? [] : [{ instance, fields: replayFields(records) }];
  });
  const [source] = survivors.toSorted((a, b) => roundOf(b) - roundOf(a));
  if (source === undefined) return [coordinator, ...members.filter(isReplaced)].map(emptyLog);
  const part = replicates.find((field) => memberOf(field) !== field && source.fields.has(memberOf(field)));
  if (part !== undefined) {
    throw new MaintenanceRefusal(
      `${part} is replicated inside a durable object, which cannot be copied in part. Restore the directory from a backup, or replace every partition.`,
    );
  }
  const shared = [...source.fields].filter(([name]) => name === ROUND || replicates.includes(name));
  const seeded = (instance: InstanceAddress, fields: readonly (readonly [string, unknown])[]): Replacement => {
    const own = isReplaced(instance) ? undefined : readPartitionState(instanceDirectory(data, instance));
    const state = { fields: new Map([...(own?.fields ?? []), ...fields]), journals: own?.journals ?? [] };
    return [instance, encodePartitionState(state)];
  };
  const seeds = members.filter(isReplaced).map((instance) => seeded(instance, shared));
  if (!isReplaced(coordinator)) return seeds;
  // The decisions that would bring the slower partitions up to date were in the coordinator's log.
  const behind = survivors.filter((survivor) => roundOf(survivor) < roundOf(source));
  return [
    ...seeds,
    ...behind.map(({ instance }) => seeded(instance, shared)),
    seeded(coordinator, [[ROUND, roundOf(source)]]),
  ];
}
