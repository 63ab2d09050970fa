/** The plan decides how a stage is analysed, so each of these results must follow an edit of the plan alone. */
import { applyEdits } from "../../../../plugin/diagnostics/applyEdits.ts";
import { Assistant } from "../../../../plugin/editor/engine/assistant.ts";
import { readFixture } from "../../../support/fixtures.ts";
import { Workspace } from "../lsp/editor.ts";

const { "protocol.ts": PROTOCOL = "", "riven.plan.ts": PLAN = "" } = readFixture("stage-as-proxy-leader").files;
const NO_PLAN = PLAN.replace(/plan\(Leader.*\);/, "[];");

const workspace = new Workspace();
const assistant = new Assistant();
const [folder, file, planFile] = [workspace.at("s"), workspace.at("s/protocol.ts"), workspace.at("s/riven.plan.ts")];
beforeAll(() => {
  workspace.write("s/protocol.ts", PROTOCOL);
  workspace.write("s/riven.plan.ts", PLAN);
});
afterAll(() => workspace.remove());

const hoverAt = (text: string): string | undefined => assistant.describe(file, PROTOCOL.indexOf(text))?.markdown;
const STAGE = "propose(slot: number";

it("describes a stage, its state and its callers as the plan moves it or not", () => {
  for (const plan of [PLAN, NO_PLAN, PLAN]) {
    assistant.setText(planFile, plan);
    const isMoved = plan === PLAN;
    expect(assistant.check(folder).diagnostics).toEqual([]);
    expect(hoverAt(STAGE)).toContain(isMoved ? "Runs in **proxy** (2 partitions)" : "runs inside its callers");
    expect(hoverAt("request(")).toContain(isMoved ? "calls stage `propose`" : "sends `request -> Acceptor.accept`");
    const hint = assistant.hints(file).find(({ span }) => span.start === PROTOCOL.indexOf(STAGE));
    expect(hint?.text).toBe(isMoved ? "proxy × 2" : undefined);
  }
});

it("offers to move a stage with the handler that shares its state", () => {
  assistant.setText(planFile, NO_PLAN);
  while (assistant.searchSteps(file));
  expect(assistant.lenses(file).map(({ text }) => text)).toContain(
    "move propose, accepted to a separate component: stage decoupling",
  );
  const [step] = assistant.stepsAt(file, PROTOCOL.indexOf(STAGE));
  assistant.setText(planFile, applyEdits(NO_PLAN, step?.edits ?? []));
  expect(assistant.check(folder).diagnostics).toEqual([]);
  expect(hoverAt("accepted(m")).toContain("Proved by *stage decoupling*");
});
