import { deployMembership, declaredMembership } from "../../../../runtime/system/membership.ts";
import { temporaryDirectory } from "../../../../runtime/index.ts";
import { start } from "../../../../runtime/embedded/start.ts";
import { repartition } from "../../../../tools/cluster/repartition/repartition.ts";
import { bank, Customer, DurableBank } from "../../../fixtures/verify/lendingBank.bound.ts";

it("keeps shares and lent fields when the number of partitions changes", async () => {
  const program = bank({ isDurable: true });
  const directory = temporaryDirectory("riven-lent-");
  const data = directory.path;
  const audit = async (partitions: number, ids: readonly string[] = []): Promise<unknown> => {
    const running = await start({ ...program, data, partitions });
    const client = running.connect(Customer);
    for (const [cents, id] of ids.entries()) {
      await client.ask(DurableBank, "bank", "deposit", { id, cents, epoch: 1 });
      await client.ask(DurableBank, "bank", "transfer", { id, to: "a" });
    }
    return client.ask(DurableBank, "bank", "audit", undefined).finally(() => running.stop());
  };
  try {
    const before = await audit(3, "zcydxzcydx".split(""));
    expect(before).toEqual([expect.anything(), 12, 9, expect.arrayContaining(["x a"])]);
    const changed = bank({
      isDurable: true,
      component: { merges: { "stats.deposits": "sum", "stats.largest": "min" } },
    });
    await expect(start({ ...changed, data })).rejects.toThrow("lends or shares other fields");
    for (const partitions of [2, 1, 4]) {
      await repartition({
        data,
        deployment: deployMembership(program, { ...declaredMembership(program), partitions }),
      });
      expect(await audit(partitions)).toEqual(before);
    }
  } finally {
    directory.release();
  }
});
