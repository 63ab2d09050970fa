import { ambient } from "../../decorators/ambient.ts";
import { isBound, withBinding, type NodeBinding } from "../../decorators/binding.ts";
import { component, journal, peer, peers, plan, pure, Role, self, timers } from "../../decorators/index.ts";

@Role()
class Leader {
  readonly votes = new Set<string>();
}

function bindingWith(...members: readonly { readonly id: string }[]): NodeBinding {
  return {
    selfId: "me",
    peers: () => Object.assign([...members], { size: members.length }),
    component: (name) => ({ name }),
    port: (name) => ({ name }),
    journal: () => ({ journal: true }),
    timers: () => ({ timers: true }),
  };
}

function inHandler(run: () => unknown): void {
  ambient.scope = {};
  try {
    run();
  } finally {
    ambient.scope = globalThis;
  }
}

describe("references", () => {
  it.each([
    ["peers", () => peers(() => Leader)],
    ["peer", () => peer(() => Leader)],
    ["self", () => self()],
    ["component", () => component("broadcaster")],
    ["journal", () => journal()],
    ["timers", () => timers()],
  ])("throw in a handler: %s", (name, call) => {
    expect(() => inHandler(call)).toThrow(`${name}() was called outside the construction of a node`);
  });

  it("cannot be carried into a node", () => {
    const all = peers(() => Leader);
    const only = peer(() => Leader);
    const me = self();
    const log = journal();
    const alarms = timers<"t">();
    for (const use of [() => [...all], () => only.id, () => me.id, () => log.append(1), () => alarms.t.set(1)])
      expect(() => inHandler(use)).toThrow("was created outside it");
  });

  it("come from the node under construction", () => {
    const outer = bindingWith({ id: "a" });
    const inner = { ...bindingWith({ id: "b" }), selfId: "you" };
    const ids = withBinding(outer, () => {
      const within = withBinding(inner, () => [self().id, peer(() => Leader).id]);
      return [...within, self().id, peer(() => Leader).id];
    });
    expect(ids).toEqual(["you", "b", "me", "a"]);
    expect(self().id).toBe("local");
  });

  it("release the binding when the constructor throws", () => {
    expect(() =>
      withBinding(bindingWith(), () => {
        throw new Error("no");
      }),
    ).toThrow("no");
    expect(self().id).toBe("local");
  });

  it.each([0, 2])("peer() refuses a membership of %d", (members) => {
    const binding = bindingWith(...[{ id: "a" }, { id: "b" }].slice(0, members));
    expect(() => withBinding(binding, () => peer(() => Leader))).toThrow(
      /needs exactly one Leader, and the topology has/,
    );
  });

  it("provide journals and timers", () => {
    expect(withBinding(bindingWith(), () => [journal(), timers()])).toEqual([{ journal: true }, { timers: true }]);
  });

  it("are marked as configuration", () => {
    expect(isBound(withBinding(bindingWith(), () => self()))).toBe(true);
    expect(isBound({ id: "me" })).toBe(false);
  });
});

describe("plans and assumptions", () => {
  it("keep the meaning of their arguments", () => {
    const components = { collector: { moves: ["voted"], by: "id", into: 3 } };
    expect(plan(Leader, components)).toEqual({ role: Leader, components });
    const half = (n: number): number => n / 2;
    expect([pure(half)(3), pure(half).name, pure(half).length]).toEqual([1.5, "half", 1]);
  });
});
