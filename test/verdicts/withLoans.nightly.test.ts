/**
 * Many refused fixtures hide an access beyond their key, which their rule must find. If all handlers may
 * borrow, each of them must be correct, unless the plan stays refused.
 */
import { applyEdits } from "../../plugin/diagnostics/applyEdits.ts";
import { compileProject } from "../../plugin/pipeline.ts";
import { compileInAnyOrder } from "../support/compileInAnyOrder.ts";
import {
  hasSystem,
  printVerification,
  removeScratchFolder,
  sourcesOf,
  toChecked,
  verifyFixture,
  type Fixture,
} from "../support/fixtures.ts";
import { verifyGenerated } from "../support/generatedClients.ts";
import { openInMemory } from "../support/openInMemory.ts";
import { VERDICT_ONLY } from "./compileFixtures.ts";
import { ALL } from "./selections.ts";
import { readSnapshot } from "./snapshots.ts";

/** It exceeds a limit of the runtime, which only tracked state enforces. The copies in a loan are not tracked. */
const BEYOND_LIMITS = "state-slot-minus-one";
/** Its `@Determines` is false, which the verifier reports whatever the plan is. */
const FALSE_ASSUMPTION = "value-of-the-first-who-claims";
/** Its entries hold a helper object of the role. The loan fails and changes nothing; see docs/reference/analysis.md. */
const SHARES_A_HELPER = "entries-share-an-instance";
const EXCLUDED = [BEYOND_LIMITS, FALSE_ASSUMPTION, SHARES_A_HELPER];
const LENDABLE = ALL.filter(
  ({ name, needsDisk }) => !EXCLUDED.includes(name) && !needsDisk && readSnapshot(name)?.includes("`borrows"),
);
let accepted = 0;

function planWithLoans(fixture: Fixture): string {
  const { protocol, plans } = compileProject(openInMemory(sourcesOf(fixture)), { emit: false });
  const edits = plans.flatMap(({ role, components }) => {
    const handlers = protocol.roles.find(({ name }) => name === role)?.handlers.map(({ name }) => name);
    return components.flatMap(({ into, order, borrows }) => {
      if (into === undefined || borrows !== undefined) return [];
      const newText = `, borrows: ${JSON.stringify(handlers)}${order === undefined ? ', order: "any"' : ""}`;
      return { span: { ...into.span, start: into.span.end }, newText };
    });
  });
  return applyEdits(fixture.files["riven.plan.ts"] ?? "", edits);
}

afterAll(removeScratchFolder);

it.each(LENDABLE.map((one) => [one.name, one] as const))(
  "%s is refused or correct with loans",
  async (name, original) => {
    const plan = planWithLoans(original);
    const fixture = { ...original, name: `${name}-with-loans`, files: { ...original.files, "riven.plan.ts": plan } };
    const checked = toChecked(compileInAnyOrder(openInMemory(sourcesOf(fixture)), VERDICT_ONLY));
    if (checked.errors.length > 0) return;
    accepted += 1;
    if (hasSystem(fixture)) expect(printVerification(await verifyFixture(fixture, checked, 8))).toMatch(/^refines/);
    else expect((await verifyGenerated(fixture, checked, 600)).counterexample).toBeUndefined();
  },
);

it("accepts most of them", () => {
  expect(accepted).toBeGreaterThan(0.7 * LENDABLE.length);
});
