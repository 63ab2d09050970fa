/** The verifier accepts the runs of a durable store behind a durable log, and catches a fault in each of its four steps. */
import type { InterceptorFactory } from "../../../tools/simulator/index.ts";
import { verifySystem } from "../../../tools/verify/index.ts";
import { checkFixture, loadBoth, printVerification, readFixture, removeScratchFolder } from "../../support/fixtures.ts";
import {
  acknowledgesBeforeSync,
  countsForwardsLate,
  dropsSentForwards,
  logsForwardsLate,
  servesBeforeForwards,
  skipsRepeatedForwards,
} from "../../support/runtimeMutants.ts";
import { byTier } from "../../support/tier.ts";

afterAll(removeScratchFolder);

const EXECUTOR = "durable-store-behind-a-durable-log";
const WITH_DIRECT_INPUT = "durable-on-both-sides-held";

const loaded = new Map<string, ReturnType<typeof loadBoth>>();

function load(name: string): ReturnType<typeof loadBoth> {
  return loaded.getOrInsertComputed(name, () => loadBoth(readFixture(name), checkFixture(readFixture(name))));
}

it.each([EXECUTOR, WITH_DIRECT_INPUT])("accepts the runs of %s, with restarts", async (name) => {
  const verification = verifySystem({ ...(await load(name)), seeds: byTier({ standard: 40, nightly: 1000 }) });
  expect(printVerification(verification)).toMatch(/^refines/);
  expect(verification.coverage.restarts).toBeGreaterThan(0);
});

it.each<[string, string, InterceptorFactory, RegExp]>([
  [
    "1: a forward is logged after its activation",
    EXECUTOR,
    logsForwardsLate,
    /only some of its durable writes survived/,
  ],
  [
    "2: the count lags behind the effects",
    EXECUTOR,
    countsForwardsLate,
    /sent different messages|the original reads|their logs do not belong together/,
  ],
  ["3: a repeated forward is skipped", EXECUTOR, skipsRepeatedForwards, /only some of its durable writes survived/],
  [
    "3: a direct input precedes a repeated forward",
    WITH_DIRECT_INPUT,
    servesBeforeForwards,
    /handled ask.* sent different messages/,
  ],
  ["4: a forward is dropped when it is sent", EXECUTOR, dropsSentForwards, /their logs do not belong together/],
  [
    "4: a forward is acknowledged before it is stable",
    EXECUTOR,
    acknowledgesBeforeSync,
    /their logs do not belong together/,
  ],
])("catches a fault in step %s", async (_, name, interceptor, report) => {
  const { violations } = verifySystem({ ...(await load(name)), interceptor, seeds: 200 });
  expect(violations[0]?.summary).toMatch(report);
});
