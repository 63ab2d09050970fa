/** What must not make a difference: to build again, and a plan that asks for nothing. */
import { deploy } from "../../runtime/system/deployment.ts";
import { randomScheduler, simulate } from "../../tools/simulator/index.ts";
import { removeScratchFolder, checkFixture, loadBoth, readFixtures, type Fixture } from "../support/fixtures.ts";

/** One fixture in so many: both judges look at all of them elsewhere. */
const SHARE = 60;
const SEEDS = [1, 2, 3];

const chosen = readFixtures()
  .filter(({ expectation }) => expectation.kind === "accepted")
  .filter((_, index) => index % SHARE === 0)
  .map((fixture) => [fixture.name, fixture] as const);

afterAll(removeScratchFolder);

it.each(chosen)("%s: two builds are the same, byte by byte", (_, fixture) => {
  const { files } = checkFixture(fixture);
  expect(files.length).toBeGreaterThan(0);
  expect(checkFixture(fixture).files).toEqual(files);
});

it.each(chosen)(
  "%s: without a plan no component is written, and nodes that no plan names run as they are",
  async (_, fixture) => {
    const { "riven.plan.ts": _plan, ...files } = fixture.files;
    const unplanned: Fixture = { ...fixture, files };
    expect(checkFixture(unplanned)).toMatchObject({
      errors: [],
      files: ["index", "routing", "schema"].map((name) => ({ path: `rewritten/${name}.ts` })),
    });
    const { system } = await loadBoth(fixture, checkFixture(fixture));
    for (const seed of SEEDS) {
      const [asWritten, asRewritten] = [undefined, { components: {}, routing: { roles: {} } }].map((rewritten) => {
        const deployment = deploy(system, { rewritten, clients: 2 });
        return simulate({ deployment, operations: 3, scheduler: randomScheduler(seed) }).hash;
      });
      expect(asRewritten).toBe(asWritten);
    }
  },
);
