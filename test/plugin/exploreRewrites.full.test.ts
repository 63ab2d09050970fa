import { describeRewrites } from "../../plugin/describe/describeRewrites.ts";
import { compileProject } from "../../plugin/pipeline.ts";
import type { RoleRewrites } from "../../plugin/planner/inferRewrites.ts";
import { readFixture, sourcesOf, type Fixture } from "../support/fixtures.ts";
import { openInMemory } from "../support/openInMemory.ts";

function explore(files: Fixture["files"]): readonly RoleRewrites[] {
  return compileProject(openInMemory(files), { emit: false, explore: true }).exploration;
}

it("finds the same rewrites whether or not the plan moves a stage", () => {
  const files = sourcesOf(readFixture("stage-as-proxy-leader"));
  const planned = explore(files);
  const unplanned = explore({ "protocol.ts": files["protocol.ts"] ?? "" });
  expect(describeRewrites(planned, String)).toEqual(describeRewrites(unplanned, String));
  expect(planned.at(-1)?.stages).toMatchObject([
    { moves: ["propose", "accepted"], proof: { rule: "stage decoupling" } },
  ]);
});

it.each([
  ["stage-with-opaque-callers", []],
  ["stage-reads-the-clock", ["RVN230"]],
])("decides the move of the stage in %s", (name, codes) => {
  const [option] = explore(sourcesOf(readFixture(name)))[0]?.stages ?? [];
  expect(option?.refusals.map(({ code }) => code)).toEqual(codes);
  expect(option?.proof !== undefined).toBe(codes.length === 0);
});
