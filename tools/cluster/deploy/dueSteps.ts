/**
 * Decides which steps are due. `riven deploy` does not ask the cluster, so until an upgrade is known to be complete, the
 * cluster may run any version that was written since the last one:
 *
 *     riven deploy --partitions 3   # stop everything, migrate
 *     riven deploy                  # the same, although nothing has changed since the first command
 */
import {
  bringsMigration,
  compareVersions,
  findMigrateCommand,
  type MigrateCommand,
  type Release,
  type Upgrade,
} from "./diff.ts";

export interface DueSteps {
  /** Works from each of the versions. Undefined if there is none. */
  readonly upgrade: Upgrade | undefined;
  readonly migrate: MigrateCommand | undefined;
  /** The versions of this cluster that differ from the new one. */
  readonly from: readonly Release[];
}

const GRAVEST_FIRST = ["stop everything", "clients first", "node by node", "no change"] as const;

/** @param earlier The versions that the cluster may run, oldest first. */
export function findDueSteps(earlier: readonly Release[], release: Release): DueSteps {
  const upgrades = earlier.map((before) => compareVersions(before, release));
  const verdict = GRAVEST_FIRST.find((candidate) => upgrades.some((upgrade) => upgrade.verdict === candidate));
  const commands = earlier.map((before) => findMigrateCommand(before, release));
  return {
    upgrade: verdict && { verdict, reasons: [...new Set(upgrades.flatMap(({ reasons }) => reasons))] },
    migrate: (["migrate --convert", "migrate"] as const).find((command) => commands.includes(command)),
    from: earlier.filter(({ file }, index) => file.id === release.file.id && upgrades[index]?.verdict !== "no change"),
  };
}

/** Tests whether a new bundle lacks a migration that the data may still need. */
export function dropsDueMigration(earlier: readonly Release[], release: Release): boolean {
  const [oldest, ...later] = earlier.filter(({ file }) => file.id === release.file.id);
  if (oldest === undefined || release.migration !== undefined) return false;
  return later.some((version) => bringsMigration(oldest, version));
}
