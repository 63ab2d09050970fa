import { compileProject } from "../../../plugin/pipeline.ts";
import { sceneOf } from "../../../tools/viz/layout/scene.ts";
import { describePicture } from "../../../tools/viz/picture/describePicture.ts";
import { readFixture, sourcesOf } from "../../support/fixtures.ts";
import { openInMemory } from "../../support/openInMemory.ts";

test("draws the calls of a moved stage as one edge from the component of its callers", () => {
  const compiled = compileProject(openInMemory(sourcesOf(readFixture("stage-as-proxy-leader"))), { emit: false });
  const picture = describePicture(compiled, { name: "proxy", folder: ".", file: String });
  expect(picture.messages.filter(({ receiver }) => receiver === "Leader.propose")).toMatchObject([
    { name: "proposeStage", from: "Leader.main", to: "Leader.proxy", senders: ["Leader.request", "Leader.retry"] },
  ]);
  expect(picture.cards.at(-1)).toMatchObject({
    decoupledBy: "stage decoupling",
    rows: [{ name: "accepted" }, { name: "proposeStage", kind: "stage", key: "slot" }],
  });
  expect(sceneOf(picture, "before").cards.at(-1)?.rows.at(-1)).toMatchObject({ name: "propose", kind: "stage" });
});
