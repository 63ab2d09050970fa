/**
 * Replaces logs in a data directory atomically. The new logs are staged first, and an intent file lists the moves.
 * Renaming that file into place is the commit point. After a crash, the next command or run redoes the moves, each of
 * which is idempotent.
 */
import { existsSync, readFileSync } from "node:fs";
import { dirname, join } from "node:path";
import type { InstanceAddress } from "../../../wire/address.ts";
import { lockDirectory } from "./directoryLock.ts";
import { diskFiles, replaceFile, type FileOperations } from "./fileOperations.ts";
import { logPath } from "./instanceDirectory.ts";
import { LAYOUT_FILE, readLayout, writeLayout, type Layout, type LogMark } from "./layout.ts";
import { markOf } from "./logMark.ts";
import { writeWholeLog } from "./wholeLog.ts";

const EXCHANGE_FILE = "exchange.json";
/** The staging directory, which has the same structure as the data directory. */
const STAGING = "exchange.new";

interface Exchange {
  /** The subdirectory of the data directory that receives the replaced logs. */
  readonly backup: string;
  /** The directories of the replaced logs, relative to the data directory. */
  readonly outgoing: readonly string[];
  /** The directories of the new logs. */
  readonly incoming: readonly string[];
  readonly before: Layout;
  readonly after: Layout;
}

/** Tests whether an exchange is committed but unfinished. */
function isExchanging(directory: string): boolean {
  return existsSync(join(directory, EXCHANGE_FILE));
}

function readExchange(directory: string): Exchange | undefined {
  if (!isExchanging(directory)) return undefined;
  return JSON.parse(readFileSync(join(directory, EXCHANGE_FILE), "utf8")) as Exchange;
}

/** Reads the layout that the next run will find, once it has finished a command that was killed. */
export function readNextLayout(directory: string): Layout | undefined {
  return readExchange(directory)?.after ?? readLayout(directory);
}

/** The options of a command that rewrites the logs of a stopped system. */
export interface ExchangeOptions {
  /** The absolute path of the data directory. */
  readonly data: string;
  /** Reads and checks everything, and changes nothing. */
  readonly dryRun?: boolean | undefined;
  readonly files?: FileOperations | undefined;
}

export interface ExchangeResult {
  /** The directory that holds the replaced logs; undefined when nothing changed. */
  readonly backup: string | undefined;
  /** The backup of an earlier, interrupted command that this one finished first. */
  readonly finished: string | undefined;
}

/** Collects the changes of one exchange, which take effect together. */
export interface LogExchange {
  readonly stored: Layout;
  readonly isDryRun: boolean;
  /** Moves an instance's log, if it has one, to the backup. */
  remove(instance: InstanceAddress): void;
  /** Replaces an instance's log. Returns the directory of the staged log, or undefined in a dry run. */
  stage(instance: InstanceAddress, records: readonly Uint8Array[]): string | undefined;
}

/**
 * Locks a data directory, lets `work` stage changes, and applies them atomically.
 *
 * @param work Returns the new layout, whose `logs` and `marks` are updated here, or no layout to change nothing.
 * @throws Error when there is no data, a run uses it, or `work` throws. The data is then unchanged.
 */
export async function exchangeLogs<Result>(
  { data: directory, files = diskFiles, dryRun = false }: ExchangeOptions,
  work: (exchange: LogExchange) => Staged<Result> | Promise<Staged<Result>>,
): Promise<Result & ExchangeResult> {
  if (!existsSync(directory)) throw new Error(`There is no data directory ${directory}.`);
  const lock = await lockDirectory(directory);
  try {
    if (dryRun && isExchanging(directory)) {
      throw new Error("An earlier command was interrupted. Run this one without --dry-run, which finishes it.");
    }
    const earlier = finishExchange(files, directory);
    const finished = earlier && join(directory, earlier.backup);
    const before = readLayout(directory);
    if (before === undefined) throw new Error(`There is no durable state in ${directory}.`);
    const [staging, removed, incoming] = [join(directory, STAGING), new Set<string>(), new Map<string, LogMark>()];
    if (!dryRun) files.remove(staging);
    const exchange: LogExchange = {
      stored: before,
      isDryRun: dryRun,
      remove: (instance) => removed.add(logPath(instance)),
      stage: (instance, records) => {
        if (dryRun) return undefined;
        const path = logPath(instance);
        removed.add(path);
        incoming.set(path, markOf(writeWholeLog(files, join(staging, path), records, [path, before.marks])));
        return join(staging, path);
      },
    };
    const { layout, result } = await Promise.resolve(exchange)
      .then(work)
      .catch((error: unknown) => {
        if (!dryRun) files.remove(staging);
        throw error;
      });
    if (dryRun || layout === undefined) return { ...result, backup: undefined, finished };
    const logs = [...before.logs.filter((path) => !removed.has(path)), ...incoming.keys()].sort();
    const retained = Object.entries(before.marks).filter(([path]) => !removed.has(path));
    // The logs that are not replaced keep changing, and the backup's layout must still accept them after an undo.
    const backupMarks = { ...before.marks, ...Object.fromEntries(retained.map(([path]) => [path, "any"] as const)) };
    const outgoing = [...removed].filter((path) => existsSync(join(directory, path)));
    const backup = freeBackupName(directory);
    const decided: Exchange = {
      backup,
      outgoing,
      incoming: [...incoming.keys()],
      before: { ...before, marks: backupMarks },
      after: { ...layout, logs, marks: Object.fromEntries([...retained, ...incoming]) },
    };
    replaceFile(files, directory, EXCHANGE_FILE, `${JSON.stringify(decided, null, 2)}\n`);
    finishExchange(files, directory);
    return { ...result, backup: join(directory, backup), finished };
  } finally {
    lock.release();
  }
}

interface Staged<Result> {
  readonly layout: Layout | undefined;
  readonly result: Result;
}

function freeBackupName(directory: string): string {
  for (let number = 1; ; number++) {
    const name = `backup-${String(number)}`;
    if (!existsSync(join(directory, name))) return name;
  }
}

/** Finishes a committed exchange and returns it, or returns undefined if there is none. */
export function finishExchange(files: FileOperations, directory: string): Exchange | undefined {
  const exchange = readExchange(directory);
  if (exchange === undefined) return undefined;
  const { backup, outgoing, incoming, before, after } = exchange;
  const touched = new Set<string>();
  const move = (from: string, to: string): void => {
    files.makeDirectory(dirname(to));
    files.rename(from, to);
    touched.add(dirname(from)).add(dirname(to));
  };
  for (const path of outgoing) {
    // If the old log is already in the backup, the directory at its path is the new log.
    if (!existsSync(join(directory, backup, path))) move(join(directory, path), join(directory, backup, path));
  }
  for (const path of incoming) {
    const from = join(directory, STAGING, path);
    if (existsSync(from)) move(from, join(directory, path));
  }
  for (const changed of touched) files.syncDirectory(changed);
  if (!existsSync(join(directory, backup, LAYOUT_FILE))) {
    files.makeDirectory(join(directory, backup));
    writeLayout(files, join(directory, backup), before);
  }
  writeLayout(files, directory, after);
  files.remove(join(directory, STAGING));
  files.syncDirectory(directory);
  files.remove(join(directory, EXCHANGE_FILE));
  files.syncDirectory(directory);
  return exchange;
}
