/** Decides how a cluster can be upgraded from one version to another. */
import type { ProtocolSchema } from "../../../decorators/schema.ts";
import {
  type ClusterFile,
  type Contract,
  contractOf,
  deployAwayFromServers,
  type Layout,
  layoutOf,
  placeProcesses,
  type Program,
  compareComponents,
  compareKeyCode,
  findConflicts,
  findLayoutDifference,
  isWidening,
} from "../../../runtime/index.ts";
import { printPlacement } from "../data/dataCommands.ts";

/** The properties of a bundle that decide how it can be upgraded, as JSON. */
export interface Version {
  readonly contract: Contract;
  readonly schema: ProtocolSchema | undefined;
  /** The components that store state. */
  readonly stored: Layout["components"];
}

/** @throws Error when the cluster file does not fit the program. */
export function describeVersion(program: Program, file: ClusterFile, build: string): Version {
  const deployment = deployAwayFromServers(program, file);
  placeProcesses(deployment, file);
  return {
    contract: contractOf(deployment, build),
    schema: deployment.schema,
    stored: layoutOf(deployment).components,
  };
}

export interface Upgrade {
  readonly verdict: "no change" | "node by node" | "clients first" | "stop everything";
  readonly reasons: readonly string[];
}

export interface Release extends Version {
  readonly file: ClusterFile;
  /** The digest of the migration that the bundle holds. */
  readonly migration?: string | undefined;
}

export function bringsMigration(before: Release, after: Release): boolean {
  return after.migration !== undefined && after.migration !== before.migration;
}

export function compareVersions(before: Release, after: Release): Upgrade {
  const incompatibility = findLayoutDifference(before.contract, after.contract);
  const precedences = findPrecedences(before, after);
  const cycles = findCycles(precedences);
  const ofOldClients = precedences.filter(({ first }) => first in before.file.clients);
  const partitions = before.file.partitions !== after.file.partitions || before.file.rewritten !== after.file.rewritten;
  const blockers = [
    ...(before.file.id === after.file.id && before.file.name === after.file.name
      ? []
      : ["the cluster files describe different clusters"]),
    ...(incompatibility === undefined ? [] : [incompatibility]),
    ...(partitions ? ["the partitioning differs, so durable state needs migrate"] : []),
    ...(partitions ? [] : changedComponents(before, after)),
    ...changedFields(before, after).map(
      (field) => `the durable field ${field} has changed, and needs migrate --convert`,
    ),
    ...(bringsMigration(before, after) ? ["the bundle holds a new migration, which needs migrate --convert"] : []),
  ];
  const misfits = [...new Set([...cycles, ...ofOldClients])].map(
    ({ first, second, reason }) => `a new ${second} does not fit an old ${first}: ${reason}`,
  );
  if (blockers.length + cycles.length > 0) return { verdict: "stop everything", reasons: [...blockers, ...misfits] };
  const differ = (select: (release: Release) => unknown): boolean =>
    JSON.stringify(select(before)) !== JSON.stringify(select(after));
  const reasons = [
    ...(differ(({ contract }) => contract.build)
      ? ["the code differs, so the processes of each node must be upgraded together"]
      : []),
    ...precedences.map(
      ({ first, second, reason, isBinding }) =>
        `upgrade ${first} before ${second}${isBinding ? "" : " uses the addition"}: ${reason}`,
    ),
    ...changedFields(after, before).map(
      (field) => `the durable field ${field} is new or has a wider type, so going back will need migrate --convert`,
    ),
    ...(differ(({ file }) => [
      file.roles,
      file.processes.flatMap(({ name, budgetMiB }) => (budgetMiB === undefined ? [] : [name, budgetMiB])),
    ])
      ? ["the configuration differs, so the processes of each node must restart together"]
      : []),
    ...(differ(({ file }) => file.processes.map((one) => ({ ...one, budgetMiB: undefined })))
      ? ["the placement differs; if an instance changes its process, the data needs migrate"]
      : []),
    ...(differ(({ file }) => file.kubernetes) ? ["the settings for Kubernetes differ"] : []),
  ];
  if (ofOldClients.length > 0) return { verdict: "clients first", reasons };
  return { verdict: reasons.length === 0 ? "no change" : "node by node", reasons };
}

