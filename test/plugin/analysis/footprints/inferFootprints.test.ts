import {
  inferEffectFootprint,
  inferFootprint,
  inferFootprints,
  stateFields,
} from "../../../../plugin/analysis/footprints/inferFootprints.ts";
import type { Effect } from "../../../../plugin/model/effect.ts";
import { printCell, type Term } from "../../../../plugin/model/term.ts";
import { handlerOf, readSource, roleOf } from "../../../support/protocolInMemory.ts";
import { cell, column, handler, mapField, role, somewhere, write } from "../../../support/model.ts";

const { protocol } = readSource(`
@Role({ external: true }) export abstract class Client { abstract ok(m: { id: string }): void; }
@Role() export class Node {
  private readonly store = new Map<string, number>();
  private readonly clients = peers(() => Client);
  @On() put(m: { id: string }): void { if (this.store.has(m.id)) this.add(m.id); }
  @On() odd(m: { id: string }): void { eval(m.id); }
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
  it("says what is read and written, through helpers", () => {
    const { accesses, uses, everything } = inferFootprint(node, handlerOf(node, "put"));
    expect(accesses.map(({ cell, write: operation }) => `${operation ?? "read"} ${printCell(cell)}`)).toEqual([
      "read has store[m.id]",
      "set store[m.id]",
    ]);
    expect(uses).toEqual(["store"]);
    expect(everything).toEqual([]);
  });

  it("does not count configuration as state, but as used", () => {
    const limited = roleOf(protocol, "Limited");
    const footprint = inferFootprint(limited, handlerOf(limited, "get"));
    expect(stateFields(footprint)).toEqual([]);
    expect(footprint.uses).toEqual(["limit"]);
  });

  it("is everything, with the reason, for what is not understood", () => {
    expect(inferFootprint(node, handlerOf(node, "odd")).everything).toHaveLength(1);
  });

  it("covers every handler inside the system", () => {
    expect(inferFootprints(protocol).map(({ role: owner, handler: name }) => `${owner}.${name}`)).toEqual([
      "Node.put",
      "Node.odd",
      "Limited.get",
      ...["start", "stop", "each", "some", "never"].map((name) => `Clock.${name}`),
    ]);
  });

  it("is everything for a role that is not understood, and for a handler without a body", () => {
    const h = handler("h", {});
    const opaque = { ...role([], [h]), notUnderstood: [{ why: "a base class", span: somewhere() }] };
    expect(inferFootprint(opaque, h).everything).toMatchObject([{ why: "a base class" }]);
    const unseen = inferFootprint(role([mapField("f", 1)], []), { ...h, body: undefined });
    expect(unseen).toMatchObject({ uses: ["f"], everything: [{}] });
  });

  it("counts what the terms of an effect read, also where no access is named for it", () => {
    const h = handler("h", { writes: [write("f", { kind: "read", cell: { field: "g", keys: [], aspect: "value" } })] });
    const [effect] = h.body?.effects ?? [];
    if (effect === undefined) throw new Error("no effect");
    expect(inferEffectFootprint(effect).reads.map(({ cell }) => cell.field)).toEqual(["g"]);
    expect(stateFields(inferFootprint(role([mapField("f", 1), mapField("g", 0)], [h]), h))).toEqual(["g", "f"]);
  });

  const read: Term = { kind: "read", cell: cell("g", []) };
  const base = { id: 0, span: somewhere(), reads: [] };
  const append = { ...base, kind: "append", journal: "journal" } as const;
  const condition = { term: read, negated: false, span: somewhere() };

  it.each<[what: string, effect: Effect]>([
    ["what is recorded", { ...append, guard: [], value: read }],
    ["whether something is recorded", { ...append, guard: [condition], value: undefined }],
  ])("counts what the journal depends on: %s", (_, effect) => {
    expect(inferEffectFootprint(effect).reads.map((access) => access.cell.field)).toEqual(["g"]);
  });

  it("names an observation once", () => {
    const access = { cell: cell("f", [column("id")]), span: somewhere() };
    const h = handler("h", { reads: [access, { ...access }, { ...access, span: somewhere() }] });
    expect(inferFootprint(role([mapField("f", 1)], [h]), h).accesses).toHaveLength(2);
  });

  it.each([
    ["each", "delete timers.each[the timer's key]"],
    ["some", "delete timers.some"],
    ["never", "delete timers.never"],
  ])("lets a timer that fires be no longer pending, under its key if it always has one: %s", (name, expected) => {
    const clock = { ...roleOf(protocol, "Clock") }; // footprints are kept for each role, also while its code is being changed
    const { accesses } = inferFootprint(clock, handlerOf(clock, name));
    expect(accesses.map((access) => `${access.write ?? "read"} ${printCell(access.cell)}`)).toEqual([expected]);
  });

  it("takes a field that it does not know for state", () => {
    const h = handler("h", { writes: [write("ghost", column("id"))] });
    expect(stateFields(inferFootprint(role([], [h]), h))).toEqual(["ghost"]);
  });
});
