/** A build checks the invariants, even without a plan, and explains a violation. */
import { existsSync, rmSync } from "node:fs";
import { join } from "node:path";
import { compileCached } from "../../../tools/build/compilation.ts";
import { jobForBuild } from "../../../tools/build/verificationJob.ts";
import { writeTemporaryProject } from "../../support/temporaryProject.ts";
import { riven, type CommandResult } from "../cli/riven.ts";

function protocol(reply: string, invariant = ""): string {
  return `import { Every, On, Role, type Ref } from "riven"; import * as riven from "riven";
    @Role({ external: true }) export abstract class Client { abstract added(m: { id: string; total: number }): void; }
    @Role() export class Counter {
      private total = 0;
      private beats = 0;
      @On() add(m: { id: string }, from: Ref<Client>): void { this.total++; from.added({ id: m.id, total: ${reply} }); }
      @Every(100) beat(): void { this.beats++; }
      ${invariant}
    }`;
}

function atMost(limit: number): string {
  return `@riven.Invariant() static isSmall(nodes: riven.Snapshot): boolean {
    return nodes.all(Counter).every(({ total }) => total <= ${String(limit)});
  }`;
}

function system(options: string): string {
  return `import { peer } from "riven";
    import { instances, system } from "riven/runtime";
    import { counter, linearizable } from "riven/testing";
    import { Client, Counter } from "./protocol.ts";
    class Adder extends Client {
      private readonly counter = peer(() => Counter);
      request(n: number): string { this.counter.add({ id: String(n) }); return String(n); }
      added(m: { id: string }): string { return m.id; }
    }
    const isOneCounter = linearizable(counter(), ({ message, payload }) => {
      const { id, total } = payload as { id: string; total: number };
      return message === "add" ? { calls: id, input: { f: "add", value: 1 } as const } : { answers: id, output: total };
    });
    export default system({ name: "counter", roles: [instances(Counter, 1)], clients: { driver: Adder }, ${options} });`;
}

const roots: string[] = [];
afterAll(() => {
  for (const root of roots) rmSync(root, { recursive: true });
});

function project(files: Record<string, string>): { root: string; run: (...argv: string[]) => Promise<CommandResult> } {
  const root = writeTemporaryProject(files);
  roots.push(root);
  return { root, run: (...argv) => riven(argv, { cwd: root }) };
}

it("refuses a history that is not linearizable, and shows the operation", async () => {
  const { root, run } = project({ "protocol.ts": protocol("0"), "run.ts": system("invariants: [isOneCounter]") });
  const built = await run("build");
  expect([built.exitCode, existsSync(join(root, "rewritten"))]).toEqual([1, false]);
  await run("build", "--no-verify");
  const [, command = ""] = /`riven (verify[^`]*)`/.exec(built.out) ?? [];
  const verified = await run(...command.split(/\s+/));
  expect(verified.exitCode).toBe(1);
  for (const { out } of [built, verified]) {
    const text = out.replaceAll(/\s+/g, " ");
    expect(text).toContain("add 1 of process client-1 returned 0, but the model expected 1.");
    expect(text).toMatch(/sends add\(.*receives added\(/);
    expect(text).not.toMatch(/differ|diverge|timer beat/);
  }
});

it("refuses a role that violates its own invariant", async () => {
  const { exitCode, out } = await project({ "protocol.ts": protocol("1", atMost(1)), "run.ts": system("") }).run(
    "build",
  );
  expect(exitCode).toBe(1);
  expect(out).toMatch(/RVN432[^]*"Counter.isSmall" does not hold/);
});

it("says that the invariants have held, and that they met no faults", async () => {
  const { exitCode, out } = await project({ "protocol.ts": protocol("1", atMost(99)), "run.ts": system("") }).run(
    "build",
  );
  expect(exitCode).toBe(0);
  expect(out).toMatch(/^verified: the invariants held in \d+ runs.*\n {2}The invariants were not tested under faults/);
});

it("says that the invariants need a driver", async () => {
  const { exitCode, out } = await project({ "protocol.ts": protocol("1", atMost(0)) }).run("build");
  expect(exitCode).toBe(0);
  expect(out).toMatch(/^not verified: the invariants need a driver in run\.ts\./);
});

it("starts no verifier for a protocol without a plan or an invariant", () => {
  const { root } = project({ "protocol.ts": protocol("1"), "run.ts": system("") });
  const compiled = compileCached(root).built();
  expect(compiled.files).not.toEqual([]);
  expect(jobForBuild(compiled)).toBeUndefined();
});
