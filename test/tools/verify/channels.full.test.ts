import { verifySystem, type Coverage, type Verification, type ViolationKind } from "../../../tools/verify/index.ts";
import type { InterceptorFactory } from "../../../tools/simulator/index.ts";
import * as mutants from "../../support/runtimeMutants.ts";
import type { RewrittenSystem, SystemDefinition } from "../../../runtime/system/system.ts";
import * as assemblies from "../../fixtures/verify/assembly.ts";
import * as quorums from "../../fixtures/verify/ballots.ts";
import * as banks from "../../fixtures/verify/bank.ts";
import * as petitions from "../../fixtures/verify/petition.ts";
import * as registries from "../../fixtures/verify/registry.ts";
import { rewrittenVoting, voting } from "../../fixtures/verify/voting.ts";
import { byTier } from "../../support/tier.ts";

const { assembly } = assemblies;
const { ballots } = quorums;
const { bank, quietBank } = banks;
const { petition } = petitions;
const { archive, registry } = registries;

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

describe("accepts a correct decoupling with state in both components", () => {
  interface CorrectRewrite {
    readonly title: string;
    readonly system: SystemDefinition;
    readonly rewritten: RewrittenSystem;
    /** The channel counters that must be positive. */
    readonly exercises: readonly (keyof Coverage["channels"])[];
    /** True if activations may read different values than in the original. */
    readonly needsWitness?: boolean;
  }
  const right: readonly CorrectRewrite[] = [
    {
      title: "signatures counted in sets",
      system: petition,
      rewritten: petitions.countedInSets,
      exercises: ["ordered"],
      needsWitness: true,
    },
    {
      title: "a ledger behind a counter",
      system: bank,
      rewritten: banks.relayed,
      exercises: ["ordered"],
    },
    {
      title: "a ledger behind a counter, by account",
      system: bank,
      rewritten: banks.relayedByAccount,
      exercises: ["ordered"],
    },
    {
      title: "a ledger with direct queries, behind a counter that holds its replies",
      system: bank,
      rewritten: banks.askedDirectlyAndHeld,
      exercises: ["acknowledged", "held"],
    },
    {
      title: "a ledger with direct queries, behind a counter that never replies",
      system: quietBank,
      rewritten: banks.quietAskedDirectly,
      exercises: ["ordered"],
    },
    {
      title: "a quorum whose proxies hold their replies",
      system: ballots,
      rewritten: quorums.heldBack,
      exercises: ["once", "acknowledged", "held"],
    },
    {
      title: "a quorum whose proxies hold their replies and forward only above a bound",
      system: ballots,
      rewritten: quorums.heldBackAbove,
      exercises: ["once", "acknowledged", "held"],
    },
    {
      title: "deliveries that are parked until their order arrives",
      system: assembly,
      rewritten: assemblies.partsWait,
      exercises: ["ordered", "parked"],
    },
    {
      title: "entries that are counted where they are stored",
      system: registry,
      rewritten: registries.storedOnShelves,
      exercises: ["ordered"],
    },
    {
      title: "entries that are confirmed after they are stored",
      system: archive,
      rewritten: registries.confirmedWhenStored,
      exercises: ["acknowledged", "held"],
    },
  ];

  it.each(right)("$title", ({ system, rewritten, exercises, needsWitness }) => {
    const result = verifySystem({ system, rewritten, seeds: byTier({ standard: 20, nightly: 60 }), clients: 3 });
    expectRefinement(result);
    const { channels, witnessRuns, completedOperations, issuedOperations } = result.coverage;
    expect(completedOperations).toBe(issuedOperations);
    for (const kind of exercises) expect([kind, channels[kind] > 0]).toEqual([kind, true]);
    expect(witnessRuns > 0).toBe(needsWitness === true);
  });

  // Only the nightly tier injects faults into more than one rewrite of each system.
  const onePerSystem = right.filter(({ system }, i) => right.findIndex((other) => other.system === system) === i);
  it.each(byTier({ standard: onePerSystem, nightly: right }))("$title, under all faults", ({ system, rewritten }) => {
    const result = verifySystem({
      system,
      rewritten,
      seeds: byTier({ standard: 20, nightly: 60 }),
      clients: 3,
      faults: true,
    });
    expectRefinement(result);
    const { crashes, losses, restarts } = result.coverage;
    expect(Math.min(crashes, losses, restarts)).toBeGreaterThan(10);
  });

  it.each([petition, bank, quietBank, ballots, assembly, registry, archive])("$name against itself", (system) => {
    for (const faults of [false, true])
      expectRefinement(verifySystem({ system, seeds: byTier({ standard: 8, nightly: 20 }), faults }));
  });

  it("sends fewer forwards when a bound makes them redundant", () => {
    const [all, some] = [quorums.heldBack, quorums.heldBackAbove].map(
      (rewritten) => verifySystem({ system: ballots, rewritten, seeds: 30, clients: 3 }).coverage.channels.acknowledged,
    );
    expect(some).toBeLessThan((all ?? 0) / 2);
  });
});

