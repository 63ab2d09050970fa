/** The options with which `riven migrate` and `riven restore` make data fit a changed system. */
import { readFileSync } from "node:fs";
import { parse, resolve } from "node:path";
import { digest } from "../../runtime/index.ts";
import type { Migration, RoleMigration } from "../cluster/data/convertFields.ts";
import type { FitOptions } from "../cluster/data/fitData.ts";
import { UsageError } from "../usageError.ts";
import type { RivenCommand } from "./command.ts";
import { displayPath } from "./folder.ts";
import type { Io } from "./io.ts";
import { loadDefault } from "./loadModules.ts";

export interface ConversionCommandOptions {
  readonly data?: string;
  readonly convert?: true;
  readonly migration?: string;
}

const SHAPE =
  "A migration has a function for each role that changes: export default { Store: (stored) => ({ ...stored, … }) }.";

export function withConversionOptions(command: RivenCommand): RivenCommand {
  return command
    .option("--old-cluster <file>", "the cluster file in use, if the new one omits some of its processes")
    .option("--convert", "with --data: accept changed durable types, if the stored values have them already")
    .option("--migration <file>", "with --data: convert the stored values with this module");
}

export async function conversionOf(options: ConversionCommandOptions, io: Io): Promise<FitOptions["convert"]> {
  const { data, convert, migration } = options;
  if (convert === undefined && migration === undefined) return undefined;
  // Only a bundle knows its build, and can keep the running processes of the old one off the converted data.
  if (data === undefined) {
    throw new UsageError(
      "Only the new bundle can convert the data of a running cluster.",
      "Write it with riven deploy --migration <file>, and run its command of this name with --convert.",
    );
  }
  return { migration: migration === undefined ? undefined : await loadMigration(resolve(io.cwd, migration), io) };
}

export async function loadMigration(file: string, io: Io): Promise<Migration> {
  const exported = await loadDefault(file, io, SHAPE);
  const entries = typeof exported === "object" && exported !== null ? Object.entries(exported) : [];
  const roles = entries.filter((entry): entry is [string, RoleMigration] => typeof entry[1] === "function");
  if (roles.length === 0 || roles.length < entries.length) {
    throw new UsageError(`The default export of ${displayPath(file, io.cwd)} is not a migration.`, SHAPE);
  }
  const text = readFileSync(file, "utf8").replaceAll("\r\n", "\n");
  return { name: parse(file).name, digest: digest(text), roles: new Map(roles) };
}
