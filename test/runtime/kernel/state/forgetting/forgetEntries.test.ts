import { Forget, GrowMap, GrowSet, On, Tally } from "../../../../../decorators/index.ts";
import { DurableState } from "../../../../../runtime/durable/durability/durableState.ts";
import { FieldDependencies } from "../../../../../runtime/kernel/state/fieldDependencies.ts";
import { createMembrane } from "../../../../../runtime/kernel/host/createMembrane.ts";

interface Ballot {
  readonly voters: Set<string>;
  decided: boolean;
}

class Leader {
  @Forget((ballot: Ballot) => ballot.decided) ballots = new Map<string, Ballot>([
    ["old", { voters: new Set(), decided: true }],
  ]);
  @Forget((left: number) => left <= 0) readonly stock: Record<string, number> = { a: 2 };
  @Forget((acks: ReadonlySet<string>) => acks.size >= 2) readonly acks = new Tally<string>();
  @Forget((all: GrowSet<string>) => all.has("end")) readonly parts = new GrowMap<string, GrowSet<string>>(
    () => new GrowSet(),
  );
  readonly others = new Map<string, Ballot>();

  @On() open(id: string): void {
    this.ballots.set(id, { voters: new Set(), decided: false });
  }

  @On() decide(id: string): void {
    const ballot = this.ballots.get(id);
    if (ballot !== undefined) ballot.decided = true;
  }

  @On() vote(id: string, voter: string): void {
    this.ballots.get(id)?.voters.add(voter);
  }
}

function run(instance: Leader): (act: (leader: Leader) => void) => readonly string[] {
  const lines: string[] = [];
  const membrane = createMembrane(instance, {
    observer: {
      onRead: () => undefined,
      onWrite: ({ field, keys }, aspect, value) => {
        if (aspect === "value") lines.push(`${[field, ...keys].join(".")} = ${String(value)}`);
      },
    },
  });
  return (act) => {
    lines.length = 0;
    membrane.begin();
    try {
      act(membrane.view as Leader);
      membrane.conclude();
      membrane.commit();
    } catch (error) {
      membrane.rollback();
      throw error;
    }
    return [...lines];
  };
}

describe("@Forget", () => {
  it("deletes a written entry that satisfies the condition, and reports the deletion", () => {
    const activate = run(new Leader());
    activate((leader) => {
      leader.open("b");
    });
    expect(
      activate((leader) => {
        leader.decide("b");
      }),
    ).toEqual(["ballots.b.decided = true", "ballots.b = undefined"]);
    activate(({ ballots }) => {
      expect([...ballots.keys()]).toEqual(["old"]);
    });
  });

  it("does not test entries that were only read, or that belong to another field", () => {
    const activate = run(new Leader());
    activate((leader) => {
      leader.others.set("old", { voters: new Set(), decided: true });
      leader.ballots.get("old");
    });
    activate(({ ballots, others }) => {
      expect([ballots.size, others.size]).toEqual([1, 1]);
    });
  });

  it("tests an entry after a nested write", () => {
    const activate = run(new Leader());
    activate((leader) => {
      leader.vote("old", "p");
    });
    activate(({ ballots }) => {
      expect(ballots.size).toBe(0);
    });
  });

  it("tests all entries of an assigned field", () => {
    const activate = run(new Leader());
    activate((leader) => {
      const voters = new Set<string>();
      leader.ballots = new Map([
        ["x", { voters, decided: true }],
        ["y", { voters: new Set(), decided: false }],
      ]);
    });
    activate(({ ballots }) => {
      expect([...ballots.keys()]).toEqual(["y"]);
    });
  });

  it("handles entries that the handler deletes, or deletes and recreates", () => {
    const activate = run(new Leader());
    activate(({ ballots }) => {
      ballots.delete("old");
      ballots.set("old", { voters: new Set(), decided: false });
      ballots.set("gone", { voters: new Set(), decided: true });
      ballots.delete("gone");
    });
    activate(({ ballots }) => {
      expect([...ballots.keys()]).toEqual(["old"]);
    });
  });

  it("works on records and on lattices", () => {
    const activate = run(new Leader());
    activate(({ stock, acks, parts }) => {
      stock["a"] = (stock["a"] ?? 0) - 2;
      stock["b"] = 1;
      acks.add("k", "p");
      acks.add("l", "p");
      acks.add("l", "q");
      parts.at("one").add("end");
      parts.at("two").add("x");
    });
    activate(({ stock, acks, parts }) => {
      expect(stock).toEqual({ b: 1 });
      expect([acks.has("k"), acks.has("l"), parts.has("one"), parts.has("two")]).toEqual([true, false, false, true]);
      acks.add("k", "q");
      parts.at("two").add("end");
    });
    activate(({ acks, parts }) => {
      expect([acks.has("k"), parts.size]).toEqual([false, 0]);
    });
  });

  it("is rolled back with the activation", () => {
    const instance = new Leader();
    const membrane = createMembrane(instance, {});
    membrane.begin();
    (membrane.view as Leader).vote("old", "p");
    membrane.conclude();
    membrane.rollback();
    membrane.begin();
    expect([...(membrane.view as Leader).ballots.keys()]).toEqual(["old"]);
  });

  it("is logged with the activation's other changes", () => {
    const state = new DurableState(["ballots", "acks"]);
    const membrane = createMembrane(new Leader(), { durable: { state, dependencies: new FieldDependencies() } });
    const log = [state.encodeSnapshot()];
    membrane.begin();
    (membrane.view as Leader).vote("old", "p");
    (membrane.view as Leader).acks.add("k", "p");
    (membrane.view as Leader).acks.add("k", "q");
    membrane.conclude();
    log.push(state.encodeChanges([]) ?? new Uint8Array());
    membrane.commit();
    const again = new DurableState(["ballots", "acks"]);
    const recovered = createMembrane(new Leader(), {
      durable: { state: again, dependencies: new FieldDependencies() },
    });
    again.restore(log);
    expect([(recovered.view as Leader).ballots.size, (recovered.view as Leader).acks.has("k")]).toEqual([0, false]);
  });
});
