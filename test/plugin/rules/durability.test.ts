/** What the rules make of durable fields, journals, one-shot timers and recovery. */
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
  @Durable() private readonly kept = new Map<string, { client: string; tries: number }>();
  @Durable() private readonly marks = new Map<string, string>();
  private readonly lost = new Map<string, string>();
  private readonly list: string[] = [];
  ${body}
}`;

const PUT = `@On() put(m: { id: string; other: string }, from: Ref<Client>): void {
    this.kept.set(m.id, { client: from.id, tries: 0 });
    this.marks.set(m.id, m.other);
    this.lost.set(m.id, m.other);
    this.timers.due.set(10, m.id);
  }
  @After("due") due(id: string): void {
    const entry = this.kept.get(id);
    if (entry !== undefined) this.clients.at(entry.client).ok({ id });
  }
  @After("tick") tick(): void {}`;

function partitioned(body: string, by = '"id"'): PlannedModel {
  return applySource(store(`${PUT}\n${body}`), `plan(Store, { main: { by: ${by}, into: 3 } })`);
}

function decoupled(body: string, moves: readonly string[]): PlannedModel {
  return applySource(store(body), `plan(Store, { part: { moves: ${JSON.stringify(moves)} } })`);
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
    expect(partitioning?.positions).toMatchObject({ "timers.due": [0], kept: [0] });
    expect(proofs.flatMap(({ facts }) => facts).join()).toContain("`due` runs on the partition that armed its timer");
  });

  it.each([
    [
      "armed under another column",
      "@On() late(m: { id: string; other: string }): void { this.timers.due.set(1, m.other); this.lost.delete(m.id); }",
      ["RVN303 this.timers.due.set(1, m.other)"],
    ],
    [
      "armed without a key",
      "@On() late(m: { id: string }): void { this.lost.delete(m.id); this.timers.tick.set(1); }",
      ["RVN317 this.timers.tick.set(1)"],
    ],
    [
      "armed with a key here and without one there",
      "@On() late(m: { id: string }): void { this.timers.due.clear(m.id); } @On() all(m: { id: string }): void { this.timers.due.clear(); }",
      ["RVN317 this.timers.due.clear()"],
    ],
  ])("are not spread when they are %s", (_, body, expected) => {
    expect(refused(partitioned(body))).toEqual(expected);
  });

  it("may be armed without a key by what runs on the first partition anyway", () => {
    expect(codesOf(partitioned("@Every(5) beat(): void { this.timers.tick.set(1); }"))).toEqual([]);
  });

  it.each([
    ["arming from firing", ["put"], ["RVN203 this.timers.due.set(1, m.id)"]],
    ["disarming from arming", ["stop"], ["RVN203 this.timers.due.clear(m.id)"]],
    ["firing from the state that it looks at", ["due", "stop", "put"], ["RVN203 this.lost.delete(id)"]],
  ])("do not separate %s", (_, moves, expected) => {
    const body = `@On() put(m: { id: string }): void { this.timers.due.set(1, m.id); }
      @On() stop(m: { id: string }): void { this.timers.due.clear(m.id); }
      @On() look(m: { id: string }, from: Ref<Client>): void { if (this.lost.has(m.id)) from.ok(m); else this.lost.set(m.id, ""); }
      @After("due") due(id: string): void { this.lost.delete(id); }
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

