/** Each case partitions a role by `k`. A continuation's accesses must count as those of the handler that creates it. */
import { openInMemory } from "../../../support/openInMemory.ts";
import { compileInAnyOrder } from "../../../support/compileInAnyOrder.ts";
import { bodyOf } from "../analysed.ts";

const PLAN = `import { plan } from "riven"; import { Node } from "./protocol.ts";
export default plan(Node, { main: { by: "k", into: 3 } });`;

/** Returns the codes of the errors for a handler's statements, and further members. */
function errorsOf(statements: string, members = ""): readonly string[] {
  const source = `
import { Ask, On, peer, peers, quorum, Role, type Ref } from "riven";
import { setTimeout as sleep } from "node:timers/promises";
interface M { k: string; other: string; n: number; list: string[] }
class Refused extends Error { constructor(readonly retry: () => void) { super("refused"); } }
@Role({ external: true }) export abstract class Client { abstract done(m: { value?: unknown }): void }
@Role() export class Store { @Ask() get(m: { k: string }): { k: string; n: number } { return { k: m.k, n: 1 }; } }
@Role() export class Node {
  private readonly store = peer(() => Store);
  private readonly stores = peers(() => Store);
  private readonly counts = new Map<string, number>();
  private readonly entries = new Map<string, { k: string; n: number; timer?: NodeJS.Timeout }>();
  private total = 0;
  private bump(k: string): number { this.counts.set(k, (this.counts.get(k) ?? 0) + 1); return this.counts.get(k) ?? 0; }
  private async later(k: string): Promise<string> { await sleep(1); this.bump(k); return k; }
  @On() async h(m: M, from: Ref<Client>): Promise<void> { from.done({ value: this.bump(m.k) }); ${statements} }
  ${members}
}`;
  const { diagnostics } = compileInAnyOrder(openInMemory({ "protocol.ts": source, "riven.plan.ts": PLAN }), {
    emit: false,
  });
  return diagnostics.filter(({ severity }) => severity === "error").map(({ code }) => code);
}

/** Each of these uses the key `KEY` in a continuation. */
const CONTINUATIONS: readonly (readonly [name: string, statements: string, members?: string])[] = [
  ["a timeout", "setTimeout(() => this.bump(KEY), 5);"],
  ["the argument of a timeout", "setTimeout((k: string) => this.bump(k), 5, KEY);"],
  ["an interval that clears itself", "const t = setInterval(() => { if (this.bump(KEY) > 3) clearInterval(t); }, 5);"],
  [
    "a timeout that repeats itself",
    "const tick = (): void => { if (this.bump(KEY) < 3) setTimeout(tick, 5); }; tick();",
  ],
  ["an immediate", "setImmediate(() => this.bump(KEY)).unref();"],
  ["a microtask", "queueMicrotask(() => this.bump(KEY));"],
  ["code after a sleep", "await new Promise((done) => setTimeout(() => done(0), 5)); this.bump(KEY);"],
  ["the result of an awaited call", "this.bump(await this.same(KEY));", "private async same(k: string) { return k; }"],
  ["a call that is not awaited", "void this.later(KEY);"],
  ["code after a reply", "const { n } = await this.store.get(m); if (n > 0) this.bump(KEY);"],
  ["a `catch` of a request", "try { await this.store.get(m); } catch { this.bump(KEY); }"],
  ["a `finally`", "try { await this.store.get(m); } finally { this.bump(KEY); }"],
  ["`then`", "this.store.get(m).then(() => this.bump(KEY));"],
  ["the second callback of `then`", "this.store.get(m).then(undefined, () => this.bump(KEY));"],
  ["`catch` and `finally` of a promise", "this.store.get(m).catch(() => 0).finally(() => this.bump(KEY));"],
  ["`Promise.all`", "await Promise.all([this.store.get(m), this.later(KEY)]);"],
  ["`Promise.all` over a list", "await Promise.all(m.list.map(async () => { await sleep(1); this.bump(KEY); }));"],
  [
    "`Promise.allSettled`",
    "for (const r of await Promise.allSettled([this.store.get(m)])) if (r.status === 'rejected') this.bump(KEY);",
  ],
  ["`Promise.race`", "await Promise.race([new Promise(() => {}), this.store.get(m)]); this.bump(KEY);"],
  ["`Promise.any`", "await Promise.any([new Promise(() => {}), this.store.get(m)]); this.bump(KEY);"],
  ["`quorum`", "for (const r of await quorum(2, [...this.stores].map((s) => s.get(m)))) if (r.n > 0) this.bump(KEY);"],
  ["`for await`", "for await (const r of [this.store.get(m)]) if (r.n > 0) this.bump(KEY);"],
  ["a retry loop", "for (let i = 0; i < 3; i++) { try { await this.store.get(m); break; } catch { this.bump(KEY); } }"],
  [
    "a recursive retry",
    "await this.retry(KEY, 3);",
    "private async retry(k: string, left: number): Promise<void> { await sleep(1); this.bump(k); if (left > 0) await this.retry(k, left - 1); }",
  ],
  [
    "compensations in a list",
    "const undo: (() => Promise<string>)[] = []; try { await this.store.get(m); undo.push(() => this.later(KEY)); await sleep(1); } catch { for (const step of undo.reverse()) await step(); }",
  ],
  [
    "an entry that holds its timer",
    "const e: { k: string; n: number; timer?: NodeJS.Timeout } = { k: KEY, n: 0 }; clearTimeout(this.entries.get(m.k)?.timer); e.timer = setTimeout(() => this.entries.delete(e.k), 5); this.entries.set(m.k, e);",
  ],
  [
    "a resolver in the state",
    "await new Promise<void>((resolve) => { this.waiting.set(m.k, resolve); });",
    "private readonly waiting = new Map<string, () => void>(); @On() wake(m: M): void { this.waiting.get(KEY)?.(); this.bump(m.k); }",
  ],
  [
    "a chain of promises per key",
    "this.tails.set(m.k, (this.tails.get(m.k) ?? Promise.resolve('')).then(() => this.later(KEY)));",
    "private readonly tails = new Map<string, Promise<string>>();",
  ],
  [
    "the result of an `@Ask` handler",
    "",
    "@Ask() read(m: M): unknown { this.bump(m.k); return this.counts.get(KEY); }",
  ],
];

