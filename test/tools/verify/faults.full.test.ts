import { verifySystem, type Verification, type Violation, type ViolationKind } from "../../../tools/verify/index.ts";
import type { InterceptorFactory } from "../../../tools/simulator/index.ts";
import * as mutants from "../../support/runtimeMutants.ts";
import type { RewrittenSystem, SystemDefinition } from "../../../runtime/system/system.ts";
import { batcher } from "../../fixtures/verify/batcher.ts";
import { broker, publishDecoupled, topicsByTopic } from "../../fixtures/verify/broker.ts";
import { counters, countersByName } from "../../fixtures/verify/counters.ts";
import { gate } from "../../fixtures/verify/gate.ts";
import { heartbeat } from "../../fixtures/verify/heartbeat.ts";
import { numberingDecoupled, house } from "../../fixtures/verify/house.ts";
import { inventory, stockBySku } from "../../fixtures/verify/inventory.ts";
import * as lease from "../../fixtures/verify/lease.ts";
import { lockServer, releaseDecoupled, locksByLock } from "../../fixtures/verify/lockServer.ts";
import { replica } from "../../fixtures/verify/replica.ts";
import { shipping } from "../../fixtures/verify/shipping.ts";
import * as vaults from "../../fixtures/verify/vault.ts";
import * as voters from "../../fixtures/verify/voter.ts";
import { rewrittenVoting, voting, votingByVoter } from "../../fixtures/verify/voting.ts";
import { nightlyOnly } from "../../support/tier.ts";

const { vault } = vaults;
const { voter } = voters;
const { leases } = lease;

function print({ verdict, violations, coverage }: Verification): string {
  return [verdict, ...violations.map(printViolation), JSON.stringify(coverage)].join("\n");
}

function printViolation({ kind, seed, summary, trace }: Violation): string {
  return [`${kind} (seed ${String(seed)}): ${summary}`, ...trace].join("\n  ");
}

/** Fails with the full text of the violation. */
function expectRefinement(result: Verification): void {
  if (result.verdict !== "refines") throw new Error(print(result));
}

describe("under loss and delay", () => {
  const right: readonly (readonly [string, SystemDefinition, RewrittenSystem | undefined])[] = [
    ...nightlyOnly(["voting", voting, rewrittenVoting]),
    ["a lock server by lock", lockServer, locksByLock],
    ["an inventory by article", inventory, stockBySku],
    ["a broker by topic", broker, topicsByTopic],
    ...nightlyOnly(
      ["shipping as its own rewrite", shipping, undefined],
      ["a gate as its own rewrite", gate, undefined],
    ),
    ["a replica that relies on order, as its own rewrite", replica, undefined],
    ["timers and start handlers as their own rewrite", heartbeat, undefined],
    ["a batcher as its own rewrite", batcher, undefined],
  ];

  it.each(right)("accepts %s", (_name, system, rewritten) => {
    const faults = { losses: true, clogs: true };
    const result = verifySystem({
      system,
      rewritten,
      seeds: 50,
      clients: 3,
      faults,
    });
    expectRefinement(result);
    expect(result.coverage.losses).toBeGreaterThan(10);
    expect(result.coverage.crashes).toBe(0);
    expect(result.coverage.completedOperations).toBeLessThan(result.coverage.issuedOperations);
  });
});

describe("accepts a correct rewrite under all faults", () => {
  const right: readonly (readonly [string, SystemDefinition, RewrittenSystem | undefined])[] = [
    ["voting, which stores nothing", voting, rewrittenVoting],
    ["a volatile lock server by lock", lockServer, locksByLock],
    ["one component that assigns numbers and one that stores them", house, numberingDecoupled],
    ["a vault as its own rewrite", vault, undefined],
    ["a vault by box", vault, vaults.boxesByBox],
    ["a vault that replies from another component after logging", vault, vaults.repliesDecoupled],
    ["a voter as its own rewrite", voter, undefined],
    ["a voter by question", voter, voters.votersByQuestion],
    ["a stateless relay in front of a voter", voter, voters.relayed],
    ["leases with timers as their own rewrite", leases, undefined],
    ["leases with timers by lock", leases, lease.leasesByLock],
  ];

  it.each(right)("%s", (_name, system, rewritten) => {
    const result = verifySystem({
      system,
      rewritten,
      seeds: 50,
      clients: 3,
      faults: true,
    });
    expectRefinement(result);
    const { crashes, losses, restarts } = result.coverage;
    expect(Math.min(crashes, losses, restarts)).toBeGreaterThan(10);
  });

  it("components that restart alone", () => {
    const result = verifySystem({
      system: counters,
      rewritten: countersByName,
      seeds: 100,
      faults: true,
    });
    expectRefinement(result);
    expect(result.coverage.replacements).toBeGreaterThan(30);
    expect(result.coverage.restarts).toBe(0);
  });
});

