/** Limits processes to a share of a core with Linux cgroups, v1 (`cpu.cfs_quota_us`) or v2 (`cpu.max`). */
import { existsSync, mkdirSync, readdirSync, readFileSync, rmdirSync, writeFileSync } from "node:fs";
import { dirname, join, resolve } from "node:path";
import { setTimeout as elapse } from "node:timers/promises";
import { errorText } from "../../errorText.ts";

export interface Hierarchy {
  readonly version: 1 | 2;
  /** The directory in which to create groups. */
  readonly directory: string;
}

const PREFIX = "riven-bench-";
/** Shorter time slices are dominated by scheduling overhead. */
const SHORTEST_RUN_MICROSECONDS = 4_000;
const PERIOD_MICROSECONDS = { min: 20_000, max: 100_000 };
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
   * Creates the parent group for this process's groups.
   *
   * @throws Error if cgroups are unavailable or not writable. The message has no final period, so it can be embedded.
   */
  static open(hierarchy: Hierarchy | undefined = findHierarchy()): CpuGroups {
    if (hierarchy === undefined) throw new Error("this machine has no CPU control groups");
    removeLeftovers(hierarchy.directory);
    const groups = new CpuGroups(hierarchy);
    try {
      mkdirSync(groups.#root);
      if (hierarchy.version === 2) enableController(hierarchy.directory, groups.#root);
      return groups;
    } catch (error) {
      groups.#removeNow();
      const reason = errorText(error);
      throw new Error(`control groups cannot be created in ${hierarchy.directory} (${reason})`, { cause: error });
    }
  }

  /** Limits each process to `share` of a core. */
  limit(pids: ReadonlyMap<string, number>, share: number): void {
    const { quota, period } = quotaOf(share);
    for (const pid of pids.values()) {
      const group = this.#groupOf(pid);
      if (this.#hierarchy.version === 2) {
        writeFileSync(join(group, "cpu.max"), `${quota} ${period}`);
      } else {
        writeFileSync(join(group, "cpu.cfs_quota_us"), "-1"); // the old quota in the new period could exceed the parent's limit
        writeFileSync(join(group, "cpu.cfs_period_us"), String(period));
        writeFileSync(join(group, "cpu.cfs_quota_us"), String(quota));
      }
    }
  }

  /** Removes the limits of the processes. */
  lift(pids: ReadonlyMap<string, number>): void {
    const [file, none] = this.#hierarchy.version === 2 ? ["cpu.max", "max"] : ["cpu.cfs_quota_us", "-1"];
    for (const pid of pids.values()) writeFileSync(join(this.#groupOf(pid), file), none);
  }

  /** Removes all groups. The processes must have exited. */
  async close(): Promise<void> {
    for (const group of [...this.#groups, this.#root]) await removeWhenEmpty(group);
  }

  /** Moves the process into its own group on first use. It stays there until it exits. */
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

/**
 * Returns the CFS quota and period in microseconds. A small share gets a longer period to keep its time slices useful.
 */
export function quotaOf(share: number): { readonly quota: number; readonly period: number } {
  const target = SHORTEST_RUN_MICROSECONDS / share;
  const period = Math.round(Math.min(Math.max(target, PERIOD_MICROSECONDS.min), PERIOD_MICROSECONDS.max));
  return { quota: Math.round(period * share), period };
}

/**
 * Finds the directory for new groups: this process's group in v1, and its parent in v2, which forbids a group to
 * contain both processes and subgroups.
 */
export function findHierarchy(
  mounts = readIfExists("/proc/mounts"),
  memberships = readIfExists("/proc/self/cgroup"),
): Hierarchy | undefined {
  const mounted = mounts.split("\n").map((line) => line.split(" "));
  const own = (matches: (controllers: readonly string[]) => boolean): string =>
    memberships
      .split("\n")
      .map((line) => line.split(":"))
      .find(([, controllers = ""]) => matches(controllers.split(",")))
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

/** Enables the CPU controller for subgroups, as v2 requires. */
function enableController(...directories: readonly string[]): void {
  for (const directory of directories) {
    const control = join(directory, "cgroup.subtree_control");
    if (!readFileSync(control, "utf8").split(/\s/).includes("cpu")) writeFileSync(control, "+cpu");
  }
}

/** Removes the groups of benchmark processes that were killed before they could clean up. */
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
      // The group belongs to another user or is still in use, and is harmless.
    }
  }
}

/** Retries the removal, because a group stays busy briefly after its last process exits. */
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

function readIfExists(file: string): string {
  return existsSync(file) ? readFileSync(file, "utf8") : "";
}
