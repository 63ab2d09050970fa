/** Every plan that the optimizer finds for a generated protocol must pass the static checker and the verifier. */
import { openInMemory } from "../support/openInMemory.ts";
import { isError } from "../../plugin/diagnostics/diagnostic.ts";
import { compileProject } from "../../plugin/pipeline.ts";
import type { SystemDefinition } from "../../runtime/index.ts";
import { Stalled } from "../../tools/performance/measure/steadyRun.ts";
import { plannerFor, type Planner } from "../tools/performance/optimizer/fixedProfile.ts";
import { verifyTree, violationOf, Workbench } from "./examine.ts";
import { generateProtocol } from "./generate/generateProtocol.ts";
import { ModulesInMemory } from "./inMemory.ts";
import { printProtocol } from "./printProtocol.ts";

/** `RIVEN_PROTOCOLS=1000` runs a longer campaign. */
const PROTOCOLS = Number(process.env["RIVEN_PROTOCOLS"] ?? 30);
const FIRST_SEED = 20;
const outcomes = { planned: 0, unchanged: 0, stalled: 0, invalid: 0 };

async function planAndVerify(seed: number): Promise<keyof typeof outcomes> {
  const tree = generateProtocol(seed);
  if (new Workbench(tree).errors.length > 0) return "invalid";
  const files = printProtocol(tree);
  // The workbench ignores a timer that a restart loses, and the optimizer does not.
  if (compileProject(openInMemory({ "protocol.ts": files["protocol.ts"] }), { emit: false }).diagnostics.some(isError))
    return "invalid";
  const system = new ModulesInMemory(Object.entries(files)).loadDefault("run.ts") as SystemDefinition;
  let plan: Planner;
  try {
    plan = plannerFor(openInMemory({ "protocol.ts": files["protocol.ts"] }), system);
  } catch (error) {
    if (error instanceof Stalled) return "stalled";
    throw error;
  }
  const { file, prediction } = await plan({ machines: 3 * system.roles.flatMap(({ ids }) => ids).length });
  expect(prediction.caveats.filter((caveat) => caveat.startsWith("A plan was skipped"))).toEqual([]);
  if (file === undefined) return "unchanged";
  const built = compileProject(openInMemory({ "protocol.ts": files["protocol.ts"], "riven.plan.ts": file.text }));
  expect(built.diagnostics.filter(({ severity }) => severity === "error")).toEqual([]);
  const compiled = { errors: [], files: built.files, rules: [] };
  expect(violationOf(verifyTree({ tree, compiled, seeds: 8, faults: true }), "violation")).toBeUndefined();
  return "planned";
}

it.each(Array.from({ length: PROTOCOLS }, (_, i) => FIRST_SEED + i))("plans the protocol of seed %i", async (seed) => {
  outcomes[await planAndVerify(seed)] += 1;
});

it("finds a plan for some of the protocols", () => {
  if (process.env["RIVEN_PROTOCOLS"] !== undefined) console.log(outcomes);
  expect(outcomes.planned).toBeGreaterThan(0);
});
