import type { Component } from "../../../../plugin/model/component.ts";
import {
  applySource,
  componentOf,
  printDiagnostic,
  textAt,
  type PlannedModel,
} from "../../../support/protocolInMemory.ts";

const CLIENT = `
@Role({ external: true }) export abstract class Client {
  abstract rows(m: { rows: readonly { slot: number; ballot: number }[] }): void;
  abstract map(m: { all: ReadonlyMap<number, { slot: number; ballot: number }> }): void;
  abstract keys(m: { slots: readonly number[] }): void;
  abstract record(m: { all: Record<string, { slot: number; ballot: number }> }): void;
  abstract no(m: { ballot: number }): void;
}
`;

const acceptor = (prepare: string, more = ""): string => `${CLIENT}
@Role() export class Acceptor {
  private ballot = 0;
  private readonly log = new Map<number, { slot: number; ballot: number }>();
  @On() prepare(m: { ballot: number }, from: Ref<Client>): void {
    if (m.ballot <= this.ballot) return from.no({ ballot: this.ballot });
    this.ballot = m.ballot;
    ${prepare}
  }
  @On() accept(m: { slot: number; ballot: number }, from: Ref<Client>): void {
    if (m.ballot !== this.ballot) return from.no({ ballot: this.ballot });
    this.log.set(m.slot, m);
  }
  ${more}
}`;

function apply(source: string): PlannedModel {
  return applySource(source, 'plan(Acceptor, { main: { by: "slot", into: 2 } })');
}

function accepted(source: string): Component["partitioning"] {
  const applied = apply(source);
  expect(applied.diagnostics.map((diagnostic) => printDiagnostic(applied.protocol, diagnostic))).toEqual([]);
  return componentOf(applied, "Acceptor", "main").partitioning;
}

