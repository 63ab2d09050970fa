import { verifySystem, type Verification, type ViolationKind } from "../../../tools/verify/index.ts";
import type { InterceptorFactory } from "../../../tools/simulator/index.ts";
import * as mutants from "../../support/runtimeMutants.ts";
import type { RewrittenSystem, SystemDefinition } from "../../../runtime/system/system.ts";
import * as gather from "../../fixtures/verify/gather.ts";
import * as keepers from "../../fixtures/verify/keeper.ts";
import { checkFixture, loadBoth, readFixture } from "../../support/fixtures.ts";
import { byTier } from "../../support/tier.ts";

const { keeper, durableKeeper, slotsInMemory, slotsOnDisk } = keepers;
const SIZE = { clients: 3, operations: 6 };

function print({ verdict, violations, coverage }: Verification): string {
  const found = violations.map(({ kind, seed, summary, trace }) =>
    [`${kind} (seed ${String(seed)}): ${summary}`, ...trace].join("\n  "),
  );
  return [verdict, ...found, JSON.stringify(coverage)].join("\n");
}

/** Fails with the full text of the violation. */
function expectRefinement(result: Verification): void {
  if (result.verdict !== "refines") throw new Error(print(result));
}

describe("accepts a correct partial partitioning", () => {
  const right: readonly (readonly [string, SystemDefinition, RewrittenSystem])[] = [
    ["an epoch in memory, and slots by number", keeper, slotsInMemory],
    ["the same on disk", durableKeeper, slotsOnDisk],
    ["lists whose receiver ignores their order", gather.careless, gather.listedForCareless],
    ["lists that both the sender and the merge sort", gather.sorted, gather.listedSorted],
  ];

  it.each(right)("%s", (_name, system, rewritten) => {
    const result = verifySystem({
      system,
      rewritten,
      seeds: byTier({ standard: 20, nightly: 60 }),
      clients: 3,
      operations: 4,
    });
    expectRefinement(result);
    const { begun, decided, overlapping, stopped, merged } = result.coverage.coordination;
    expect(decided).toBe(begun);
    expect(Math.min(overlapping, stopped, merged)).toBeGreaterThan(25);
  });

  it.each(right)("%s, under faults", (_name, system, rewritten) => {
    const result = verifySystem({
      system,
      rewritten,
      seeds: byTier({ standard: 25, nightly: 60 }),
      faults: true,
      clients: 3,
      operations: 4,
    });
    expectRefinement(result);
    const { coverage } = result;
    expect(coverage.coordination.decided).toBeLessThan(coverage.coordination.begun);
    expect(Math.min(coverage.restarts, coverage.coordination.merged)).toBeGreaterThan(25);
    if (system === durableKeeper) expect(coverage.coordination.repeated).toBeGreaterThan(20);
  });
});

