import { spawn } from "node:child_process";
import { existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { CpuGroups, findHierarchy, quotaOf } from "../../../../tools/performance/bench/cpuGroups.ts";

describe("findHierarchy", () => {
  it.each([
    [
      "prefers v1 when it has the CPU controller",
      "cgroup2 /sys/fs/cgroup/unified cgroup2 rw 0 0\ncgroup /sys/fs/cgroup/cpu,cpuacct cgroup rw,cpuacct,cpu 0 0",
      "4:cpu,cpuacct:/\n0::/user",
      { version: 1, directory: "/sys/fs/cgroup/cpu,cpuacct" },
    ],
    [
      "uses the parent of this process's group in v2",
      "cgroup2 /sys/fs/cgroup cgroup2 rw 0 0",
      "0::/user.slice/session:1.scope",
      { version: 2, directory: "/sys/fs/cgroup/user.slice" },
    ],
    [
      "uses the v2 root in a container",
      "cgroup2 /sys/fs/cgroup cgroup2 rw 0 0",
      "0::/",
      { version: 2, directory: "/sys/fs/cgroup" },
    ],
    ["returns undefined without cgroups", "proc /proc proc rw 0 0", "", undefined],
  ])("%s", (_, mounts, memberships, expected) => {
    expect(findHierarchy(mounts, memberships)).toEqual(expected);
  });
});

it("gives a small CPU share a long period", () => {
  expect(quotaOf(0.1)).toEqual({ quota: 4000, period: 40_000 });
  expect(quotaOf(0.5)).toEqual({ quota: 10_000, period: 20_000 });
  expect(quotaOf(0.01)).toEqual({ quota: 1000, period: 100_000 });
});

describe("cgroup v2", () => {
  let directory: string;
  beforeEach(() => {
    directory = mkdtempSync(join(tmpdir(), "riven-groups-"));
  });
  afterEach(() => rmSync(directory, { recursive: true }));

  it("reports the reason and cleans up when the CPU controller cannot be enabled", () => {
    expect(() => CpuGroups.open({ version: 2, directory })).toThrow(/^control groups cannot be created in .*ENOENT/);
    expect(existsSync(join(directory, `riven-bench-${String(process.pid)}`))).toBe(false);
  });

  it("removes the groups of a killed process", () => {
    mkdirSync(join(directory, "riven-bench-999999999", "0"), { recursive: true });
    writeFileSync(join(directory, "cgroup.subtree_control"), "cpu");
    expect(() => CpuGroups.open({ version: 2, directory })).toThrow();
    expect(existsSync(join(directory, "riven-bench-999999999"))).toBe(false);
  });
});

/** Returns undefined on a machine that does not permit creating cgroups. */
function open(): CpuGroups | undefined {
  try {
    return CpuGroups.open();
  } catch {
    return undefined;
  }
}

it("throttles a process where cgroups are available", async () => {
  const groups = open();
  if (groups === undefined) return;
  const root = join(findHierarchy()?.directory ?? "", `riven-bench-${String(process.pid)}`);
  const busy = spawn(process.execPath, ["-e", "for (;;);"]);
  try {
    const pids = new Map([["busy", busy.pid ?? 0]]);
    groups.limit(pids, 0.05);
    while (!/^nr_throttled [1-9]/m.test(readFileSync(join(root, String(busy.pid), "cpu.stat"), "utf8")))
      await new Promise((resolve) => setImmediate(resolve));
  } finally {
    busy.kill("SIGKILL");
    await new Promise((resolve) => busy.once("exit", resolve));
    await groups.close();
  }
  expect(existsSync(root)).toBe(false);
});
