/** Decides how a cluster can be upgraded from one version to another. */
import {
  type ClusterFile,
  compareComponents,
  compareKeyCode,
  findIncompatibility,
  isWidening,
} from "../../runtime/index.ts";
import type { Version } from "./processCommands.ts";

export interface Upgrade {
  readonly verdict: "no change" | "node by node" | "stop everything";
  readonly reasons: readonly string[];
}

type Release = Version & { readonly file: ClusterFile };

export function compareVersions(before: Release, after: Release): Upgrade {
  const incompatibility = findIncompatibility(before.contract, after.contract);
  const partitions = before.file.partitions !== after.file.partitions || before.file.rewritten !== after.file.rewritten;
  const blockers = [
    ...(before.file.id === after.file.id && before.file.name === after.file.name
      ? []
      : ["the cluster files describe different clusters"]),
    ...(incompatibility === undefined ? [] : [incompatibility]),
    ...(partitions ? ["the partitioning differs, so durable state needs riven repartition"] : []),
    ...(partitions ? [] : changedComponents(before, after)),
    ...changedFields(before, after).map((field) => `the durable field ${field} has changed, and needs riven migrate`),
  ];
  if (blockers.length > 0) return { verdict: "stop everything", reasons: blockers };
  const differ = (select: (release: Release) => unknown): boolean =>
    JSON.stringify(select(before)) !== JSON.stringify(select(after));
  const reasons = [
    ...(differ(({ contract }) => contract.build)
      ? ["the code differs, so the processes of each node must be upgraded together"]
      : []),
    ...(differ(({ contract }) => [contract.messages, contract.definitions])
      ? [
          "payloads differ only by optional properties; clients must not send one that a running server does not declare",
        ]
      : []),
    ...changedFields(after, before).map(
      (field) => `the durable field ${field} is new or has a wider type, so going back will need riven migrate`,
    ),
    ...(differ(({ file }) => file.roles) ? ["the configuration differs"] : []),
    ...(differ(({ file }) => file.processes)
      ? ["the placement differs; riven cluster move transfers an instance's data"]
      : []),
  ];
  return { verdict: reasons.length === 0 ? "no change" : "node by node", reasons };
}

/** Describes the changes for which a process would refuse its directory, apart from those of types. */
function changedComponents({ stored: before }: Version, { stored: after }: Version): readonly string[] {
  return Object.entries({ ...before, ...after }).flatMap(([name]) => {
    const [old, now] = [before[name], after[name]];
    if (old === undefined) return [`${name} has durable state now, which needs riven migrate`];
    if (now === undefined) return [`${name} no longer has durable state`];
    const change = compareComponents(name, old, now) ?? compareKeyCode(name, old, now);
    return change === undefined ? [] : [`${change}, so durable state needs riven repartition`];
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
