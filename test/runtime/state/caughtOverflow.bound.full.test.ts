/** A handler that catches a stack overflow goes on, so the log must know of each write that took effect before it. */
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { compileBothForms } from "../../support/bothForms.ts";
import { serverFixture } from "../../support/serverFixture.ts";

const WRITES = [
  "this.last = n",
  "this.entries.set(n, { n })",
  "this.entries.delete(-n)",
  "this.entries.get(-n)!.n = 0",
  "this.entries.clear()",
  "this.members.add(n)",
  "this.members.delete(-n)",
  "this.table[n] = [n]",
  "delete this.table[-n]",
  "this.table[-n]!.push(n)",
  "this.list.push(n)",
  "this.list[n] = 0",
  "this.list.pop()",
  "this.list.shift()",
  "this.list.unshift(n)",
  "this.list.splice(n, 2, n)",
  "this.list.length = 200 - n",
  "this.list.reverse()",
];

/** `write` descends until the stack overflows, and tries its write on the way back, each time with a little more room. */
const MEMBERS = `@Durable() private last = 0;
  @Durable() private readonly entries = new Map<number, { n: number }>();
  @Durable() private readonly members = new Set<number>();
  @Durable() private readonly table: Record<number, number[]> = {};
  @Durable() private readonly list: number[] = [];
  private failures = 0;
  @Ask() fill(): void {
    for (let n = 1; n <= 200; n++) { this.entries.set(-n, { n }); this.members.add(-n); this.table[-n] = [n]; this.list[n - 1] = n; }
  }
  private apply(kind: number, n: number): void {
    ${WRITES.map((write, kind) => `if (kind === ${String(kind)}) ${write};`).join("\n")}
  }
  private descend(kind: number, depth: number): number {
    let n = 1;
    try { if (depth < 1e6) n = this.descend(kind, depth + 1) + 1; } catch {}
    try { if (n <= 100) this.apply(kind, n); } catch { this.failures++; }
    return n;
  }
  // V8 needs much stack to compile a function, so the write first runs where it cannot fail.
  @Ask() warm(m: { kind: number }): void { this.apply(m.kind, 150); }
  @Ask() write(m: { kind: number }): number { this.descend(m.kind, 0); return this.failures; }
  @Ask() read(): string { return JSON.stringify([this.last, [...this.entries], [...this.members], this.table, this.list]); }`;

it("recovers the state that a handler has left after it caught overflows inside its writes", async () => {
  const run = compileBothForms(serverFixture(MEMBERS, "{ main: {} }"));
  const failures: number[] = [];
  for (const [kind, write] of WRITES.entries()) {
    const data = mkdtempSync(join(tmpdir(), "riven-overflow-"));
    try {
      const before = await run(
        "original",
        async (running) => {
          await running.ask("Server.fill");
          await running.ask("Server.warm", { kind });
          await running.ask("Server.fill");
          failures.push(Number(await running.ask("Server.write", { kind })));
          return running.ask("Server.read");
        },
        data,
      );
      const after = await run("original", (running) => running.ask("Server.read"), data);
      expect([write, before]).toEqual([write, expect.stringMatching(/^\[/)]);
      expect([write, after]).toEqual([write, before]);
    } finally {
      rmSync(data, { recursive: true });
    }
  }
  // The engine may inline a single write, which then needs no stack.
  expect(failures.filter((count) => count > 0 && count < 100)).not.toEqual([]);
});
