import { compileInAnyOrder } from "../../../support/compileInAnyOrder.ts";
import { removeScratchFolder } from "../../../support/fixtures.ts";
import { verifyGenerated } from "../../../support/generatedClients.ts";
import { openInMemory } from "../../../support/openInMemory.ts";
import { byTier } from "../../../support/tier.ts";

afterAll(removeScratchFolder);

function compile(members: string) {
  const files = {
    "protocol.ts": `import { Ask, Durable, Every, On, OnRecover, peer, Role } from "riven";
      interface Order { id: string; tries: number; due: number; open: boolean }
      const sleep = (ms: number) => new Promise<void>((resolve) => setTimeout(resolve, ms));
      @Role({ external: true }) export abstract class Client {}
      @Role() export class Bank {
        @Ask() charge(m: { id: string }): boolean { return m.id !== "b"; }
        @On() note(_: { n: number }): void {}
      }
      @Role() export class Shop {
        private readonly bank = peer(() => Bank);
        @Durable() private readonly orders = new Map<string, Order>();
        @Ask() place(m: { id: string }): number {
          if (!this.orders.has(m.id)) this.orders.set(m.id, { id: m.id, tries: 0, due: Date.now() + 500, open: true });
          return this.orders.get(m.id)?.tries ?? -1;
        }
        async drive(id: string): Promise<void> {
          // riven-disable-next-line RVN167 -- the next round tries again
          const paid = await this.bank.charge({ id });
          const order = this.orders.get(id);
          if (order) { order.tries++; order.open = !paid; }
        }
        ${members}
      }`.replaceAll("@Durable()", members.includes("/* volatile */") ? "" : "@Durable()"),
    "riven.plan.ts": `import { plan } from "riven"; import { Shop } from "./protocol.ts";
      export default plan(Shop, { main: { by: "id", into: 2${members.includes(BORROWING) ? ', borrows: ["most"]' : ""} } });`,
  };
  const result = compileInAnyOrder(openInMemory(files));
  const errors = result.diagnostics.filter(({ severity }) => severity === "error");
  return {
    files,
    checked: { ...result, schema: result.schema, errors },
    errors: errors.map(({ code, label }) => `${code} ${String(label)}`),
  };
}

const recover = (body: string): string => `@OnRecover() ${body.includes("await") ? "async " : ""}resume() { ${body} }`;
const each = (body: string): string => `for (const [id, o] of this.orders) { ${body} }`;
const BORROWING = "@Ask() most(): number { return Math.max(0, ...[...this.orders.values()].map((o) => o.tries)); }";
const retrying = (body: string): string => `private readonly busy = new Set<string>();
  @Every(50) retry() { ${each("if (o.open && !this.busy.has(id)) void this.attempt(id, o);")} }
  async attempt(id: string, o: Order) { this.busy.add(id); try { ${body} } finally { this.busy.delete(id); } }`;

