import { verifySystem, type Verification, type Violation, type ViolationKind } from "../../../../tools/verify/index.ts";
import type { RewrittenSystem, SystemDefinition } from "../../../../runtime/system/system.ts";
import { batcher, flushedInOnePartition, neverFlushed } from "../../../fixtures/verify/batcher.ts";
import { broker, publishDecoupled, topicsByTopic } from "../../../fixtures/verify/broker.ts";
import { gate, windowByRequest } from "../../../fixtures/verify/gate.ts";
import { queryDecoupled, heartbeat, startDecoupled } from "../../../fixtures/verify/heartbeat.ts";
import { checkDecoupled, inventory, stockBySku } from "../../../fixtures/verify/inventory.ts";
import { lockServer, releaseDecoupled, locksByLock } from "../../../fixtures/verify/lockServer.ts";
import * as numbered from "../../../fixtures/verify/numberedVoting.ts";
import { replica, throughProxies } from "../../../fixtures/verify/replica.ts";
import { checkedOnlyWhenPaid, shipping } from "../../../fixtures/verify/shipping.ts";
import * as votings from "../../../fixtures/verify/voting.ts";
import { byTier, nightlyOnly } from "../../../support/tier.ts";

const { numberedVoting } = numbered;
const { voting, rewrittenVoting } = votings;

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

describe("accepts a correct rewrite", () => {
  const right: readonly (readonly [string, SystemDefinition, RewrittenSystem])[] = [
    ...nightlyOnly(["voting: broadcaster, collector and participants by ballot", voting, rewrittenVoting]),
    ["a lock server by lock", lockServer, locksByLock],
    ["an inventory by article", inventory, stockBySku],
    ["a broker by topic", broker, topicsByTopic],
  ];

  it.each(right)("%s", (_name, system, rewritten) => {
    const seeds = byTier({ standard: 60, nightly: 300 });
    const result = verifySystem({ system, rewritten, seeds, clients: 3 });
    expectRefinement(result);
    expect(result.coverage.instancesTouched).toBe(result.coverage.instances);
    expect(result.coverage.completedOperations).toBe(result.coverage.issuedOperations);
    expect(result.coverage.distinctTraces).toBeGreaterThan((5 / 6) * seeds);
  });

  const systems = {
    voting,
    numberedVoting,
    lockServer,
    inventory,
    broker,
    shipping,
    gate,
    replica,
    heartbeat,
    batcher,
  };
  it.each(Object.entries(systems))("%s against itself", (_name, system) => {
    expectRefinement(verifySystem({ system, seeds: byTier({ standard: 30, nightly: 150 }) }));
  });
});

