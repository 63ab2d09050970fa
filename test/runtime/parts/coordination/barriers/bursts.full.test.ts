import { start } from "../../../../support/start.ts";
import { buildPrices, step } from "./prices.ts";

const prices = buildPrices();

async function connect() {
  const log: string[] = [];
  const started = await start({ ...prices, partitions: 2, log: (line) => log.push(line) });
  const [one, other] = [1, 2].map(() =>
    started.connect(prices.Client).at(prices.Cache, "cache", { deadline: 600_000 }),
  );
  if (one === undefined || other === undefined) throw new Error("A client is missing.");
  return { started, one, other, log };
}

it("loses nothing of an import that arrives during a round", async () => {
  const { started, one, other, log } = await connect();
  const round = one.size(step("size"));
  await new Promise(setImmediate); // the coordinator sends its prepares
  for (let key = 0; key < 150_000; key++) void other.put(step("put", key));
  expect([await round, await other.size(step("size")), log]).toEqual([0, 150_000, []]);
  await started.stop();
}, 120_000);

it("answers a burst of rounds whose forwards are not yet acknowledged", async () => {
  const { started, one, log } = await connect();
  const sizes = await Promise.all(Array.from({ length: 35_000 }, () => one.size(step("size"))));
  expect([new Set(sizes), log]).toEqual([new Set([0]), []]);
  await started.stop();
}, 120_000);