describe("catches an unsafe decoupling or a faulty channel", () => {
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
      title: "a channel delivers duplicates, which are counted",
      system: petition,
      rewritten: petitions.countedByNumber,
      interceptor: mutants.duplicatesForwards,
      kind: "cycle",
      names: ["office counter.", "signatures[", "passed({ petition:", "which the original had not sent by then"],
    },
    {
      title: "a threshold fires again",
      system: petition,
      rewritten: petitions.passedAgain,
      kind: "cycle",
      names: ["office counter.", "passed({ petition:", "which the original had not sent by then"],
    },
    {
      title: "a threshold is not checked",
      system: petition,
      rewritten: petitions.passedTooLate,
      kind: "lost wake-up",
      names: ["the original then sends Office/office > Citizen/citizen-", "passed({ petition:"],
    },
    {
      title: "a direct query follows a reply and reads stale state",
      system: bank,
      rewritten: banks.askedDirectly,
      kind: "cycle",
      names: ["bank ledger handled ask(", "read balances[", "sent accepted({", "after it had arrived"],
    },
    {
      title: "bookings are applied in any order",
      system: bank,
      rewritten: banks.bookedInAnyOrder,
      kind: "cycle",
      names: ["bank ledger handled", "balances["],
    },
    {
      title: "replies are not held",
      system: ballots,
      rewritten: quorums.notHeldBack,
      kind: "cycle",
      names: ["proposer main handled propose(", "read ballot (", "sent chosen({", "after it had arrived"],
    },
    {
      title: "the wrong forwards are suppressed",
      system: ballots,
      rewritten: quorums.heldBackWrongly,
      kind: "replay mismatch",
      names: ["proposer main handled propose(", "the original sends Client/client-"],
    },
    {
      title: "early deliveries are discarded",
      system: assembly,
      rewritten: assemblies.partsThrownAway,
      kind: "lost wake-up",
      names: ["workshop bench.", "deliver({ order:", "the original then sends Workshop/workshop > Buyer/buyer-"],
    },
    {
      title: "parked deliveries stop waiting too early",
      system: assembly,
      rewritten: assemblies.partsImpatient,
      kind: "cycle",
      names: ["deliver({ order:"],
    },
    {
      title: "entries are confirmed before they are stored",
      system: archive,
      rewritten: registries.confirmedBeforeStored,
      kind: "cycle",
      names: ["archive store handled list(", "sent noted({", "after it had arrived"],
    },
    {
      title: "a count is released before it is durable",
      system: registry,
      rewritten: registries.storedOnShelves,
      interceptor: mutants.sendsBeforeSync,
      kind: "durability",
      names: ["released a message before"],
    },
    {
      title: "an ordered channel reorders",
      system: bank,
      rewritten: banks.relayed,
      interceptor: mutants.ignoresOrder,
      kind: "cycle",
      names: ["bank ledger handled", "balances["],
    },
    {
      title: "an ordered channel drops a forward",
      system: bank,
      rewritten: banks.relayed,
      interceptor: mutants.dropsForwards,
      kind: "replay mismatch",
      names: ["bank counter handled pay(", "balances["],
    },
    {
      title: "the counter's runtime holds no replies",
      system: bank,
      rewritten: banks.askedDirectlyAndHeld,
      interceptor: mutants.acknowledgesOnSend,
      kind: "cycle",
      names: ["bank ledger handled ask(", "sent accepted({", "after it had arrived"],
    },
    {
      title: "the proxies' runtime holds no replies",
      system: ballots,
      rewritten: quorums.heldBack,
      interceptor: mutants.acknowledgesOnSend,
      kind: "cycle",
      names: ["proposer main handled propose(", "sent chosen({", "after it had arrived"],
    },
    {
      title: "a forward is acknowledged before it is durable",
      system: archive,
      rewritten: registries.confirmedWhenStored,
      interceptor: mutants.acknowledgesBeforeSync,
      kind: "durability",
      names: ["released a message before"],
    },
    {
      title: "the runtime wakes no parked message",
      system: assembly,
      rewritten: assemblies.partsWait,
      interceptor: mutants.losesWakeUps,
      kind: "lost wake-up",
      names: ["only in the original", "still parked at quiescence"],
    },
    {
      title: "an ordered channel delivers duplicates",
      system: bank,
      rewritten: banks.relayed,
      interceptor: mutants.duplicatesForwards,
      kind: "cycle",
      names: ["bank ledger handled"],
    },
    {
      title: "an at-most-once channel delivers duplicates",
      system: voting,
      rewritten: rewrittenVoting,
      interceptor: mutants.duplicatesForwards,
      kind: "replay mismatch",
      names: ["propose(", "the rewritten system sent Participant/participant-"],
    },
  ];

  for (const faults of [false, true]) {
    it.each(wrong)(
      `$title${faults ? ", under all faults too" : ""}`,
      ({ system, rewritten, interceptor, kind, names }) => {
        const options = { system, rewritten, interceptor, clients: 3, faults };
        const result = verifySystem({ ...options, seeds: 300 });
        const text = print(result);
        expect(text).toContain("counterexample");
        const [violation] = result.violations;
        if (!faults) expect(`${text}\nkind: ${String(violation?.kind)}`).toContain(`kind: ${kind}`);
        if (!faults) for (const name of names) expect(text).toContain(name);
        const seed = violation?.seed ?? 0;
        const again = verifySystem({ ...options, seeds: 1, firstSeed: seed });
        expect(again.violations).toEqual(result.violations.map((violation) => ({ ...violation, runs: 1 })));
      },
    );
  }
});