describe.each(CONTINUATIONS)("%s", (_, statements = "", members = "") => {
  const withKey = (key: string): readonly string[] =>
    errorsOf(statements.replaceAll("KEY", key), members.replaceAll("KEY", key));

  it("may use the key of its handler", () => {
    expect(withKey("m.k")).toEqual([]);
  });

  it("may not use another key", () => {
    expect(withKey("m.other")).toEqual(["RVN303"]);
  });
});

describe("what a continuation shares with its creator", () => {
  it.each([
    ["a variable that is assigned later", "let k = m.k; setTimeout(() => this.bump(k), 5); k = m.other;"],
    ["a variable that the continuation assigns", "let k = m.other; setTimeout(() => { k = m.k; }, 5); this.bump(k);"],
    [
      "a variable of a later iteration",
      "let k = m.k; for (const x of m.list) { k = m.k; setTimeout(() => this.bump(k), 5); k = x; }",
    ],
    ["a variable that is declared later", "setTimeout(() => this.bump(k), 5); const k = m.other;"],
    [
      "a variable of a nested function",
      "let k = m.k; const f = () => this.bump(k); setTimeout(() => f(), 5); k = m.other;",
    ],
    [
      "a variable between two timers",
      "let k = m.k; setTimeout(() => this.bump(k), 9); setTimeout(() => { k = m.other; }, 5);",
    ],
    [
      "a variable between two runs of an interval",
      "let k = m.k; setInterval(() => { this.bump(k); k = m.other; }, 5);",
    ],
    ["an object that changes later", "const box = { k: m.k }; setTimeout(() => this.bump(box.k), 5); box.k = m.other;"],
    [
      "an object that the continuation changes",
      "const box = { k: m.other }; void sleep(1).then(() => { box.k = m.k; }); this.bump(box.k);",
    ],
    [
      "an object with a method",
      "const box = { k: m.k, f: () => 0 }; setTimeout(() => this.bump(box.k), 5); box.k = m.other;",
    ],
    [
      "a list that grows later",
      "const list: string[] = []; setTimeout(() => list.forEach((k) => this.bump(k)), 5); list.push(m.other);",
    ],
    [
      "the argument of a concurrent call",
      "const box = { k: m.k }; const p = (async (b: { k: string }) => { await sleep(1); this.bump(b.k); })(box); box.k = m.other; await p;",
    ],
    [
      "an object that a `try` block has not finished",
      "let box = { k: m.k, isLate: true }; try { box = { k: m.k, isLate: false }; await sleep(1); box.isLate = true; } catch { if (!box.isLate) this.bump(m.other); }",
    ],
    [
      "a variable that a `try` block has not finished",
      "let undo = (): unknown => 0; try { let k = m.other; undo = () => this.bump(k); await sleep(1); k = m.k; } catch { undo(); }",
    ],
    ["a reply", "this.bump((await this.store.get(m)).k);"],
    ["a thenable", "await { then: (done: () => void) => { this.bump(m.other); done(); } };"],
    [
      "the reason of a rejection",
      "try { await Promise.all([new Promise(() => {}), Promise.reject(new Refused(() => this.bump(m.other)))]); } catch (e) { (e as Refused).retry(); }",
    ],
    [
      "an entry that passes through a promise",
      "this.entries.set(m.k, { k: '', n: 0 }); const e = await Promise.resolve(this.entries.get(m.other)); if (e) from.done({ value: e.n++ });",
    ],
    ["state without a key", "setTimeout(() => from.done({ value: ++this.total }), 5);"],
  ])("is no key: %s", (_, statements) => {
    expect(errorsOf(statements)).toEqual([expect.stringMatching(/^RVN3/)]);
  });

  it("may be a variable that is no key", () => {
    const statements =
      "let left = 3; const t = setInterval(() => { this.bump(m.k); if (--left === 0) clearInterval(t); }, 5);";
    expect(errorsOf(statements)).toEqual([]);
  });
});

describe("a handler that continues", () => {
  it.each([
    ["setTimeout(() => {}, 1);", true],
    ["await Promise.resolve();", false],
  ])("is recognised in %s", (statement, continues) => {
    const body = bodyOf(`@On() async h(): Promise<void> { ${statement} }`);
    expect(body.opaque).toEqual([]);
    expect(body.inexact).not.toEqual([]);
    expect(body.continues !== undefined).toBe(continues);
  });
});
