/**
 * Many refused fixtures hide an access beyond their key, and have `borrows: false` so that their rule must find it.
 * Without that option, a loan must make each of them correct, unless the plan stays refused.
 */
import { compileProject } from "../../plugin/pipeline.ts";
import {
  hasSystem,
  printVerification,
  removeScratchFolder,
  sourcesOf,
  toChecked,
  verifyFixture,
} from "../support/fixtures.ts";
import { verifyGenerated } from "../support/generatedClients.ts";
import { openInMemory } from "../support/openInMemory.ts";
import { VERDICT_ONLY } from "./compileFixtures.ts";
import { ALL } from "./selections.ts";

const OPTION = "borrows: false";
/** It exceeds a limit of the runtime, which only tracked state enforces. The copies in a loan are not tracked. */
const BEYOND_LIMITS = "state-slot-minus-one";
const FORBIDDING = ALL.filter(
  ({ name, files, needsDisk }) => name !== BEYOND_LIMITS && !needsDisk && files["riven.plan.ts"]?.includes(OPTION),
);
let accepted = 0;

afterAll(removeScratchFolder);

it.each(FORBIDDING.map((one) => [one.name, one] as const))(
  "%s is refused or correct with loans",
  async (name, original) => {
    const plan = original.files["riven.plan.ts"]?.replaceAll(OPTION, 'order: "any"') ?? "";
    const fixture = { ...original, name: `${name}-with-loans`, files: { ...original.files, "riven.plan.ts": plan } };
    const checked = toChecked(compileProject(openInMemory(sourcesOf(fixture)), VERDICT_ONLY));
    if (checked.errors.length > 0) return;
    accepted += 1;
    if (hasSystem(fixture)) expect(printVerification(await verifyFixture(fixture, checked, 8))).toMatch(/^refines/);
    else expect((await verifyGenerated(fixture, checked, 600)).counterexample).toBeUndefined();
  },
);

it("accepts most of them", () => {
  expect(accepted).toBeGreaterThan(0.8 * FORBIDDING.length);
});
