/** Components that apply one sequence: their replies, their broadcasts, and the handlers that may feed them. */
import { verifySystem, type Verification } from "../../../tools/verify/index.ts";
import {
  checkFixture,
  printVerification,
  readFixture,
  removeScratchFolder,
  type CheckedFixture,
  type Fixture,
} from "../../support/fixtures.ts";
import { loadGenerated } from "../../support/generatedClients.ts";
import { ACCEPTED, REFUSED, sourcesOfVariant } from "./executorVariants.ts";
import { byTier } from "../../support/tier.ts";

afterAll(removeScratchFolder);

async function verifyWithFaults(
  fixture: Pick<Fixture, "name" | "files">,
  checked: CheckedFixture,
  seeds: number,
): Promise<Verification> {
  const { workloads, rewritten } = await loadGenerated(fixture, checked);
  const [workload] = workloads;
  if (workload === undefined) throw new Error(`${fixture.name} has no workload.`);
  return verifySystem({ system: workload.system, rewritten, seeds, faults: true });
}

it.each([
  { name: "raft-leader-resolves-promises", keyed: ["updateData", "continueRead"], broadcast: [] },
  {
    name: "raft-follower-with-snapshots",
    keyed: ["updateDataOnAppend"],
    broadcast: ["updateDataOnInstall", "sendImage"],
  },
  { name: "request-with-a-held-total", keyed: ["pay", "reopen"], broadcast: [] },
])(
  "$name routes its frequent messages by key, has no barrier, and survives faults",
  async ({ name, keyed, broadcast }) => {
    const fixture = readFixture(name);
    const checked = checkFixture(fixture);
    const { rewritten } = await loadGenerated(fixture, checked);
    const routes = Object.values(rewritten.routing.roles).flatMap(({ handlers }) => Object.entries(handlers));
    expect(routes.flatMap(([handler, route]) => (route.key ? handler : []))).toEqual(keyed);
    expect(routes.flatMap(([handler, route]) => (route.broadcast ? handler : []))).toEqual(broadcast);

    const verification = await verifyWithFaults(fixture, checked, byTier({ standard: 30, nightly: 150 }));
    expect(printVerification(verification)).toMatch(/^refines/);
    const { coordination, forwards, crashes } = verification.coverage;
    expect(coordination.begun).toBe(0);
    expect(Math.min(forwards, crashes)).toBeGreaterThan(byTier({ standard: 4, nightly: 20 }));
  },
);

it.each(Object.entries(ACCEPTED))("accepts %s", async (name, variant) => {
  const fixture = sourcesOfVariant(name, variant);
  const checked = checkFixture(fixture);
  expect(checked.errors.map(({ message }) => message)).toEqual([]);
  expect(printVerification(await verifyWithFaults(fixture, checked, byTier({ standard: 6, nightly: 20 })))).toMatch(
    /^refines/,
  );
});

it.each(Object.entries(REFUSED))("refuses %s", (name, variant) => {
  expect(checkFixture(sourcesOfVariant(name, variant)).errors[0]?.code).toMatch(/^RVN[23]/);
});

const FORCED = [
  "a snapshot in insertion order",
  "a command that copies between keys",
  "a result that the asked handler uses",
];

it.each(Object.entries(REFUSED).filter(([name]) => FORCED.includes(name)))(
  "finds a counterexample to %s, if it is forced",
  async (name, variant) => {
    const fixture = sourcesOfVariant(name, variant);
    const { violations } = await verifyWithFaults(fixture, checkFixture(fixture, true), 300);
    expect(violations).not.toEqual([]);
  },
);

it("keeps the forwards of an inexact handler in order", () => {
  const { files } = checkFixture(readFixture("name-and-value-from-one-pattern"));
  expect(files.find(({ path }) => path.endsWith("routing.ts"))?.text).toContain('channel: "ordered"');
});
