/** `riven build`, `verify` and `run` on protocols without a `run.ts`, in projects on disk. */
import { existsSync, mkdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { BuiltProtocols } from "../../../plugin/bundler/builtProtocols.ts";
import { writeTemporaryProject } from "../../support/temporaryProject.ts";
import { riven, type Ended } from "../cli/riven.ts";

/** The rewrite is wrong when `key.ts` does not keep its word, which the static checker takes on trust. */
const PROTOCOL = `
import { injective, On, Role, type Ref } from "riven";
import { encode } from "./key.ts";

const keyOf = injective(encode);

@Role({ external: true })
export abstract class Visitor {
  abstract counted(m: { n: number }): void;
}

@Role()
export class Pages {
  private readonly visits = new Map<string, number>();

  @On() visit(m: { page: string }, from: Ref<Visitor>): void {
    const n = (this.visits.get(keyOf(m.page)) ?? 0) + 1;
    this.visits.set(keyOf(m.page), n);
    from.counted({ n });
  }
}`;
const PLAN = `
import { plan } from "riven";
import { Pages } from "./protocol.ts";
export default plan(Pages, { main: { by: "page", into: 2 } });`;
const RIGHT = "export const encode = (page: string): string => `/${page}`;";
const WRONG = "export const encode = (page: string): string => String(page.length);";

const roots: string[] = [];
afterAll(() => {
  for (const root of roots) rmSync(root, { recursive: true });
});

function project(key: string): { readonly root: string; readonly run: (...argv: string[]) => Promise<Ended> } {
  const root = writeTemporaryProject({ "protocol.ts": PROTOCOL, "riven.plan.ts": PLAN, "key.ts": key });
  mkdirSync(join(root, "node_modules"));
  roots.push(root);
  return { root, run: (...argv) => riven(argv, { cwd: root }) };
}

it("writes nothing for a counterexample, and says how to inspect it", async () => {
  const { root, run } = project(WRONG);
  const refused = await run("build");
  expect(refused.exitCode).toBe(1);
  expect(refused.out).toMatch(/RVN432[^]*sends visit\(\{ page: "\w" \}\)[^]*Nothing was written/);
  expect(existsSync(join(root, "rewritten"))).toBe(false);

  const forced = await run("build", "--no-verify");
  expect(forced).toMatchObject({ exitCode: 0, out: expect.stringContaining("not verified: --no-verify") as string });
  const [, command = ""] = /`riven (verify[^`]*)`/.exec(refused.out) ?? [];
  const saving = ["--save", "found.json", "--save-test", "found.test.ts"];
  expect(await run(...command.split(/\s+/), ...saving)).toMatchObject({ exitCode: 1, err: "" });
  expect((await run("verify", "--replay", "found.json")).out).toMatch(/^violated cycle/);
  expect(readFileSync(join(root, "found.test.ts"), "utf8")).toMatch(
    /generateSystem\(\{.*\}, \[roles0\], "generated"\)/,
  );
});

it("caches a pass for builds and bundlers, until a file that the protocol loads changes", async () => {
  const { root, run } = project(RIGHT);
  expect((await run("build")).out).toMatch(/^verified: \d+ runs with generated clients matched the original\.\n/);
  const { result } = JSON.parse((await run("build", "--json")).out) as { readonly result: object };
  expect(result).toMatchObject({ written: [], verification: { verdict: "verified", cached: true } });
  expect(new BuiltProtocols().build(root)).toMatchObject({ isWritten: true, findings: [] });

  // The output is the same as before, so only the cache's list of inputs can notice this.
  writeFileSync(join(root, "key.ts"), WRONG);
  expect(new BuiltProtocols().build(root)).toMatchObject({ isWritten: false, findings: [{ code: "RVN432" }] });
});

it("falls back to default nodes when run.ts is broken, and warns", async () => {
  const { root, run } = project(WRONG);
  writeFileSync(join(root, "run.ts"), 'throw new Error("unfinished");');
  const { out, exitCode } = await run("build");
  expect(exitCode).toBe(1);
  expect(out).toMatch(/RVN432/);
  expect(out).toMatch(/RVN435[^]*run\.ts could not be used: unfinished/);
});

it("verifies and runs without a run.ts", async () => {
  const { run } = project(RIGHT);
  await run("build", "--no-verify");
  const verified = await run("verify", "--seeds", "20");
  expect(verified.out).toMatch(/^verified .*\n[^]*runs of the boundary workload also matched/);
  for (const transport of ["memory", "tcp"]) {
    const { out, exitCode } = await run(
      "run",
      "--transport",
      transport,
      "--seconds",
      "0.5",
      "--warm-up",
      "0.1",
      "--json",
    );
    expect(exitCode).toBe(0);
    expect((JSON.parse(out) as { result: { commands: number } }).result.commands).toBeGreaterThan(0);
  }
});
