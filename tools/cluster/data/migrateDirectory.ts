/** `riven migrate` for the one directory of `start` or `riven run`. */
import { isDeepStrictEqual } from "node:util";
import { join } from "node:path";
import {
  addressOfLog,
  type Deployment,
  diskFiles,
  exchangeLogs,
  type ExchangeOptions,
  findLog,
  findLogs,
  type Layout,
  type LogExchange,
  readLayout,
  requireWholeSystem,
  temporaryDirectory,
  writeLayout,
} from "../../../runtime/index.ts";
import type { Result } from "../result.ts";
import { describeChanges, DRY_RUN, fitData, type FitOptions, FITS_ALREADY } from "./fitData.ts";
import { copyLogs } from "./transfer.ts";

/**
 * Makes the data of a stopped system fit a deployment. The steps work on a copy, so that one exchange installs the
 * result of all of them.
 *
 * @throws Error when the directory is in use, or its state cannot be made to fit. The data is then unchanged.
 */
export async function migrateDirectory(deployment: Deployment, options: ExchangeOptions & FitOptions): Promise<Result> {
  const { data } = options;
  requireWholeSystem(data);
  const copy = temporaryDirectory("riven-data-");
  try {
    const result = await exchangeLogs(options, async (exchange) => {
      copyLogs(data, copy.path, findLogs(data));
      writeLayout(diskFiles, copy.path, exchange.stored);
      const changes = await fitData(deployment, copy.path, options);
      return { layout: changes.isChanged ? stageChangedLogs(exchange, copy.path) : undefined, result: changes };
    });
    const lines = [...describeChanges(result), conclude(result.isChanged, result.backup)];
    if (result.finished !== undefined)
      lines.unshift(`Completed an earlier command that was interrupted. The old data is in ${result.finished}.`);
    return { text: lines.join("\n"), result, failed: false };
  } catch (error) {
    // The user knows the directory, and not its copy.
    if (error instanceof Error) error.message = error.message.replaceAll(copy.path, data);
    throw error;
  } finally {
    copy.release();
  }
}

/** Returns the layout of the copy. */
function stageChangedLogs(exchange: LogExchange, copy: string): Layout {
  const { stored } = exchange;
  const layout = readLayout(copy) as Layout;
  for (const path of stored.logs) if (!layout.logs.includes(path)) exchange.remove(addressOfLog(path));
  for (const path of layout.logs) {
    const isKept = stored.logs.includes(path) && isDeepStrictEqual(stored.marks[path], layout.marks[path]);
    if (isKept) continue;
    const log = findLog(join(copy, path));
    if (log === undefined) throw new Error(`The new log ${path} is missing. Nothing was changed.`);
    exchange.stage(addressOfLog(path), [...log]);
  }
  return layout;
}

function conclude(isChanged: boolean, backup: string | undefined): string {
  if (!isChanged) return FITS_ALREADY;
  if (backup === undefined) return DRY_RUN;
  return `Migrated the data. The old data is in ${backup}; delete it once the system runs correctly.`;
}
