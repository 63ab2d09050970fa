/** Tests how the rules treat durable fields, journals, one-shot timers and recovery handlers. */
import {
  applySource,
  codesOf,
  componentOf,
  printDiagnostic,
  textAt,
  type PlannedModel,
} from "../../support/protocolInMemory.ts";

const store = (body: string): string => `
@Role({ external: true }) export abstract class Client { abstract ok(m: { id: string }): void; abstract count(m: { n: number }): void }
@Role() export class Store {
  private readonly clients = peers(() => Client);
  private readonly others = peers(() => Client);
  private readonly timers = timers<"due" | "tick">();
  private readonly log = journal<string>();
  @Durable() private readonly records = new Map<string, { client: string; tries: number }>();
  @Durable() private readonly marks = new Map<string, string>();
  private readonly cache = new Map<string, string>();
  private readonly list: string[] = [];
  ${body}
}`;

const PUT = `@On() put(m: { id: string; other: string }, from: Ref<Client>): void {
    this.records.set(m.id, { client: from.id, tries: 0 });
    this.marks.set(m.id, m.other);
    this.cache.set(m.id, m.other);
    this.timers.due.set(10, m.id);
  }
  @After("due") due(id: string): void {
    const entry = this.records.get(id);
    if (entry !== undefined) this.clients.at(entry.client).ok({ id });
  }
  @After("tick") tick(): void {}`;

function partitioned(body: string, by = '"id"'): PlannedModel {
  return applySource(store(`${PUT}\n${body}`), `plan(Store, { main: { by: ${by}, into: 3 } })`);
}

function decoupled(body: string, moves: readonly string[]): PlannedModel {
  return applySource(store(body), `plan(Store, { worker: { moves: ${JSON.stringify(moves)} } })`);
}

