import {
  applySource,
  codesOf,
  componentOf,
  printDiagnostic,
  textAt,
  type PlannedModel,
} from "../../../support/protocolInMemory.ts";

function only({ diagnostics, protocol }: PlannedModel): {
  readonly code: string;
  readonly at: string;
  readonly also: readonly string[];
} {
  const [diagnostic, ...others] = diagnostics;
  if (diagnostic === undefined || others.length > 0) {
    throw new Error(`expected one diagnostic:\n${diagnostics.map((one) => printDiagnostic(protocol, one)).join("\n")}`);
  }
  expect(diagnostic.message).not.toMatch(/undefined|\[object/);
  expect(diagnostic.scenario.length).toBeGreaterThan(0);
  expect(diagnostic.help).toBeDefined();
  return {
    code: diagnostic.code,
    at: textAt(protocol, diagnostic.span),
    also: diagnostic.related.map(({ span }) => textAt(protocol, span)),
  };
}

const CLIENT = `
@Role({ external: true }) export abstract class Client {
  abstract granted(m: { id: string }): void;
  abstract denied(m: { id: string }): void;
}
`;

describe("mutually independent decoupling", () => {
  const lockServer = `${CLIENT}
@Role() export class Locks {
  private readonly holders = new Map<string, string>();
  private readonly asked = new Map<string, number>();
  private size = 3;
  @On() acquire(m: { id: string }, from: Ref<Client>): void {
    if (this.holders.has(m.id)) return;
    this.holders.set(m.id, from.id);
    from.granted({ id: m.id });
  }
  @On() release(m: { id: string }): void { this.holders.delete(m.id); }
  @On() check(m: { id: string }, from: Ref<Client>): void {
    if (this.holders.get(m.id) !== from.id) from.denied({ id: m.id });
  }
  @On() ask(m: { id: string }): void { this.asked.set(m.id, this.size); }
  @On() answer(m: { id: string }, from: Ref<Client>): void { if (this.asked.has(m.id)) from.granted({ id: m.id }); }
  @On() echo(m: { id: string }, from: Ref<Client>): void { from.granted({ id: m.id }); }
}`;

  it("separates handlers that share no mutable state", () => {
    const applied = applySource(
      lockServer,
      `plan(Locks, { asking: { moves: ["ask", "answer"] }, echoing: { moves: ["echo"] } })`,
    );
    expect(applied.diagnostics).toEqual([]);
    expect(componentOf(applied, "Locks", "main").handlers).toEqual(["acquire", "release", "check"]);
    expect(componentOf(applied, "Locks", "asking")).toMatchObject({
      handlers: ["ask", "answer"],
      proofs: [{ rule: "mutually independent decoupling" }],
    });
    expect(componentOf(applied, "Locks", "echoing").handlers).toEqual(["echo"]);
  });

  it("moves the handlers of a field that the plan names", () => {
    const applied = applySource(lockServer, `plan(Locks, { asking: { moves: ["asked"] } })`);
    expect(applied.diagnostics).toEqual([]);
    expect(componentOf(applied, "Locks", "asking").handlers).toEqual(["ask", "answer"]);
  });

  it("accepts a plan that names both a field and one of its handlers", () => {
    const applied = applySource(lockServer, `plan(Locks, { asking: { moves: ["ask", "asked"] } })`);
    expect(applied.diagnostics).toEqual([]);
    expect(componentOf(applied, "Locks", "asking").handlers).toEqual(["ask", "answer"]);
  });

  it("refuses to separate two writers", () => {
    const applied = applySource(lockServer, `plan(Locks, { releasing: { moves: ["release"] } })`);
    expect(only(applied)).toMatchObject({
      code: "RVN201",
      at: "this.holders.delete(m.id)",
      also: ["this.holders.set(m.id, from.id)", ""],
    });
    expect(applied.rewrite.roles[0]?.components.map(({ name }) => name)).toEqual(["main"]);
  });

  it("refuses to separate a reader, and notes that the write can cause the read", () => {
    const applied = applySource(lockServer, `plan(Locks, { checking: { moves: ["check"] } })`);
    expect(only(applied)).toMatchObject({ code: "RVN201", at: "this.holders.get(m.id)" });
    expect(applied.diagnostics[0]?.scenario[0]).toContain("a message from `acquire` caused it to run");
  });

  it("refuses to separate a writer from a reader that stays", () => {
    expect(only(applySource(lockServer, `plan(Locks, { asking: { moves: ["ask"] } })`))).toMatchObject({
      code: "RVN201",
    });
  });

  it("reports a conflict between two new components only once", () => {
    const applied = applySource(lockServer, `plan(Locks, { a: { moves: ["ask"] }, b: { moves: ["answer"] } })`);
    expect(codesOf(applied)).toEqual(["RVN201"]);
  });

  it("refuses to separate a timer from the state that it guards", () => {
    const leases = `
@Role() export class Leases {
  private readonly until = new Map<string, number>();
  private now = 0;
  @On() renew(m: { id: string; until: number }): void { this.until.set(m.id, m.until); }
  @Every(100) expire(): void { this.now += 1; for (const [id, until] of this.until) if (until < this.now) this.until.delete(id); }
}`;
    expect(only(applySource(leases, `plan(Leases, { reaper: { moves: ["expire"] } })`))).toMatchObject({
      code: "RVN205",
    });
    const together = applySource(leases, `plan(Leases, { all: { moves: ["expire", "renew"] } })`);
    expect(together.diagnostics).toEqual([]);
    expect(together.rewrite.roles[0]?.components.map(({ name }) => name)).toEqual(["all"]);
  });

  it("moves a timer that has its own state, and a stateless timer", () => {
    const beats = `
@Role() export class Beats {
  private count = 0;
  private readonly seen = new Map<string, number>();
  private readonly others = peers(() => Beats);
  @On() beat(m: { n: number }, from: Ref<Beats>): void { this.seen.set(from.id, m.n); }
  @Every(100) tick(): void { this.count += 1; for (const o of this.others) o.beat({ n: this.count }); }
  @Every(50) ping(): void { for (const o of this.others) o.beat({ n: 0 }); }
}`;
    const applied = applySource(beats, `plan(Beats, { beater: { moves: ["tick"] }, pinger: { moves: ["ping"] } })`);
    expect(applied.diagnostics).toEqual([]);
    expect(componentOf(applied, "Beats", "pinger").handlers).toEqual(["ping"]);
  });

  it("follows private helpers to the state that they access", () => {
    const counters = `
@Role() export class Counters {
  private n = 0;
  @On() up(m: { by: number }): void { this.add(m.by); }
  @On() down(m: { by: number }): void { this.add(-m.by); }
  private add(by: number): void { this.n += by; }
}`;
    expect(only(applySource(counters, `plan(Counters, { downs: { moves: ["down"] } })`)).code).toBe("RVN201");
  });

  it("keeps opaque code with every handler that uses a field, including configuration", () => {
    const table = `${CLIENT}
@Role() export class Table {
  private limit = 3;
  private readonly rows = new Map<string, number>();
  @On() set(m: { field: string; value: number }): void { this[m.field as "limit"] = m.value; }
  @On() put(m: { id: string }): void { this.rows.set(m.id, 1); }
  @On() ask(m: { id: string }, from: Ref<Client>): void { if (this.limit > 2) from.granted({ id: m.id }); }
  @On() echo(m: { id: string }, from: Ref<Client>): void { from.granted({ id: m.id }); }
}`;
    expect(only(applySource(table, `plan(Table, { rows: { moves: ["put"] } })`)).code).toBe("RVN212");
    expect(only(applySource(table, `plan(Table, { asker: { moves: ["ask"] } })`)).code).toBe("RVN212");
    expect(only(applySource(table, `plan(Table, { setter: { moves: ["set"] } })`)).code).toBe("RVN212");
    expect(applySource(table, `plan(Table, { echoing: { moves: ["echo"] } })`).diagnostics).toEqual([]);
  });

  it("keeps two opaque handlers together, and reports each opaque expression once", () => {
    const opaque = (one: string, other: string): string => `${CLIENT}
@Role() export class Opaque {
  private limit = 3;
  @On() one(m: { id: string }): void { ${one} }
  @On() other(m: { id: string }): void { ${other} }
  private run(text: string): void { Symbol(text); }
}`;
    const plan = `plan(Opaque, { other: { moves: ["one"] } })`;
    expect(codesOf(applySource(opaque("Symbol(m.id);", "Symbol(m.id);"), plan))).toEqual(["RVN212", "RVN212"]);
    expect(only(applySource(opaque("this.run(m.id);", "this.run(m.id);"), plan))).toMatchObject({
      code: "RVN212",
      at: "Symbol(text)",
    });
  });

  const log = `${CLIENT}
@Role() export class Writer {
  private readonly logs = peers(() => Log);
  @On() first(m: { id: string }): void { for (const l of this.logs) l.append({ id: m.id }); }
  @On() second(m: { id: string }): void { for (const l of this.logs) l.truncate({ id: m.id }); }
  @On() third(m: { id: string }): void { for (const l of this.logs) l.note({ id: m.id }); }
}
@Role() export class Log {
  private readonly a = new Map<string, string>();
  private readonly b = new Map<string, string>();
  @Fifo() @On() append(m: { id: string }, from: Ref<Writer>): void { this.a.set(m.id, from.id); }
  @Fifo() @On() truncate(m: { id: string }, from: Ref<Writer>): void { this.b.set(m.id, from.id); }
  @On() note(m: { id: string }): void {}
}`;

  it("keeps the @Fifo handlers of a class together", () => {
    expect(only(applySource(log, `plan(Log, { cutter: { moves: ["truncate"] } })`)).code).toBe("RVN210");
    expect(applySource(log, `plan(Log, { log: { moves: ["append", "truncate"] } })`).diagnostics).toEqual([]);
    expect(applySource(log, `plan(Log, { noter: { moves: ["note"] } })`).diagnostics).toEqual([]);
  });

  it("separates senders to the @Fifo handlers of different roles, unless one is opaque", () => {
    const station = (opaque: string): string => `
@Role() export class Station {
  private readonly tapes = peers(() => Tape);
  @On() note(m: { id: string }, from: Ref<Log>): void { from.append(m); }
  @On() copy(m: { id: string }, from: Ref<Log>): void { ${opaque} }
}
@Role() export class Log {
  private last = "";
  private readonly station = peer(() => Station);
  @On() ask(m: { id: string }): void { this.station.note(m); this.station.copy(m); }
  @Fifo() @On() append(m: { id: string }): void { this.last = m.id; }
}
@Role() export class Tape { private last = ""; @Fifo() @On() write(m: { id: string }): void { this.last = m.id; } }`;
    const plan = `plan(Station, { notes: { moves: ["note"] } })`;
    expect(applySource(station("for (const t of this.tapes) t.write(m);"), plan).diagnostics).toEqual([]);
    expect(only(applySource(station("Symbol(m.id);"), plan))).toMatchObject({ code: "RVN210", at: "from.append(m)" });
  });

  it("keeps handlers together that send to @Fifo handlers of one role", () => {
    expect(only(applySource(log, `plan(Writer, { cutter: { moves: ["second"] } })`)).code).toBe("RVN210");
    expect(applySource(log, `plan(Writer, { cutter: { moves: ["first", "second"] } })`).diagnostics).toEqual([]);
    expect(applySource(log, `plan(Writer, { noter: { moves: ["third"] } })`).diagnostics).toEqual([]);
  });

  it("counts a read whose value is unused", () => {
    const dead = `
@Role() export class Dead {
  private n = 0;
  @On() up(m: { by: number }): void { this.n += m.by; }
  @On() look(m: { by: number }): void { const unused = this.n; }
}`;
    expect(only(applySource(dead, `plan(Dead, { looker: { moves: ["look"] } })`)).code).toBe("RVN201");
  });
});

describe("functional decoupling", () => {
  const withGo = (body: string): string => `${CLIENT}
@Role() export class Leader {
  private n = 0;
  private readonly seen = new Map<string, number>();
  private readonly members = peers(() => Member);
  @On() bump(m: { id: string; by: number }): void { this.n += m.by; this.seen.set(m.id, m.by); }
  ${body}
}
@Role() export class Member {
  private total = 0;
  @On() vote(m: { id: string; n: number }): void { this.total += m.n; }
  @Fifo() @On() log(m: { id: string }): void { this.total += 1; }
}`;
  const OUT = `plan(Leader, { out: { moves: ["go -> Member.vote"] } })`;

  interface MovedSlice {
    readonly region: string;
    readonly live: readonly string[];
    readonly hoisted: readonly string[];
    readonly references: readonly string[];
  }

  function movedSlices(body: string, plan = OUT): readonly MovedSlice[] {
    const applied = applySource(withGo(body), plan);
    expect(applied.diagnostics.map((diagnostic) => printDiagnostic(applied.protocol, diagnostic))).toEqual([]);
    return componentOf(applied, "Leader", "out").forwards.map((forward) => ({
      region: textAt(applied.protocol, forward.region),
      live: forward.live.flatMap(({ name, columns }) => columns?.map((one) => `${name}.${one}`) ?? [name]),
      hoisted: forward.hoisted.map(({ operand, name }) => `${name} = ${textAt(applied.protocol, operand.span)}`),
      references: (forward.references ?? []).map(({ name, field }) => `${name} of ${field}`),
    }));
  }

  it("moves the outermost statement, with the columns that it uses", () => {
    const body = `@On() go(m: { id: string; n: number; blob: Uint8Array }): void { this.n += 1; for (const p of this.members) p.vote({ id: m.id, n: m.n }); }`;
    expect(movedSlices(body)).toEqual([
      {
        region: "for (const p of this.members) p.vote({ id: m.id, n: m.n });",
        live: ["m.id", "m.n"],
        hoisted: [],
        references: [],
      },
    ]);
  });

  it("hoists a state read out of a moved loop", () => {
    const body = `@On() go(m: { id: string }): void { this.n += 1; for (const p of this.members) p.vote({ id: m.id, n: this.n }); }`;
    expect(movedSlices(body)).toMatchObject([{ hoisted: ["n = this.n"], live: ["m.id"] }]);
  });

  it("keeps a guard on state upstream, and forwards each time the send is reached", () => {
    const body = `@On() go(m: { id: string }): void { for (const p of this.members) { if (!this.seen.has(p.id)) p.vote({ id: m.id, n: 1 }); } }`;
    expect(movedSlices(body)).toEqual([
      { region: "p.vote({ id: m.id, n: 1 });", live: ["m.id"], hoisted: [], references: ["p of members"] },
    ]);
  });

  it("hoists an expression that may throw", () => {
    const body = `@On() go(m: { id: string }): void { this.n += 1; for (const p of this.members) p.vote({ id: m.id, n: Number(BigInt(m.id)) }); }`;
    const [moved] = movedSlices(body);
    expect(moved?.region).toBe("p.vote({ id: m.id, n: Number(BigInt(m.id)) });");
    expect(moved?.hoisted).toEqual(["n = Number(BigInt(m.id))"]);
  });

  it("slices inside a helper that has one caller", () => {
    const body = `@On() go(m: { id: string }): void { this.n += 1; this.fan(m.id); }
  private fan(id: string): void { const k = this.n; for (const p of this.members) p.vote({ id, n: k }); }`;
    expect(movedSlices(body)).toMatchObject([
      { region: "for (const p of this.members) p.vote({ id, n: k });", live: ["id", "k"] },
    ]);
  });

  it("moves the whole call of a helper that has several callers", () => {
    const body = `@On() go(m: { id: string }): void { this.n += 1; this.fan(m.id, this.n); }
  @On() again(m: { id: string }): void { this.fan(m.id, 0); }
  private fan(id: string, k: number): void { for (const p of this.members) p.vote({ id, n: k }); }`;
    expect(movedSlices(body)).toMatchObject([{ region: "this.fan(m.id, this.n);", hoisted: ["n = this.n"] }]);
  });

  it.each([
    ["another handler", "@On() again(m: { id: string }): void { this.fan(m.id); }"],
    ["an inexact handler", "@On() again(m: { id: string }): void { try { this.fan(m.id); } catch {} }"],
    ["the constructor", 'constructor() { if (this.n > 0) this.fan(""); }'],
  ])("does not slice a helper for one handler if %s calls it too", (_, caller) => {
    const body = `@On() go(m: { id: string }): void { this.fan(m.id); } ${caller}
  private fan(id: string): void { this.n += 1; for (const p of this.members) p.vote({ id, n: 0 }); }`;
    expect(applySource(withGo(body), OUT).diagnostics).toMatchObject([{ code: "RVN209" }]);
  });

  it("hoists a getter as one expression", () => {
    const body = `private get total(): number { return this.n + 1; }
  @On() go(m: { id: string }): void { for (const p of this.members) p.vote({ id: m.id, n: this.total }); }`;
    expect(movedSlices(body)).toMatchObject([{ hoisted: ["n = this.total"] }]);
  });

  it("captures only the names that the moved statement still uses after hoisting", () => {
    const body = `@On() go(m: { id: string; key: string }): void { const seen = this.seen.get(m.key); if (seen !== undefined) { this.members.at(m.id).vote({ id: m.id, n: this.n + m.key.length }); } }`;
    expect(movedSlices(body)).toMatchObject([
      { live: ["m.id", "m.key"], hoisted: [expect.stringContaining("this.n")] },
    ]);
  });

  it("does not move a statement that mutates a local object", () => {
    const body = `@On() go(m: { id: string }, from: Ref<Client>): void { const ids: string[] = []; for (const p of this.members) { ids.push(p.id); p.vote({ id: m.id, n: 1 }); } from.granted({ id: ids.join() }); }`;
    expect(movedSlices(body)).toMatchObject([{ region: "p.vote({ id: m.id, n: 1 });" }]);
    const assigned = body.replace("ids.push(p.id);", "ids[0] = p.id;");
    expect(movedSlices(assigned)).toMatchObject([{ region: "p.vote({ id: m.id, n: 1 });" }]);
  });

  it.each([
    "const list = ids; list.push(p.id);",
    "const also = [ids]; also[0]?.push(p.id);",
    "note(ids, p.id);",
    "this.note(ids, p.id);",
  ])("does not move a statement that lets a local object escape: %s", (statement) => {
    const body = `private note(ids: string[], id: string): void { ids.push(id); }
  @On() go(m: { id: string }, from: Ref<Client>): void { const ids: string[] = []; for (const p of this.members) { ${statement} p.vote({ id: m.id, n: 1 }); } from.granted({ id: ids.join() }); }`;
    const source = withGo(body).replace(
      "@Role() export class Leader",
      "function note(ids: string[], id: string): void { ids.push(id); }\n@Role() export class Leader",
    );
    const applied = applySource(source, OUT);
    for (const forward of componentOf(applied, "Leader", "out").forwards) {
      expect(textAt(applied.protocol, forward.region)).toBe("p.vote({ id: m.id, n: 1 });");
    }
  });

  it("moves a statement that sends a local object without mutating it", () => {
    const body = `@On() go(m: { id: string }): void { this.n += 1; const message = { id: m.id, n: this.n }; for (const p of this.members) p.vote(message); }`;
    expect(movedSlices(body)).toMatchObject([
      { region: "for (const p of this.members) p.vote(message);", live: ["message"] },
    ]);
    const spread = body.replace("p.vote(message)", "p.vote({ ...message, n: 1 })");
    expect(movedSlices(spread)).toMatchObject([{ live: ["message"] }]);
    const nested = body.replace("p.vote(message)", "p.vote({ id: message.id, n: message.n })");
    expect(movedSlices(nested)).toMatchObject([{ live: ["message.id", "message.n"] }]);
  });

  it("refuses a statement that may compare objects by identity", () => {
    const body = `@On() go(m: { id: string; all: readonly { n: number }[] }): void { const best = m.all[0]; this.n += best?.n ?? 0; for (const one of m.all) this.members.at(m.id).vote({ id: m.id, n: one === best ? 1 : 0 }); }`;
    expect(only(applySource(withGo(body), OUT)).code).toBe("RVN205");
    const hoisted = body
      .replace("one === best ? 1 : 0", "one.n === 3 ? 1 : 0")
      .replace("const best = m.all[0]; this.n += best?.n ?? 0;", "");
    expect(movedSlices(hoisted)).toHaveLength(1);
  });

  it("moves sends out of a timer", () => {
    const body = `@Every(10) go(): void { for (const p of this.members) p.vote({ id: "t", n: this.n }); }`;
    expect(movedSlices(body)).toMatchObject([{ hoisted: ["n = this.n"], live: [] }]);
  });

  it("moves several sends to one component as separate forwards", () => {
    const body = `@On() go(m: { id: string }, from: Ref<Client>): void { from.granted({ id: m.id }); this.n += 1; this.members.at(m.id).vote({ id: m.id, n: 1 }); }`;
    const moved = movedSlices(body, `plan(Leader, { out: { moves: ["go -> Client.granted", "go -> Member.vote"] } })`);
    expect(moved.map(({ region }) => region)).toEqual([
      "from.granted({ id: m.id });",
      "this.members.at(m.id).vote({ id: m.id, n: 1 });",
    ]);
  });

  it("gives forwards names that collide with no member", () => {
    const body = `@On() go(m: { id: string }): void { this.n += 1; this.members.at(m.id).vote({ id: m.id, n: 1 }); this.n += 1; this.members.at(m.id).vote({ id: m.id, n: 2 }); }
  private sendVote(): number { return this.n; }
  @On() use(): void { this.n = this.sendVote(); }`;
    const applied = applySource(
      withGo(body),
      `plan(Leader, { out: { moves: ["go -> Member.vote", "go -> Member.vote#2"] } })`,
    );
    expect(componentOf(applied, "Leader", "out").forwards.map(({ name }) => name)).toEqual([
      "sendVoteOnGo",
      "sendVoteOnGo2",
    ]);
  });

  it.each<readonly [string, string, string]>([
    [
      "RVN205",
      "this.n",
      `@On() go(m: { id: string }): void { this.members.ids.forEach((id) => this.members.at(id).vote({ id: m.id, n: this.n + id.length })); }`,
    ],
    [
      "RVN205",
      "this.seen.get(id)",
      `@On() go(m: { id: string }): void { this.members.ids.forEach((id) => this.members.at(id).vote({ id, n: this.seen.get(id) ?? 0 })); }`,
    ],
    [
      "RVN206",
      "BigInt(m.id)",
      `@On() go(m: { id: string }): void { this.n += 1; this.members.ids.forEach((id) => this.members.at(id).vote({ id: m.id, n: Number(BigInt(m.id)) })); }`,
    ],
    [
      "RVN205",
      "tell(1);",
      `@On() go(m: { id: string }): void { const tell = (n: number): void => { for (const p of this.members) p.vote({ id: m.id, n }); }; this.n += 1; tell(1); }`,
    ],
    [
      "RVN208",
      "this.n",
      `@On() go(m: { id: string }): void { this.fan(m.id); } @On() again(m: { id: string }): void { this.fan(m.id); this.fan(""); }
  private fan(id: string): void { for (const p of this.members) p.vote({ id, n: this.n }); }`,
    ],
    [
      "RVN209",
      "this.n++",
      `@On() go(m: { id: string }): void { this.members.ids.forEach((id) => this.members.at(id).vote({ id, n: this.n++ })); }`,
    ],
    [
      "RVN209",
      "const sent = this.members.at(m.id).vote({ id: m.id, n: 1 });",
      `@On() go(m: { id: string }): void { const sent = this.members.at(m.id).vote({ id: m.id, n: 1 }); this.n += typeof sent === "string" ? 1 : 0; }`,
    ],
    [
      "RVN212",
      "Symbol(m.id)",
      `@On() go(m: { id: string }): void { Symbol(m.id); this.members.at(m.id).vote({ id: m.id, n: 1 }); }`,
    ],
  ])("refuses with %s at %s", (code, at, body) => {
    const found = only(applySource(withGo(body), OUT));
    expect(found.code).toBe(code);
    expect(found.at).toContain(at);
  });

  it("refuses if another, opaque handler could change the configuration", () => {
    const body = `@On() go(m: { id: string }): void { this.members.at(m.id).vote({ id: m.id, n: 1 }); } @On() odd(m: { id: string }): void { Reflect.set(this, m.id, 1); }`;
    expect(only(applySource(withGo(body), OUT))).toMatchObject({ code: "RVN212", at: "Reflect.set(this, m.id, 1)" });
  });

  it("moves a send that uses no field, even if another handler is opaque", () => {
    const body = `@On() go(m: { id: string }, from: Ref<Client>): void { from.granted({ id: m.id }); } @On() odd(m: { id: string }): void { Symbol(m.id); }`;
    const applied = applySource(withGo(body), `plan(Leader, { out: { moves: ["go -> Client.granted"] } })`);
    expect(applied.diagnostics).toEqual([]);
  });

  it("refuses sends to @Fifo handlers", () => {
    const body = `@On() go(m: { id: string }): void { this.members.at(m.id).log({ id: m.id }); }`;
    expect(only(applySource(withGo(body), `plan(Leader, { out: { moves: ["go -> Member.log"] } })`)).code).toBe(
      "RVN210",
    );
  });

  it("slices a handler if only some of its effects concern the moved field", () => {
    const body = `@On() go(m: { id: string }): void { this.n += 1; this.seen.delete(m.id); }`;
    const applied = applySource(withGo(body), `plan(Leader, { out: { moves: ["seen"] } })`);
    expect(applied.diagnostics).toEqual([]);
    expect(componentOf(applied, "Leader", "out").forwards.map(({ channel }) => channel)).toContain("ordered");
  });
});