describe("catches a bug that needs a fault", () => {
  interface UnsafeCase {
    readonly title: string;
    readonly system: SystemDefinition;
    readonly rewritten: RewrittenSystem;
    readonly interceptor?: InterceptorFactory;
    readonly kind: ViolationKind;
    /** Substrings that the explanation must contain. */
    readonly names: readonly string[];
  }
  const wrong: readonly UnsafeCase[] = [
    {
      title: "a vote that is sent by one component and logged by another",
      system: voter,
      rewritten: voters.logDecoupled,
      kind: "durability",
      names: [
        "voter voter handled prepare(",
        "released a message before its write to prepared was on stable storage",
        "voter log ran keep",
      ],
    },
    {
      title: "a missing journal append",
      system: vault,
      rewritten: vaults.journalForgotten,
      kind: "durability",
      names: ["appended nothing to its journals; the original appends log: { box:"],
    },
    {
      title: "a journal append that is decoupled from the reply",
      system: vault,
      rewritten: vaults.journalDecoupled,
      kind: "durability",
      names: ["released a message before its journal entry was on stable storage", "vault journalist ran write"],
    },
    {
      title: "a field that is no longer durable",
      system: vault,
      rewritten: vaults.nothingDurable,
      kind: "durability",
      names: ["At quiescence, vault has stored nothing as boxes[", "in the original"],
    },
    {
      title: "a recovery handler that does nothing",
      system: vault,
      rewritten: vaults.silentRecovery,
      kind: "lost wake-up",
      names: ["ran recovered during recovery; the original then sends"],
    },
    {
      title: "timers that are not set again after a restart",
      system: leases,
      rewritten: lease.timersForgotten,
      kind: "lost wake-up",
      names: ['At quiescence, the timer end["lock-', "is set in the original"],
    },
    {
      title: "a timer that fires although the original has cleared it",
      system: leases,
      rewritten: lease.timerNotCleared,
      kind: "replay mismatch",
      names: ['fired end["lock-', "the original reads not set"],
    },
    {
      title: "outputs released before the sync",
      system: vault,
      rewritten: vaults.repliesDecoupled,
      interceptor: mutants.sendsBeforeSync,
      kind: "durability",
      names: ["released a message before its write to boxes was on stable storage"],
    },
    {
      title: "a component with volatile state that restarts alone",
      system: house,
      rewritten: numberingDecoupled,
      interceptor: mutants.restartsInstanceAlone,
      kind: "replay mismatch",
      names: ["the rewritten system sent Guest/guest-", "seat: 0"],
    },
    {
      title: "a forward of an old incarnation that is accepted",
      system: house,
      rewritten: numberingDecoupled,
      interceptor: mutants.acceptsStaleForwards,
      kind: "replay mismatch",
      names: ["the rewritten system sent Guest/guest-", "taken: true"],
    },
    {
      title: "state without a key, under faults too",
      system: voting,
      rewritten: votingByVoter,
      kind: "cycle",
      names: ["voted("],
    },
    {
      title: "a stale read, under faults too",
      system: lockServer,
      rewritten: releaseDecoupled,
      kind: "cycle",
      names: ["server releaser handled release("],
    },
    {
      title: "another stale read, under faults too",
      system: broker,
      rewritten: publishDecoupled,
      kind: "cycle",
      names: ["broker publisher handled "],
    },
  ];

  it.each(wrong)("$title", ({ system, rewritten, interceptor, kind, names }) => {
    // A bug can cause several kinds of violation, so any of the first ten may match.
    const result = verifySystem({
      system,
      rewritten,
      interceptor,
      clients: 3,
      seeds: 300,
      faults: true,
      stopAfter: 10,
    });
    const text = print(result);
    expect(text).toContain("counterexample");
    const explained = result.violations.filter(
      (violation) => violation.kind === kind && names.every((name) => printViolation(violation).includes(name)),
    );
    expect(explained.length > 0 ? "explained" : text).toBe("explained");
    const seed = result.violations[0]?.seed ?? 0;
    const again = verifySystem({ system, rewritten, interceptor, clients: 3, seeds: 1, firstSeed: seed, faults: true });
    expect(again.violations).toEqual(result.violations.slice(0, 1).map((violation) => ({ ...violation, runs: 1 })));
  });

  it("outputs released before the sync, whose record a crash then loses", () => {
    const { violations } = verifySystem({
      system: vault,
      rewritten: vaults.repliesDecoupled,
      interceptor: mutants.sendsBeforeSync,
      clients: 3,
      seeds: 100,
      stopAfter: 100,
      faults: true,
    });
    expect(violations.some(({ summary }) => summary.includes("a crash lost a log record"))).toBe(true);
  });

  it("outputs released before the sync by a component that restarts alone", () => {
    const interceptor = mutants.sendsBeforeSync;
    const result = verifySystem({
      system: counters,
      rewritten: countersByName,
      interceptor,
      seeds: 300,
      stopAfter: 300,
      faults: true,
    });
    const lost = result.violations.filter(({ summary }) => summary.includes("a crash lost a log record"));
    expect(lost.length).toBeGreaterThan(10);
    expect(lost.some(({ trace }) => trace.at(-1)?.includes('"no value is given twice"'))).toBe(true);
  });

  it("a protocol that loses its own state, which is not blamed on the rewrite", () => {
    const { forgetfulVault: system, forgetfulByBox: rewritten } = vaults;
    const { violations } = verifySystem({ system, rewritten, clients: 3, seeds: 100, faults: true });
    expect(violations[0]?.summary).toContain("The original violates it too");
    expectRefinement(verifySystem({ system, rewritten, clients: 3, seeds: 100 }));
  });
});

describe("faults", () => {
  it("are injected only if the options or the system request them", () => {
    const quiet = verifySystem({ system: vault, seeds: 20 }).coverage;
    expect(quiet).toMatchObject({ crashes: 0, losses: 0, restarts: 0, replacements: 0 });
    const declared = { ...vault, simulation: { faults: true } };
    expect(verifySystem({ system: declared, seeds: 20 }).coverage.losses).toBeGreaterThan(0);
    expect(verifySystem({ system: declared, seeds: 20, faults: false }).coverage.losses).toBe(0);
  });
});
