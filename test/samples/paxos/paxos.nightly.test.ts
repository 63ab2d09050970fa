/**
 * Runs Multi-Paxos with three competing proposers, three or five acceptors, and every kind of fault. The nodes must
 * agree in the original and in the rewrite, and the rewrite must refine the original. `explore.ts` runs a longer
 * version.
 */
import { verifySystem } from "../../../tools/verify/index.ts";
import { paxos } from "../../../samples/paxos/run.ts";
import { loadSample } from "../sampleNames.ts";
import { agree } from "./agree.ts";
import { byTier } from "../../support/tier.ts";

const RUNS = { "as written": 40, rewritten: 12 } as const;
const VERIFIED_RUNS = 12;
/** The average per run. Most commands never complete when leaders crash constantly. */
const COMPLETED = 0.5;

const SYSTEMS = byTier({ standard: [3], nightly: [3, 5] }).flatMap((acceptors) =>
  [false, true].map(
    (faults) => [acceptors, faults, paxos({ proposers: 3, acceptors, replicas: 3, retained: 1 })] as const,
  ),
);

describe.each(SYSTEMS)("%d acceptors; with faults: %s", (_, faults, system) => {
  it.each(["as written", "rewritten"] as const)("reaches agreement, %s", async (form) => {
    const seeds = RUNS[form];
    const rewritten = form === "rewritten" ? (await loadSample("paxos")).rewritten : undefined;
    const options = { system, rewritten, faults, seeds, firstSeed: 41, operations: 5, partitions: 2 };
    const { wrong, seen } = agree(options);
    expect(wrong).toEqual([]);
    expect(seen.completed).toBeGreaterThan(COMPLETED * seeds);
    expect(seen.crashes > 0).toBe(faults);
    if (form === "rewritten") return;
    expect(seen.installs).toBeGreaterThan(0);
    if (faults) expect(seen.holes).toBeGreaterThan(0);
  });

  it("refines the original when rewritten", async () => {
    const { rewritten } = await loadSample("paxos");
    const { verdict, violations, coverage } = verifySystem({ system, rewritten, faults, seeds: VERIFIED_RUNS });
    expect(violations).toEqual([]);
    expect(verdict).toBe("refines");
    expect(coverage.completedOperations).toBeGreaterThan(COMPLETED * VERIFIED_RUNS);
  });
});

it.each([false, true])("reaches agreement with batches; with faults: %s", (faults) => {
  const system = paxos({ proposers: 3, acceptors: 3, replicas: 3, retained: 1, batch: 32 });
  const options = { system, rewritten: undefined, faults, seeds: 20, firstSeed: 41, operations: 5, partitions: 1 };
  const { wrong, seen } = agree(options);
  expect(wrong).toEqual([]);
  expect(seen.batches).toBeGreaterThan(0);
});

it.each([false, true])("refines the original with batches; with faults: %s", async (faults) => {
  const { rewritten } = await loadSample("paxos");
  const system = paxos({ proposers: 2, acceptors: 3, replicas: 3, batch: 2 });
  const verified = verifySystem({ system, rewritten, faults, seeds: VERIFIED_RUNS });
  expect(verified).toMatchObject({ verdict: "refines", violations: [] });
});
