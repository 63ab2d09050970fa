/**
 * Counts the cores that this process may use. On Linux, `availableParallelism` differs between versions of Node: it
 * ignores a CPU quota, misreads it, or rounds it down. Durable data keeps the count, so Riven reads the limits itself.
 */
import { readFileSync } from "node:fs";
import { availableParallelism, cpus } from "node:os";

/** Returns undefined for a file that does not exist. */
type ReadFile = (path: string) => string | undefined;

export function availableCores(): number {
  // The allowed cores may include some that are offline.
  const cores = Math.min(coresOfLinux(readIfPresent) ?? availableParallelism(), cpus().length);
  return cores >= 1 ? cores : availableParallelism();
}

/** Counts the allowed cores, up to the strictest quota, which is rounded up. Returns undefined on other systems. */
export function coresOfLinux(read: ReadFile): number | undefined {
  // For example `0-3,8`.
  const list = /^Cpus_allowed_list:\s*(\S+)/m.exec(read("/proc/self/status") ?? "")?.[1];
  if (list === undefined) return undefined;
  const ranges = list.split(",").map((range) => range.split("-").map(Number));
  const allowed = ranges.reduce((sum, [first = 0, last = first]) => sum + last - first + 1, 0);
  const quotas = foldersOfGroups(read).map((folder) => quotaOf(folder, read));
  return Math.min(allowed, ...quotas.filter((quota) => quota > 0).map(Math.ceil));
}

/** Lists the process's control groups with their ancestors. In a container, only the root may be visible. */
function foldersOfGroups(read: ReadFile): readonly string[] {
  // For example `0::/system.slice/shop.service`, or `4:cpu,cpuacct:/docker/1f` in version 1.
  const groups = [...(read("/proc/self/cgroup") ?? "").matchAll(/^\d+:([^:]*):(.*)$/gm)];
  return groups.flatMap(([, controllers = "", path = ""]) => {
    if (controllers !== "" && !controllers.split(",").includes("cpu")) return [];
    const root = controllers === "" ? "/sys/fs/cgroup" : "/sys/fs/cgroup/cpu";
    const names = path.split("/").filter((name) => name !== "");
    return [root, ...names.map((_, index) => [root, ...names.slice(0, index + 1)].join("/"))];
  });
}

/** Returns no positive number without a limit, which version 2 writes as `max`, and version 1 as `-1`. */
function quotaOf(folder: string, read: ReadFile): number {
  const ofVersion1 = (): readonly unknown[] => [
    read(`${folder}/cpu.cfs_quota_us`),
    read(`${folder}/cpu.cfs_period_us`),
  ];
  const [quota, period] = read(`${folder}/cpu.max`)?.split(" ") ?? ofVersion1();
  return Number(quota) / Number(period);
}

function readIfPresent(path: string): string | undefined {
  try {
    return readFileSync(path, "utf8");
  } catch {
    return undefined;
  }
}