describe("catches a bug in replication, coordination or merging", () => {
  interface UnsafeCase {
    readonly title: string;
    readonly system?: SystemDefinition;
    readonly rewritten?: RewrittenSystem;
    readonly interceptor?: InterceptorFactory;
    readonly faults?: boolean;
    readonly kinds: readonly ViolationKind[];
    /** The number of seeds that suffices to catch the bug. */
    readonly within: number;
    readonly names: readonly string[];
  }
  const onDisk = { system: durableKeeper, rewritten: slotsOnDisk, faults: true };
  const wrong: readonly UnsafeCase[] = [
    {
      title: "partitions that reply before all of them are frozen",
      interceptor: mutants.ignoresFreeze,
      kinds: ["cycle", "replay mismatch"],
      within: 50,
      names: ["handled accept("],
    },
    {
      title: "commits that are applied in different orders",
      interceptor: mutants.swapsCommits,
      // Outputs from different epochs cannot be merged, which is reported as a crash.
      kinds: ["cycle", "replay mismatch", "crash"],
      within: 10,
      names: ["keeper"],
    },
    {
      title: "a partition that skips commits",
      interceptor: mutants.skipsCommits,
      kinds: ["cycle", "replay mismatch", "lost wake-up"],
      within: 10,
      names: ["keeper"],
    },
    {
      title: "a commit that is applied twice",
      interceptor: mutants.repeatsCommits,
      kinds: ["replay mismatch"],
      within: 10,
      names: ["handled promise(", "; the original reads"],
    },
    {
      title: "a coordinator that loses its decisions",
      ...onDisk,
      interceptor: mutants.losesLog(({ component }) => component === "coordinator"),
      kinds: ["crash", "lost wake-up", "durability", "replay mismatch"],
      within: 50,
      names: ["keeper"],
    },
    {
      title: "a partition that loses its applied commits",
      ...onDisk,
      interceptor: mutants.losesLog(({ component, partition }) => component === "slots" && partition === 1),
      // The partition may notice the loss itself, and refuse to serve.
      kinds: ["cycle", "durability", "replay mismatch", "lost wake-up", "crash"],
      within: 50,
      names: ["keeper"],
    },
    {
      title: "a coordinator whose commits are released before they are logged",
      ...onDisk,
      interceptor: mutants.sendsBeforeSync,
      kinds: ["durability"],
      within: 50,
      names: ["keeper"],
    },
    {
      title: "partition outputs that are not merged",
      interceptor: mutants.skipsMerging,
      kinds: ["replay mismatch"],
      within: 10,
      names: ["handled promise(", "sent different messages than the original"],
    },
    {
      title: "partitions that send under their physical ids",
      interceptor: mutants.leaksPartitionNames,
      kinds: ["crash"],
      within: 10,
      names: ["Keeper/keeper.1, which is not part of this system"],
    },
    {
      title: "a client that hashes keys differently",
      interceptor: mutants.misroutes(({ id }) => id === "writer-1"),
      kinds: ["cycle"],
      within: 50,
      names: ["without seeing that keeper slots"],
    },
    {
      title: "unordered forwards",
      interceptor: mutants.ignoresOrder,
      kinds: ["cycle", "replay mismatch", "lost wake-up", "crash"],
      within: 10,
      names: ["keeper"],
    },
    {
      title: "a list that contains only the first partition's entries",
      rewritten: keepers.onlyFirstLists,
      kinds: ["replay mismatch"],
      within: 10,
      names: ["sent different messages than the original"],
    },
    {
      title: "a message that every partition sends, instead of one",
      rewritten: keepers.allSayOnce,
      kinds: ["replay mismatch"],
      within: 10,
      names: ["the rewritten system sent Writer/writer-1.noted("],
    },
    {
      title: "a message that one partition sends, instead of all",
      rewritten: keepers.onlyFirstDrops,
      kinds: ["lost wake-up"],
      within: 50,
      names: ["the original sends Writer/writer-", "dropped("],
    },
    {
      title: "an epoch that is read by key, and written elsewhere",
      rewritten: keepers.epochByKey,
      kinds: ["cycle"],
      within: 10,
      names: ["without seeing that keeper"],
    },
    {
      title: "a keyless counter in each partition",
      system: keepers.countingKeeper,
      rewritten: keepers.countedInEachPartition,
      kinds: ["cycle"],
      within: 10,
      names: ["without seeing that keeper slots", "promises"],
    },
    {
      title: "a receiver that depends on the order of a merged list",
      system: gather.careful,
      rewritten: gather.listedForCareful,
      kinds: ["replay mismatch"],
      within: 10,
      names: ["gatherer handled listed(", "the rewritten system sent Asker/asker-"],
    },
    {
      title: "a list that the sender sorts and the merge does not",
      system: gather.sorted,
      rewritten: gather.sortedAndForgotten,
      kinds: ["replay mismatch"],
      within: 10,
      names: ["the rewritten system sent Asker/asker-"],
    },
  ];

  it.each(wrong)(
    "$title",
    ({ system = keeper, rewritten = slotsInMemory, interceptor, faults, kinds, within, names }) => {
      const result = verifySystem({ system, rewritten, interceptor, faults, seeds: within, ...SIZE });
      const text = print(result);
      expect(text).toContain("counterexample");
      expect(kinds).toContain(result.violations[0]?.kind);
      for (const name of names) expect(text).toContain(name);
    },
  );
});

it("orders a repeated round before the messages whose records a crash has lost together with its first run", async () => {
  const fixture = readFixture("recovery-raises-epochs");
  const both = await loadBoth(fixture, checkFixture(fixture));
  expect(verifySystem({ ...both, firstSeed: 17, seeds: 1 }).violations).toEqual([]);
});
