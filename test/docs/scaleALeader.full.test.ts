/** Follows the guide to scaling a leader, from the textbook's protocol to the sample. */
import { readFileSync, rmSync } from "node:fs";
import { compile } from "riven/compiler";
import { writeTemporaryProject } from "../support/temporaryProject.ts";
import { itNightly } from "../support/tier.ts";
import { blocksOf } from "./markdown.ts";
import { applyDiff } from "./tutorial.ts";

const PLAN = "riven.plan.ts";

const files: { [path: string]: string } = {
  "protocol.ts": readFileSync("test/fixtures/optimizer/viewstamped/protocol.ts", "utf8"),
  [PLAN]: `import { plan } from "riven";
import { Replica } from "./protocol.ts";

export default plan(Replica, {
});
`,
};

/** The files at the end of each section, whose last diff is that of the plan. */
const stages = blocksOf("docs/guides/scale-a-leader.md").flatMap(({ caption = "", text }) => {
  files[caption] = applyDiff(files[caption] ?? "", text);
  return caption === PLAN ? [{ ...files }] : [];
});

function componentsOf(stage: typeof files | undefined): readonly string[] {
  const root = writeTemporaryProject(stage ?? {});
  try {
    const { diagnostics, rewrite } = compile(root, { emit: false });
    expect(diagnostics.map(({ code, message }) => `${code}: ${message}`)).toEqual([]);
    return rewrite.roles.flatMap(({ components }) => components.map(({ name }) => name));
  } finally {
    rmSync(root, { recursive: true });
  }
}

it("ends with the sample", () => {
  expect(files["protocol.ts"]).toBe(readFileSync("samples/viewstamped/protocol.ts", "utf8"));
});

it("ends with a plan that the compiler accepts", () => {
  expect(componentsOf(stages[2])).toEqual(["main", "broadcaster", "collector", "executor"]);
});

itNightly("has such a plan after each earlier section", () => {
  expect(componentsOf(stages[0])).toEqual(["main", "broadcaster"]);
  expect(componentsOf(stages[1])).toEqual(["main", "broadcaster", "collector"]);
});
