import { printKeySegment } from "../../../../plugin/model/printKeySegment.ts";
import {
  applySource,
  componentOf,
  printDiagnostic,
  textAt,
  type PlannedModel,
} from "../../../support/protocolInMemory.ts";
import type { Component } from "../../../../plugin/model/component.ts";

function refusedBy(applied: PlannedModel): readonly string[] {
  for (const diagnostic of applied.diagnostics) {
    expect(diagnostic.message).not.toMatch(/undefined|\[object/);
    expect(diagnostic.message.length).toBeLessThanOrEqual(100);
    expect(diagnostic.label).toBeDefined();
    expect(diagnostic.help).toBeDefined();
  }
  return applied.diagnostics.map(({ code, span }) => `${code} ${textAt(applied.protocol, span)}`);
}

const CLIENT = `
@Role({ external: true }) export abstract class Client {
  abstract ok(m: { id: string }): void;
  abstract count(m: { n: number }): void;
}
`;

const node = (body: string): string => `${CLIENT}
@Role() export class Node {
  private seq = 0;
  private readonly store = new Map<string, number>();
  private readonly log = new Map<string, Map<string, number>>();
  private readonly byName: Record<string | number, number> = {};
  private readonly clients = peers(() => Client);
  ${body}
}`;

function apply(body: string, by: string | undefined): PlannedModel {
  return applySource(node(body), `plan(Node, { node: { ${by === undefined ? "" : `by: ${by}, `}into: 3 } })`);
}

function routes(
  body: string,
  by?: string,
): { readonly keys: { readonly [name: string]: string }; readonly positions: Component["partitioning"] } {
  const applied = apply(body, by);
  expect(applied.diagnostics.map((diagnostic) => printDiagnostic(applied.protocol, diagnostic))).toEqual([]);
  const { partitioning } = componentOf(applied, "Node", "node");
  const keys = Object.entries(partitioning?.keys ?? {}).map(
    ([name, key]) => [name, key.map((segment) => printKeySegment(segment)).join(", ")] as const,
  );
  return { keys: Object.fromEntries(keys), positions: partitioning };
}

describe("co-hashing", () => {
  it("partitions state that is always keyed by one column", () => {
    const body = `@On() put(m: { id: string }): void { this.store.set(m.id, (this.store.get(m.id) ?? 0) + 1); }
  @On() drop(m: { id: string }): void { if (this.store.has(m.id)) this.store.delete(m.id); }`;
    expect(routes(body, '"id"')).toMatchObject({
      keys: { put: "id", drop: "id" },
      positions: { partitions: 3, positions: { store: [0] } },
    });
  });

  it("follows the key through local names, helpers and aliases of state", () => {
    const body = `@On() put(m: { order: { sku: string }; who: string }): void { const sku = m.order.sku; this.add(sku, m.who); }
  private add(sku: string, who: string): void {
    const entry = this.log.get(sku) ?? new Map<string, number>();
    this.log.set(sku, entry);
    entry.set(who, entry.size);
  }`;
    expect(routes(body, '"order.sku"')).toMatchObject({
      keys: { put: "order.sku" },
      positions: { positions: { log: [0] } },
    });
  });

  it("chooses the only legal column, or the outer key of nested maps", () => {
    const one = `@On() put(m: { a: string; id: string }): void { this.store.set(m.id, 1); }`;
    expect(routes(one).keys).toEqual({ put: "id" });
    const two = `@On() put(m: { a: string; b: string }): void { this.log.set(m.a, (this.log.get(m.a) ?? new Map<string, number>()).set(m.b, 1)); }`;
    expect(routes(two).keys).toEqual({ put: "a" });
  });

  it("accepts tuples for stateless handlers", () => {
    const body = `@On() put(m: { a: string; b: string }, from: Ref<Client>): void { from.ok({ id: m.a }); }`;
    expect(routes(body, '["a", "b"]').keys).toEqual({ put: "a, b" });
    const lacksOne = `${body} @On() ping(m: { a: string }, from: Ref<Client>): void { from.ok({ id: m.a }); }`;
    expect(routes(lacksOne, '["a", "b"]').keys).toEqual({ put: "a, b", ping: "" });
  });

  it("refuses the inner key of nested maps, because the inner map's existence depends on the outer key", () => {
    const body = `@On() put(m: { a: string; b: string }): void { this.log.get(m.a)?.set(m.b, 1); }`;
    expect(refusedBy(apply(body, '["a", "b"]'))).toEqual(["RVN304 this.log.get(m.a)"]);
    expect(routes(body, '"a"').keys).toEqual({ put: "a" });
  });

  it("accepts a key per handler, and infers the keys that the plan omits", () => {
    const body = `@On() put(m: { key: string }): void { this.store.set(m.key, 1); }
  @On() get(m: { name: string }, from: Ref<Client>): void { from.count({ n: this.store.get(m.name) ?? 0 }); }`;
    expect(routes(body, '{ put: "key", get: "name" }').keys).toEqual({ put: "key", get: "name" });
    expect(routes(body, '{ put: "key" }').keys).toEqual({ put: "key", get: "name" });
    expect(routes(body).keys).toEqual({ put: "key", get: "name" });
  });

  it("routes by the sender", () => {
    const body = `@On() put(m: { id: string }, from: Ref<Client>): void { this.store.set(from.id, 1); }`;
    expect(routes(body, '"from.id"').keys).toEqual({ put: "from.id" });
    expect(routes(body).keys).toEqual({ put: "from.id" });
  });

  it("lets stateless handlers have any key, or none", () => {
    const body = `@On() put(m: { id: string }): void { this.store.set(m.id, 1); }
  @On() echo(m: { id: string; x: string }, from: Ref<Client>): void { from.ok({ id: m.id }); }
  @On() ping(m: { x: string }, from: Ref<Client>): void { from.ok({ id: m.x }); }`;
    expect(routes(body, '"id"').keys).toEqual({ put: "id", echo: "id", ping: "" });
  });

  it("runs a timer with private state on the first partition", () => {
    const body = `@On() put(m: { id: string }): void { this.store.set(m.id, 1); }
  @Every(10) tick(): void { this.seq += 1; }
  @Every(10) ping(): void { for (const c of this.clients) c.ok({ id: "t" }); }`;
    expect(routes(body, '"id"').keys).toEqual({ put: "id" });
  });

  it("routes forwards by the columns of their handler's message", () => {
    const source = node(
      `@On() go(m: { id: string; n: number }, from: Ref<Client>): void { this.seq += 1; for (const c of this.clients) c.count({ n: m.n }); }`,
    );
    const applied = applySource(source, `plan(Node, { out: { moves: ["go -> Client.count"], by: "id", into: 2 } })`);
    expect(applied.diagnostics).toEqual([]);
    expect(componentOf(applied, "Node", "out").partitioning?.keys).toEqual({
      sendCount: [{ kind: "column", path: ["id"] }],
    });
  });

  it.each([
    ["by the key that is named for its handler", "m: { id: string; n: number }", 'by: { go: "n" }'],
    ["by the key that is named for itself", "m: { id: string; n: number }", 'by: { sendCount: "n" }'],
    ["by a column in scope if the plan names none", "{ id, n }: { id: string; n: number }", ""],
  ])("routes a forward %s", (_how, parameter, by) => {
    const seen = parameter.startsWith("m") ? "m.n" : "n";
    const source = node(
      `@On() go(${parameter}): void { this.seq += 1; for (const c of this.clients) c.count({ n: ${seen} }); }`,
    );
    const applied = applySource(source, `plan(Node, { out: { moves: ["go -> Client.count"], into: 2, ${by} } })`);
    expect(applied.diagnostics).toEqual([]);
    expect(componentOf(applied, "Node", "out").partitioning?.keys).toEqual({
      sendCount: [{ kind: "column", path: ["n"] }],
    });
  });

  it("refuses a column that is not in scope in a moved statement", () => {
    const source = node(`@On() go(m: { id: string; n: number }): void { this.seq += 1; this.tell(m.n); }
  private tell(n: number): void { const k = this.seq; for (const c of this.clients) c.count({ n: n + k }); }`);
    const applied = applySource(source, `plan(Node, { out: { moves: ["go -> Client.count"], by: "id", into: 2 } })`);
    expect(refusedBy(applied)).toEqual(["RVN305 for (const c of this.clients) c.count({ n: n + k });"]);
    const byUsed = applySource(source, `plan(Node, { out: { moves: ["go -> Client.count"], by: "n", into: 2 } })`);
    expect(byUsed.diagnostics).toEqual([]);
  });

  it.each<readonly [string, string, string, string | undefined]>([
    [
      "RVN301",
      "this.seq++",
      `@On() put(m: { id: string }, from: Ref<Client>): void { this.store.set(m.id, this.seq++); }`,
      '"id"',
    ],
    [
      "RVN301",
      'this.store.get("total")',
      `@On() put(m: { id: string }): void { this.store.set("total", (this.store.get("total") ?? 0) + 1); }`,
      '"id"',
    ],
    [
      "RVN302",
      "this.store.size",
      `@On() put(m: { id: string }): void { if (this.store.size < 10) this.store.set(m.id, 1); }`,
      '"id"',
    ],
    [
      "RVN302",
      "this.store.clear()",
      `@On() put(m: { id: string }): void { this.store.set(m.id, 1); } @On() reset(m: { id: string }): void { this.store.clear(); this.store.set(m.id, 0); }`,
      '"id"',
    ],
    [
      "RVN303",
      "this.store.get(m.to)",
      `@On() pay(m: { id: string; to: string }): void { this.store.set(m.id, 0); this.store.set(m.to, this.store.get(m.to) ?? 0); }`,
      '"id"',
    ],
    [
      "RVN304",
      "this.store.set(m.id, 1)",
      `@On() put(m: { id: string; who: string }): void { this.store.set(m.id, 1); }`,
      '"who"',
    ],
    [
      "RVN304",
      "this.store.set(m.id, 1)",
      `@On() put(m: { id: string }, from: Ref<Client>): void { this.store.set(m.id, 1); }`,
      '"from.id"',
    ],
    [
      "RVN305",
      "m: { seq: string }",
      `@On() put(m: { id: string }): void { this.store.set(m.id, 1); } @On() ack(m: { seq: string }): void { this.store.delete(m.seq); }`,
      '"id"',
    ],
    [
      "RVN321",
      "`${m.id}${m.user}`",
      "@On() put(m: { id: string; user: string }): void { this.store.set(`${m.id}${m.user}`, 1); }",
      '"id"',
    ],
    [
      "RVN304",
      "this.store.set(",
      "@On() put(m: { id: string }): void { this.store.set(m.id.slice(0, 2), 1); }",
      '"id"',
    ],
    [
      "RVN305",
      "this.owner.get(m.id)",
      `private readonly owner = new Map<string, string>();
  @On() own(m: { id: string; owner: string }): void { this.owner.set(m.id, m.owner); }
  @On() put(m: { id: string }): void { const owner = this.owner.get(m.id) ?? ""; this.store.set(owner, 1); }`,
      '"id"',
    ],
    [
      "RVN303",
      "this.store.set(id, 1)",
      `@On() put(m: { id: string; ids: readonly string[] }): void { for (const id of m.ids) this.store.set(id, 1); }`,
      '"id"',
    ],
    [
      "RVN303",
      "this.store.set(c.id, 1)",
      `@On() put(m: { id: string }): void { for (const c of this.clients) this.store.set(c.id, 1); }`,
      '"id"',
    ],
    [
      "RVN321",
      "this.byName[m.id]",
      `@On() put(m: { id: string | number }): void { this.byName[m.id] = (this.byName[m.id] ?? 0) + 1; }`,
      '"id"',
    ],
    [
      "RVN310",
      "m: { id: { a: string } }",
      `@On() put(m: { id: { a: string } }): void { this.store.set(m.id.a, 1); }`,
      '"id"',
    ],
    [
      "RVN310",
      "m: { id?: string }",
      `@On() put(m: { id?: string }): void { if (m.id !== undefined) this.store.set(m.id, 1); }`,
      '"id"',
    ],
    ["RVN312", "put", `@Fifo() @On() put(m: { id: string }): void { this.store.set(m.id, 1); }`, '"id"'],
    [
      "RVN334",
      "this.store.delete(",
      `@On() put(m: { id: string }): void { this.store.set(m.id, 1); } @Every(10) expire(): void { this.store.delete("old"); }`,
      '"id"',
    ],
    [
      "RVN334",
      'this.store.set("first", 0)',
      `@On() put(m: { id: string }): void { this.store.set(m.id, 1); } @OnStart() begin(): void { this.store.set("first", 0); }`,
      '"id"',
    ],
    ["RVN315", "Symbol(m.id)", `@On() put(m: { id: string }): void { Symbol(m.id); }`, '"id"'],
    ["RVN305", "", `@Every(10) tick(): void { this.seq += 1; }`, undefined],
    [
      "RVN301",
      "this.seq",
      `@On() put(m: { id: string }, from: Ref<Client>): void { this.store.set(m.id, this.seq++); }`,
      undefined,
    ],
  ])("refuses with %s at %s", (code, at, body, by) => {
    const refused = refusedBy(apply(body, by));
    expect(refused.map((one) => one.slice(0, 6))).toContain(code);
    expect(refused.find((one) => one.startsWith(code))).toContain(at);
  });

  it.each([
    [
      "a helper that two handlers share",
      ["RVN301 this.seq += 1"],
      `@On() put(m: { id: string }): void { this.count(); } @On() drop(m: { id: string }): void { this.count(); }
  private count(): void { this.seq += 1; }`,
    ],
    [
      "each of two places",
      ["RVN301 this.seq += 1", "RVN303 this.store.set(id, 1)"],
      `@On() put(m: { id: string }): void { if (Math.random() < 0.5) this.seq += 1; }
  @On() all(m: { ids: readonly string[] }): void { for (const id of m.ids) this.store.set(id, 1); }`,
    ],
    [
      "two places of which one can be replicated",
      ["RVN303 this.store.set(id, 1)"],
      `@On() put(m: { id: string }): void { this.seq += 1; }
  @On() all(m: { ids: readonly string[] }): void { for (const id of m.ids) this.store.set(id, 1); }`,
    ],
    [
      "nested opaque constructs",
      ["RVN315 Symbol(m.id)"],
      "@On() put(m: { id: string }): void { (this as any)[Symbol(m.id)] = 1; }",
    ],
    [
      "a repeated opaque construct",
      ["RVN315 Symbol(m.id)"],
      "@On() put(m: { id: string }): void { Symbol(m.id); Symbol(`${m.id}1`); }",
    ],
    [
      "each handler with an opaque construct",
      ["RVN315 Symbol(m.id)", "RVN315 Symbol(m.x)"],
      "@On() put(m: { id: string }): void { Symbol(m.id); } @On() drop(m: { x: string }): void { Symbol(m.x); }",
    ],
  ])("reports one diagnostic for %s", (_what, refusals, body) => {
    expect(refusedBy(apply(body, undefined))).toEqual(refusals);
  });

  it("refuses to partition sends that have no key", () => {
    const source = node("@Every(9) tick(): void { this.seq += 1; for (const c of this.clients) c.count({ n: 1 }); }");
    const applied = applySource(source, `plan(Node, { out: { moves: ["tick -> Client.count"], into: 2 } })`);
    expect(refusedBy(applied).map((text) => text.slice(0, 6))).toEqual(["RVN305"]);
  });

  it("states each fact of the proof once", () => {
    const body = `private readonly timers = timers<"late">();
  @On() put(m: { id: string }): void { this.store.set(m.id, 1); this.timers.late.set(9, m.id); }
  @After("late") late(id: string): void { this.store.delete(id); }
  @On() echo(m: { id: string }, from: Ref<Client>): void { from.ok({ id: m.id }); }
  @On() ping(m: { x: string }, from: Ref<Client>): void { from.ok({ id: m.x }); }`;
    const facts = componentOf(apply(body, '"id"'), "Node", "node").proofs.flatMap((proof) => proof.facts);
    expect(facts).toEqual([
      "Every access to `store` and `timers.late` uses the routing key as its first key.",
      "`late` is routed by its timer key.",
      "`echo` uses no partitioned state, so any routing key is safe.",
      "`ping` uses no partitioned state and lacks the routing key, so it runs on the first partition.",
    ]);
  });

  it("names the senders that would have to add a missing column", () => {
    const source = `${CLIENT}
@Role() export class Node {
  private readonly store = new Map<string, string>();
  private readonly workers = peers(() => Worker);
  @On() put(m: { key: string; seq: string }): void { this.store.set(m.key, m.seq); for (const w of this.workers) w.work({ seq: m.seq }); }
  @On() done(m: { seq: string }, from: Ref<Worker>): void { this.store.delete(m.seq); }
}
@Role() export class Worker { @On() work(m: { seq: string }, from: Ref<Node>): void { from.done({ seq: m.seq }); } }`;
    const applied = applySource(source, `plan(Node, { node: { by: "key", into: 3 } })`);
    const [diagnostic] = applied.diagnostics;
    expect(diagnostic?.code).toBe("RVN305");
    expect(diagnostic?.help).toContain("sent by `Worker.work`");
    expect(diagnostic?.related.map(({ span }) => textAt(applied.protocol, span))).toContain(
      "from.done({ seq: m.seq })",
    );
  });

  it("keeps @Fifo handlers on one partition for each sender", () => {
    const body = `@Fifo() @On() put(m: { id: string }, from: Ref<Client>): void { this.store.set(from.id, 1); }
  @Fifo() @On() echo(m: { id: string }, from: Ref<Client>): void { from.ok({ id: m.id }); }`;
    expect(routes(body, '"from.id"').keys).toEqual({ put: "from.id", echo: "from.id" });
    expect(routes(body).keys).toEqual({ put: "from.id", echo: "from.id" });
  });

  it("sends all `@Fifo` messages to one partition if none has a key", () => {
    const body = `@On() put(m: { id: string }): void { this.store.set(m.id, 1); }
  @Fifo() @On() ping(m: { x: string }, from: Ref<Client>): void { from.ok({ id: m.x }); }`;
    const more = "@Fifo() @On() echo(m: { id: string }, from: Ref<Client>): void { from.ok({ id: m.id }); }";
    expect(routes(body, '"id"').keys).toEqual({ put: "id", ping: "" });
    expect(refusedBy(apply(body + more, '"id"'))).toEqual(["RVN312 ping", "RVN312 echo"]);
    expect(apply(body + more, '"id"').diagnostics.map(({ label }) => label)).toEqual([
      expect.stringContaining("not be routed by its sender"),
      expect.stringContaining("routed by `id`"),
    ]);
    expect(refusedBy(apply(more, '["from.id", "id"]'))).toEqual(["RVN312 echo"]);
  });

  it("refuses a handler that sends to a `@Fifo` handler", () => {
    const source = `
@Role() export class Leader {
  private readonly slots = new Map<string, number>();
  private readonly replicas = peers(() => Replica);
  @On() put(m: { slot: string }): void { this.slots.set(m.slot, 1); for (const r of this.replicas) r.apply({ slot: m.slot }); }
}
@Role() export class Replica { private last = ""; @Fifo() @On() apply(m: { slot: string }): void { this.last = m.slot; } }`;
    const applied = applySource(source, `plan(Leader, { main: { by: "slot", into: 3 } })`);
    expect(refusedBy(applied)).toEqual(["RVN312 r.apply({ slot: m.slot })"]);
  });

  it("accepts per-key counters and per-key subscriber sets", () => {
    const lock = `@On() acquire(m: { lock: string }, from: Ref<Client>): void {
    const token = (this.store.get(m.lock) ?? 0) + 1; // a token for each lock
    this.store.set(m.lock, token);
    from.count({ n: token });
  }`;
    expect(routes(lock, '"lock"').keys).toEqual({ acquire: "lock" });
    const broker = `private readonly topics = new Map<string, Set<string>>();
  @On() subscribe(m: { topic: string }, from: Ref<Client>): void { this.topics.set(m.topic, (this.topics.get(m.topic) ?? new Set<string>()).add(from.id)); }
  @On() publish(m: { topic: string; id: string }): void { for (const s of this.topics.get(m.topic) ?? []) this.clients.at(s).ok({ id: m.id }); }`;
    expect(routes(broker, '"topic"').keys).toEqual({ subscribe: "topic", publish: "topic" });
  });
});
