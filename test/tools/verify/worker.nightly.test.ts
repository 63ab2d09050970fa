/** The reach of a build's verification, on wrong rewrites that short runs of simple values miss. */
import { rmSync } from "node:fs";
import { compile } from "../../../plugin/compile.ts";
import { verifyOutput } from "../../../tools/build/verifyOutput.ts";
import type { VerificationReport } from "../../../tools/verify/worker/job.ts";
import { serverFixture } from "../../support/serverFixture.ts";
import { writeTemporaryProject } from "../../support/temporaryProject.ts";
import { writeFiles } from "../../support/writeFiles.ts";

/** Verifies the output of a compiler that has missed an access, and the code in comments that begin with `!`. */
function verifyForced(members: string, top = ""): VerificationReport | undefined {
  const { files } = serverFixture(members, '{ main: { by: "id", into: 3 } }', top);
  const reveal = (text = ""): string => text.replaceAll(/\/\*!(.*?)\*\//g, "$1").replaceAll('"first"', "{ at: [0] }");
  const root = writeTemporaryProject(files);
  try {
    const compiled = compile(root, { forceUnsafe: "checked" });
    writeFiles(root, { "protocol.ts": reveal(files["protocol.ts"]) });
    return verifyOutput({ ...compiled, files: compiled.files.map((file) => ({ ...file, text: reveal(file.text) })) })
      .report;
  } finally {
    rmSync(root, { recursive: true });
  }
}

const lockout = (limit: number): string => `
  private readonly fails = new Map<string, number>();
  private readonly banned = new Set<string>();
  @Ask() failed(m: { id: string; ip: string }): boolean {
    const n = (this.fails.get(m.id) ?? 0) + 1;
    this.fails.set(m.id, n);
    if (n < ${String(limit)}) return false;
    const was = this.banned.has(m.ip);
    this.banned.add(m.ip);
    return was;
  }`;
const ORDERS = `
  private readonly orders = new Map<string, Order>();
  @Ask() place(m: { id: string }): number { const order = new Order(); this.orders.set(m.id, order); return order.no; }`;
const unique = (columns: string, test: string): string => `
  private readonly users = new Map<string, string>();
  private readonly emails = new Set<string>();
  @Ask() register(m: { id: string; email: string; ${columns} }): boolean {
    this.users.set(m.id, m.email);
    if (!(${test}) || this.emails.has(m.email)) return false;
    this.emails.add(m.email);
    return true;
  }`;
const SWEEP = `
  private readonly jobs = new Map<string, { done: boolean }>();
  @Ask() put(m: { id: string; done: boolean }): boolean {
    const had = this.jobs.has(m.id);
    this.jobs.set(m.id, { done: m.done });
    return had;
  }
  @Every(1000) sweep(): void {
    let n = 0;
    for (const [id, job] of this.jobs) if (job.done && n++ < 100) this.jobs.delete(id);
  }`;
const TOP_TEN = `
  private readonly scores = new Map<string, number>();
  @Ask() score(m: { id: string; n: number }): boolean { this.scores.set(m.id, m.n); return true; }
  @Ask() top(_: { q: number }): [string, number][] {
    const all = [...this.scores].sort((a, b) => b[1] - a[1] || (a[0] < b[0] ? -1 : 1));
    /*! all.splice(10); */
    return all;
  }`;
const IS_VALID = String.raw`/^[^@\s]+@[^@\s]+\.\w+$/.test(m.email) && m.code.startsWith("v-") && m.pin.length === 16`;

it.each([
  ["twenty failures of one user", "long", lockout(20), ""],
  ["a static field in each process", "long", ORDERS, "class Order { static next = 1; readonly no = Order.next++; }"],
  ["over a hundred entries", "long", SWEEP, ""],
  ["eleven entries", "long", TOP_TEN, ""],
  ["a long list", "long", unique("tags: number[]", "m.tags.length > 30"), ""],
  ["three well-formed strings", "generated", unique("code: string; pin: string", IS_VALID), ""],
])("finds a counterexample that needs %s", (_, workload, members, top) => {
  expect(verifyForced(members, top)?.counterexample?.workload).toBe(workload);
});

it("locates the branch behind a limit that no run reaches", () => {
  expect(verifyForced(lockout(5000))?.reach?.branches).toEqual({
    total: 2,
    unreached: [{ file: "protocol.ts", line: 10, column: 9, text: "n < 5000", never: "false" }],
  });
});

it.each([
  ["draws a value that a reply shows", "export const BOOT = Math.random();", ""],
  [
    "draws the initial value of a field",
    "export const BOOT = Math.random();",
    "private readonly boot = BOOT; @Ask() read(_: { id: string }): number { return this.boot; }",
  ],
  ["awaits", "export const BOOT = await Promise.resolve(1);", ""],
])("warns, and shares one copy, if loading %s", (_, top, members) => {
  const report = verifyForced(ORDERS + members, `${top} class Order { readonly no = BOOT; }`);
  expect([report?.counterexample?.problem, report?.caveats]).toMatchObject([undefined, [{ kind: "loading" }]]);
});