function refused(applied: PlannedModel): readonly string[] {
  for (const diagnostic of applied.diagnostics) {
    expect(printDiagnostic(applied.protocol, diagnostic)).not.toMatch(/undefined|\[object/);
    expect(diagnostic.scenario.length).toBeGreaterThan(0);
    expect(diagnostic.help).toBeDefined();
  }
  return applied.diagnostics.map(({ code, span }) => `${code} ${textAt(applied.protocol, span).split("\n")[0] ?? ""}`);
}

describe("one-shot timers", () => {
  it("belong to the partition of their key", () => {
    const applied = partitioned("");
    expect(codesOf(applied)).toEqual([]);
    const { partitioning, proofs } = componentOf(applied, "Store", "main");
    expect(partitioning?.keys).toEqual({ put: [{ kind: "column", path: ["id"] }] });
    expect(partitioning?.positions).toMatchObject({ "timers.due": [0], records: [0] });
    expect(proofs.flatMap(({ facts }) => facts).join()).toContain("`due` is routed by its timer key");
  });

  it.each([
    [
      "armed under another column",
      "@On() late(m: { id: string; other: string }): void { this.timers.due.set(1, m.other); this.cache.delete(m.id); }",
      ["RVN303 this.timers.due.set(1, m.other)"],
    ],
    [
      "armed without a key",
      "@On() late(m: { id: string }): void { this.cache.delete(m.id); this.timers.tick.set(1); }",
      ["RVN301 this.timers.tick.set(1)"],
    ],
    [
      "armed with a key here and without one there",
      "@On() late(m: { id: string }): void { this.timers.due.clear(m.id); } @On() all(m: { id: string }): void { this.timers.due.clear(); }",
      ["RVN301 this.timers.due.clear()"],
    ],
  ])("cannot be partitioned if they are %s", (_, body, expected) => {
    expect(refused(partitioned(body))).toEqual(expected);
  });

  it("may be armed without a key by a handler that runs only on the first partition", () => {
    expect(codesOf(partitioned("@Every(5) beat(): void { this.timers.tick.set(1); }"))).toEqual([]);
  });

  it.each([
    ["arming from firing", ["put"], ["RVN201 this.timers.due.set(1, m.id)"]],
    ["disarming from arming", ["stop"], ["RVN201 this.timers.due.clear(m.id)"]],
    ["firing from the state that it reads", ["due", "stop", "put"], ["RVN201 this.cache.delete(id)"]],
  ])("refuse a plan that separates %s", (_, moves, expected) => {
    const body = `@On() put(m: { id: string }): void { this.timers.due.set(1, m.id); }
      @On() stop(m: { id: string }): void { this.timers.due.clear(m.id); }
      @On() look(m: { id: string }, from: Ref<Client>): void { if (this.cache.has(m.id)) from.ok(m); else this.cache.set(m.id, ""); }
      @After("due") due(id: string): void { this.cache.delete(id); }
      @After("tick") tick(): void {}`;
    expect(refused(decoupled(body, moves))).toEqual(expect.arrayContaining(expected));
  });

  it("of one field may be used in different components", () => {
    const body = `@On() put(m: { id: string }): void { this.timers.due.set(1, m.id); }
      @After("due") due(id: string): void { this.log.append(id); }
      @On() count(m: { id: string }): void { this.timers.tick.set(1); }
      @After("tick") tick(): void { this.log.append("tick"); }`;
    expect(codesOf(decoupled(body, ["count", "tick"]))).toEqual([]);
  });
});

describe("a durable write", () => {
  const TWO = `@On() prepare(m: { id: string }, from: Ref<Client>): void { this.marks.set(m.id, from.id); this.log.append(m.id); for (const c of this.others) c.ok({ id: m.id }); from.count({ n: 1 }); }
    @On() undo(m: { id: string }): void { this.marks.delete(m.id); }
    @On() note(m: { id: string }): void { this.log.append(m.id); }
    @After("due") due(id: string): void { this.log.append(id); } @After("tick") tick(): void {}`;

  it("is not separated from the messages of its activation, unless their component logs it too", () => {
    const withoutJournal = TWO.replaceAll(/this\.log\.append\(.*?\);/g, "");
    expect(refused(decoupled(withoutJournal, ["marks"]))).toContain("RVN213 this.marks.set(m.id, from.id)");
    expect(codesOf(decoupled(TWO, ["marks"]))).toEqual([]);
  });

  it("stays upstream when only a send moves", () => {
    const applied = decoupled(TWO, ["prepare -> Client.ok"]);
    expect(codesOf(applied)).toEqual([]);
    expect(componentOf(applied, "Store", "worker").forwards).toMatchObject([{ from: "main", effects: [2] }]);
  });

  it("may append to one journal from several components", () => {
    expect(codesOf(decoupled(TWO, ["note", "due"]))).toEqual([]);
  });

  it("moves with volatile state unless its handler also sends or logs upstream", () => {
    const put = (beside: string): string => `@On() put(m: { id: string }, from: Ref<Client>): void {
      ${beside}
      if (!this.cache.has(m.id)) { this.cache.set(m.id, ""); this.log.append(m.id); }
    } @After("due") due(): void {} @After("tick") tick(): void {}`;
    expect(codesOf(decoupled(put('this.list.push("");'), ["cache"]))).toEqual([]);
    expect(refused(decoupled(put('from.ok({ id: "" });'), ["cache"]))).toEqual(["RVN213 this.log.append(m.id)"]);
    expect(refused(decoupled(put('this.log.append("");'), ["cache"]))).toEqual(["RVN213 this.cache.has(m.id)"]);
  });

  it("cannot be moved by naming a journal or the timers", () => {
    expect(decoupled(TWO, ["log"]).diagnostics).toMatchObject([{ code: "RVN450", label: "this field cannot move" }]);
    expect(decoupled(TWO, ["timers"]).diagnostics).toMatchObject([{ code: "RVN450", label: "this field cannot move" }]);
  });
});

describe("a durable field in a separate component", () => {
  const put = (before: string): string => `@On() put(m: { id: string }): void { ${before} this.marks.set(m.id, ""); }`;
  const COUNTED = put("this.seen += 1;");
  const GET = `@On() get(m: { id: string }, from: Ref<Client>): void { from.ok({ id: this.marks.get(m.id) ?? "" }); }`;
  const KEEP = `@On() keep(m: { id: string }): void { this.records.set(m.id, { client: "", tries: 0 }); }`;
  const ASK = `@On() ask(m: { id: string }, from: Ref<Client>): void { this.queries += 1; from.count({ n: this.seen }); }`;
  const applied = (body: string, plan: string): PlannedModel =>
    applySource(
      store(`${body} @After("due") due(): void {} @After("tick") tick(): void {}`).replace(
        "private readonly clients",
        "private seen = 0; private queries = 0; private readonly clients",
      ),
      `plan(Store, { ${plan} })`,
    );
  const WORKER = 'worker: { moves: ["marks", "get"] }';

  it("is written in the order of the handlers that forward to it", () => {
    const { forwards } = componentOf(applied(COUNTED + GET, WORKER), "Store", "worker");
    expect(forwards).toMatchObject([{ handler: "put", channel: "ordered" }]);
    // The set is monotone, but its log needs an order.
    const alone = applied(COUNTED, 'worker: { moves: ["marks"] }');
    expect(componentOf(alone, "Store", "worker").forwards).toMatchObject([{ handler: "put", channel: "ordered" }]);
  });

  it("requires `hold` if a reply reveals state that was written with it", () => {
    expect(codesOf(applied(COUNTED + GET + ASK, WORKER))).toEqual(["RVN215", "RVN213"]);
    expect(codesOf(applied(COUNTED + GET + ASK, 'worker: { moves: ["marks", "get"], hold: true }'))).toEqual([]);
  });

  it("is written by logged forwards if the upstream component has durable state too", () => {
    const read = `${put("if (this.seen > 3) return;")} @On() more(): void { this.seen += 1; }`;
    const areLogged = (body: string): readonly unknown[] =>
      componentOf(applied(body, WORKER), "Store", "worker").forwards.map(({ isLogged }) => isLogged);
    expect(areLogged(read + GET)).toEqual([undefined]);
    expect(areLogged(read + GET + KEEP)).toEqual([true]);
    const append = "@On() note(m: { id: string }): void { this.log.append(m.id); }";
    expect(areLogged(read + GET + append)).toEqual([true]);
  });

  it("is written in order even if it is monotone and its whole handler is forwarded", () => {
    const body = `@Fifo() @On() put(m: { id: string }): void { this.marks.set(m.id, ""); }
      @Fifo() @On() more(): void { this.seen += 1; }`;
    const { forwards } = componentOf(applied(body + GET, WORKER), "Store", "worker");
    expect(forwards).toMatchObject([{ handler: "put", channel: "ordered" }]);
  });

  it("may coexist with another log only if no upstream write orders the two", () => {
    const plan = `keeper: { moves: ["keep"] }, ${WORKER}`;
    const read = `${put("if (this.seen > 3) return;")} @On() more(): void { this.seen += 1; }`;
    expect(codesOf(applied(read + GET + KEEP, plan))).toEqual([]);
    const replying = `@On() put(m: { id: string }, from: Ref<Client>): void { this.marks.set(m.id, ""); from.ok({ id: "" }); }`;
    const desk = 'desk: { moves: ["put"] }, worker: { moves: ["marks", "get"], hold: true }';
    expect(codesOf(applied(replying + GET + KEEP, desk))).toEqual([]);
    expect(refused(applied(COUNTED + GET + KEEP, plan))).toEqual(['RVN213 this.marks.set(m.id, "")']);
  });
});

describe("recovery", () => {
  it.each([
    ["sends for each entry", "for (const [id, { client }] of this.records) this.clients.at(client).ok({ id });"],
    ["sends to all for each entry", "for (const [id] of this.records) for (const c of this.clients) c.ok({ id });"],
    ["sends for each entry to all", "for (const c of this.clients) for (const id of this.marks.keys()) c.ok({ id });"],
    ["arms a timer for each entry", "for (const id of this.records.keys()) this.timers.due.set(5, id);"],
    [
      "computes a delay from the clock",
      "const now = Date.now(); for (const [id, { tries }] of this.records) this.timers.due.set(Math.max(0, tries - now), id);",
    ],
    [
      "reads another field under the same key",
      "for (const [id, { tries }] of this.records) if (tries < 3 && this.marks.has(id)) for (const c of this.clients) c.ok({ id });",
    ],
    ["uses a callback", "this.records.forEach((entry, id) => { if (entry.tries < 3) this.timers.due.set(5, id); });"],
    [
      "uses a helper",
      "for (const id of this.records.keys()) this.again(id); } private again(id: string): void { this.timers.due.set(1, id); for (const c of this.clients) c.ok({ id });",
    ],
    ["rebuilds volatile state", "for (const id of this.records.keys()) this.cache.set(id, id);"],
    [
      "has several loops",
      "for (const id of this.records.keys()) this.timers.due.set(1, id); for (const [id] of this.marks) for (const c of this.clients) c.ok({ id });",
    ],
  ])("may run on each partition when it %s", (_, body) => {
    const applied = partitioned(`@OnRecover() back(): void { ${body} }`);
    expect(applied.diagnostics.map((diagnostic) => printDiagnostic(applied.protocol, diagnostic))).toEqual([]);
    expect(
      componentOf(applied, "Store", "main")
        .proofs.flatMap(({ facts }) => facts)
        .join(),
    ).toContain("each partition runs `back`");
  });

  it.each([
    ["sends outside a loop over entries", 'for (const c of this.clients) c.ok({ id: "" });'],
    ["counts", "for (const c of this.clients) c.count({ n: this.records.size });"],
    [
      "has pairs of entries",
      "for (const a of this.records.keys()) for (const b of this.marks.keys()) this.clients.at(a).ok({ id: b });",
    ],
    [
      "has pairs of entries of one collection",
      "for (const a of this.records.keys()) for (const b of this.records.keys()) if (a < b) this.clients.at(a).ok({ id: b });",
    ],
    ["touches another entry", "for (const { client } of this.records.values()) this.cache.set(client, client);"],
    [
      "sums up",
      "let n = 0; for (const { tries } of this.records.values()) n += tries; for (const c of this.clients) c.count({ n });",
    ],
    [
      "counts iterations",
      "let n = 0; for (const id of this.records.keys()) { n += 1; this.clients.at(id).count({ n }); }",
    ],
    [
      "gathers entries",
      "const all: string[] = []; for (const id of this.records.keys()) { all.push(id); this.clients.at(id).count({ n: all.length }); }",
    ],
    [
      "gathers entries through an object",
      'const seen = { last: "" }; for (const id of this.records.keys()) { this.clients.at(id).ok({ id: seen.last }); seen.last = id; }',
    ],
    [
      "stops at some entry",
      'for (const id of this.records.keys()) { if (id === "x") break; this.clients.at(id).ok({ id }); }',
    ],
    [
      "returns at some entry",
      'for (const id of this.records.keys()) { if (id === "x") return; this.clients.at(id).ok({ id }); }',
    ],
    [
      "reads another entry",
      'for (const id of this.records.keys()) if (this.marks.has("x")) this.clients.at(id).ok({ id });',
    ],
    [
      "scans a collection",
      "for (const id of this.records.keys()) if ([...this.marks.values()].includes(id)) this.clients.at(id).ok({ id });",
    ],
    [
      "tests for emptiness",
      "if (this.marks.size === 0) for (const id of this.records.keys()) this.clients.at(id).ok({ id });",
    ],
    ["sorts", "for (const id of [...this.records.keys()].sort()) this.clients.at(id).ok({ id });"],
    [
      "picks one",
      "const first = [...this.records.keys()].at(0); if (first !== undefined) this.clients.at(first).ok({ id: first });",
    ],
    [
      "may throw",
      "for (const id of this.records.keys()) this.clients.at(id).count({ n: this.marks.get(id)!.length });",
    ],
    ["clears", "this.cache.clear();"],
    ["touches unpartitioned state", 'this.list.push("back");'],
    [
      "arms a timer without a key",
      "for (const id of this.records.keys()) { this.cache.set(id, id); this.timers.tick.set(1); }",
    ],
  ])("may not run on each partition when it %s", (_, body) => {
    const codes = codesOf(partitioned(`@OnRecover() back(): void { ${body} }`));
    expect(codes).toEqual(["RVN334"]);
  });

  it.each([
    [
      "looks up its own key",
      "for (const id of this.records.keys()) this.clients.at(id).count({ n: this.records.get(id)!.tries });",
    ],
    [
      "tests the clock",
      "for (const [id, { tries }] of this.records) if (tries < Date.now()) this.timers.due.set(1, id);",
    ],
    [
      "lets the clock decide whether a timer is set",
      "for (const [id, { tries }] of this.records) this.timers.due.set(1 / (tries - Date.now()), id);",
    ],
    ["starts callbacks", "for (const id of this.records.keys()) setTimeout(() => this.cache.delete(id), 1);"],
  ])("runs as a round when it %s", (_, body) => {
    const applied = partitioned(`@OnRecover() back(): void { ${body} }`);
    expect(codesOf(applied)).toEqual([]);
    expect(applied.rewrite.roles[0]?.components[0]?.partitioning?.replication?.handlers).toHaveProperty("back");
  });

  it("may read another field if both are partitioned by the same function of the key", () => {
    const body = `@On() put(m: { id: string }): void { this.records.set(m.id, { client: "", tries: 0 }); }
      @On() mark(m: { id: string }): void { this.marks.set(m.id, ""); }
      @On() lose(m: { id: string }): void { this.cache.set(m.id, ""); }
      @OnRecover() back(): void { for (const id of this.records.keys()) if (!this.marks.has(id)) for (const c of this.clients) c.ok({ id }); }
      @After("due") due(): void {} @After("tick") tick(): void {}`;
    const partitioningBy = (by: string) =>
      applySource(store(body), `plan(Store, { main: { by: ${by}, into: 3 } })`).rewrite.roles[0]?.components[0]
        ?.partitioning;
    expect(partitioningBy("(m) => m.id.slice(0, 1)")?.positions).toMatchObject({ records: [0], marks: [0] });
    expect(partitioningBy('{ put: (m) => m.id.slice(0, 1), mark: "id" }')?.replication?.fields).toEqual(["marks"]);
  });

  it("needs a coordinator to write durable state, because a crash could interrupt recovery between partitions", () => {
    const body = `@On() put(m: { id: string }): void { this.marks.set(m.id, ""); } @After("due") due(): void {} @After("tick") tick(): void {}
      @OnRecover() back(): void { for (const id of this.marks.keys()) this.marks.set(id, "back"); }`;
    const applied = applySource(store(body), 'plan(Store, { main: { by: "id", into: 2 } })');
    expect(applied.rewrite.roles[0]?.components[0]?.partitioning?.replication?.handlers).toHaveProperty("back");
  });

  it("belongs to the component of the state that it uses", () => {
    const body = `@On() put(m: { id: string }): void { this.records.set(m.id, { client: "", tries: 0 }); }
      @On() mark(m: { id: string }): void { this.marks.set(m.id, ""); }
      @OnRecover() back(): void { for (const id of this.records.keys()) for (const c of this.clients) c.ok({ id }); }
      @After("due") due(): void {} @After("tick") tick(): void {}`;
    expect(refused(decoupled(body, ["back"]))).toEqual(["RVN201 this.records.keys()"]);
    expect(codesOf(decoupled(body, ["back", "put"]))).toEqual([]);
    const both = body.replace("c.ok({ id })", "if (this.marks.has(id)) c.ok({ id })");
    expect(refused(decoupled(both, ["back", "put"]))).toEqual(["RVN201 this.marks.has(id)"]);
  });

  it("may have its sends moved", () => {
    const body = `@On() put(m: { id: string }): void { this.records.set(m.id, { client: "", tries: 0 }); }
      @OnRecover() back(): void { for (const id of this.records.keys()) { this.timers.due.set(1, id); for (const c of this.clients) c.ok({ id }); } }
      @After("due") due(id: string): void { for (const c of this.others) c.ok({ id }); } @After("tick") tick(): void {}`;
    expect(codesOf(decoupled(body, ["back -> Client.ok", "due -> Client.ok"]))).toEqual([]);
  });
});

it("acknowledges the forwards of monotone durable state if the plan holds the reply", () => {
  const hotel = `
@Role({ external: true }) export abstract class Guest { abstract welcome(m: { id: string }): void; }
@Role() export class Hotel {
  @Durable() private readonly records = new Set<string>();
  @On() arrive(m: { id: string }, from: Ref<Guest>): void { this.records.add(m.id); from.welcome({ id: m.id }); }
}`;
  const applied = applySource(hotel, 'plan(Hotel, { cellar: { moves: ["records"], hold: true } })');
  expect(codesOf(applied)).toEqual([]);
  expect(componentOf(applied, "Hotel", "cellar").forwards).toMatchObject([{ channel: "acknowledged" }]);
});
