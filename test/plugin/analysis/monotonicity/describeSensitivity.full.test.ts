import type { Role } from "../../../../plugin/model/protocol.ts";
import { printTerm } from "../../../../plugin/model/printTerm.ts";
import { componentOf, linesOf, sensitivityOf } from "./support/component.ts";

const COLLECT = `private readonly votes = new Map<string, Set<string>>(); private readonly decided = new Set<string>();
  @On() voted(m: { id: string; client: string }, from: Ref<Other>) {
    const v = this.votes.get(m.id) ?? new Set<string>(); this.votes.set(m.id, v.add(from.id));
    if (v.size >= this.others.size && !this.decided.has(m.id)) { this.decided.add(m.id); this.clients.at(m.client).done({ id: m.id }); }
  }`;

/** Adds a `@Determines` assumption to one handler of the role. */
function promising(role: Role, handler: string, from: string, to: string): Role {
  const handlers = role.handlers.map((one) =>
    one.name === handler ? { ...one, determines: [{ from: [from], to, handlers: [handler] }] } : one,
  );
  return { ...role, handlers };
}

describe("proof facts and parking", () => {
  it("names the monotone state and the fire-once sends", () => {
    const component = componentOf(COLLECT.replace("m.client", "m.id"));
    expect(sensitivityOf(component).facts).toEqual([
      "Writes to `votes[…][…]` and `decided[…]` only add elements",
      "`decided` ensures that `Client.done` is sent once per `m.id`",
    ]);
  });

  it("relies only on declared assumptions about columns", () => {
    const component = componentOf(COLLECT);
    expect(linesOf(component, sensitivityOf(component))).toEqual([
      "not-of-key in voted: this.clients.at(m.client).done({ id: m.id }) / this.decided.add(m.id)",
    ]);
    const promised = {
      ...component,
      role: promising(component.role, "voted", "id", "client") as typeof component.role,
    };
    expect(linesOf(promised, sensitivityOf(promised))).toEqual([]);
    const other = { ...component, role: promising(component.role, "voted", "client", "id") as typeof component.role };
    expect(sensitivityOf(other).blockers).toHaveLength(1);
  });

  it("parks a message only if it has no effect without an entry that is never deleted", () => {
    const learn = `private readonly known = new Map<string, Set<string>>(); private readonly asked = new Set<string>();
      @On() learn(m: { id: string }, from: Ref<Other>) { if (!this.known.has(m.id)) this.known.set(m.id, new Set()); this.known.get(m.id)!.add(from.id); }`;
    const waits = componentOf(
      `${learn} @On() ask(m: { key: string }, from: Ref<Other>) { if (this.known.get(m.key) !== undefined) from.take({ id: m.key }); }`,
    );
    const { parks, blockers } = sensitivityOf(waits, ["ask"]);
    expect(blockers).toEqual([]);
    expect(Object.entries(parks).map(([name, { field, key }]) => [name, field, printTerm(key)])).toEqual([
      ["ask", "known", "m.key"],
    ]);

    const also = componentOf(
      `${learn} @On() ask(m: { key: string }, from: Ref<Other>) { this.asked.add(m.key); if (this.known.has(m.key)) from.take({ id: m.key }); }`,
    );
    expect(sensitivityOf(also, ["ask"])).toMatchObject({ parks: {}, blockers: [{ kind: "not-once" }] });

    const gone = componentOf(
      `${learn} @On() forget(m: { id: string }) { this.known.delete(m.id); } @On() ask(m: { key: string }, from: Ref<Other>) { if (this.known.has(m.key)) from.take({ id: m.key }); }`,
    );
    expect(sensitivityOf(gone, ["ask"]).parks).toEqual({});

    const forwarded = componentOf(
      `${learn} @On() ask(m: { key: string }, from: Ref<Other>) { if (this.known.has(m.key)) from.take({ id: m.key }); }`,
    );
    expect(sensitivityOf(forwarded)).toMatchObject({ parks: {}, blockers: [{ kind: "not-once" }] });
  });

  it.each([
    ["private n = 0; @On() h(m: { id: string }) { this.n += 1; }", ["Writes to `n` only count messages"]],
    ["private n = 0; @On() h(m: { id: string }) { this.n = this.n; }", []],
    [
      'private told = false; @On() h(m: { id: string }) { if (!this.told) { this.told = true; this.only.take({ id: "x" }); } }',
      ["Writes to `told` always store the same value", "`told` ensures that `Other.take` is sent once"],
    ],
  ])("describes %s", (body, facts) => {
    expect(sensitivityOf(componentOf(body), ["h"]).facts).toEqual(facts);
  });

  it("parks a message only when necessary, and only for an entry that another handler creates", () => {
    const LEARN = `private readonly known = new Set<string>(); private readonly noted = new Set<string>(); @On() learn(m: { id: string }) { this.known.add(m.id); this.write(m.id); }
      @On() note(m: { id: string }) { this.write(m.id); } private write(id: string) { if (this.known.has(id)) this.noted.add(id); }`;
    const asks = componentOf(
      `${LEARN} @On() ask(m: { id: string }, from: Ref<Other>) { if (this.known.has(m.id)) from.take({ id: m.id }); }`,
    );
    expect(sensitivityOf(asks, ["note", "ask"])).toMatchObject({ blockers: [], parks: { ask: { field: "known" } } });
    expect(Object.keys(sensitivityOf(asks, ["note", "ask"]).parks)).toEqual(["ask"]);

    const tick = `${LEARN} @Every(1000) tick() { if (this.known.has("x")) this.only.take({ id: "x" }); }`;
    expect(sensitivityOf(componentOf(tick), ["tick"])).toMatchObject({ blockers: [{ kind: "not-once" }], parks: {} });

    const itself = `private readonly s = new Set<string>(); @On() h(m: { id: string }, from: Ref<Other>) { if (this.s.has(m.id)) { this.s.add(m.id); from.take({ id: m.id }); } }`;
    expect(sensitivityOf(componentOf(itself), ["h"])).toMatchObject({ blockers: [{}, {}], parks: {} });
  });

  it("is deterministic", () => {
    const component = componentOf(COLLECT);
    expect(sensitivityOf(component)).toEqual(sensitivityOf(component));
  });
});