it.each(
  Object.entries({
    "a write that is not idempotent": recover(each("o.tries++;")),
    "a request that depends on the write": recover(each("if (!o.open) continue; o.open = false; void this.drive(id);")),
    "a shared pattern without state, and bytes of its own": recover(
      `const r = /./; ${each("const b = new Uint8Array(1); b[0] = 1; if (r.test(id)) o.tries += b[0];")}`,
    ),
    "a test of the clock": recover(
      `const now = Date.now(); ${each("if (o.due <= now) this.orders.delete(id); else setTimeout(() => o.tries++, o.due - now);")}`,
    ),
    "a copy of the keys": recover(
      "for (const id of [...this.orders.keys()].sort()) setTimeout(() => this.orders.delete(id), 5);",
    ),
    "a callback and an early return": recover(
      "if (this.orders.size === 0) return; this.orders.forEach(({ open }, id) => { if (!open) return; this.drive(id).catch(() => undefined); });",
    ),
    "the key inside the entry": recover("for (const o of this.orders.values()) if (o.open) void this.drive(o.id);"),
    "a lookup of the own key": recover(
      "for (const id of this.orders.keys()) setTimeout(() => this.orders.delete(id), this.orders.get(id)!.due - Date.now());",
    ),
    "a wait for all": recover(
      "await Promise.all([...this.orders].filter(([, o]) => o.open).map(([id]) => this.drive(id)));",
    ),
    "an async callback": recover(
      "await Promise.allSettled([...this.orders.keys()].map(async (id) => { await sleep(Math.random() * 9); await this.drive(id); }));",
    ),
    "a list of promises": recover(
      `const all: Promise<void>[] = []; ${each("if (o.open) all.push(this.drive(id));")} await Promise.allSettled(all);`,
    ),
    "a recursive retry": `${recover(each("this.retry(id);"))}
    retry(id: string): void { const o = this.orders.get(id); if (o && o.tries++ < 3) setTimeout(() => this.retry(id), 9); }`,
    "a record": `@Durable() private readonly due: Record<string, number> = {};
    @Ask() hold(m: { id: string }): number { return (this.due[m.id] ??= Date.now()); }
    ${recover("for (const [id, at] of Object.entries(this.due)) setTimeout(() => delete this.due[id], at - Date.now());")}`,
    "volatile handles": `readonly handles = new Map<string, ReturnType<typeof setTimeout>>();
    @Ask() keep(m: { id: string }): boolean { clearTimeout(this.handles.get(m.id)); return this.handles.delete(m.id); }
    ${recover(each("if (o.tries++ % 2 === 0) this.handles.set(id, setTimeout(() => this.orders.delete(id), 9));"))}`,
    "a volatile set that only the loop uses": `private readonly busy = new Set<string>();
    ${recover(each("if (this.busy.has(id)) continue; this.busy.add(id); void this.drive(id).finally(() => this.busy.delete(id));"))}`,
    "volatile state beside a sweep": `private readonly seen = new Map<string, number>();
    @On() touch(m: { id: string }): void { const o = this.orders.get(m.id); if (o) this.seen.set(m.id, ++o.tries); }
    @Ask() look(m: { id: string }): number { return this.seen.get(m.id) ?? 0; }
    @On() reset(_: object): void { ${each("o.tries *= 2;")} }`,
    "a periodic retry with a volatile mark": retrying("await this.drive(id);"),
    "a sweep and a count of volatile entries": `private readonly seen = new Map<string, number>();
    @Ask() touch(m: { id: string }): number { const n = (this.seen.get(m.id) ?? 0) + this.place(m) + 1; this.seen.set(m.id, n); return n; }
    @Ask() count(): number { return this.seen.size; }
    @Every(50) age() { for (const [id, n] of this.seen) { this.seen.delete(id); this.bank.note({ n }); } }`,
    "a recovery beside loans": `${BORROWING} ${recover(each("o.tries++; void this.drive(id);"))}`,
    "two recovery handlers": `${recover(each("o.tries++;"))} @OnRecover() tell() { ${each("this.bank.note({ n: o.tries });")} }`,
    "a periodic timer for each key of a copy":
      "@Every(50) age() { for (const id of [...this.orders.keys()]) setTimeout(() => this.place({ id }), 5); }",
    "a periodic retry": `@Every(50) retry() { ${each("if (o.open && o.tries++ < 4) void this.drive(id);")} }`,
    "a periodic retry of volatile entries": `/* volatile */ @Every(50) retry() { ${each("if (o.open) void this.drive(id);")} }`,
    "a periodic wake-up": `/* volatile */ private readonly waiters = new Map<string, (n: number) => void>();
    @Ask() wait(m: { id: string }): Promise<number> { return new Promise((resolve) => this.waiters.set(m.id, resolve)); }
    @Every(50) wake() { for (const [id, resolve] of this.waiters) { this.waiters.delete(id); resolve(1); } }`,
  }),
)("accepts and verifies %s", async (name, members) => {
  const { files, checked, errors } = compile(members);
  expect(errors).toEqual([]);
  const report = await verifyGenerated(
    { name: name.replaceAll(" ", "-"), files },
    checked,
    byTier({ standard: 1000, nightly: 5000 }),
  );
  expect(report.counterexample?.problem ?? report.brokenOutput).toBeUndefined();
});

it.each([
  ["each partition recovers on its own", recover(each("o.tries++;")), /, replicated: \{\}/],
  [
    "a repeated round keeps its volatile writes",
    `private readonly marks = new Map<string, number>();
    @Ask() look(m: { id: string }): number { return this.marks.get(m.id) ?? 0; }
    ${recover(each("o.tries++; this.marks.set(id, (this.marks.get(id) ?? 0) + 1);"))}`,
    /clears: \[.*?\],?/,
  ],
])("the verifier finds a counterexample if %s", async (name, members, removed) => {
  const { files, checked } = compile(members);
  const broken = checked.files.map((file) => ({ ...file, text: file.text.replace(removed, "") }));
  const report = await verifyGenerated(
    { name: name.replaceAll(" ", "-"), files },
    { ...checked, files: broken },
    40_000,
  );
  expect(report.counterexample).toBeDefined();
});

