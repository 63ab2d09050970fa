/** The editor, the viewer and the cluster planner use the stored result of `riven plan`. */
import { mkdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { predictionLensesOf } from "../../../../plugin/editor/engine/notes.ts";
import { compile, readPrediction, storePrediction } from "../../../../plugin/internal.ts";
import rewritten from "../../../../samples/voting/rewritten/index.ts";
import voting from "../../../../samples/voting/run.ts";
import { planCluster } from "../../../../tools/cluster/deploy/planCluster.ts";
import { writeTemporaryProject } from "../../../support/temporaryProject.ts";
import { riven } from "../../cli/riven.ts";
import { openFolder, plannerFor } from "./fixedProfile.ts";

it("shows the bottleneck, its limit and the loads until the protocol changes", async () => {
  const fixture = join(__dirname, "../../../fixtures/optimizer/size-limit/protocol.ts");
  const text = readFileSync(fixture, "utf8");
  const cwd = writeTemporaryProject({ "protocol.ts": text });
  try {
    mkdirSync(join(cwd, "node_modules"));
    const { prediction } = await plannerFor(openFolder(cwd), { module: (await import(fixture)) as object })({
      machines: 4,
    });
    const compiled = compile(cwd, { emit: false });
    storePrediction(cwd, cwd, compiled.protocol, prediction);
    const lenses = predictionLensesOf(compiled, "protocol.ts").map((lens) => [
      text.slice(lens.span.start, lens.span.end),
      lens.text,
    ]);
    expect(lenses).toMatchInlineSnapshot(`
     [
       [
         "put",
         "bottleneck of the best plan for 4 machines, which has a speedup of 1.0",
       ],
       [
         "this.values.size",
         "this prevents a speedup of up to 17.7",
       ],
     ]
    `);
    expect(JSON.parse((await riven(["viz", "--json"], { cwd })).out)).toMatchObject({
      result: {
        picture: { forecast: { shown: { components: [{ role: "Store", load: 1 }] }, curve: prediction.curve } },
      },
    });
    writeFileSync(join(cwd, "protocol.ts"), `${text}\n`);
    expect(readPrediction(cwd)).toBeUndefined();
  } finally {
    rmSync(cwd, { recursive: true, force: true });
  }
});

it("places instances in processes by their predicted load", async () => {
  const { prediction } = await plannerFor(openFolder("samples/voting"), voting)({ machines: "existing" });
  const leaderIn = (known: typeof prediction | undefined): readonly (readonly string[])[] =>
    planCluster({ system: voting, rewritten }, { processes: 2, prediction: known })
      .processes.filter(({ name }) => name.startsWith("leader"))
      .map(({ instances }) => instances);
  expect(leaderIn(prediction)).toHaveLength(2);
  expect(leaderIn(prediction).flat().sort()).toEqual(leaderIn(undefined).flat().sort());
  expect(leaderIn(prediction)).not.toEqual(leaderIn(undefined));
});
