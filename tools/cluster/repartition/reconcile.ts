/**
 * Makes the logs of a node agree again after some were lost, or replaced by old copies. The partitions of a component
 * must share their replicated fields and their coordinator's round, and the receiver of logged forwards must be able to
 * continue with those that its sender retains.
 */
import {
  addressOfLog,
  APPLIED,
  componentName,
  DamagedLogError,
  exchangeLogs,
  instanceDirectory,
  forwardsAfter,
  listLoggedStreams,
  listPartitions,
  logPath,
  memberOf,
  partOf,
  printInstance,
  readRecords,
  requireWholeSystem,
  type ComponentLayout,
  type ExchangeOptions,
  type ExchangeResult,
  type InstanceAddress,
  type Layout,
  type LogExchange,
} from "../../../runtime/index.ts";
import { isSameValue, withPartOf } from "./partitionField.ts";
import { encodePartitionState, readPartitionState, type PartitionState } from "./partitionState.ts";
import { appliedBy, streamTo } from "./pendingForwards.ts";
import { ROUND, roundOf } from "./readPartitions.ts";
import { MaintenanceRefusal } from "./refusal.ts";

/** The logs of a whole system. */
export interface Logs {
  readonly layout: Layout;
  /** Returns the data directory that holds the log at a path. */
  readonly directoryOf: (path: string) => string;
  /** The paths of the logs that are discarded. */
  readonly lost?: readonly string[];
  /** The paths of the logs that are known to be old copies. */
  readonly old?: readonly string[];
}

export interface Repair {
  readonly instance: InstanceAddress;
  readonly reason: string;
  /** Undefined for an instance that starts as it did the first time. */
  readonly state: PartitionState | undefined;
}

/** The instances whose logs a repair changes. */
export interface RepairSummary {
  /** They have lost their own state. */
  readonly discarded: readonly string[];
  /** They keep their own state, and were made to agree with others. */
  readonly repaired: readonly string[];
}

interface Member {
  readonly instance: InstanceAddress;
  readonly state: PartitionState | undefined;
  readonly isLost: boolean;
  readonly isOld: boolean;
}

/**
 * Lists the logs that must be rewritten. It is empty for whatever a crash leaves, because the next start completes
 * that.
 *
 * @throws MaintenanceRefusal when a lost partition cannot be given its replicated fields.
 */
export function planRepairs(logs: Logs): readonly Repair[] {
  const { layout, lost = [] } = logs;
  const emptied = lost.map((path) => repair(read(logs, addressOfLog(path)), "is lost", undefined));
  const repairs = Object.entries(layout.components).flatMap(([name, component]) =>
    repairReplicas(logs, listPartitions(name, component), component),
  );
  return [
    ...new Map([...emptied, ...repairs, ...repairCounts(logs)].map((one) => [logPath(one.instance), one])).values(),
  ];
}

/** Lists the logs of a directory that are missing, damaged or not the recorded ones. */
export function listLostLogs(data: string, layout: Layout): readonly { instance: InstanceAddress; text: string }[] {
  return layout.logs.flatMap((path) => {
    const records = readRecords(data, layout, path);
    return records instanceof DamagedLogError ? [{ instance: addressOfLog(path), text: records.message }] : [];
  });
}

/** @param lost The paths of the lost logs, which a repair may fill with replicated fields. */
export function summarizeRepairs(repairs: readonly Repair[], lost: readonly string[]): RepairSummary {
  const isDiscarded = ({ instance, state }: Repair): boolean => state === undefined || lost.includes(logPath(instance));
  const nameOf = ({ instance }: Repair): string => printInstance(instance);
  return {
    discarded: repairs.filter(isDiscarded).map(nameOf),
    repaired: repairs.filter((repair) => !isDiscarded(repair)).map(nameOf),
  };
}

export function stageRepairs(exchange: LogExchange, repairs: readonly Repair[]): void {
  for (const { instance, state } of repairs)
    exchange.stage(instance, state === undefined ? [] : encodePartitionState(state));
}

/** @throws MaintenanceRefusal when the intact logs of a directory disagree in a way that no start resolves. */
export function requireAgreement(data: string, layout: Layout): void {
  const [first] = planRepairs({ layout, directoryOf: () => data });
  if (first === undefined) return;
  throw new MaintenanceRefusal(
    `${first.reason} Restore the data if you can; otherwise add --accept-data-loss to riven migrate.`,
  );
}

/** Discards the lost logs of a whole system, and makes the others agree. The caller must have accepted that loss. */
export function reconcile(options: ExchangeOptions): Promise<ExchangeResult & RepairSummary> {
  const { data } = options;
  return exchangeLogs(options, (exchange) => {
    const layout = exchange.stored;
    requireWholeSystem(data);
    const lost = listLostLogs(data, layout).map(({ instance }) => logPath(instance));
    const repairs = planRepairs({ layout, directoryOf: () => data, lost });
    stageRepairs(exchange, repairs);
    return { layout: repairs.length === 0 ? undefined : layout, result: summarizeRepairs(repairs, lost) };
  });
}

