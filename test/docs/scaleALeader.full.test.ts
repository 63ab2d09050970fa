/** Follows the guide to scaling a leader: writes its files, runs its commands, and compares their output. */
import { readFileSync, rmSync } from "node:fs";
import { compileProject } from "../../plugin/pipeline.ts";
import { openInMemory } from "../support/openInMemory.ts";
import { writeTemporaryProject } from "../support/temporaryProject.ts";
import { writeFiles } from "../support/writeFiles.ts";
import { riven } from "../tools/cli/riven.ts";
import { outputPattern, parseTutorial } from "./tutorial.ts";

const PAGE = "docs/guides/scale-a-leader.md";
const steps = parseTutorial(PAGE);

function lastVersionOf(path: string): string {
  return steps.flatMap((step) => (step.kind === "file" && step.path === path ? [step.text] : [])).at(-1) ?? "";
}

function componentsOf(protocol: string, plan: string): readonly string[] {
  const project = openInMemory({ "protocol.ts": protocol, "riven.plan.ts": plan });
  const { diagnostics, rewrite } = compileProject(project, { emit: false });
  expect(diagnostics.map(({ code, message }) => `${code}: ${message}`)).toEqual([]);
  return rewrite.roles.flatMap(({ components }) => components.map(({ name }) => name));
}

it("prints what the guide quotes", async () => {
  expect.assertions(2);
  const cwd = writeTemporaryProject({});
  try {
    for (const step of steps) {
      if (step.kind === "file") {
        writeFiles(cwd, { [step.path]: step.text });
        continue;
      }
      const result = await riven(step.command.replace("npx riven ", "").split(" "), { cwd });
      expect(result).toMatchObject({ exitCode: 0, out: expect.stringMatching(outputPattern(step.output)) as string });
    }
  } finally {
    rmSync(cwd, { recursive: true });
  }
});

it("keeps its plan if the log and the store are durable", () => {
  const protocol = lastVersionOf("store/protocol.ts")
    .replace("import { On", "import { Durable, On")
    .replace(/private (readonly log|readonly store|applied) /g, "@Durable() $&");
  expect(protocol.match(/@Durable/g)).toHaveLength(3);
  expect(componentsOf(protocol, lastVersionOf("store/riven.plan.ts"))).toEqual(["main", "executor", "proxy"]);
});

it("has a collector that the compiler accepts", () => {
  const plan = `import { plan } from "riven";
    import { Replica } from "./protocol.ts";
    export default plan(Replica, ${/`(\{ collector: .*?)`/.exec(readFileSync(PAGE, "utf8"))?.[1] ?? ""});`;
  expect(componentsOf(lastVersionOf("collector/protocol.ts"), plan)).toEqual(["main", "collector"]);
});
