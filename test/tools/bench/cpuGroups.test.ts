import { spawn } from "node:child_process";
import { existsSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { CpuGroups, findHierarchy, quotaOf } from "../../../tools/bench/cpuGroups.ts";

describe("where groups can be made", () => {
  it.each([
    [
      "version 1, also where version 2 is mounted for other things",
      "cgroup2 /sys/fs/cgroup/unified cgroup2 rw 0 0\ncgroup /sys/fs/cgroup/cpu,cpuacct cgroup rw,cpuacct,cpu 0 0",
      "4:cpu,cpuacct:/\n0::/user",
      { version: 1, directory: "/sys/fs/cgroup/cpu,cpuacct" },
    ],
    [
      "version 2, beside the group of this process",
      "cgroup2 /sys/fs/cgroup cgroup2 rw 0 0",
      "0::/user.slice/session:1.scope",
      { version: 2, directory: "/sys/fs/cgroup/user.slice" },
    ],
    [
      "version 2 in a container",
      "cgroup2 /sys/fs/cgroup cgroup2 rw 0 0",
      "0::/",
      { version: 2, directory: "/sys/fs/cgroup" },
    ],
    ["nowhere", "proc /proc proc rw 0 0", "", undefined],
  ])("%s", (_, mounts, memberships, expected) => {
    expect(findHierarchy(mounts, memberships)).toEqual(expected);
  });
});

it("gives small shares long periods, so that they can run for a while in each", () => {
  expect(quotaOf(0.1)).toEqual({ quota: 4000, period: 40_000 });
  expect(quotaOf(0.5)).toEqual({ quota: 10_000, period: 20_000 });
  expect(quotaOf(0.01)).toEqual({ quota: 1000, period: 100_000 });
});

describe("groups of version 2", () => {
  let directory: string;
  beforeEach(() => {
    directory = mkdtempSync(join(tmpdir(), "riven-groups-"));
  });
  afterEach(() => rmSync(directory, { recursive: true }));

  it("are refused with the reason when the controller cannot be passed on, and nothing is left", () => {
    expect(() => CpuGroups.open({ version: 2, directory })).toThrow(/^control groups cannot be made in .*ENOENT/);
    expect(existsSync(join(directory, `riven-bench-${String(process.pid)}`))).toBe(false);
  });

  it("that a killed process has left are removed", () => {
    mkdirSync(join(directory, "riven-bench-999999999", "0"), { recursive: true });
    writeFileSync(join(directory, "cgroup.subtree_control"), "cpu");
    expect(() => CpuGroups.open({ version: 2, directory })).toThrow();
    expect(existsSync(join(directory, "riven-bench-999999999"))).toBe(false);
  });
});

/** Where this machine lets us; what it does not let us do is tested above. */
function open(): CpuGroups | undefined {
  try {
    return CpuGroups.open();
  } catch {
    return undefined;
  }
}

it("hold a process back, where they can be made", async () => {
  const groups = open();
  if (groups === undefined) return;
  const busy = spawn(process.execPath, ["-e", "for (;;);"]);
  try {
    const pids = new Map([["busy", busy.pid ?? 0]]);
    groups.limit(pids, 0.05);
    while ((groups.throttling(pids).get("busy")?.throttled ?? 0) < 2)
      await new Promise((resolve) => setImmediate(resolve));
  } finally {
    busy.kill("SIGKILL");
    await new Promise((resolve) => busy.once("exit", resolve));
    await groups.close();
  }
  expect(existsSync(join(findHierarchy()?.directory ?? "", `riven-bench-${String(process.pid)}`))).toBe(false);
});