const later = (value: string): string => `void sleep(1).then(() => { o.tries = ${value}; });`;

it.each(
  Object.entries({
    "an await in the loop": each("await this.drive(id);"),
    "a caught await in the loop": each("try { await this.drive(id); } catch {}"),
    "a break": each("void this.drive(id); if (o.open) break;"),
    "an exception": each("void this.drive(id); if (o.open) throw new Error();"),
    "an exception that is caught outside": `try { ${each("void this.drive(id); JSON.parse(id);")} } catch {}`,
    "a counter": `let n = 0; ${each("o.tries = n++; void this.drive(id);")}`,
    "a counter of the callbacks": `let n = 0; ${each(later("n++"))}`,
    "an object of the callbacks": `const seen = { n: 0 }; ${each(later("seen.n++"))}`,
    "one object in all entries": `const one = { id: "", tries: 0, due: 0, open: true }; ${each("this.orders.set(id, one); void this.drive(id);")}`,
    "a chain of promises": `let last = Promise.resolve(); ${each("last = last.then(() => this.drive(id));")}`,
    "one timer for all": `const gate = sleep(5); ${each("void gate.then(() => this.drive(id));")}`,
    "one draw for all": `const n = Math.random(); ${each(later("n"))}`,
    "a global pattern": `const r = /./g; ${each("if (r.test(id)) o.tries++;")}`,
    "a global pattern in a record": `const c = { r: /./g }; ${each("if (c.r.test(id)) o.tries++;")}`,
    "a global pattern in a closure": `const r = /./g; const has = (s: string) => r.test(s); ${each("if (has(id)) o.tries++;")}`,
    "reused bytes": `const b = new Uint8Array(1); ${each("o.tries = b[0]!; b[0] = 1;")}`,
    "cloned bytes": `const c = structuredClone({ b: new Uint8Array(1) }); ${each("o.tries = c.b[0]!; c.b[0] = 1;")}`,
    "a part of parsed JSON": `const c = JSON.parse('{"a":{"n":0}}') as { a: { n: number } }; ${each("o.tries = c.a.n++;")}`,
    "the size": `const n = this.orders.size; ${each(later("n"))}`,
    "the size behind a promise": `const n = (async () => this.orders.size)(); ${each("void n.then((size) => { o.tries = size; });")}`,
    "the size in a callback": each(later("this.orders.size")),
    "a test of the size": `if (this.orders.size === 1) return; ${each("void this.drive(id);")}`,
    "a captured list": `const ids = [...this.orders.keys()]; ${each(later("ids.length"))}`,
    "an index": `[...this.orders.values()].forEach((o, i) => { ${later("i")} });`,
    "the list as a parameter":
      "[...this.orders.values()].forEach(async (o, _, { length }) => { await sleep(1); o.tries = length; });",
    "a prefix": "for (const id of [...this.orders.keys()].slice(0, 1)) void this.drive(id);",
    "the first entry": `const [first] = this.orders.values(); ${each(later("first?.tries ?? 0"))}`,
    "another key": each('void this.drive(id + "x");'),
    pairs: each("for (const other of this.orders.keys()) void this.drive(other);"),
    "a loop after a wait": `await sleep(5); ${each("void this.drive(id);")}`,
    "a loop in a timer": `setTimeout(() => { ${each("void this.drive(id);")} }, 5);`,
    "a send after all":
      "await Promise.all([...this.orders.keys()].map((id) => this.drive(id))); this.bank.note({ n: 0 });",
    "a write to the winner":
      "const won = await Promise.race([...this.orders.values()].map(async (o) => { await sleep(1); return o; })); won.tries++;",
  }),
)("refuses %s", (_, body) => {
  const { errors } = compile(recover(body));
  expect(errors).toEqual([expect.stringMatching(/^RVN334/)]);
});

it.each([
  "o.tries++; await this.drive(id);",
  "await null; o.tries++;",
  "void this.drive(id); o.tries++;",
  "if (o.due > 0) await this.drive(id); o.tries++;",
  "for (let i = 0; i < o.tries; i++) await this.drive(id); o.tries++;",
  "try { await this.drive(id); } catch { o.tries++; }",
])("refuses a periodic round that reads a volatile mark, and may store at once: %s", (body) => {
  expect(compile(retrying(body)).errors).toEqual([expect.stringMatching(/^RVN336/)]);
});

it("refuses a recovery beside loans if the coordinator has no log", () => {
  const { errors } = compile(`/* volatile */ ${BORROWING} ${recover(each("void this.drive(id);"))}`);
  expect(errors[0]).toMatch(/^RVN3/);
});
