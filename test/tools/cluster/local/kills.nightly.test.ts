/** Kills a durable process again and again. Its driver throws when an acknowledged write has been lost. */
import { join } from "node:path";
import { readJournal } from "../../../../runtime/parts/durable/durability/readJournal.ts";
import { progressOf } from "../../../support/cluster/measureProgress.ts";
import { restart, startUnderLoad } from "../../../support/cluster/underLoad.ts";
import saving from "./saving.run.ts";

it("loses no acknowledged write across repeated kills", async () => {
  const options = { clients: 2, inflight: 4, giveUpSeconds: 0.3, log: () => undefined };
  const running = await startUnderLoad(saving, { ...options, modulePath: join(__dirname, "saving.run.ts") });
  try {
    let acknowledged = 0;
    for (let kills = 0; kills < 5; kills++) {
      await restart(running, "vault");
      const { commands, processes } = await progressOf(running);
      expect(processes.map(({ failures }) => failures)).toEqual([0, 0]);
      acknowledged += commands;
    }
    await running.cluster.kill("vault");
    const vault = { role: "Vault", id: "vault", component: "main", partition: 0 };
    expect(readJournal(join(running.cluster.data, "vault"), vault, "ledger").length).toBeGreaterThanOrEqual(
      acknowledged,
    );
  } finally {
    await running.stop();
  }
});
