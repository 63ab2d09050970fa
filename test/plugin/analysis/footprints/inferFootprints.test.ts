import {
  inferEffectFootprint,
  inferFootprint,
  inferFootprints,
  stateFields,
} from "../../../../plugin/analysis/footprints/inferFootprints.ts";
import type { Effect } from "../../../../plugin/model/effect.ts";
import type { Term } from "../../../../plugin/model/term.ts";
import { printCell } from "../../../../plugin/model/printTerm.ts";
import { handlerOf, readSource, roleOf } from "../../../support/protocolInMemory.ts";
import { cell, column, handler, mapField, role, freshSpan, write } from "../../../support/model.ts";

const { protocol } = readSource(`
@Role({ external: true }) export abstract class Client { abstract ok(m: { id: string }): void; }
@Role() export class Node {
  private readonly store = new Map<string, number>();
  private readonly clients = peers(() => Client);
  @On() put(m: { id: string }): void { if (this.store.has(m.id)) this.add(m.id); }
  @On() odd(m: { id: string }): void { Symbol(m.id); }
  private add(id: string): void { this.store.set(id, 1); }
}
@Role() export class Limited {
  private readonly limit: number = 3;
  @On() get(m: { id: string }, from: Ref<Client>): void { if (this.limit > 2) from.ok({ id: m.id }); }
}
@Role() export class Clock {
  private readonly timers = timers<"each" | "some" | "never">();
  @On() start(m: { id: string }): void { this.timers.each.set(10, m.id); this.timers.some.set(10, m.id); }
  @On() stop(m: { id: string }): void { this.timers.each.clear(m.id); this.timers.some.clear(); }
  @After("each") each(id: string): void {}
  @After("some") some(id: string): void {}
  @After("never") never(id: string): void {}
}`);
const node = roleOf(protocol, "Node");

describe("inferFootprints", () => {
  it("lists reads and writes, including those in helpers", () => {
    const { accesses, uses, opaque } = inferFootprint(node, handlerOf(node, "put"));
    expect(accesses.map(({ cell, write: operation }) => `${operation ?? "read"} ${printCell(cell)}`)).toEqual([
      "read has store[m.id]",
      "set store[m.id]",
    ]);
    expect(uses).toEqual(["store"]);
    expect(opaque).toEqual([]);
  });

  it("counts configuration as used, but not as state", () => {
    const limited = roleOf(protocol, "Limited");
    const footprint = inferFootprint(limited, handlerOf(limited, "get"));
    expect(stateFields(footprint)).toEqual([]);
    expect(footprint.uses).toEqual(["limit"]);
  });

  it("records opaque code with its reason", () => {
    expect(inferFootprint(node, handlerOf(node, "odd")).opaque).toHaveLength(1);
  });

  it("covers every handler of every internal role", () => {
    expect(inferFootprints(protocol).map(({ role: owner, handler: name }) => `${owner}.${name}`)).toEqual([
      "Node.put",
      "Node.odd",
      "Limited.get",
      ...["start", "stop", "each", "some", "never"].map((name) => `Clock.${name}`),
    ]);
  });

  it("treats an opaque role and a handler without a body as opaque", () => {
    const h = handler("h", {});
    const opaque = { ...role([], [h]), opaque: [{ why: "a base class", span: freshSpan() }] };
    expect(inferFootprint(opaque, h).opaque).toMatchObject([{ why: "a base class" }]);
    const unseen = inferFootprint(role([mapField("f", 1)], []), { ...h, body: undefined });
    expect(unseen).toMatchObject({ uses: ["f"], opaque: [{}] });
  });

  it("counts reads in an effect's terms that have no recorded access", () => {
    const h = handler("h", { writes: [write("f", { kind: "read", cell: { field: "g", keys: [], aspect: "value" } })] });
    const [effect] = h.body?.effects ?? [];
    if (effect === undefined) throw new Error("no effect");
    expect(inferEffectFootprint(effect).reads.map(({ cell }) => cell.field)).toEqual(["g"]);
    expect(stateFields(inferFootprint(role([mapField("f", 1), mapField("g", 0)], [h]), h))).toEqual(["g", "f"]);
  });

  const read: Term = { kind: "read", cell: cell("g", []) };
  const base = { id: 0, span: freshSpan(), reads: [] };
  const append = { ...base, kind: "append", journal: "journal" } as const;
  const condition = { term: read, negated: false, span: freshSpan() };

  it.each<[what: string, effect: Effect]>([
    ["the record", { ...append, guard: [], value: read }],
    ["the guard", { ...append, guard: [condition], value: undefined }],
  ])("counts the reads of a journal append: %s", (_, effect) => {
    expect(inferEffectFootprint(effect).reads.map((access) => access.cell.field)).toEqual(["g"]);
  });

  it("lists each read once", () => {
    const access = { cell: cell("f", [column("id")]), span: freshSpan() };
    const h = handler("h", { reads: [access, { ...access }, { ...access, span: freshSpan() }] });
    expect(inferFootprint(role([mapField("f", 1)], [h]), h).accesses).toHaveLength(2);
  });

  it.each([
    ["each", "delete timers.each[timerKey]"],
    ["some", "delete timers.some"],
    ["never", "delete timers.never"],
  ])(
    "models a firing as a deletion of the pending timer, keyed if the timer always has a key: %s",
    (name, expected) => {
      const clock = { ...roleOf(protocol, "Clock") }; // a copy bypasses the footprint cache
      const { accesses } = inferFootprint(clock, handlerOf(clock, name));
      expect(accesses.map((access) => `${access.write ?? "read"} ${printCell(access.cell)}`)).toEqual([expected]);
    },
  );

  it("treats an unknown field as state", () => {
    const h = handler("h", { writes: [write("ghost", column("id"))] });
    expect(stateFields(inferFootprint(role([], [h]), h))).toEqual(["ghost"]);
  });
});
