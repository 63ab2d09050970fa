/** The verifier catches bugs in the runtime's fault handling, even when the rewrite is correct. */
import { verifySystem, type Verification } from "../../../tools/verify/index.ts";
import type { InterceptorFactory } from "../../../tools/simulator/index.ts";
import * as mutants from "../../support/runtimeMutants.ts";
import type { RewrittenSystem, SystemDefinition } from "../../../runtime/system/system.ts";
import { bank, relayed } from "../../fixtures/verify/bank.ts";
import { counters, countersByName } from "../../fixtures/verify/counters.ts";
import { durableKeeper, slotsOnDisk } from "../../fixtures/verify/keeper.ts";
import { leases, leasesByLock } from "../../fixtures/verify/lease.ts";
import { lockServer, locksByLock } from "../../fixtures/verify/lockServer.ts";
import { countedInSets, petition } from "../../fixtures/verify/petition.ts";
import { archive, storedOnShelves, confirmedWhenStored, registry } from "../../fixtures/verify/registry.ts";
import { replica } from "../../fixtures/verify/replica.ts";
import { boxesByBox, vault } from "../../fixtures/verify/vault.ts";
import { voter, votersByQuestion } from "../../fixtures/verify/voter.ts";
import { byTier } from "../../support/tier.ts";

interface UnsafeCase {
  readonly title: string;
  readonly interceptor: InterceptorFactory;
  readonly systems: readonly (readonly [SystemDefinition, RewrittenSystem | undefined])[];
  /** Matches the expected report. */
  readonly report: RegExp;
}

const inVault = [vault, boxesByBox] as const;
const inVoter = [voter, votersByQuestion] as const;
const inLeases = [leases, leasesByLock] as const;
const inCounters = [counters, countersByName] as const;
const inKeeper = [durableKeeper, slotsOnDisk] as const;

const wrong: readonly UnsafeCase[] = [
  {
    title: "a log reader that trusts a torn record",
    interceptor: mutants.trustsTornRecords,
    systems: [inVault, [vault, undefined], inVoter, inLeases, inCounters, inKeeper],
    report: /lost wake-up|replay mismatch|durability|cycle/,
  },
  {
    title: "messages that are released before a slow sync",
    interceptor: mutants.sendsBeforeSlowSync,
    systems: [inVault, inVoter],
    report: /released a message before|had already been sent/,
  },
  {
    title: "links that never send a lost forward again",
    interceptor: mutants.neverResends,
    systems: [
      [petition, countedInSets],
      [bank, relayed],
      [registry, storedOnShelves],
    ],
    report: /the rewritten system never did|has stored nothing|sent different messages/,
  },
  {
    title: "messages that are delivered twice",
    interceptor: mutants.duplicatesMessages,
    systems: [[lockServer, locksByLock], inVault, inCounters],
    report: /once, and it was delivered twice/,
  },
  {
    title: "reordered FIFO messages",
    interceptor: mutants.reordersFifoMessages,
    systems: [[replica, undefined]],
    report: /cycle/,
  },
  {
    title: "timers that survive a crash",
    interceptor: mutants.keepsTimers,
    systems: [inLeases, [leases, undefined]],
    report: /the original reads not set/,
  },
  {
    title: "recovery that runs twice",
    interceptor: mutants.startsTwice,
    systems: [inVault, inVoter],
    report: /during recovery and sent different messages/,
  },
  {
    title: "recovery that is skipped",
    interceptor: mutants.skipsRecovery,
    systems: [inVault, inVoter, inLeases],
    report: /has never run/,
  },
  {
    title: "partitions that restart with each other's logs",
    interceptor: mutants.swapsLogs,
    systems: [inVault, inKeeper],
    report: /replay mismatch|lost wake-up|cycle|durability/,
  },
  {
    title: "a disk that loses synced data",
    interceptor: mutants.losesStableRecord,
    systems: [[vault, undefined], inCounters, [archive, confirmedWhenStored]],
    report: /lost wake-up|replay mismatch|durability/,
  },
];

function print({ verdict, violations, coverage }: Verification): string {
  const found = violations.map(({ kind, seed, summary }) => `${kind} (seed ${String(seed)}): ${summary}`);
  return [verdict, ...found, JSON.stringify(coverage)].join("\n");
}

describe.each(wrong)("$title", ({ interceptor, systems, report }) => {
  it.each(systems.map(([system, rewritten]) => [system.name, system, rewritten] as const))(
    "in %s",
    (_name, system, rewritten) => {
      const text = print(verifySystem({ system, rewritten, interceptor, clients: 3, seeds: 300, faults: true }));
      expect(text).toMatch(/^counterexample/);
      expect(text).toMatch(report);
    },
  );
});

it("injects every kind of fault and still accepts a correct rewrite", () => {
  const result = verifySystem({
    system: vault,
    rewritten: boxesByBox,
    clients: 3,
    seeds: byTier({ standard: 80, nightly: 200 }),
    faults: true,
  });
  expect(print(result)).toMatch(/^refines/);
  const { crashes, losses, tornWrites, slowSyncs, networkPartitions: partitions, omissions } = result.coverage;
  expect(Math.min(crashes, losses, tornWrites, slowSyncs, partitions, omissions)).toBeGreaterThan(10);
});
