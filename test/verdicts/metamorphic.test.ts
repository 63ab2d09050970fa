/** What must not make a difference: to build again, and a plan that asks for nothing. */
import { deploy } from "../../runtime/system/deployment.ts";
import { randomChooser, simulate } from "../../tools/simulator/index.ts";
import { clearWorkshop, judgeStatically, loadBoth, readFixtures, type Fixture } from "../support/judges.ts";

/** One fixture in so many: both judges look at all of them elsewhere. */
const SHARE = 60;
const SEEDS = [1, 2, 3];

const chosen = readFixtures()
  .filter(({ expectation }) => expectation.kind === "accepted")
  .filter((_, index) => index % SHARE === 0)
  .map((fixture) => [fixture.name, fixture] as const);

afterAll(clearWorkshop);

it.each(chosen)("%s: two builds are the same, byte by byte", (_, fixture) => {
  const { files } = judgeStatically(fixture);
  expect(files.length).toBeGreaterThan(0);
  expect(judgeStatically(fixture).files).toEqual(files);
});

it.each(chosen)(
  "%s: without a plan no component is written, and nodes that no plan names run as they are",
  async (_, fixture) => {
    const { "riven.plan.ts": _plan, ...files } = fixture.files;
    const unplanned: Fixture = { ...fixture, files };
    expect(judgeStatically(unplanned)).toMatchObject({
      errors: [],
      files: ["index", "routing", "schema"].map((name) => ({ path: `rewritten/${name}.ts` })),
    });
    const { system } = await loadBoth(fixture, judgeStatically(fixture));
    for (const seed of SEEDS) {
      const [asWritten, asRewritten] = [undefined, { components: {}, routing: { roles: {} } }].map((rewritten) => {
        const deployment = deploy(system, { rewritten, clients: 2 });
        return simulate({ deployment, operations: 3, chooser: randomChooser(seed) }).hash;
      });
      expect(asRewritten).toBe(asWritten);
    }
  },
);
