/** Compilation is deterministic, and an empty rewrite changes no behaviour. */
import { deploy } from "../../runtime/system/deploy.ts";
import { randomScheduler, simulate } from "../../tools/simulator/index.ts";
import {
  removeScratchFolder,
  checkFixture,
  hasSystem,
  loadBoth,
  readFixtures,
  type Fixture,
} from "../support/fixtures.ts";
import { byTier } from "../support/tier.ts";

const STRIDE = byTier({ standard: 60, nightly: 1 });
const SEEDS = [1, 2, 3];

const sample = readFixtures()
  .filter(hasSystem)
  .filter(({ expectation }) => expectation.kind === "accepted")
  .filter((_, index) => index % STRIDE === 0)
  .map((fixture) => [fixture.name, fixture] as const);

afterAll(removeScratchFolder);

it.each(sample)("%s: two builds are identical", (_, fixture) => {
  const { files } = checkFixture(fixture);
  expect(files.length).toBeGreaterThan(0);
  expect(checkFixture(fixture).files).toEqual(files);
});

it.each(sample)(
  "%s: emits no component without a plan, and runs unchanged under an empty rewrite",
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
