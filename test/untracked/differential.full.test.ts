/** The verifier tracks all state, so an untracked instance must agree with a tracked one on state, messages and recovery. */
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { openInMemory } from "../support/openInMemory.ts";
import { compileProject } from "../../plugin/pipeline.ts";
import { columnsOf } from "../fuzz/examine.ts";
import { generateProtocol } from "../fuzz/generate/generateProtocol.ts";
import { Random } from "../fuzz/generate/random.ts";
import { sketchOf } from "../fuzz/grammar/derivation.ts";
import { printProgram } from "../fuzz/grammar/printProgram.ts";
import { optionsOf, printPlan, samplePlans } from "../fuzz/plans.ts";
import { printProtocol } from "../fuzz/printProtocol.ts";
import { hasSystem, readFixture, readFixtures } from "../support/fixtures.ts";
import { byTier, nightlyOnly } from "../support/tier.ts";
import { compare, programSubject, protocolSubject, type Subject } from "./differential.ts";

const range = (count: number, first = 0): number[] => Array.from({ length: count }, (_, index) => first + index);

function readFolder(folder: string): { readonly [path: string]: string } {
  const names = readdirSync(folder).filter((name) => name.endsWith(".ts") && name !== "bench.ts");
  return Object.fromEntries(names.map((name) => [name, readFileSync(join(folder, name), "utf8")]));
}

/** The refused fixtures that must differ, each with the tracked side's first differing event. */
const DIFFERENCES = new Map([
  // RVN102: no two runs draw the same numbers.
  ["random-stream", / tracked: \S+ sends done /],
  // A tracked instance fails an activation that moves the position of a RegExp; see differences.md.
  ["sticky-pattern", / tracked: \S+ fails in check: TypeError$/],
  // RVN301: only views find a write inside the object of a replica; see the limits in ownership.md.
  ["replica-changed-through-an-entry", / tracked: .* its handler take wrote to the replica of pool/],
  // RVN370: the same holds for the object of a constant.
  ["books-that-share-their-ids", / tracked: .* its handler place wrote to ids, which is constant/],
  // RVN340: only views check the keys that a loop meets; see the limits in ownership.md.
  ["acceptor-promised-from-the-start", / tracked: .* its handler prepare accessed log\[0\]/],
  ["initial-stock-announced", / tracked: .* its handler reset accessed stock\["[ab]"\]/],
  // Two fields hold one container. Both instances stop, and each names another of the fields.
  ["constructor-aliases-fields", / untracked: .* accessed visits,.*\n +tracked: .* accessed loans,/],
  ["constructor-shares-a-container", / untracked: .* accessed published,.*\n +tracked: .* accessed counts,/],
  ["fields-share-a-container", / untracked: .* accessed index,.*\n +tracked: .* accessed entries,/],
]);

/** Compares each subject, and requires that a fair share of them has an untracked instance. */
function expectAgreement<T>(cases: readonly T[], subjectOf: (one: T) => Subject, share: number): void {
  const results = cases.map((one) => ({ one, ...compare(subjectOf(one), [1]) }));
  const differences = results.flatMap(({ one, difference }) => (difference ? [`${String(one)}: ${difference}`] : []));
  expect(differences).toEqual([]);
  expect(results.filter(({ instances }) => instances > 0).length).toBeGreaterThanOrEqual(share * cases.length);
}

/** Divides many cases into tests that each end well within the time limit. */
function inBatches<T>(cases: readonly T[], size: number): (readonly [index: number, batch: readonly T[]])[] {
  return range(Math.ceil(cases.length / size)).map((index) => [index, cases.slice(index * size, (index + 1) * size)]);
}

beforeAll(() => {
  for (const method of ["log", "info", "warn", "error", "debug"] as const)
    jest.spyOn(console, method).mockReturnValue();
});

const fixtures = readFixtures()
  .filter(hasSystem)
  .map(({ name }) => name)
  .filter((name) => !DIFFERENCES.has(name))
  .filter((_, index) => index % byTier({ standard: 40, nightly: 1 }) === 0);

it.each(inBatches(fixtures, 50))("agrees on the fixtures, as written and rewritten (batch %i)", (_, names) => {
  expectAgreement(names, (name) => protocolSubject(readFixture(name).files, 80), 0.3);
});

it.each([...DIFFERENCES])("differs on the fixture %s only as documented", (name, event) => {
  expect(compare(protocolSubject(readFixture(name).files, 80), [1]).difference).toMatch(event);
});

it.each(["voting", ...nightlyOnly("paxos", "twopc", "kvs", "lock-server")])("agrees on the sample %s", (name) => {
  expectAgreement(
    [name],
    () => protocolSubject(readFolder(join("samples", name)), byTier({ standard: 100, nightly: 1000 })),
    1,
  );
});

it.each(inBatches(range(byTier({ standard: 2, nightly: 200 }), 20), 25))(
  "agrees on fuzzed protocols (batch %i)",
  (_, seeds) => {
    const subjectOf = (seed: number): Subject => {
      const tree = generateProtocol(seed);
      const files = printProtocol(tree);
      const { exploration } = compileProject(openInMemory({ "protocol.ts": files["protocol.ts"] }), {
        explore: true,
        emit: false,
      });
      const plans = samplePlans(optionsOf(exploration), new Random(seed), 1);
      return protocolSubject(
        { ...files, ...Object.fromEntries(plans.map((plan) => ["riven.plan.ts", printPlan(plan, columnsOf(tree))])) },
        150,
      );
    };
    expectAgreement(seeds, subjectOf, 0.2);
  },
);

it.each(inBatches(range(byTier({ standard: 72, nightly: 4000 })), 250))(
  "agrees on roles from the grammar (batch %i)",
  (_, seeds) => {
    expectAgreement(seeds, (seed) => programSubject(printProgram(sketchOf(seed))), 0.8);
  },
);
