/** Simulates the examples of a diagnostic, to confirm that the refused rewrite is unsafe and the accepted one is not. */
import type { Code } from "../../plugin/diagnostics/catalog.ts";
import type { DiagnosticPage, Example } from "../../plugin/diagnostics/readPage.ts";
import { openInMemory } from "../support/openInMemory.ts";
import { compileProject } from "../../plugin/pipeline.ts";
import { verifySystem } from "../../tools/verify/index.ts";
import { loadBoth } from "../support/fixtures.ts";
import { printRunFile } from "../../scripts/docs/printRunFile.ts";
import { WORKLOADS, type Workload } from "../../scripts/docs/workloads.ts";

const SEEDS = 1000;

/** Verifies both examples of a page, forcing the refused rewrite, and returns the unexpected outcomes. */
export async function checkScenario(code: Code, { wrong, right }: DiagnosticPage): Promise<readonly string[]> {
  const workload = WORKLOADS[code];
  if (workload === undefined) return [];
  const rightWorkload = { ...workload, client: workload.rightClient ?? workload.client };
  return [
    ...((await misbehaves(`${code}-wrong`, wrong, workload)) ? [] : ["the wrong example has no counterexample"]),
    ...((await misbehaves(`${code}-right`, right, rightWorkload)) ? ["the right example has a counterexample"] : []),
  ];
}

/** Builds an example into the folder `name`, and tests whether the verifier finds a counterexample. */
async function misbehaves(name: string, { files }: Example, workload: Workload): Promise<boolean> {
  const { files: emitted } = compileProject(openInMemory(files), { forceUnsafe: true });
  if (emitted.length === 0) throw new Error(`The example ${name} cannot be built.`);
  const systems = await loadBoth(
    { name, files: { ...files, "run.ts": printRunFile(files, workload) } },
    { files: emitted },
  );
  return verifySystem({ ...systems, seeds: SEEDS }).verdict === "counterexample";
}
