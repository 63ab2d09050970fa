/** These tests run the real measuring processes, so they assert nothing that depends on a time. */
import { existsSync, mkdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import type { Prediction } from "../../../plugin/internal.ts";
import { writeTemporaryProject } from "../../support/temporaryProject.ts";
import { repository, riven } from "./riven.ts";

const blocked = readFileSync(join(repository, "test/fixtures/optimizer/size-limit/protocol.ts"), "utf8");
const store = blocked.replace(/^.*\/\/ planted\n/gm, "");
const roots: string[] = [];

function project(protocol: string): string {
  const root = writeTemporaryProject({ "protocol.ts": protocol });
  mkdirSync(join(root, "node_modules"));
  roots.push(root);
  return root;
}

afterAll(() => {
  for (const root of roots) rmSync(root, { recursive: true, force: true });
});

it("writes a plan for generated clients, replaces only its own plan, and checks an existing one", async () => {
  const cwd = project(store);
  const file = join(cwd, "riven.plan.ts");
  const plan = (...argv: readonly string[]) => riven(["plan", "--quick", "--in-flight", "1000000", ...argv], { cwd });
  const first = await plan("--machines", "3", "--write");
  expect(first).toMatchObject({
    exitCode: 0,
    out: expect.stringContaining("The workload is generated clients") as string,
  });
  expect(readFileSync(file, "utf8")).toContain('main: { by: "key", into: 3 }');
  expect((await plan("--check")).out).toContain("The existing plan is this plan.");
  // With few machines, the margin would depend on the measured cost of the handler.
  expect(await plan("--check", "--machines", "32")).toMatchObject({
    exitCode: 1,
    out: expect.stringContaining("% behind the best") as string,
  });

  expect((await plan("--machines", "2", "--write")).exitCode).toBe(0);
  const edited = readFileSync(file, "utf8").replace("into: 2", "into: 5");
  writeFileSync(file, edited);
  expect(await plan("--machines", "2", "--write")).toMatchObject({
    exitCode: 2,
    err: expect.stringContaining("edited by hand") as string,
  });
  expect(readFileSync(file, "utf8")).toBe(edited);
  const forced = JSON.parse((await plan("--machines", "2", "--write", "--force", "--json")).out) as { result: object };
  expect(forced.result).toMatchObject({
    written: "riven.plan.ts",
    plan: readFileSync(file, "utf8"),
    existing: { machines: 5 },
  });
});

it("removes its own plan when none helps any longer, so that the build succeeds", async () => {
  const cwd = project(store);
  const write = (machines: string) =>
    riven(["plan", "--quick", "--in-flight", "1000000", "--machines", machines, "--write"], { cwd });
  const build = async () => (await riven(["build", "--no-verify"], { cwd })).exitCode;
  await write("3");
  expect(await build()).toBe(0);
  writeFileSync(join(cwd, "protocol.ts"), blocked);
  expect(await build()).toBe(1);
  expect((await write("1")).out).toContain("removed riven.plan.ts");
  expect(await build()).toBe(0);
  expect(["riven.plan.ts", "rewritten/store.main.ts"].filter((path) => existsSync(join(cwd, path)))).toEqual([]);
});

it.each([true, false])("mentions repartitioning only if the state is durable (%s)", async (isDurable) => {
  const durable = store.replace("import { ", "import { Durable, ").replace("private readonly values", "@Durable() $&");
  const argv = ["plan", "--quick", "--in-flight", "1000000", "--machines", "3", "--write"];
  const { out } = await riven(argv, { cwd: project(isDurable ? durable : store) });
  expect(out).toContain("wrote riven.plan.ts");
  expect(out.includes("run riven migrate")).toBe(isDurable);
});

it("refuses options that would be ignored", async () => {
  expect((await riven(["plan", "samples/voting", "--write"])).err).toContain("--write requires --machines.");
  expect((await riven(["plan", "samples/voting", "--force"])).err).toContain("--force requires --write.");
});

it("explains a workload in which nothing completes", async () => {
  const cwd = project(store.replace(/^.*from\.stored.*\n/m, ""));
  expect(await riven(["plan"], { cwd })).toMatchObject({
    exitCode: 1,
    out: expect.stringContaining("No command completed.") as string,
  });
});

it("writes nothing when it is interrupted", async () => {
  const cwd = project(store);
  const result = await riven(["plan", "--machines", "3", "--write"], { cwd, interrupted: () => Promise.resolve() });
  expect(result).toMatchObject({ exitCode: 1, out: "Interrupted. Nothing was written.\n" });
  expect(existsSync(join(cwd, "riven.plan.ts"))).toBe(false);
});

test("gives the best plan the speedup that the curve has for its machines", async () => {
  // A handler without work gains so little that noise could decide against the plan.
  const busy = store.replace(
    /const count = .*/,
    "let count = this.values.get(m.key)?.count ?? 0;\nfor (let i = 0; i < 5000; i++) count = (count * 31 + i) % 1000003;",
  );
  const { out } = await riven(["plan", "--machines", "2", "--json"], { cwd: project(busy) });
  expect(JSON.parse(out)).toMatchObject({
    ok: true,
    result: { best: { components: [{ by: "key" }] } },
  });
  const { best, curve } = (JSON.parse(out) as { result: Prediction }).result;
  expect(curve.find(({ machines }) => machines === best.machines)?.speedup).toBeCloseTo(best.speedup);
});
