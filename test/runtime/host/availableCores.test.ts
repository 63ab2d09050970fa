import { coresOfLinux } from "../../../runtime/host/availableCores.ts";

type Files = { readonly [path: string]: string };

const V1 = { "cpu/cpu.cfs_period_us": "100000\n" };

it.each<[string, string, Files, number]>([
  ["no quota", "0::/\n", { "cpu.max": "max 100000\n" }, 9],
  ["a container", "0::/\n", { "cpu.max": "150000 100000\n" }, 2],
  ["a unit in a slice", "0::/a/b\n", { "a/cpu.max": "300000 100000\n", "a/b/cpu.max": "400000 100000\n" }, 3],
  ["version 1", "5:memory:/x\n4:cpu,cpuacct:/docker/1f\n", { ...V1, "cpu/cpu.cfs_quota_us": "50000\n" }, 1],
  ["version 1 without a quota", "4:cpu:/\n0::/\n", { ...V1, "cpu/cpu.cfs_quota_us": "-1\n" }, 9],
])("counts the cores with %s", (_, groups, limits, cores) => {
  const own: Files = { "/proc/self/status": "Name:\tnode\nCpus_allowed_list:\t0-7,12\n", "/proc/self/cgroup": groups };
  expect(coresOfLinux((path) => own[path] ?? limits[path.replace("/sys/fs/cgroup/", "")])).toBe(cores);
});