function refused(source: string): readonly string[] {
  const applied = apply(source);
  for (const diagnostic of applied.diagnostics) {
    expect(diagnostic.message).not.toMatch(/undefined|\[object/);
    expect(diagnostic.help).toBeDefined();
    expect(diagnostic.scenario.length).toBeGreaterThan(0);
  }
  return applied.diagnostics.map(({ code, span }) => `${code} ${textAt(applied.protocol, span).slice(0, 20)}`);
}

const BY_SLOT = "(a: { readonly slot: number }, b: { readonly slot: number }) => a.slot - b.slot";

const BY_KEY = "(a: { readonly 0: number }, b: { readonly 0: number }) => a[0] - b[0]";
const SORTED_MAP = "from.map({ all: new Map([...this.log].sort((a, b) => a[0] - b[0])) });";

describe("seals", () => {
  it.each([
    ["from.rows({ rows: [...this.log.values()].sort((a, b) => a.slot - b.slot) });", "rows", BY_SLOT],
    [
      "from.rows({ rows: [...this.log].map(([slot, e]) => ({ slot, ballot: e.ballot })).sort((a, b) => a.slot - b.slot) });",
      "rows",
      BY_SLOT,
    ],
    [
      "const rows = []; for (const [slot, e] of this.log) rows.push({ slot, ballot: e.ballot }); rows.sort((a, b) => a.slot - b.slot); from.rows({ rows });",
      "rows",
      BY_SLOT,
    ],
    [
      "from.keys({ slots: [...this.log.keys()].toSorted((a, b) => b - a) });",
      "slots",
      "(a: number, b: number) => b - a",
    ],
    [SORTED_MAP, "all", BY_KEY],
    ["from.record({ all: Object.fromEntries([...this.log].sort((a, b) => a[0] - b[0])) });", "all", BY_KEY],
  ])("%s", (prepare, column, order) => {
    const partitioning = accepted(acceptor(prepare));
    expect(partitioning?.keys).toEqual({ accept: [{ kind: "column", path: ["slot"] }] });
    expect(partitioning?.replication?.fields).toEqual(["ballot"]);
    const [send] = Object.values(partitioning?.replication?.handlers["prepare"]?.sends ?? {});
    expect(send).toEqual({
      kind: "sealed",
      columns: [{ path: [column], order, comparesNumbers: true }],
    });
  });

  it.each([
    ["from.keys({ slots: [this.log.size] });", "RVN302"],
    ["from.keys({ slots: [0, ...this.log.keys()] });", "RVN302"],
    ["from.keys({ slots: [...this.log.keys()].slice(0, 1) });", "RVN302"],
    ["const [first] = [...this.log.keys()]; from.keys({ slots: [first ?? 0] });", "RVN302"],
    ["from.keys({ slots: [...this.log.keys()] });", "RVN335"],
    ["from.map({ all: this.log });", "RVN335"],
    ["from.record({ all: Object.fromEntries(this.log) });", "RVN335"],
    ["from.map({ all: new Map([...this.log].sort((a, b) => (a[0] % 2) - (b[0] % 2))) });", "RVN335"],
    ["from.keys({ slots: [...this.log.values()].map((e, i) => i) });", "RVN302"],
    ["if (this.log.has(3)) from.no({ ballot: 1 });", "RVN30"],
    ["if (this.log.size > 3) from.no({ ballot: 1 });", "RVN302"],
    ["let n = 0; for (const _ of this.log) n = 7; from.no({ ballot: n });", "RVN302"],
    ["const r = { ballot: 0 }; for (const _ of this.log) r.ballot = 5; from.no(r);", "RVN302"],
    ["for (const slot of this.log.keys()) { if (slot > 3) break; this.log.delete(slot); }", "RVN334"],
    ["for (const slot of [...this.log.keys()]) this.log.delete(slot - 1);", "RVN334"],
    ["for (const slot of this.log.keys()) this.log.delete(slot - 1);", "RVN301"],
    ["for (const slot of this.log.keys()) this.ballot = slot;", "RVN302"],
  ])("refuses %s", (prepare, code) => {
    const diagnostics = refused(acceptor(prepare));
    expect(diagnostics.length).toBeGreaterThan(0);
    expect(diagnostics[0]).toContain(code);
  });
});

it("sends one message per entry from the owning partition, and deletes entries below a bound", () => {
  const partitioning = accepted(
    acceptor(
      "for (const [slot, e] of this.log) { if (slot > m.ballot) continue; this.log.delete(slot); from.no({ ballot: e.ballot }); }",
    ).replace("return from.no({ ballot: this.ballot });\n    this.ballot", "return;\n    this.ballot"),
  );
  expect(partitioning?.replication?.handlers).toEqual({ prepare: { sends: { "Client.no": { kind: "each" } } } });
});

it("refuses a message that is sent both once and per entry", () => {
  expect(refused(acceptor("for (const e of this.log.values()) from.no({ ballot: e.ballot });"))[0]).toContain("RVN302");
});

it("refuses the textbook acceptor, which raises its ballot in a keyed handler", () => {
  const textbook = acceptor(SORTED_MAP).replace("this.log.set", "this.ballot = m.ballot; this.log.set");
  expect(refused(textbook)).toEqual(["RVN330 this.ballot = m.ball"]);
});

it("gives the coordinator a name that no component has", () => {
  const source = acceptor(
    SORTED_MAP,
    "@On() ping(m: { slot: number }, from: Ref<Client>): void { from.no({ ballot: m.slot }); }",
  );
  const applied = applySource(
    source,
    'plan(Acceptor, { main: { by: "slot", into: 2 }, coordinator: { moves: ["ping"] } })',
  );
  expect(applied.diagnostics.map((diagnostic) => printDiagnostic(applied.protocol, diagnostic))).toEqual([]);
  expect(componentOf(applied, "Acceptor", "main").partitioning?.replication?.coordinator).toBe("mainCoordinator");
});

it("refuses to replicate a forwarded fragment", () => {
  const source = `${CLIENT}
@Role() export class Acceptor {
  private served = 0;
  private ballot = 0;
  private readonly log = new Map<number, number>();
  @On() raise(m: { ballot: number }): void {
    this.served += 1;
    if (this.served < 99 && m.ballot > this.ballot) this.ballot = m.ballot;
  }
  @On() accept(m: { slot: number; ballot: number }, from: Ref<Client>): void {
    if (m.ballot === this.ballot) this.log.set(m.slot, m.ballot);
    else from.no({ ballot: this.ballot });
  }
}`;
  const log = 'log: { moves: ["accept", "ballot"]';
  expect(applySource(source, `plan(Acceptor, { ${log} } })`).diagnostics).toEqual([]);
  const { diagnostics } = applySource(source, `plan(Acceptor, { ${log}, by: "slot", into: 2 } })`);
  expect(diagnostics.map(({ code }) => code)).toEqual(["RVN338"]);
});

it("reports a lost order once, however many roles receive the list", () => {
  const source = acceptor("from.keys({ slots: [...this.log.keys()] });")
    .replace(
      "@Role() export",
      "@Role({ external: true }) export abstract class Guest extends Client {}\n@Role() export",
    )
    .replace(
      "prepare(m: { ballot: number }, from: Ref<Client>)",
      "prepare(m: { ballot: number }, from: Ref<Client | Guest>)",
    );
  expect(refused(source)).toEqual(["RVN335 from.keys({ slots: ["]);
});

it("reports a lost order for each list", () => {
  const both = "from.keys({ slots: [...this.log.keys()] }); from.rows({ rows: [...this.log.values()] });";
  expect(refused(acceptor(both))).toEqual(["RVN335 from.keys({ slots: [", "RVN335 from.rows({ rows: [."]);
});

it.each([
  [
    "every partition would arm a timer without a key",
    acceptor(
      SORTED_MAP,
      `private readonly timers = timers<"due">();
  @On() wait(m: { slot: number }): void { this.ballot += 1; this.timers.due.set(5); }
  @After("due") due(): void {}`,
    ),
    "RVN301 this.ballot += 1",
  ],
  [
    "only a timer writes the keyless state",
    acceptor("").replace(/@On\(\) prepare[^]*?\n {2}}/, "@Every(9) tick(): void { this.ballot = this.log.size; }"),
    expect.stringMatching(/^RVN301 this.ballot = /),
  ],
])("does not mention replication if %s", (_why, source, refusal) => {
  expect(refused(source)).toEqual([refusal]);
});

it("refuses a one-shot timer that writes replicated state", () => {
  const source = acceptor(
    SORTED_MAP,
    `private readonly timers = timers<"due">();
  @On() wait(m: { slot: number }): void { this.timers.due.set(5, String(m.slot)); }
  @After("due") due(): void { this.ballot += 1; }`,
  );
  expect(refused(source)).toEqual(["RVN330 this.ballot += 1", "RVN338 due"]);
});

it("refuses sequenced forwards to a partially partitioned component", () => {
  const source = acceptor("")
    .replace("this.log.set", "this.seen += 1; this.log.set")
    .replace("private ballot", "private seen = 0;\n  private ballot");
  const { diagnostics } = applySource(
    source.replace(/if \(m.ballot !== .*/, ""),
    'plan(Acceptor, { log: { moves: ["prepare", "log"], by: "slot", into: 2 } })',
  );
  expect(diagnostics.map(({ code }) => code)).toEqual(["RVN319"]);
});