describe("catches an unsafe rewrite", () => {
  interface UnsafeCase {
    readonly title: string;
    readonly system: SystemDefinition;
    readonly rewritten: RewrittenSystem;
    readonly kind: ViolationKind;
    /** Substrings that the explanation must contain. */
    readonly names: readonly string[];
  }
  const wrong: readonly UnsafeCase[] = [
    {
      title: "state without a key: decisions numbered by a counter, partitioned by ballot",
      system: numberedVoting,
      rewritten: numbered.decisionsByBallot,
      kind: "cycle",
      names: ["leader collector.", "voted(", "read seq (", "without seeing"],
    },
    {
      title: "context not forwarded: the fan-out reads a replica that is never updated",
      system: numberedVoting,
      rewritten: numbered.roundNotForwarded,
      kind: "cycle",
      names: [
        "leader broadcaster handled propose(",
        "read round (0)",
        "leader main handled raise(",
        "after it had arrived",
      ],
    },
    {
      title: "key of another message: votes routed by voter, counted by ballot",
      system: voting,
      rewritten: votings.votingByVoter,
      kind: "cycle",
      names: ["leader leader.", "voted(", 'votes["client-'],
    },
    {
      title: "state without a key: an in-flight window split by partition",
      system: gate,
      rewritten: windowByRequest,
      kind: "cycle",
      names: ["gate gate.", "submit(", "read inFlight.size (0)", "without seeing"],
    },
    {
      title: "stale read after a causally earlier reply: acquire decoupled from release",
      system: lockServer,
      rewritten: releaseDecoupled,
      kind: "cycle",
      names: ["server releaser handled release(", "read owner[", "sent granted(", "after it had arrived"],
    },
    {
      title: "stale read after a causally earlier reply: subscribe decoupled from publish",
      system: broker,
      rewritten: publishDecoupled,
      kind: "cycle",
      names: ["broker publisher handled publish(", 'subscribers["topic-', "sent subscribed("],
    },
    {
      title: "a check decoupled from its update: stock is oversold",
      system: inventory,
      rewritten: checkDecoupled,
      kind: "cycle",
      names: ["inventory checker handled order(", 'read sold["sku-'],
    },
    {
      title: "identity: physical ids instead of logical ones",
      system: numberedVoting,
      rewritten: numbered.physicalVoters,
      kind: "replay mismatch",
      names: ["participant-", "the rewritten system sent Leader/leader.voted(", 'voter: "participant-1/'],
    },
    {
      title: "edge-triggered check: an order that is packed last never ships",
      system: shipping,
      rewritten: checkedOnlyWhenPaid,
      kind: "lost wake-up",
      names: ["shipping packing handled pack(", "the original sends Client/client-", "shipped("],
    },
    {
      title: "a message never sent",
      system: voting,
      rewritten: votings.votingWithForgetfulBroadcaster,
      kind: "lost wake-up",
      names: ["propose(", "the original sends Participant/participant-1.vote("],
    },
    {
      title: "channel order: a replica's input fanned through proxies",
      system: replica,
      rewritten: throughProxies,
      kind: "cycle",
      names: ["replica handles messages from leader in FIFO order", "apply(", "leader main handled put("],
    },
    {
      title: "a timer decoupled from the state that it changes",
      system: heartbeat,
      rewritten: queryDecoupled,
      kind: "cycle",
      names: ["drum asked handled ask(", "read count (0)"],
    },
    {
      title: "whole-collection read: a timer flushes one of several partitions",
      system: batcher,
      rewritten: flushedInOnePartition,
      kind: "cycle",
      names: ["batcher batches.0 fired flush and read batch.order", "handled put(", "and at quiescence"],
    },
    {
      title: "a timer that no component runs",
      system: batcher,
      rewritten: neverFlushed,
      kind: "lost wake-up",
      names: ["Batcher.flush runs in no component"],
    },
    {
      title: "a start handler decoupled from the state that it initializes",
      system: heartbeat,
      rewritten: startDecoupled,
      kind: "cycle",
      names: ["ran greet at startup", 'read greeting ("")'],
    },
    {
      title: "a handler that throws where the original's does not",
      system: voting,
      rewritten: votings.votingWithBrittleBroadcaster,
      kind: "crash",
      names: ["leader broadcaster.", "propose(", "threw Error: the third ballot"],
    },
  ];

  it.each(wrong)("$title", ({ system, rewritten, kind, names }) => {
    // A bug can cause several kinds of violation, so any of the first ten may match.
    const result = verifySystem({ system, rewritten, stopAfter: 10 });
    const text = print(result);
    expect(text).toContain("counterexample");
    const explained = result.violations.filter(
      (violation) => violation.kind === kind && names.every((name) => printViolation(violation).includes(name)),
    );
    expect(explained.length > 0 ? "explained" : text).toBe("explained");
  });
});

describe("a violation", () => {
  it("stops the search, and reproduces from its seed", () => {
    const options = { system: lockServer, rewritten: releaseDecoupled, firstSeed: 100 };
    const { violations, coverage } = verifySystem(options);
    expect(violations).toHaveLength(1);
    expect(coverage.runs).toBeLessThan(1000);
    const seed = violations[0]?.seed ?? 0;
    expect(verifySystem({ ...options, firstSeed: seed, seeds: 1 }).violations).toEqual(violations);
  });

  it("also mentions a violated invariant", () => {
    const { violations } = verifySystem({
      system: inventory,
      rewritten: checkDecoupled,
      seeds: 200,
      stopAfter: 200,
    });
    expect(violations.some(({ trace }) => trace.at(-1)?.includes("nothing is oversold"))).toBe(true);
  });

  it("blames the protocol when the original violates the invariant too", () => {
    const invariants = [{ name: "no client gets a lock", holds: () => false }];
    const { violations } = verifySystem({ system: { ...lockServer, invariants }, rewritten: locksByLock, seeds: 5 });
    expect(violations[0]?.kind).toBe("invariant");
    expect(violations[0]?.summary).toMatch(/"no client gets a lock" does not hold.*protocol itself/);
  });
});

describe("idle runs", () => {
  it("do not pass when no operation completes", () => {
    const result = verifySystem({ system: voting, rewritten: rewrittenVoting, seeds: 5, operations: 0 });
    expect(result.verdict).toBe("nothing exercised");
    expect(result.coverage.idleRuns).toBe(5);
  });

  it("do not pass when only one instance of the rewritten node is used", () => {
    const { lockServer: routes } = { lockServer: locksByLock.routing.roles["LockServer"] };
    if (routes === undefined) throw new Error("The fixture has changed.");
    const handlers = Object.fromEntries(Object.keys(routes.handlers).map((name) => [name, { component: "locks" }]));
    const routing = { roles: { LockServer: { ...routes, handlers } } };
    const result = verifySystem({ system: lockServer, rewritten: { ...locksByLock, routing }, seeds: 5 });
    expect(result.verdict).toBe("nothing exercised");
  });
});

it("reports progress after each seed", () => {
  const seen: number[] = [];
  verifySystem({ system: voting, seeds: 3, onProgress: ({ done, seeds }) => seen.push(done, seeds) });
  expect(seen).toEqual([1, 3, 2, 3, 3, 3]);
});
