/** The verifier catches faults in the turns and in the links that carry their batches. */
import { type InterceptorFactory, randomScheduler, simulate } from "../../../tools/simulator/index.ts";
import { deploy } from "../../../runtime/index.ts";
import {
  explainCounterexample,
  shrinkViolation,
  verifySystem,
  type VerifyOptions,
} from "../../../tools/verify/index.ts";
import { bank, relayed } from "../../fixtures/verify/bank.ts";
import { counters, countersByName } from "../../fixtures/verify/counters.ts";
import { notes } from "../../fixtures/verify/notes.ts";
import { repliesDecoupled, vault } from "../../fixtures/verify/vault.ts";
import * as mutants from "../../support/runtimeMutants.ts";

type Subject = Pick<VerifyOptions, "system" | "rewritten">;

const IN_VAULT: Subject = { system: vault, rewritten: repliesDecoupled };
const IN_COUNTERS: Subject = { system: counters, rewritten: countersByName };
const IN_BANK: Subject = { system: bank, rewritten: relayed };
const IN_NOTES: Subject = { system: notes };

const EARLY = /released a message before/;
const DIFFERENT = /sent different messages|never did/;
const BROKEN = /The link from .* has failed/;

it.each<[string, InterceptorFactory, Subject, RegExp]>([
  ["a batch that leaves before its sync", mutants.opensGate(1), IN_VAULT, EARLY],
  ["the same, only after a long turn", mutants.opensGate(2), IN_VAULT, EARLY],
  ["the same, on partitions that restart alone", mutants.opensGate(2), IN_COUNTERS, EARLY],
  ["a stream that skips a batch when it resumes", mutants.resumesTooLate, IN_BANK, BROKEN],
  ["a stream that repeats a batch when it resumes", mutants.resumesTooEarly, IN_BANK, BROKEN],
  ["a failed activation whose messages leave", mutants.keepsFailedSends, IN_NOTES, DIFFERENT],
  [
    "a failed activation that takes back the messages of an earlier one",
    mutants.discardsWholeBatch,
    IN_NOTES,
    DIFFERENT,
  ],
])("catches %s", (_name, interceptor, subject, symptom) => {
  const options = { ...subject, interceptor, clients: 3 };
  const { violations } = verifySystem({ ...options, seeds: 60 });
  expect(violations[0]?.summary).toMatch(symptom);
  const again = verifySystem({ ...options, seeds: 1, firstSeed: violations[0]?.seed ?? 0 });
  expect(again.violations[0]?.summary).toBe(violations[0]?.summary);
});

it.each([false, true])("accepts activations that fail inside long turns (faults: %s)", (faults) => {
  expect(verifySystem({ system: notes, clients: 3, seeds: 60, faults }).violations).toEqual([]);
});

it("lets the activations of a turn share a record, and a crash lose all of them or none", () => {
  const deployment = deploy(counters, { clients: 3 });
  const faults = { crashes: true, slowDisks: true };
  const fates = new Set<boolean>();
  for (let seed = 1; seed <= 200; seed++) {
    const run = simulate({ deployment, operations: 4, scheduler: randomScheduler(seed), faults });
    const fragments = run.activations.flatMap(({ fragments, undone }) => [...fragments, ...undone]);
    for (const [index, { incarnation, durability, sent }] of fragments.entries()) {
      const previous = fragments[index - 1];
      if (previous?.incarnation !== incarnation || previous.durability.position !== durability.position) continue;
      expect([durability.lost, sent.length]).toEqual([previous.durability.lost, previous.sent.length]);
      fates.add(durability.lost);
    }
  }
  expect(fates).toEqual(new Set([false, true]));
});

it("shrinks a counterexample that needs a long turn, and replays it from its choices", () => {
  const options = { ...IN_COUNTERS, interceptor: mutants.opensGate(2), clients: 3 };
  const [violation] = verifySystem({ ...options, seeds: 60 }).violations;
  const { counterexample, effort } = shrinkViolation({ ...options, budget: 100 }, { seed: violation?.seed ?? 0 });
  expect(effort.stepsAfter).toBeLessThan(effort.stepsBefore);
  expect(explainCounterexample(options, counterexample)?.problem.summary).toMatch(EARLY);
  const withShortTurns = { ...counterexample, choices: { ...counterexample.choices, batches: [] } };
  expect(explainCounterexample(options, withShortTurns)).toBeUndefined();
});
