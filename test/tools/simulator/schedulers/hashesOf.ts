/** Computes the trace hashes of several samples under every scheduler. */
import { deploy } from "../../../../runtime/system/deploy.ts";
import { laggingScheduler, randomScheduler, simulate } from "../../../../tools/simulator/index.ts";
import { loadSample } from "../../../samples/sampleNames.ts";

const SAMPLES = ["voting", "twopc", "kvs", "rset/partial", "lock-server"];
const SCHEDULERS = [randomScheduler, laggingScheduler];
const SEEDS = [1, 2];

export interface Digest {
  readonly run: string;
  readonly hash: string;
}

export async function hashesOf(order: "forwards" | "backwards"): Promise<readonly Digest[]> {
  const loaded = await Promise.all(SAMPLES.map(async (name) => ({ name, ...(await loadSample(name)) })));
  const runs = loaded.flatMap(({ name, system, rewritten }) =>
    [false, true].flatMap((faults) =>
      SCHEDULERS.flatMap((scheduler) => SEEDS.map((seed) => ({ name, system, rewritten, faults, scheduler, seed }))),
    ),
  );
  if (order === "backwards") runs.reverse();
  return runs.map(({ name, system, rewritten, faults, scheduler, seed }) => {
    const deployment = deploy(system, { rewritten, clients: 2 });
    const { hash } = simulate({
      deployment,
      operations: 3,
      scheduler: scheduler(seed),
      faults,
    });
    return { run: `${name}, ${scheduler.name}, seed ${String(seed)}${faults ? ", faults" : ""}`, hash };
  });
}
