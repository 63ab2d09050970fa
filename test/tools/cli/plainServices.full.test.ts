/** The commands on one project with plain services. The tests run in order. */
import { existsSync, mkdirSync, rmSync } from "node:fs";
import { join } from "node:path";
import { writeTemporaryProject } from "../../support/temporaryProject.ts";
import { riven } from "./riven.ts";

const cwd = writeTemporaryProject({
  "tickets/library.d.ts": "export declare function uniqueId(): number;",
  "tickets/library.js": "let count = 0; export const uniqueId = () => ++count;",
  "tickets/tickets.ts": `import { Ask, Service } from "riven";
    import { uniqueId } from "./library.js";
    @Service({ isolated: ["last"] }) export class Tickets {
      private readonly last = new Map<string, number>();
      constructor(private readonly step: number, private readonly prices: { of(queue: string): Promise<number> }) {}
      @Ask() async take(queue: string, tell: (ticket: number) => void): Promise<number> {
        const ticket = uniqueId() * this.step + (await this.prices.of(queue));
        this.last.set(queue, ticket);
        await tell(ticket);
        return ticket;
      }
    }`,
  "test.ts": `import { Tickets } from "./tickets/tickets.ts";
    await new Tickets(7, { of: async () => 100 }).take("a", () => undefined);`,
});
// The cache holds the recorded calls.
mkdirSync(join(cwd, "node_modules"));

afterAll(() => rmSync(cwd, { recursive: true }));

const run = (...argv: readonly string[]) => riven(argv, { cwd });

it("makes up no calls for a service with `isolated`", async () => {
  const { exitCode, out } = await run("build", "tickets");
  expect(out).toMatch(/^not tested: Tickets has `isolated`[^]*Tickets runs on threads only/);
  expect([exitCode, existsSync(join(cwd, "tickets/rewritten/service.ts"))]).toEqual([0, true]);
});

it.each(["up", "run", "plan", "bench", "viz"])("names the cause when it refuses `riven %s`", async (command) => {
  const { exitCode, err } = await run(command, "tickets");
  expect(err).toContain("No cluster can run it: `take` takes a handle.");
  expect(exitCode).toBe(2);
});

it("refutes `isolated` with the recorded call of a test that uses one key", async () => {
  const { exitCode, out, err } = await run("verify", "tickets", "--", process.execPath, "test.ts");
  expect(out + err).toMatch(/RVN432[^]*on one thread, the last one returns 114\.[^]*on two threads, it returns 107\./);
  expect(exitCode).toBe(1);
  expect((await run("build", "tickets", "--no-verify")).exitCode).toBe(0);
});
