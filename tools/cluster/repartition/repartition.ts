/**
 * Moves the durable state of a stopped system to other partitions. It reads the logs of all partitions, assigns each
 * entry to its new owner, and writes and checks new logs. `exchangeLogs` then installs them atomically, and backs up
 * the old ones.
 */
import {
  compareKeyCode,
  componentName,
  type DataProblem,
  type DeployedNode,
  type Deployment,
  describeProblems,
  exchangeLogs,
  requireWholeSystem,
  type ExchangeOptions,
  type ExchangeResult,
  inspectData,
  type InstanceAddress,
  type Layout,
  layoutOf,
  listLoggedStreams,
  type LoggedForward,
} from "../../../runtime/index.ts";
import { resolveDuplicates, separatesAliases, stageComponent, mergeComponent } from "./componentState.ts";
import { listPendingForwards, withPendingForwards } from "./pendingForwards.ts";
import { withSubject, MaintenanceRefusal } from "./refusal.ts";
import { takePartitions } from "./readPartitions.ts";
import { requireAgreement } from "./reconcile.ts";

export interface RepartitionOptions extends ExchangeOptions {
  /** The deployment with the new partition counts. */
  readonly deployment: Deployment;
  /**
   * Keeps one copy of an entry that two partitions have, and accepts a key function that moves no entry that can be
   * checked.
   */
  readonly acceptDataLoss?: boolean | undefined;
}

export interface RepartitionResult extends ExchangeResult {
  readonly moves: readonly ComponentMove[];
}

export interface ComponentMove {
  /** `Role/id#component` */
  readonly component: string;
  readonly from: number;
  readonly to: number;
  /** The number of entries of partitioned fields on each new partition. */
  readonly entries: readonly number[];
  readonly journalRecords: number;
  /** The entries of which a second copy was discarded. */
  readonly duplicates: readonly string[];
  /** Set if entries that now belong to different partitions held the same object. */
  readonly copiesSharedObjects?: boolean;
}

/**
 * Repartitions a data directory. The data is unchanged if this function throws.
 *
 * @throws Error when there is no data, a run uses it, or it belongs to another system or to other types.
 * @throws MaintenanceRefusal when the state cannot be moved.
 */
export function repartition(options: RepartitionOptions): Promise<RepartitionResult> {
  return exchangeLogs(options, (exchange) => {
    requireWholeSystem(options.data);
    const { deployment, data } = options;
    const { stored } = exchange;
    const expected = layoutOf(deployment);
    const problems = inspectData(deployment, data, stored);
    const misplaced = findMisplaced(options, problems);
    requireAgreement(data, stored);
    const components = { ...stored.components };
    const moves: ComponentMove[] = [];
    // Entries whose owners cannot be computed would otherwise rule out even a harmless change to a key function.
    const isVouchedFor = (address: InstanceAddress): boolean => {
      const name = componentName(address);
      const [before, after] = [stored.components[name], expected.components[name]];
      const found = problems.filter((problem) => problem.kind === "misplaced" && problem.component === name);
      const change = before && after && compareKeyCode(name, before, after);
      return options.acceptDataLoss === true && found.every(({ text }) => text === change);
    };
    const moving = misplaced.filter((address) => !isVouchedFor(address));
    const renumbered = listRenumbered(deployment, moving, [stored, expected]);
    // A new layout would hide that this version cannot read the pending forwards.
    const undeliverable = problems.filter(({ kind }) => kind === "pending");
    if (undeliverable.length > 0 && listRenumbered(deployment, misplaced, [stored, expected]).length > 0)
      throw new MaintenanceRefusal(describeProblems(undeliverable, deployment, data));
    const pending = new Map<DeployedNode, readonly LoggedForward[]>();
    for (const { node } of renumbered) pending.getOrInsertComputed(node, () => listPendingForwards(data, stored, node));
    for (const address of new Set([...misplaced, ...renumbered])) {
      const name = componentName(address);
      const [before, after] = [stored.components[name], expected.components[name]];
      const route = deployment.table.roles[address.role]?.components[address.component];
      if (before === undefined || after === undefined || route === undefined) continue;
      components[name] = after;
      if (!moving.includes(address) && !renumbered.includes(address)) continue;
      withSubject(name, () => {
        const partitions = takePartitions(exchange, data, address);
        if (partitions.length === 0) return;
        // If the keys or replicated fields have changed, one new entry may contain several old ones.
        const isAlike =
          before.keys.join() === after.keys.join() && before.replicates.join() === after.replicates.join();
        const duplicates = isAlike ? resolveDuplicates(route, partitions, options.acceptDataLoss === true) : [];
        const state = mergeComponent(before.replicates, partitions);
        const staged = withPendingForwards(state, pending.get(address.node) ?? [], deployment, expected, address);
        const entries = stageComponent(exchange, address, route, staged);
        if (!moving.includes(address)) return;
        const copies = separatesAliases(route, state) && { copiesSharedObjects: true };
        const journalRecords = state.journals.length;
        moves.push({
          component: name,
          from: before.partitions,
          to: after.partitions,
          entries,
          journalRecords,
          duplicates,
          ...copies,
        });
      });
    }
    return { layout: misplaced.length === 0 ? undefined : { ...stored, components }, result: { moves } };
  });
}

/** Lists the ends of all logged forwards of a node, if one of them moves. Their numbering then begins again. */
function listRenumbered(
  deployment: Deployment,
  moving: Deployment["instances"],
  layouts: readonly Layout[],
): Deployment["instances"] {
  const ends = new Set(
    layouts.flatMap(listLoggedStreams).flatMap(({ sender, receiver }) => [sender, receiver].map(componentName)),
  );
  const isEnd = (instance: InstanceAddress): boolean => instance.partition === 0 && ends.has(componentName(instance));
  const nodes = new Set(moving.filter(isEnd).map(({ node }) => node));
  return deployment.instances.filter((instance) => nodes.has(instance.node) && isEnd(instance));
}

/** Lists the components whose state must move. */
function findMisplaced(
  { deployment, data }: RepartitionOptions,
  problems: readonly DataProblem[],
): Deployment["instances"] {
  // `endCoordination` refuses pending decisions, whether or not they can be delivered.
  const others = problems.filter(({ kind }) => kind !== "misplaced" && kind !== "pending");
  const refusal = describeProblems(others, deployment, data);
  if (refusal !== undefined) throw others[0]?.kind === "lost" ? new MaintenanceRefusal(refusal) : new Error(refusal);
  const misplaced = new Set(problems.flatMap((problem) => (problem.kind === "misplaced" ? problem.component : [])));
  return deployment.instances.filter((instance) => instance.partition === 0 && misplaced.has(componentName(instance)));
}

const COPIES =
  "entries under different keys share an object, and each partition gets its own copy. " +
  "If handlers change that object, keep one partition, or first replace the links with riven migrate.";

export function listWarnings(moves: readonly ComponentMove[]): readonly string[] {
  return moves.filter((move) => move.copiesSharedObjects).map(({ component }) => `warning: ${component}: ${COPIES}`);
}