describe("what is durable", () => {
  const TWO = `@On() prepare(m: { id: string }, from: Ref<Client>): void { this.marks.set(m.id, from.id); this.log.append(m.id); for (const c of this.others) c.ok({ id: m.id }); from.count({ n: 1 }); }
    @On() undo(m: { id: string }): void { this.marks.delete(m.id); }
    @On() note(m: { id: string }): void { this.log.append(m.id); }
    @After("due") due(id: string): void { this.log.append(id); } @After("tick") tick(): void {}`;

  it("does not leave the messages of its activation", () => {
    expect(refused(decoupled(TWO, ["marks"]))).toContain("RVN213 this.marks.set(m.id, from.id)");
  });

  it("stays where it is when the messages leave, which then wait for it", () => {
    const applied = decoupled(TWO, ["prepare -> Client.ok"]);
    expect(codesOf(applied)).toEqual([]);
    expect(componentOf(applied, "Store", "part").forwards).toMatchObject([{ from: "main", effects: [2] }]);
  });

  it("may be a journal with a part in each component", () => {
    expect(codesOf(decoupled(TWO, ["note", "due"]))).toEqual([]);
  });

  it("may be a record that goes with volatile state, unless something is sent, or recorded, beside it", () => {
    const put = (beside: string): string => `@On() put(m: { id: string }, from: Ref<Client>): void {
      ${beside}
      if (!this.lost.has(m.id)) { this.lost.set(m.id, ""); this.log.append(m.id); }
    } @After("due") due(): void {} @After("tick") tick(): void {}`;
    expect(codesOf(decoupled(put('this.list.push("");'), ["lost"]))).toEqual([]);
    for (const beside of ['from.ok({ id: "" });', 'this.log.append("");'])
      expect(refused(decoupled(put(beside), ["lost"]))).toEqual(["RVN213 this.log.append(m.id)"]);
  });

  it("is not moved by the name of a journal, or of the timers", () => {
    expect(codesOf(decoupled(TWO, ["log"]))).toEqual(["RVN452"]);
    expect(codesOf(decoupled(TWO, ["timers"]))).toEqual(["RVN452"]);
  });
});

describe("a durable field in a component of its own", () => {
  const put = (before: string): string => `@On() put(m: { id: string }): void { ${before} this.marks.set(m.id, ""); }`;
  const COUNTED = put("this.seen += 1;");
  const GET = `@On() get(m: { id: string }, from: Ref<Client>): void { from.ok({ id: this.marks.get(m.id) ?? "" }); }`;
  const KEEP = `@On() keep(m: { id: string }): void { this.kept.set(m.id, { client: "", tries: 0 }); }`;
  const ASK = `@On() ask(m: { id: string }, from: Ref<Client>): void { this.asked += 1; from.count({ n: this.seen }); }`;
  const applied = (body: string, plan: string): PlannedModel =>
    applySource(
      store(`${body} @After("due") due(): void {} @After("tick") tick(): void {}`).replace(
        "private readonly clients",
        "private seen = 0; private asked = 0; private readonly clients",
      ),
      `plan(Store, { ${plan} })`,
    );
  const PART = 'part: { moves: ["marks", "get"] }';

  it("is written in the order of the handlers that forward to it", () => {
    const { forwards } = componentOf(applied(COUNTED + GET, PART), "Store", "part");
    expect(forwards).toMatchObject([{ handler: "put", channel: "ordered" }]);
    // Without an order of its own, too: the log has one.
    const alone = applied(COUNTED, 'part: { moves: ["marks"] }');
    expect(componentOf(alone, "Store", "part").forwards).toMatchObject([{ handler: "put", channel: "ordered" }]);
  });

  it("is waited for where others are told what came with it", () => {
    expect(codesOf(applied(COUNTED + GET + ASK, PART))).toEqual(["RVN215", "RVN213"]);
    expect(codesOf(applied(COUNTED + GET + ASK, 'part: { moves: ["marks", "get"], hold: true }'))).toEqual([]);
  });

  it("is in the same log as what else is durable where it comes from", () => {
    const read = `${put("if (this.seen > 3) return;")} @On() more(): void { this.seen += 1; }`;
    expect(codesOf(applied(read + GET, PART))).toEqual([]);
    expect(refused(applied(read + GET + KEEP, PART))).toEqual(['RVN213 this.marks.set(m.id, "")']);
    const append = "@On() note(m: { id: string }): void { this.log.append(m.id); this.kept.clear(); }";
    expect(refused(applied(read + GET + append, PART))).toEqual(['RVN213 this.marks.set(m.id, "")']);
  });

  it("is written in order also where what is kept only grows, and all of a handler leaves", () => {
    const body = `@Fifo() @On() put(m: { id: string }): void { this.marks.set(m.id, ""); }
      @Fifo() @On() more(): void { this.seen += 1; }`;
    const { forwards } = componentOf(applied(body + GET, PART), "Store", "part");
    expect(forwards).toMatchObject([{ handler: "put", channel: "ordered" }]);
  });

  it("may be beside another log only when nothing that stays tells what came first", () => {
    const plan = `keeper: { moves: ["keep"] }, ${PART}`;
    const read = `${put("if (this.seen > 3) return;")} @On() more(): void { this.seen += 1; }`;
    expect(codesOf(applied(read + GET + KEEP, plan))).toEqual([]);
    const told = `@On() put(m: { id: string }, from: Ref<Client>): void { this.marks.set(m.id, ""); from.ok({ id: "" }); }`;
    const desk = 'desk: { moves: ["put"] }, part: { moves: ["marks", "get"], hold: true }';
    expect(codesOf(applied(told + GET + KEEP, desk))).toEqual([]);
    expect(refused(applied(COUNTED + GET + KEEP, plan))).toEqual(['RVN213 this.marks.set(m.id, "")']);
  });
});

