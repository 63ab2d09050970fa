/** Model checks small configurations of a few protocol fixtures. */
import { externalClientsOf } from "../../../../runtime/index.ts";
import type { ContainmentBounds } from "../../../../tools/verify/exhaustive/bounds.ts";
import { verifyExactly, type ExactVerification } from "../../../../tools/verify/exhaustive/verifyExactly.ts";
import { removeScratchFolder, checkFixture, loadBoth, readFixture } from "../../../support/fixtures.ts";

afterAll(removeScratchFolder);

it.each(["accounts-partitioned-behind-a-deduplicator", "broker-with-held-subscriptions"])(
  "proves that %s refines the original",
  async (name) => {
    const { verdict, checks } = await verify(name);
    expect(verdict).toBe("refines");
    expect(checks.map(({ containment }) => containment.coverage.isComplete)).toEqual(Array(6).fill(true));
  },
);

it.each([
  ["blocked-numbers-get-through", "impossible event"],
  ["alerts-counted", "impossible event"],
  ["acks-through-a-gateway", "lost wake-up"],
])("refutes the forced rewrite %s", async (name, kind) => {
  const { verdict, checks } = await verify(name, 2);
  expect(verdict).toBe("counterexample");
  const counterexample = checks.at(-1)?.containment.counterexample;
  expect(counterexample).toMatchObject({ kind });
  expect(counterexample?.instead).not.toEqual([]);
});

it("explores suspended continuations, and declines inputs", async () => {
  expect((await verify("resolver-under-one-key", 2, {}, 1)).verdict).toBe("refines");
  expect((await verify("promise-in-a-constant-field")).verdict).toBe("counterexample");
  await expect(verify("clock-and-chance-by-key")).rejects.toThrow(
    "Codes cannot be explored exhaustively: it reads the clock",
  );
});

it("accepts a forced rewrite that happens to be correct", async () => {
  expect((await verify("key-that-no-message-has", 2)).verdict).toBe("refines");
});

it("does not report a timer that reached its firing limit as a lost wake-up", async () => {
  const { checks } = await verify("locks-lapse-under-pairs");
  expect(checks.map(({ containment }) => containment.verdict)).toEqual(Array(6).fill("refines"));
});

it("reports the bound that stopped the search", async () => {
  const { verdict, checks } = await verify("broker-with-held-subscriptions", 1, { pairs: 100 });
  expect(verdict).toBe("bound reached");
  expect(checks.at(-1)?.containment).toMatchObject({ bound: "100 pairs", coverage: { isComplete: false } });
});

it("checks only the number of clients that a system has fixed", async () => {
  const fixture = readFixture("broker-with-held-subscriptions");
  const both = await loadBoth(fixture, checkFixture(fixture));
  const clients = externalClientsOf(both.system).map((one) => ({ ...one, nodes: 1 }));
  const { checks } = verifyExactly({ ...both, system: { ...both.system, clients }, operations: 1, salts: 1 });
  expect(checks).toHaveLength(1);
});

async function verify(
  name: string,
  operations = 1,
  bounds: ContainmentBounds = {},
  clients = 2,
): Promise<ExactVerification> {
  const fixture = readFixture(name);
  const checked = checkFixture(fixture, fixture.expectation.kind === "refused");
  const both = await loadBoth(fixture, checked);
  return verifyExactly({ ...both, clients, operations, bounds: { milliseconds: Infinity, ...bounds } });
}
