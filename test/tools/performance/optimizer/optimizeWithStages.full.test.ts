import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import type { SystemDefinition } from "../../../../runtime/index.ts";
import { componentsOf, fixtureFolder, openFolder, plannerFor, render, type Planner } from "./fixedProfile.ts";

const folders: string[] = [];

afterAll(() => {
  for (const folder of folders) rmSync(folder, { recursive: true });
});

const UNORDERED = 'export default [];\nexport const network = "unordered";\n';

/** Plans a copy of the fixture, in which some methods are stages. */
async function plannerWith(
  stages: readonly string[],
  extra: { readonly [handler: string]: number },
  { plan = UNORDERED, edit = (text: string): string => text } = {},
): Promise<Planner> {
  const read = (name: string): string => readFileSync(join(fixtureFolder("one-class-log"), name), "utf8");
  const protocol = stages.reduce(
    (text, stage) => text.replace(`private ${stage}(`, "@Stage() $&"),
    stages.length === 0 ? read("protocol.ts") : read("protocol.ts").replace("self, type", "self, Stage, type"),
  );
  mkdirSync("test/.tmp", { recursive: true });
  const folder = mkdtempSync(join(process.cwd(), "test/.tmp/stages-"));
  folders.push(folder);
  const files = { "protocol.ts": edit(protocol), "run.ts": read("run.ts"), "riven.plan.ts": plan };
  for (const [name, text] of Object.entries(files)) writeFileSync(join(folder, name), text);
  const { default: system } = (await import(join(folder, "run.ts"))) as { default: SystemDefinition };
  return plannerFor(openFolder(folder), system, extra);
}

it("proposes the stage of an executor if applying the commands takes the time", async () => {
  const { prediction } = await (await plannerWith([], { learn: 100 }))({ machines: 30 });
  expect(prediction.blocked?.steps[0]).toMatchObject({ edit: "executor", stages: [{ name: "apply" }] });
  expect(render(prediction)).toMatch(/protocol.ts:\d+:3: put `@Stage\(\)` on `apply`/);
});

it("proposes the stage of a proxy leader if the messages take the time", async () => {
  const { prediction } = await (await plannerWith([], {}))({ machines: 30 });
  expect(prediction.blocked?.steps[0]).toMatchObject({ edit: "proxy-leader", stages: [{ name: "propose" }] });
});

it("moves and partitions the declared stages, and prices each by its measured time", async () => {
  const planner = await plannerWith(["propose", "apply"], { apply: 100 });
  const optimized = await planner({ machines: 60 });
  expect(componentsOf(optimized).join("\n")).toMatch(/executor: apply by command.key × \d+/);
  expect(componentsOf(optimized).join("\n")).toContain("proxy: propose, accepted");
  expect(optimized.prediction.best.speedup).toBeGreaterThan(4);
  expect(optimized.prediction.caveats.filter((caveat) => caveat.includes("skipped"))).toEqual([]);
});

it("leaves a stage with its callers if it is too cheap to move", async () => {
  const optimized = await (await plannerWith(["propose", "apply"], {}))({ machines: 6 });
  expect(componentsOf(optimized)).toEqual(["Replica.main", "Replica.proxy: propose, accepted"]);
});

it("prices an existing plan that moves a stage", async () => {
  const plan = `import { plan } from "riven";
    import { Replica } from "./protocol.ts";
    export default plan(Replica, { executor: { moves: ["apply"], by: "command.key", into: 2 } });
    export const network = "unordered";`;
  const { prediction } = await (await plannerWith(["apply"], { apply: 100 }, { plan }))({ machines: 30 });
  expect(prediction.existing?.speedup).toBeGreaterThan(1.8);
  expect(prediction.existing?.speedup).toBeLessThan(prediction.best.speedup);
});

it("shows why a busy stage cannot move", async () => {
  const edit = (text: string): string => text.replace("command.value);", "command.value + String(this.applied));");
  const { prediction } = await (await plannerWith(["apply"], { apply: 100 }, { edit }))({ machines: 30 });
  expect(render(prediction)).toMatch(/A stage cannot move.*RVN216.*pass the value to the stage as an argument/);
});

it("plans a role that every plan is refused for, because no handler writes its durable field", async () => {
  const edit = (text: string): string =>
    text
      .replace("private next = 0;", "$& @Durable() private readonly views = [0];")
      .replace("(this.next, ", "(this.next, this.views.length - 1, ");
  const { prediction } = await (await plannerWith(["apply"], { apply: 100 }, { edit }))({ machines: 6 });
  expect(prediction.best.speedup).toBe(1);
  expect(render(prediction)).toContain("RVN183");
});
