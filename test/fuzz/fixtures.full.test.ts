/** Regression tests for fuzzer failures. The compiler must refuse each case or rewrite it correctly. */
import { openInMemory } from "../support/openInMemory.ts";
import { compileInAnyOrder } from "../support/compileInAnyOrder.ts";
import { verifySystem } from "../../tools/verify/index.ts";
import type { RewrittenSystem, SystemDefinition } from "../../runtime/system/system.ts";
import { FIXTURES, readFuzzFixtures } from "./fixtures.ts";
import { ModulesInMemory } from "./inMemory.ts";

const SEEDS = 60;

const fixtures = readFuzzFixtures(FIXTURES);

it("stores a protocol, a plan and a system in each fixture", () => {
  for (const { files } of fixtures)
    expect(Object.keys(files).sort()).toEqual(["protocol.ts", "riven.plan.ts", "run.ts"]);
});

for (const { name, files } of fixtures) {
  it(name, () => {
    const { "run.ts": _run, ...sources } = files;
    const { diagnostics, files: emitted } = compileInAnyOrder(openInMemory(sources));
    const errors = diagnostics.filter(({ severity }) => severity === "error");
    expect(errors.filter(({ code }) => code === "RVN100" || code === "RVN430" || code === "RVN431")).toEqual([]);
    if (errors.length > 0) return;
    const modules = new ModulesInMemory([
      ...Object.entries(files),
      ...emitted.map(({ path, text }) => [path.replace(/^.*(?=rewritten\/)/, ""), text] as const),
    ]);
    const system = modules.loadDefault("run.ts") as SystemDefinition;
    const rewritten = modules.loadDefault("rewritten/index.ts") as RewrittenSystem;
    expect(verifySystem({ system, rewritten, seeds: SEEDS }).violations).toEqual([]);
  });
}
