/**
 * Puts other logs in the place of those of a data directory. What is to be done is written down in a file, whose
 * appearance under its name is the one moment at which the data becomes the new one: before it nothing has happened,
 * and after it everything is done again until it is done, by whoever comes first. Each step can be repeated.
 */
import { existsSync, readFileSync } from "node:fs";
import { dirname, join } from "node:path";
import type { InstanceAddress } from "../wire/address.ts";
import { lockDirectory } from "./directoryLock.ts";
import { diskFiles, replaceFile, type FileOperations } from "./fileOperations.ts";
import { logPath } from "./instanceDirectory.ts";
import { LAYOUT_FILE, readLayout, writeLayout, type Layout } from "./layout.ts";
import { markOf, type LogMark } from "./logMark.ts";
import { writeWholeLog } from "./wholeLog.ts";

const EXCHANGE_FILE = "exchange.json";
/** Where new logs are prepared, as they will lie in the directory. */
const ARRIVALS = "exchange.new";

interface Exchange {
  /** The name of the directory, in the data directory, that keeps what is replaced. */
  readonly backup: string;
  /** Directories of logs that are replaced, relative to the data directory. */
  readonly leaving: readonly string[];
  /** Directories of logs that are put in place. */
  readonly arriving: readonly string[];
  readonly before: Layout;
  readonly after: Layout;
}

/** Whether an exchange was begun, and not finished. */
function isExchanging(directory: string): boolean {
  return existsSync(join(directory, EXCHANGE_FILE));
}

/** The options of a command that rewrites logs while nothing runs. */
export interface ExchangeOptions {
  /** The data directory. Absolute. */
  readonly data: string;
  /** Reads and checks everything, and changes nothing. */
  readonly dryRun?: boolean | undefined;
  readonly files?: FileOperations | undefined;
}

export interface ExchangeResult {
  /** The directory with what was replaced; undefined when nothing was. */
  readonly backup: string | undefined;
  /** The backup of an earlier command that had been interrupted, and was finished first. */
  readonly finished: string | undefined;
}

/** Collects the changes of one exchange. None takes effect before all do. */
export interface LogExchange {
  readonly stored: Layout;
  readonly isDryRun: boolean;
  /** Moves an instance's log, if it has one, to the backup. */
  remove(instance: InstanceAddress): void;
  /** Replaces an instance's log. @returns where the new log can be read meanwhile; undefined in a dry run. */
  stage(instance: InstanceAddress, records: readonly Uint8Array[]): string | undefined;
}

/**
 * Locks a data directory, lets `work` stage changes, and applies them atomically.
 *
 * @param work returns the layout after the changes, whose `logs` and `marks` are updated here, or none to change nothing
 * @throws Error when there is no data or a run uses it; whatever `work` throws. Nothing has changed then.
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
    const [arrivals, removed, arriving] = [join(directory, ARRIVALS), new Set<string>(), new Map<string, LogMark>()];
    if (!dryRun) files.remove(arrivals);
    const exchange: LogExchange = {
      stored: before,
      isDryRun: dryRun,
      remove: (instance) => removed.add(logPath(instance)),
      stage: (instance, records) => {
        if (dryRun) return undefined;
        const path = logPath(instance);
        removed.add(path);
        arriving.set(path, markOf(writeWholeLog(files, join(arrivals, path), records, [path, before.marks])));
        return join(arrivals, path);
      },
    };
    const { layout, result } = await Promise.resolve(exchange)
      .then(work)
      .catch((error: unknown) => {
        if (!dryRun) files.remove(arrivals);
        throw error;
      });
    if (dryRun || layout === undefined) return { ...result, backup: undefined, finished };
    const logs = [...before.logs.filter((path) => !removed.has(path)), ...arriving.keys()].sort();
    const kept = Object.entries(before.marks).filter(([path]) => !removed.has(path));
    // The logs that stay go on changing, and the backup's layout must still accept them when the command is undone.
    const backupMarks = { ...before.marks, ...Object.fromEntries(kept.map(([path]) => [path, "any"] as const)) };
    const leaving = [...removed].filter((path) => existsSync(join(directory, path)));
    const backup = freeBackupName(directory);
    const decided: Exchange = {
      backup,
      leaving,
      arriving: [...arriving.keys()],
      before: { ...before, marks: backupMarks },
      after: { ...layout, logs, marks: Object.fromEntries([...kept, ...arriving]) },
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

/** A name for a backup that no other has. */
function freeBackupName(directory: string): string {
  for (let number = 1; ; number++) {
    const name = `backup-${String(number)}`;
    if (!existsSync(join(directory, name))) return name;
  }
}

/**
 * Finishes an exchange that was begun, if there is one.
 *
 * @returns what was exchanged; undefined when nothing was under way.
 */
export function finishExchange(files: FileOperations, directory: string): Exchange | undefined {
  if (!isExchanging(directory)) return undefined;
  const file = join(directory, EXCHANGE_FILE);
  const exchange = JSON.parse(readFileSync(file, "utf8")) as Exchange;
  const { backup, leaving, arriving, before, after } = exchange;
  const touched = new Set<string>();
  const move = (from: string, to: string): void => {
    files.makeDirectory(dirname(to));
    files.rename(from, to);
    touched.add(dirname(from)).add(dirname(to));
  };
  for (const path of leaving) {
    // Once it is in the backup, what lies in its place has arrived.
    if (!existsSync(join(directory, backup, path))) move(join(directory, path), join(directory, backup, path));
  }
  for (const path of arriving) {
    const from = join(directory, ARRIVALS, path);
    if (existsSync(from)) move(from, join(directory, path));
  }
  for (const changed of touched) files.syncDirectory(changed);
  if (!existsSync(join(directory, backup, LAYOUT_FILE))) {
    files.makeDirectory(join(directory, backup));
    writeLayout(files, join(directory, backup), before);
  }
  writeLayout(files, directory, after);
  files.remove(join(directory, ARRIVALS));
  files.syncDirectory(directory);
  files.remove(file);
  files.syncDirectory(directory);
  return exchange;
}
