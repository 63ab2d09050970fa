/** Adds `restart: "alone"` to the accepted partitionings by key. The rule must refuse each, or the verifier accept it. */
import { verifySystem } from "../../tools/verify/index.ts";
import { fixtureFolder } from "../support/fixtureFolders.ts";
import { checkFixture, printVerification, readFixtures, removeScratchFolder } from "../support/fixtures.ts";
import { loadGenerated } from "../support/generatedClients.ts";

const fixtures = readFixtures().filter(
  ({ name, expectation, needsDisk }) =>
    expectation.kind === "accepted" &&
    expectation.refuted === undefined &&
    needsDisk !== true &&
    /(co-hashing|dependencies)\/accepted/.test(fixtureFolder(name)),
);

afterAll(removeScratchFolder);

it.each(fixtures)("$name", async ({ name, files }) => {
  const plan = files["riven.plan.ts"]?.replaceAll(/into: \d+/g, '$&, restart: "alone"') ?? "";
  const fixture = { name: `${name}-alone`, files: { ...files, "riven.plan.ts": plan } };
  const checked = checkFixture(fixture);
  expect(checked.errors.filter(({ code }) => code !== "RVN385")).toEqual([]);
  if (checked.errors.length > 0) return;
  const { workloads, rewritten } = await loadGenerated(fixture, checked);
  for (const { system } of workloads) {
    const result = verifySystem({ system, rewritten, seeds: 15, faults: true, maxSteps: 2000 });
    expect(printVerification(result)).not.toMatch(/^counterexample/);
  }
});
