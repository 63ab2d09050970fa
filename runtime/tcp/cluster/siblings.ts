/** The settings on which the processes of one node must agree. */
import { createHmac } from "node:crypto";
import { findDifference, type StartingValue } from "../../state/constants/digests.ts";
import { digest } from "../../wire/routing/tableVersion.ts";
import { configurationOf } from "../../system/systemNodes.ts";
import { nodeOfProcess, type ClusterFile, type ClusterProcess } from "./clusterFile.ts";

/** Describes which process hosts which instances of a node. */
export function placementOfNode({ processes }: Pick<ClusterFile, "processes">, node: string): string {
  const siblings = processes.filter((process) => nodeOfProcess(process) === node);
  return JSON.stringify(siblings.map(({ name, instances }) => [name, instances]));
}

/**
 * Returns a digest of the parts of a cluster file that a process reads only when it starts. It reveals nothing that the
 * file does not.
 */
export function siblingDigest(file: ClusterFile, process: ClusterProcess): string {
  const node = nodeOfProcess(process);
  const roles = Object.entries(file.roles).map(([role, described]) => {
    const id = described.nodes.find((candidate) => `${role}/${candidate}` === node);
    return [role, described.nodes, id && [configurationOf(described, id), described.stopsTogether]];
  });
  const own = file.processes.find(({ name }) => name === process.name);
  return digest([
    file.name,
    file.id,
    file.rewritten,
    file.partitions,
    roles,
    file.clients,
    placementOfNode(file, node),
    [own?.address, own?.monitor, own?.budgetMiB],
  ]);
}

/**
 * Siblings that disagreed about the node's processes would misread each other's reports. The compiler relies on their
 * time zone and locale.
 */
export function settingsOf(file: ClusterFile, role: string, node: string): readonly StartingValue[] {
  const { timeZone, locale } = Intl.DateTimeFormat().resolvedOptions();
  return [
    { name: "the placement of their instances", digest: placementOfNode(file, node) },
    { name: "the setting stopsTogether", digest: String(file.roles[role]?.stopsTogether) },
    { name: "the time zone", digest: timeZone },
    { name: "the locale", digest: locale },
  ];
}

/** A plain digest would let anyone who sees it test guesses of a password. */
export function keyedValues(values: readonly StartingValue[], key: Uint8Array): readonly StartingValue[] {
  return values.map((value) => ({
    ...value,
    digest: createHmac("sha256", key).update(value.digest).digest("base64url"),
  }));
}

/** Names a value in which a sibling differs. A peer that omits values must not be answered with their digests. */
export function findSiblingDifference(
  own: readonly StartingValue[],
  others: readonly StartingValue[],
): string | undefined {
  const names = new Set(others.map(({ name }) => name));
  return findDifference(own, others) ?? (own.every(({ name }) => names.has(name)) ? undefined : "their initial state");
}