describe("recovery", () => {
  it.each([
    ["sends for each entry", "for (const [id, { client }] of this.kept) this.clients.at(client).ok({ id });"],
    ["sends to all for each entry", "for (const [id] of this.kept) for (const c of this.clients) c.ok({ id });"],
    ["sends for each entry to all", "for (const c of this.clients) for (const id of this.marks.keys()) c.ok({ id });"],
    ["arms a timer for each entry", "for (const id of this.kept.keys()) this.timers.due.set(5, id);"],
    [
      "looks up what is under the same key",
      "for (const [id, { tries }] of this.kept) if (tries < 3 && this.marks.has(id)) for (const c of this.clients) c.ok({ id });",
    ],
    ["uses a callback", "this.kept.forEach((entry, id) => { this.timers.due.set(entry.tries, id); });"],
    [
      "uses a helper",
      "for (const id of this.kept.keys()) this.again(id); } private again(id: string): void { this.timers.due.set(1, id); for (const c of this.clients) c.ok({ id });",
    ],
    ["forgets what has not survived", "for (const id of this.kept.keys()) this.lost.set(id, id);"],
    [
      "has several loops",
      "for (const id of this.kept.keys()) this.timers.due.set(1, id); for (const [id] of this.marks) for (const c of this.clients) c.ok({ id });",
    ],
  ])("may run on each partition when it %s", (_, body) => {
    const applied = partitioned(`@OnRecover() back(): void { ${body} }`);
    expect(applied.diagnostics.map((diagnostic) => printDiagnostic(applied.protocol, diagnostic))).toEqual([]);
    expect(
      componentOf(applied, "Store", "main")
        .proofs.flatMap(({ facts }) => facts)
        .join(),
    ).toContain("`back` runs on every partition");
  });

  it.each([
    ["does something once", 'for (const c of this.clients) c.ok({ id: "" });'],
    ["counts", "for (const c of this.clients) c.count({ n: this.kept.size });"],
    [
      "has pairs of entries",
      "for (const a of this.kept.keys()) for (const b of this.marks.keys()) this.clients.at(a).ok({ id: b });",
    ],
    [
      "has pairs of entries of one collection",
      "for (const a of this.kept.keys()) for (const b of this.kept.keys()) if (a < b) this.clients.at(a).ok({ id: b });",
    ],
    ["touches another entry", "for (const { client } of this.kept.values()) this.lost.set(client, client);"],
    [
      "sums up",
      "let n = 0; for (const { tries } of this.kept.values()) n += tries; for (const c of this.clients) c.count({ n });",
    ],
    ["counts turns", "let n = 0; for (const id of this.kept.keys()) { n += 1; this.clients.at(id).count({ n }); }"],
    [
      "gathers entries",
      "const all: string[] = []; for (const id of this.kept.keys()) { all.push(id); this.clients.at(id).count({ n: all.length }); }",
    ],
    [
      "gathers entries through an object",
      'const seen = { last: "" }; for (const id of this.kept.keys()) { this.clients.at(id).ok({ id: seen.last }); seen.last = id; }',
    ],
    [
      "stops at some entry",
      'for (const id of this.kept.keys()) { if (id === "x") break; this.clients.at(id).ok({ id }); }',
    ],
    [
      "returns at some entry",
      'for (const id of this.kept.keys()) { if (id === "x") return; this.clients.at(id).ok({ id }); }',
    ],
    [
      "asks for another entry",
      'for (const id of this.kept.keys()) if (this.marks.has("x")) this.clients.at(id).ok({ id });',
    ],
    [
      "asks about all entries",
      "for (const id of this.kept.keys()) if ([...this.marks.values()].includes(id)) this.clients.at(id).ok({ id });",
    ],
    [
      "asks whether there is any",
      "if (this.marks.size === 0) for (const id of this.kept.keys()) this.clients.at(id).ok({ id });",
    ],
    ["sorts", "for (const id of [...this.kept.keys()].sort()) this.clients.at(id).ok({ id });"],
    [
      "picks one",
      "const first = [...this.kept.keys()].at(0); if (first !== undefined) this.clients.at(first).ok({ id: first });",
    ],
    ["may throw", "for (const id of this.kept.keys()) this.clients.at(id).count({ n: this.kept.get(id)!.tries });"],
    ["clears", "this.lost.clear();"],
    ["touches state that is not spread", 'this.list.push("back");'],
    [
      "arms a timer without a key",
      "for (const id of this.kept.keys()) { this.lost.set(id, id); this.timers.tick.set(1); }",
    ],
  ])("may not run on each partition when it %s", (_, body) => {
    const codes = codesOf(partitioned(`@OnRecover() back(): void { ${body} }`));
    expect(codes).toEqual(["RVN318"]);
  });

  it("may look up another field where one function of the key decides about both", () => {
    const body = `@On() put(m: { id: string }): void { this.kept.set(m.id, { client: "", tries: 0 }); }
      @On() mark(m: { id: string }): void { this.marks.set(m.id, ""); }
      @On() lose(m: { id: string }): void { this.lost.set(m.id, ""); }
      @OnRecover() back(): void { for (const id of this.kept.keys()) if (!this.marks.has(id)) for (const c of this.clients) c.ok({ id }); }
      @After("due") due(): void {} @After("tick") tick(): void {}`;
    const spread = (by: string): readonly string[] =>
      codesOf(applySource(store(body), `plan(Store, { main: { by: ${by}, into: 3 } })`));
    expect(spread("(m) => m.id.slice(0, 1)")).toEqual([]);
    expect(spread('{ put: (m) => m.id.slice(0, 1), mark: "id" }')).not.toEqual([]);
  });

  it("may not change what survives, since a crash may come before all partitions have", () => {
    const body = `@On() put(m: { id: string }): void { this.marks.set(m.id, ""); } @After("due") due(): void {} @After("tick") tick(): void {}
      @OnRecover() back(): void { for (const id of this.marks.keys()) this.marks.set(id, "back"); }`;
    const applied = applySource(store(body), 'plan(Store, { main: { by: "id", into: 2 } })');
    expect(refused(applied)).toEqual(['RVN318 this.marks.set(id, "back")']);
  });

  it("belongs to the component of the state that it uses", () => {
    const body = `@On() put(m: { id: string }): void { this.kept.set(m.id, { client: "", tries: 0 }); }
      @On() mark(m: { id: string }): void { this.marks.set(m.id, ""); }
      @OnRecover() back(): void { for (const id of this.kept.keys()) for (const c of this.clients) c.ok({ id }); }
      @After("due") due(): void {} @After("tick") tick(): void {}`;
    expect(refused(decoupled(body, ["back"]))).toEqual(["RVN214 this.kept.keys()"]);
    expect(codesOf(decoupled(body, ["back", "put"]))).toEqual([]);
    const both = body.replace("c.ok({ id })", "if (this.marks.has(id)) c.ok({ id })");
    expect(refused(decoupled(both, ["back", "put"]))).toEqual(["RVN214 this.marks.has(id)"]);
  });

  it("may have its sends leave", () => {
    const body = `@On() put(m: { id: string }): void { this.kept.set(m.id, { client: "", tries: 0 }); }
      @OnRecover() back(): void { for (const id of this.kept.keys()) { this.timers.due.set(1, id); for (const c of this.clients) c.ok({ id }); } }
      @After("due") due(id: string): void { for (const c of this.others) c.ok({ id }); } @After("tick") tick(): void {}`;
    expect(codesOf(decoupled(body, ["back -> Client.ok", "due -> Client.ok"]))).toEqual([]);
  });
});

it("is waited for where others are told of it, though what is kept only grows", () => {
  const hotel = `
@Role({ external: true }) export abstract class Guest { abstract welcome(m: { id: string }): void; }
@Role() export class Hotel {
  @Durable() private readonly kept = new Set<string>();
  @On() arrive(m: { id: string }, from: Ref<Guest>): void { this.kept.add(m.id); from.welcome({ id: m.id }); }
}`;
  const applied = applySource(hotel, 'plan(Hotel, { cellar: { moves: ["kept"], hold: true } })');
  expect(codesOf(applied)).toEqual([]);
  expect(componentOf(applied, "Hotel", "cellar").forwards).toMatchObject([{ channel: "acknowledged" }]);
});
