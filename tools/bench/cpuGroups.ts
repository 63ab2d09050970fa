/** Gives processes a part of a core each, by control groups of Linux: version 1 (`cpu.cfs_quota_us`) or 2 (`cpu.max`). */
import { existsSync, mkdirSync, readdirSync, readFileSync, rmdirSync, writeFileSync } from "node:fs";
import { dirname, join, resolve } from "node:path";
import { setTimeout as elapse } from "node:timers/promises";

export interface Hierarchy {
  readonly version: 1 | 2;
  /** The directory in which groups can be made. */
  readonly directory: string;
}

/** In how many periods a process could run, and in how many of these it used up what it was given. */
export interface Throttling {
  readonly periods: number;
  readonly throttled: number;
}

const PREFIX = "riven-bench-";
/** Less than this at a time is mostly overhead of starting and stopping. */
const SHORTEST_RUN_MICROSECONDS = 4_000;
const PERIOD_MICROSECONDS = { least: 20_000, most: 100_000 };
const REMOVAL_ATTEMPTS = 50;

export class CpuGroups {
  readonly #hierarchy: Hierarchy;
  readonly #root: string;
  readonly #groups = new Set<string>();

  private constructor(hierarchy: Hierarchy) {
    this.#hierarchy = hierarchy;
    this.#root = join(hierarchy.directory, `${PREFIX}${process.pid}`);
  }

  /**
   * Makes a group for this process's groups.
   *
   * @throws Error when this machine has no such groups, or we may not make any. The message ends without a full stop.
   */
  static open(hierarchy: Hierarchy | undefined = findHierarchy()): CpuGroups {
    if (hierarchy === undefined) throw new Error("this machine has no control groups for the CPU");
    removeLeftovers(hierarchy.directory);
    const groups = new CpuGroups(hierarchy);
    try {
      mkdirSync(groups.#root);
      if (hierarchy.version === 2) passOn(hierarchy.directory, groups.#root);
      return groups;
    } catch (error) {
      groups.#removeNow();
      const reason = error instanceof Error ? error.message : String(error);
      throw new Error(`control groups cannot be made in ${hierarchy.directory} (${reason})`, { cause: error });
    }
  }

  /** From now on these processes, by name, get `share` of a core each. */
  limit(pids: ReadonlyMap<string, number>, share: number): void {
    const { quota, period } = quotaOf(share);
    for (const pid of pids.values()) {
      const group = this.#groupOf(pid);
      if (this.#hierarchy.version === 2) {
        writeFileSync(join(group, "cpu.max"), `${quota} ${period}`);
      } else {
        writeFileSync(join(group, "cpu.cfs_quota_us"), "-1"); // the old one in the new period may be more than we have
        writeFileSync(join(group, "cpu.cfs_period_us"), String(period));
        writeFileSync(join(group, "cpu.cfs_quota_us"), String(quota));
      }
    }
  }

  /** From now on these processes have no limit. */
  lift(pids: ReadonlyMap<string, number>): void {
    const [file, none] = this.#hierarchy.version === 2 ? ["cpu.max", "max"] : ["cpu.cfs_quota_us", "-1"];
    for (const pid of pids.values()) writeFileSync(join(this.#groupOf(pid), file), none);
  }

  /** Of processes that have a limit, by name: since they first had one. */
  throttling(pids: ReadonlyMap<string, number>): ReadonlyMap<string, Throttling> {
    return new Map([...pids].map(([name, pid]) => [name, readThrottling(join(this.#groupOf(pid), "cpu.stat"))]));
  }

  /** Leaves nothing behind. The processes must have ended. */
  async close(): Promise<void> {
    for (const group of [...this.#groups, this.#root]) await removeWhenEmpty(group);
  }

  /** A process stays in its group until it ends. */
  #groupOf(pid: number): string {
    const group = join(this.#root, String(pid));
    if (this.#groups.has(group)) return group;
    mkdirSync(group);
    this.#groups.add(group);
    writeFileSync(join(group, "cgroup.procs"), String(pid));
    return group;
  }

  #removeNow(): void {
    if (existsSync(this.#root)) rmdirSync(this.#root);
  }
}

/** What the kernel is told. A small share gets a longer period, so that it can run for a while in each. */
export function quotaOf(share: number): { readonly quota: number; readonly period: number } {
  const wanted = SHORTEST_RUN_MICROSECONDS / share;
  const period = Math.round(Math.min(Math.max(wanted, PERIOD_MICROSECONDS.least), PERIOD_MICROSECONDS.most));
  return { quota: Math.round(period * share), period };
}

/** Where this process may hope to make groups: in its own one, or, as version 2 wants no processes beside groups, next to it. */
export function findHierarchy(
  mounts = readIfThere("/proc/mounts"),
  memberships = readIfThere("/proc/self/cgroup"),
): Hierarchy | undefined {
  const mounted = mounts.split("\n").map((line) => line.split(" "));
  const own = (isIt: (controllers: readonly string[]) => boolean): string =>
    memberships
      .split("\n")
      .map((line) => line.split(":"))
      .find(([, controllers = ""]) => isIt(controllers.split(",")))
      ?.slice(2)
      .join(":") ?? "/";
  const first = mounted.find(([, , type, options = ""]) => type === "cgroup" && options.split(",").includes("cpu"));
  if (first?.[1] !== undefined) {
    const inside = join(
      first[1],
      own((controllers) => controllers.includes("cpu")),
    );
    return { version: 1, directory: existsSync(inside) ? inside : first[1] };
  }
  const second = mounted.find(([, , type]) => type === "cgroup2")?.[1];
  if (second === undefined) return undefined;
  const group = own((controllers) => controllers[0] === "");
  return { version: 2, directory: resolve(second, `.${dirname(group)}`) };
}

/** Version 2 limits only in groups whose parents pass the controller on. */
function passOn(...directories: readonly string[]): void {
  for (const directory of directories) {
    const control = join(directory, "cgroup.subtree_control");
    if (!readFileSync(control, "utf8").split(/\s/).includes("cpu")) writeFileSync(control, "+cpu");
  }
}

function readThrottling(file: string): Throttling {
  const figures = new Map(
    readIfThere(file)
      .split("\n")
      .map((line) => line.split(" "))
      .map(([key = "", value]) => [key, Number(value)]),
  );
  return { periods: figures.get("nr_periods") ?? 0, throttled: figures.get("nr_throttled") ?? 0 };
}

/** Those of processes that were killed before they could remove them. */
function removeLeftovers(directory: string): void {
  for (const name of readdirSync(directory)) {
    if (!name.startsWith(PREFIX) || existsSync(`/proc/${name.slice(PREFIX.length)}`)) continue;
    const root = join(directory, name);
    try {
      for (const entry of readdirSync(root, { withFileTypes: true })) {
        if (entry.isDirectory()) rmdirSync(join(root, entry.name));
      }
      rmdirSync(root);
    } catch {
      // Somebody else's, or still in use: it does no harm.
    }
  }
}

/** A group can be removed a moment after its last process has ended. */
async function removeWhenEmpty(group: string): Promise<void> {
  for (let attempt = 1; existsSync(group); attempt++) {
    try {
      rmdirSync(group);
    } catch (error) {
      if (attempt === REMOVAL_ATTEMPTS) throw error;
      await elapse(20);
    }
  }
}

function readIfThere(file: string): string {
  return existsSync(file) ? readFileSync(file, "utf8") : "";
}
