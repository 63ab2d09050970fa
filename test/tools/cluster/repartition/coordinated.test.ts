/** Runs a coordinated durable component, repartitions its logs, and runs it again. */
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { Durable, OnRecover, OnStart, Role } from "../../../../decorators/index.ts";
import { deploy } from "../../../../runtime/system/deploy.ts";
import { reconcile } from "../../../../tools/cluster/repartition/reconcile.ts";
import { readPartitionState } from "../../../../tools/cluster/repartition/partitionState.ts";
import { repartition } from "../../../../tools/cluster/repartition/repartition.ts";
import { partitionOf } from "../../../../runtime/wire/routing/partitionOf.ts";
import type { RoleRoutes } from "../../../../runtime/wire/routing/routingTable.ts";
import { runInMemory } from "../../../../tools/cluster/load/runInMemory.ts";
import { instanceDirectory } from "../../../../runtime/parts/durable/storage/instanceDirectory.ts";
import { instances, system } from "../../../../runtime/system/declareSystem.ts";
import {
  Editor,
  Register,
  register,
  rewrittenRegister,
} from "../../../runtime/parts/coordination/barriers/register.ts";
import { measureProgress } from "../../../support/cluster/measureProgress.ts";

const { routing } = rewrittenRegister({ durable: true, partitions: 2 });
const rewritten = { components: { Register: { main: Register } }, routing };
const [role] = register.roles;
const id = role?.ids[0] ?? "";

@Role()
class Archive extends Register {
  @Durable() readonly starts: string[] = [];

  @OnStart() begin(): void {
    this.starts.push("start");
  }

  @OnRecover() recover(): void {
    this.starts.push("recover");
  }
}

class Idler extends Editor {
  request(n: number): string {
    return String(n);
  }

  written = (): undefined => undefined;
  rejected = (): undefined => undefined;
  opened = (): undefined => undefined;
}

it("does not rerun the start handler after repartitioning", async () => {
  const data = mkdtempSync(join(tmpdir(), "riven-archive-"));
  const { main, coordinator } = routing.roles["Register"]?.components ?? {};
  if (main === undefined || coordinator === undefined) throw new Error("There is no register.");
  const archive = system({
    name: "archive",
    roles: [instances(Archive, ["archive"])],
    clients: { driver: Idler },
  });
  const routes: RoleRoutes = {
    components: {
      main: { ...main, durable: ["epoch", "entries", "starts"], replicates: ["epoch", "starts"] },
      coordinator,
    },
    handlers: { write: { component: "main" }, open: { component: "main", replicated: {} } },
    timers: { begin: { component: "main", replicated: {} }, recover: { component: "main", replicated: {} } },
  };
  const both = { components: { Archive: { main: Archive } }, routing: { roles: { Archive: routes } } };
  const runOnce = async (partitions: number): Promise<void> => {
    await runInMemory(archive, { rewritten: both, partitions, data, seconds: 0, warmUpSeconds: 0.05, inflight: 0 });
  };
  await runOnce(2);
  await runOnce(2);
  await repartition({ deployment: deploy(archive, { rewritten: both, partitions: 3 }), data });
  await runOnce(3);
  for (const partition of [0, 1, 2]) {
    const address = { role: "Archive", id: "archive", component: "main", partition };
    const starts = readPartitionState(instanceDirectory(data, address))?.fields.get("starts");
    expect(starts).toEqual(["start", "recover", "recover"]);
  }
  rmSync(data, { recursive: true });
});

it("retains every entry across repartitioning", async () => {
  const data = mkdtempSync(join(tmpdir(), "riven-coordinated-"));
  const run = async (partitions: number): Promise<void> => {
    const result = await measureProgress((seconds) =>
      runInMemory(register, { rewritten, partitions, data, seconds, warmUpSeconds: 0, clients: 1 }),
    );
    expect(result.processes.map(({ failures, deadLetters }) => [failures, deadLetters])).toEqual([[0, 0]]);
  };
  const entries = (partitions: number): readonly ReadonlyMap<string, unknown>[] =>
    Array.from({ length: partitions }, (_, partition) => {
      const address = { role: "Register", id, component: "main", partition };
      return readPartitionState(instanceDirectory(data, address))?.fields.get("entries") as ReadonlyMap<
        string,
        unknown
      >;
    });
  await run(2);
  const before = new Map(entries(2).flatMap((stored) => [...stored]));
  expect(before.size).toBeGreaterThan(0);
  await repartition({ deployment: deploy(register, { rewritten, partitions: 3 }), data });
  const after = entries(3);
  expect(new Map(after.flatMap((stored) => [...stored]))).toEqual(before);
  for (const [partition, stored] of after.entries()) {
    for (const key of stored.keys()) expect(partitionOf(key, 3)).toBe(partition);
  }
  await run(3);
  rmSync(data, { recursive: true });
});

it.each([["main.1"], ["coordinator.0"], ["main.0", "coordinator.0"], ["main.0", "main.1"]])(
  "keeps its partitions consistent after %s has been replaced",
  async (...lost) => {
    const data = mkdtempSync(join(tmpdir(), "riven-replaced-"));
    const options = { rewritten, data, seconds: 0, warmUpSeconds: 0.1, clients: 1 };
    const fieldOf = (name: string): readonly unknown[] =>
      [0, 1].map((partition) =>
        readPartitionState(instanceDirectory(data, { role: "Register", id, component: "main", partition }))?.fields.get(
          name,
        ),
      );
    // A run lasts a fixed time, in which a slow machine may not complete a round.
    const runBeyond = async (round: number): Promise<void> => {
      do await runInMemory(register, options);
      while (Number(fieldOf("#round")[0]) <= round);
    };
    await runBeyond(0);
    for (const name of lost) rmSync(join(data, "Register", id, name), { recursive: true });
    await reconcile({ data });
    await repartition({ deployment: deploy(register, { rewritten, partitions: 3 }), data, dryRun: true });
    await runBeyond(Number(fieldOf("#round")[0] ?? 0));
    for (const [first, second] of [fieldOf("#round"), fieldOf("epoch")]) expect(first).toBe(second);
    rmSync(data, { recursive: true });
  },
);