function read({ layout, directoryOf, lost = [], old = [] }: Logs, instance: InstanceAddress): Member {
  const path = logPath(instance);
  const isLost = lost.includes(path);
  const exists = !isLost && layout.logs.includes(path);
  const state = exists ? readPartitionState(instanceDirectory(directoryOf(path), instance)) : undefined;
  return { instance, state, isLost, isOld: old.includes(path) };
}

function repair({ instance }: Member, problem: string, state: PartitionState | undefined): Repair {
  return { instance, reason: `The log of ${printInstance(instance)} ${problem}.`, state };
}

/**
 * Takes the replicated fields and the round from the most advanced partition, preferring one that is not an old copy.
 */
function repairReplicas(
  logs: Logs,
  partitions: readonly InstanceAddress[],
  { coordinator: name, replicates }: ComponentLayout,
): readonly Repair[] {
  const [first] = partitions;
  if (first === undefined || (name === undefined && replicates.length === 0)) return [];
  const members = partitions.map((instance) => read(logs, instance));
  const coordinator = name === undefined ? undefined : read(logs, { ...first, component: name });
  const [source] = members
    .filter(({ state }) => state !== undefined)
    .toSorted((a, b) => Number(a.isOld) - Number(b.isOld) || roundOf(b.state) - roundOf(a.state));
  const [round, decided] = [roundOf(source?.state), roundOf(coordinator?.state)];
  const retained = Object.keys(coordinator?.state?.fields.get("#decisions") ?? {}).map(Number);
  const catchesUp = (from: number): boolean => retained.filter((one) => one > from).length === decided - from;
  if (source?.state === undefined) {
    const isUsable = catchesUp(0) && !members.every(({ isLost }) => isLost);
    return coordinator === undefined || isUsable ? [] : [repair(coordinator, "has outlived its partitions", undefined)];
  }
  const { fields } = source.state;
  // An old copy may hold the decisions of another history under the same numbers.
  const keepsCoordinator =
    coordinator === undefined || (!coordinator.isLost && catchesUp(round) && !(coordinator.isOld && decided > round));
  const repairs = members.flatMap((member): readonly Repair[] => {
    const applied = roundOf(member.state);
    const mayReplay = keepsCoordinator && !member.isLost && !member.isOld && catchesUp(applied);
    if (mayReplay && applied !== round) return [];
    const valueIn = (some: PartitionState["fields"] | undefined, field: string): unknown =>
      partOf(some?.get(memberOf(field)), field);
    // A log that lacks a field has the initialiser's value, which only a start can compute.
    const comparable = replicates.filter((field) => member.state?.fields.has(memberOf(field)) === true);
    const different = comparable.find(
      (field) =>
        fields.has(memberOf(field)) && !isSameValue(valueIn(member.state?.fields, field), valueIn(fields, field)),
    );
    const isShared = name !== undefined || replicates.some((field) => fields.has(memberOf(field)));
    if (applied === round && different === undefined && !(member.isLost && isShared)) return [];
    const state = withReplicas(member.state, fields, replicates);
    if (applied !== round)
      return [repair(member, `ends at round ${String(applied)}, and cannot reach round ${String(round)}`, state)];
    const [own, other] = [member, source].map(({ instance }) => String(instance.partition));
    const reason = `${componentName(first)}: The replica of ${String(different)} on partition ${String(own)} differs from that on partition ${String(other)}.`;
    return [{ instance: member.instance, reason, state }];
  });
  if (keepsCoordinator) return repairs;
  const state = { fields: new Map(round === 0 ? [] : [[ROUND, round]]), journals: [] };
  const problem = `has decided ${String(decided)} rounds, and its partitions have applied ${String(round)}`;
  return [repair(coordinator, problem, state), ...repairs];
}

/** Gives up the forwards that neither end has any more, and keeps the effects of those that the sender has forgotten. */
function repairCounts(logs: Logs): readonly Repair[] {
  const senders = new Map<string, Member>();
  return listLoggedStreams(logs.layout).flatMap(({ sender, receiver }) => {
    const stream = streamTo(receiver, senders.getOrInsertComputed(logPath(sender), () => read(logs, sender)).state);
    const member = read(logs, receiver);
    const [applied, sent] = [appliedBy(member.state), stream?.sent ?? 0];
    const count = sent - (stream === undefined ? 0 : forwardsAfter(stream, applied).length);
    if (count === applied) return [];
    const state = { fields: new Map(member.state?.fields).set(APPLIED, count), journals: member.state?.journals ?? [] };
    const problem = `has applied ${String(applied)} forwards, and that of its sender continues after ${String(count)}`;
    return [repair(member, problem, state)];
  });
}

function withReplicas(
  own: PartitionState | undefined,
  source: PartitionState["fields"],
  replicates: readonly string[],
): PartitionState {
  const fields = new Map(own?.fields);
  for (const field of [ROUND, ...replicates]) {
    const member = memberOf(field);
    if (!source.has(member)) {
      if (member === field) fields.delete(member);
    } else if (member === field || fields.has(member)) {
      fields.set(member, withPartOf(fields.get(member), field.split(".").slice(1), source.get(member)));
    } else {
      throw new MaintenanceRefusal(
        `${field} is replicated inside a durable object, which cannot be copied in part. Restore any copy of the lost ` +
          "partition's directory, or delete the logs of the other partitions too, and run the command again.",
      );
    }
  }
  return { fields, journals: own?.journals ?? [] };
}
