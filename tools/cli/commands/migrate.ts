import { readFileSync } from "node:fs";
import { resolve } from "node:path";
import { digest } from "../../../runtime/index.ts";
import { migrate, type MigrateResult, type Migration, type RoleMigration } from "../../cluster/data/migrate.ts";
import type { RivenCommand } from "../command.ts";
import type { Context } from "../context.ts";
import { existingFolder, displayPath } from "../folder.ts";
import type { Io } from "../io.ts";
import { loadDefault, loadSystem } from "../loadModules.ts";
import { UsageError } from "../../usageError.ts";
import type { Outcome } from "../outcome.ts";
import { CLUSTER_HELP, deployOnData, maintainData, type DataOptions } from "../repartition/maintainData.ts";

interface MigrateCommandOptions extends DataOptions {
  readonly with?: string;
  readonly base?: true;
  readonly dryRun?: true;
}

const SHAPE =
  "A migration has a function for each role that changes: export default { Store: (stored) => ({ ...stored, … }) }.";

export function declare(command: RivenCommand): void {
  command
    .description(
      "Applies your migration to the stored fields of each node, and checks the result against the current " +
        "types. The system must be stopped. The old data is moved to a backup directory. An interrupted migration " +
        `either has no effect or is completed by the next command. ${SHAPE} See docs/reference/durability.md.`,
    )
    .argument("[folder]", "the protocol's folder, with the new types", ".")
    .requiredOption(
      "--data <dir>",
      "the data directory that was passed to riven run, or written by riven cluster backup",
    )
    .option("--cluster <file>", CLUSTER_HELP)
    .option("--with <file>", "the migration module; without it, stored values must already match the new types")
    .option("--base", "migrate the data of a system that runs with --base")
    .partitionsOption("the partition count that was passed to riven run")
    .option("--dry-run", "convert and check the data without writing it")
    .examples(
      "riven migrate twopc --data /tmp/twopc --with migrations/decisions.ts",
      "riven migrate twopc --data /tmp/twopc --base --with migrations/decisions.ts --dry-run",
    )
    .performs(migrateData);
}

async function migrateData(folder: string, options: MigrateCommandOptions, context: Context): Promise<Outcome> {
  const { io } = context;
  const path = existingFolder(folder, io.cwd);
  const program = await loadSystem(path, io, options.base);
  const migration = options.with === undefined ? undefined : await loadMigration(resolve(io.cwd, options.with), io);
  const [data, dryRun] = [resolve(io.cwd, options.data), options.dryRun === true];
  return maintainData(
    context,
    dryRun,
    () => migrate({ deployment: deployOnData(program, options, io.cwd), data, migration, dryRun }),
    (result) => renderMigration(result, dryRun),
  );
}

export async function loadMigration(file: string, io: Io): Promise<Migration> {
  const exported = await loadDefault(file, io, SHAPE);
  const entries = typeof exported === "object" && exported !== null ? Object.entries(exported) : [];
  const roles = entries.filter((entry): entry is [string, RoleMigration] => typeof entry[1] === "function");
  if (roles.length === 0 || roles.length < entries.length) {
    throw new UsageError(`The default export of ${displayPath(file, io.cwd)} is not a migration.`, SHAPE);
  }
  return { digest: digest(readFileSync(file, "utf8").replaceAll("\r\n", "\n")), roles: new Map(roles) };
}

function renderMigration({ nodes, alreadyApplied, backup }: MigrateResult, dryRun: boolean): string {
  if (alreadyApplied) return "This migration has already been applied.";
  const lines = nodes.map(
    ({ node, fields, removed }) =>
      `${node}: ${fields.join(", ") || "no fields"}${removed.length === 0 ? "" : `; removed: ${removed.join(", ")}`}`,
  );
  if (dryRun) return [...lines, "Nothing was changed: this was a dry run."].join("\n");
  if (backup === undefined) return "There is nothing to migrate: the stored state has the current types.";
  return [...lines, `Migrated the state. The old data is in ${backup}; delete it once the system runs correctly.`].join(
    "\n",
  );
}
