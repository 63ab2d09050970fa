/** Gathers the logs of all processes in one directory, and scatters them again. */
import { randomBytes } from "node:crypto";
import { existsSync, readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import {
  addressOfLog,
  type ClusterFile,
  type InstanceAddress,
  diskFiles,
  exchangeLogs,
  findLogs,
  logPath,
  findAgeProblem,
  findStampProblem,
  hasHadMigration,
  GATHERED,
  type Layout,
  listPartitions,
  lockDirectory,
  nextGeneration,
  PREPARED_FILE,
  printInstance,
  type ProcessRecord,
  readLayout,
  readProcessRecord,
  requireWholeSystem,
  testimonyOf,
  writeLayout,
  writeProcessRecord,
} from "../../../runtime/index.ts";
import {
  listLostLogs,
  planRepairs,
  type RepairSummary,
  stageRepairs,
  summarizeRepairs,
} from "../repartition/reconcile.ts";

export interface Gathered extends RepairSummary {
  /** The number of logs. */
  readonly logs: number;
  /** The processes whose directories are old copies. */
  readonly oldCopies: readonly string[];
}

interface Source {
  readonly directory: string;
  readonly layout: Layout;
  readonly record: ProcessRecord;
}

/** Locks directories, which shows that their processes are stopped. */
async function withLocks<T>(directories: readonly string[], work: () => T): Promise<T> {
  const locks = [];
  try {
    for (const directory of directories) {
      if (!existsSync(directory))
        throw new Error(`There is no data directory ${directory}. If it is lost, create an empty one.`);
      locks.push(await lockDirectory(directory));
      if (["exchange.json", PREPARED_FILE].some((name) => existsSync(join(directory, name))))
        throw new Error(`A data command was interrupted in ${directory}. Run it again first.`);
    }
    return work();
  } finally {
    for (const lock of locks) lock.release();
  }
}

function openSource(directory: string, { id }: ClusterFile): Source {
  const [record, layout] = [readProcessRecord(directory), readLayout(directory)];
  if (record?.cluster !== id || layout === undefined)
    throw new Error(
      `${directory} is not the data directory of a process of this cluster: its process.json or layout.json is missing or foreign. Nothing was changed.`,
    );
  const problem = findStampProblem(record, layout);
  if (problem !== undefined) throw new Error(`${directory} ${problem}`);
  return { directory, layout, record };
}

/** Lists the directories that another one shows to be old copies, each with the reason. */
function listOldCopies(sources: readonly Source[]): readonly (Source & { readonly problem: string })[] {
  return sources.flatMap((source) => {
    const { record } = source;
    const problem = sources
      .filter((other) => other !== source)
      .map((other) => findAgeProblem(record, testimonyOf(other.record, record.process), other.record.process))
      .find((found) => found !== undefined);
    return problem === undefined ? [] : { ...source, problem };
  });
}

function requireEmpty(directory: string): void {
  const names = existsSync(directory) ? readdirSync(directory) : [];
  if (names.some((name) => name !== "lost+found")) throw new Error(`${directory} is not empty. Nothing was changed.`);
}

function logsOf({ logs }: Layout, instances: readonly string[]): readonly string[] {
  return logs.filter((path) => instances.includes(printInstance(addressOfLog(path))));
}

/** Returns the layout of a directory that holds only the given logs. */
function restrict(layout: Layout, logs: readonly string[]): Layout {
  return {
    ...layout,
    logs,
    marks: Object.fromEntries(Object.entries(layout.marks).filter(([path]) => logs.includes(path))),
  };
}

export function copyLogs(from: string, to: string, logs: readonly string[]): void {
  diskFiles.makeDirectory(to);
  for (const path of logs) {
    const target = join(to, path);
    diskFiles.remove(target);
    diskFiles.makeDirectory(target);
    for (const name of readdirSync(join(from, path)))
      diskFiles.write(join(target, name), readFileSync(join(from, path, name)));
    diskFiles.syncDirectory(target);
  }
}

/**
 * Copies the directories of all processes, `<from>/<process>`, into one directory whose logs agree with each other.
 *
 * @param acceptDataLoss Accepts old copies, empty directories, and logs that are lost or disagree, and repairs the
 * copy.
 * @param inUse The cluster file that the processes run with, if the operator has named it.
 * @throws Error when a directory is missing or in use, data is lost and that was not accepted, or `to` is not empty.
 */
export async function gather(
  file: ClusterFile,
  from: string,
  to: string,
  acceptDataLoss = false,
  inUse?: ClusterFile,
): Promise<Gathered> {
  requireEmpty(to);
  const accept = (problems: readonly string[]): void => {
    if (acceptDataLoss || problems.length === 0) return;
    const help = "Nothing was changed. Restore the data if you can; otherwise add --accept-data-loss to riven migrate.";
    throw new Error([...problems, help].join("\n"));
  };
  const names = readdirSync(from);
  const { layout, repairs, summary } = await withLocks(
    names.map((name) => join(from, name)),
    () => {
      const isEmpty = (name: string): boolean =>
        readProcessRecord(join(from, name)) === undefined && findLogs(join(from, name)).length === 0;
      const empty = names.filter(isEmpty);
      const sources = names.filter((name) => !empty.includes(name)).map((name) => openSource(join(from, name), file));
      const layout = mergeLayouts(from, sources);
      const records = sources.map(({ record }) => record);
      const seen = latestIncarnations(records);
      // A process that no other has seen is one that the resharding adds.
      const emptied = empty.filter((name) => seen.has(name));
      const vanished = listVanished(layout, sources);
      requireExplained(vanished.map(printInstance), { file, inUse, names, empty, seen: [...seen.keys()] });
      const damaged = sources.flatMap((source) => listLostLogs(source.directory, source.layout));
      const oldSources = listOldCopies(sources);
      accept([
        ...emptied.map((name) => `${join(from, name)} is empty.`),
        ...vanished.map((instance) => `No directory holds ${printInstance(instance)}.`),
        ...damaged.map(({ text }) => text),
        ...oldSources.map(({ directory, problem }) => `${directory} is an old copy: ${problem}.`),
      ]);
      const lost = [...damaged.map(({ instance }) => instance), ...vanished].map(logPath);
      const directoryOf = (path: string): string =>
        sources.find((source) => source.layout.logs.includes(path))?.directory ?? from;
      const old = oldSources.flatMap((source) => source.layout.logs);
      const repairs = planRepairs({ layout, directoryOf, lost, old });
      accept(repairs.map(({ reason }) => reason));
      diskFiles.makeDirectory(to);
      for (const path of layout.logs) if (!lost.includes(path)) copyLogs(directoryOf(path), to, [path]);
      writeProcessRecord(to, {
        cluster: file.id,
        process: GATHERED,
        instances: [],
        incarnation: 0,
        seen: Object.fromEntries([...seen].map(([name, incarnation]) => [name, { incarnation }])),
        generation: latestGeneration(records),
        admitted: true,
      });
      // If the repairs are interrupted, the other commands find the lost logs missing, and refuse the directory.
      const gathered = { ...layout, logs: [...new Set([...layout.logs, ...lost])].sort() };
      writeLayout(diskFiles, to, gathered);
      const oldCopies = oldSources.map(({ record }) => record.process);
      return { layout: gathered, repairs, summary: { ...summarizeRepairs(repairs, lost), oldCopies } };
    },
  );
  if (repairs.length > 0) {
    await exchangeLogs({ data: to }, (exchange) => {
      stageRepairs(exchange, repairs);
      return { layout, result: {} };
    });
  }
  return { ...summary, logs: layout.logs.length };
}

interface Census {
  readonly file: ClusterFile;
  readonly inUse: ClusterFile | undefined;
  /** The processes whose directories are present. */
  readonly names: readonly string[];
  /** Those whose directories are empty. */
  readonly empty: readonly string[];
  /** The processes that some directory remembers. */
  readonly seen: readonly string[];
}

/**
 * An instance is lost only if its directory is empty. Any other may be intact in a process that the new cluster file
 * omits, so no option discards it.
 */
function requireExplained(vanished: readonly string[], { file, inUse, names, empty, seen }: Census): void {
  if (vanished.length === 0) return;
  const help = "Nothing was changed. Name the cluster file in use with --old-cluster";
  const absent = seen.filter((name) => !names.includes(name));
  const emptied = empty.filter((name) => seen.includes(name));
  // The new file may give the instances of an absent process to an emptied one. Only the file in use rules that out.
  const mayBeInAbsent = inUse === undefined || emptied.length === 0;
  if (absent.length > 0 && mayBeInAbsent) throw new Error(`The data of ${absent.join(", ")} is missing. ${help}.`);
  const lost = empty.flatMap((name) => {
    const known = [...(inUse?.processes ?? []), ...(emptied.includes(name) ? file.processes : [])];
    return known.find((process) => process.name === name)?.instances ?? [];
  });
  const unexplained = vanished.filter((instance) => !lost.includes(instance));
  if (unexplained.length > 0)
    throw new Error(
      `No directory holds ${unexplained.join(", ")}, and no empty one is known to have held that data. ` +
        `${help}, even if it is the same file.`,
    );
}

/**
 * Lists the instances with durable state that no directory holds.
 *
 * @throws Error when two directories hold one instance.
 */
function listVanished(layout: Layout, sources: readonly Source[]): readonly InstanceAddress[] {
  const held = sources.flatMap(({ record }) => record.instances);
  const strays = sources.flatMap(({ layout: own, record }) =>
    own.logs.map((path) => printInstance(addressOfLog(path))).filter((one) => !record.instances.includes(one)),
  );
  const [misplaced] = [...strays, ...held.filter((one, index) => held.indexOf(one) !== index)];
  if (misplaced !== undefined)
    throw new Error(`${misplaced} is in a directory that should not hold it. Nothing was changed.`);
  return listStoringInstances(layout).filter((one) => !held.includes(printInstance(one)));
}

/** Returns the latest incarnation of each process that any of the records knows. */
function latestIncarnations(records: readonly ProcessRecord[]): ReadonlyMap<string, number> {
  const known = records.flatMap((record) => Object.entries({ ...record.seen, [record.process]: record }));
  const ascending = known.filter(([name]) => name !== GATHERED).sort(([, a], [, b]) => a.incarnation - b.incarnation);
  return new Map(ascending.map(([name, { incarnation }]) => [name, incarnation]));
}

function latestGeneration(records: readonly ProcessRecord[]): string | undefined {
  return records
    .flatMap(({ generation }) => generation ?? [])
    .sort()
    .at(-1);
}

/**
 * Returns the incarnation after which all processes continue. A node incarnation is a sum over processes, and must not
 * decrease when some give up their instances. Taking the sum every time would multiply it with each restore.
 */
function continueIncarnations({ processes }: ClusterFile, records: readonly ProcessRecord[]): number {
  const latest = latestIncarnations(records);
  const planned = new Map(processes.map(({ name, instances }) => [name, instances]));
  const allRemain =
    [...latest.keys()].every((name) => planned.has(name)) &&
    records.every(({ process, instances }) => instances.every((one) => planned.get(process)?.includes(one)));
  return allRemain ? Math.max(0, ...latest.values()) : [...latest.values()].reduce((a, b) => a + b, 0);
}

/** @throws Error unless `from` is an intact backup, or the intact data of a stopped `riven run`. */
export function copyWholeSystem(from: string, to: string): Promise<void> {
  requireWholeSystem(from);
  const [layout, record] = [readLayout(from), readProcessRecord(from)];
  if (layout === undefined) throw new Error(`There is no backup in ${from}. Nothing was changed.`);
  // A backup may be on read-only media.
  return withLocks(record === undefined ? [from] : [], () => {
    const [lost] = listLostLogs(from, layout);
    if (lost !== undefined) throw new Error(`${lost.text} Nothing was changed.`);
    copyLogs(from, to, layout.logs);
    writeLayout(diskFiles, to, layout);
    writeProcessRecord(to, record ?? { cluster: "", process: GATHERED, instances: [], incarnation: 0, admitted: true });
  });
}

/** @throws Error when there is no source, or two were written by different versions. */
function mergeLayouts(from: string, sources: readonly Source[]): Layout {
  const [first] = sources;
  if (first === undefined) throw new Error(`There is no durable state in ${from}.`);
  const describe = ({ layout }: Source): string => JSON.stringify([layout.components, layout.types]);
  const other = sources.find((source) => describe(source) !== describe(first));
  if (other !== undefined)
    throw new Error(
      `${first.directory} and ${other.directory} were last used by different versions. Nothing was changed. ` +
        "Start every process once on the newer version, even if you mean to go back. If that version refuses the older " +
        "directory, put an empty one in its place, and add --accept-data-loss.",
    );
  return {
    ...first.layout,
    logs: sources.flatMap(({ layout }) => layout.logs).sort(),
    marks: Object.fromEntries(sources.flatMap(({ layout }) => Object.entries(layout.marks))),
    starting: sources.some(({ layout }) => layout.starting),
    migrations: mergeMigrations(sources.map(({ layout }) => layout)),
  };
}

/**
 * A replaced disk knows nothing of earlier migrations, which must not prevent a backup. Such a migration keeps only its
 * name, so it counts neither as applied nor as new.
 */
function mergeMigrations(layouts: readonly Layout[]): Layout["migrations"] {
  const withData = layouts.filter(({ logs }) => logs.length > 0);
  const byName = new Map(withData.flatMap(({ migrations }) => migrations).map((each) => [each.name, each]));
  return [...byName.values()].map((migration) => {
    const isUnanimous = withData.every((layout) => hasHadMigration(layout, migration));
    return isUnanimous ? migration : { name: migration.name };
  });
}

export function listStoringInstances({ components }: Layout): readonly InstanceAddress[] {
  return Object.entries(components).flatMap(([name, layout]) => {
    const { coordinator: component } = layout;
    const partitions = listPartitions(name, layout);
    return component === undefined
      ? partitions
      : [...partitions, ...partitions.slice(0, 1).map((first) => ({ ...first, component }))];
  });
}

/**
 * Copies a directory that `repartition` has accepted into one for each process, `<to>/<process>`.
 *
 * @param replaced The records of the directories that the new ones supersede.
 * @returns the new generation.
 * @throws Error when the data is in use, no process hosts one of its logs, or `to` is not empty.
 */
export function scatter(
  file: ClusterFile,
  from: string,
  to: string,
  replaced: readonly ProcessRecord[] = [],
): Promise<string> {
  requireEmpty(to);
  return withLocks([from], () => {
    const layout = readLayout(from);
    if (layout === undefined) throw new Error(`There is no durable state in ${from}.`);
    const placed = file.processes.flatMap(({ instances }) => instances);
    const unplaced = layout.logs.find((path) => !logsOf(layout, placed).includes(path));
    if (unplaced !== undefined)
      throw new Error(`No process hosts ${printInstance(addressOfLog(unplaced))}. Nothing was changed.`);
    const records = [...replaced, readProcessRecord(from) ?? []].flat();
    const incarnation = continueIncarnations(file, records);
    const time = new Date().toISOString().replaceAll(":", "");
    const generation = nextGeneration(latestGeneration(records), `${time}-${randomBytes(3).toString("hex")}`);
    for (const { name, instances } of file.processes) {
      const logs = logsOf(layout, instances);
      copyLogs(from, join(to, name), logs);
      const stamp = `${generation} ${name}`;
      writeLayout(diskFiles, join(to, name), { ...restrict(layout, logs), stamp });
      const history = { incarnation, generation, stamps: [stamp] };
      writeProcessRecord(join(to, name), { cluster: file.id, process: name, instances, ...history, admitted: true });
    }
    return generation;
  });
}