export function isPlacedAlike(before: ClusterFile, after: ClusterFile): boolean {
  return printPlacement(before.processes) === printPlacement(after.processes);
}

export type MigrateCommand = "migrate" | "migrate --convert";

/** Returns the command that makes the data of one version fit the next, if it needs any. */
export function findMigrateCommand(before: Release, after: Release): MigrateCommand | undefined {
  if (before.file.id !== after.file.id) return undefined;
  const isRepartitioned =
    before.file.partitions !== after.file.partitions || before.file.rewritten !== after.file.rewritten;
  const gainsState = !isRepartitioned && Object.keys(after.stored).some((name) => !(name in before.stored));
  if (gainsState || bringsMigration(before, after) || changedFields(before, after).length > 0)
    return "migrate --convert";
  const moves =
    isRepartitioned || !isPlacedAlike(before.file, after.file) || changedComponents(before, after).length > 0;
  return moves ? "migrate" : undefined;
}

/** All nodes of the role `first` must be upgraded before any of `second`. */
interface Precedence {
  readonly first: string;
  readonly second: string;
  readonly reason: string;
  /** False if only a client's calls of an added handler have to wait. */
  readonly isBinding: boolean;
}

function findPrecedences({ contract: before, file }: Release, { contract: after }: Release): readonly Precedence[] {
  const roles = Object.keys(before.roles).filter((role) => role in after.roles);
  return roles.flatMap((first) => {
    const hasPeers = (file.roles[first]?.nodes.length ?? 0) > 1;
    const meets = (second: string): boolean =>
      second === first ? hasPeers : first in file.roles || second in file.roles;
    return roles.filter(meets).flatMap((second) => {
      const old = { contract: before, roles: [first] };
      const next = { contract: after, roles: [second] };
      const conflicts = [...findConflicts(old, next), ...findConflicts(next, old)];
      return conflicts.flatMap(({ from, reason, isMissing, breaks }) => {
        const isAddition = isMissing && breaks === "call" && from === second;
        return breaks === "nothing" ? [] : { first, second, reason, isBinding: !isAddition };
      });
    });
  });
}

/** Returns the precedences that no order of the roles satisfies. */
function findCycles(all: readonly Precedence[]): readonly Precedence[] {
  const linked = all.filter(
    ({ first, second, isBinding }) =>
      isBinding && all.some((one) => one.second === first) && all.some((one) => one.first === second),
  );
  return linked.length === all.length ? all : findCycles(linked);
}

/** Describes the changes for which a process would refuse its directory, apart from those of types. */
function changedComponents({ stored: before }: Version, { stored: after }: Version): readonly string[] {
  return Object.entries({ ...before, ...after }).flatMap(([name]) => {
    const [old, now] = [before[name], after[name]];
    if (old === undefined) return [`${name} has durable state now, which needs migrate --convert`];
    if (now === undefined) return [`${name} no longer has durable state`];
    const change = compareComponents(name, old, now) ?? compareKeyCode(name, old, now);
    return change === undefined ? [] : [`${change}, so durable state needs migrate`];
  });
}

/** Lists the durable fields that were removed, or whose stored values may not have their new type. */
function changedFields({ schema: before }: Version, { schema: after }: Version): readonly string[] {
  if (before === undefined || after === undefined) return [];
  return Object.entries(before.roles).flatMap(([role, { durable }]) =>
    Object.entries(durable).flatMap(([field, schema]) => {
      const now = after.roles[role]?.durable[field];
      const fits =
        now && isWidening({ schema, definitions: before.definitions }, { schema: now, definitions: after.definitions });
      return fits === true ? [] : [`${role}.${field}`];
    }),
  );
}
