import { Durable, Every, Fifo, On, OnStart, peer, peers, Role, self, type Ref } from "riven";
import {
  modelCheck,
  StateSpace,
  HostCallError,
  withoutHostCalls,
  type ModelCheckOptions,
  type Progress,
} from "../../../../tools/simulator/index.ts";
import { deploy } from "../../../../runtime/kernel/system/deployment.ts";
import {
  instances,
  system,
  type Invariant,
  type SystemDefinition,
  type SnapshotInvariant,
} from "../../../../runtime/kernel/system/system.ts";
import { replica, throughProxies } from "../../../fixtures/verify/replica.ts";
import { bank, relayed } from "../../../fixtures/verify/bank.ts";
import {
  rewrittenVoting,
  voting,
  votingWithBrittleBroadcaster,
  votingWithForgetfulBroadcaster,
} from "../../../fixtures/verify/voting.ts";

@Role({ external: true })
abstract class Client {
  abstract counted(m: { id: string; count: number }): string;
}

@Role()
class Counter {
  protected readonly self = self();
  private readonly clients = peers(() => Client);
  @Durable() private count = 0;
  private volatile = 0;
  private received = "";

  @On() increment(m: { id: string }, from: Ref<Client>): void {
    this.count++;
    this.volatile++;
    void from.counted({ id: m.id, count: this.count });
  }

  @On() @Fifo() append(m: { word: string }): void {
    this.received += m.word;
  }

  @Every(10) forgetHalf(): void {
    this.volatile >>= 1;
    if (this.received === "never") for (const client of this.clients) void client.counted({ id: "", count: 0 });
  }

  static readonly losesNothing: SnapshotInvariant = {
    name: "nothing volatile is lost",
    always: (nodes) => nodes.all(Counter).every((counter) => counter.count === counter.volatile),
  };

  static readonly receivesInOrder: SnapshotInvariant = {
    name: "words come in order",
    always: (nodes) => nodes.all(Counter).every(({ received }) => "abc".startsWith(received)),
  };

  static readonly alwaysThrows: SnapshotInvariant = {
    name: "always throws",
    always: (nodes) => {
      throw new Error(`${String(nodes.all(Counter).length)} counters, ${String(nodes.history.length)} events`);
    },
  };
}

class Counting extends Client {
  private readonly self = self();
  private readonly counter = peer(() => Counter);

  request(n: number): string {
    const id = `${this.self.id}/${String(n)}`;
    this.counter.increment({ id });
    return id;
  }

  override counted(m: { id: string }): string {
    return m.id;
  }
}

class Appending extends Counting {
  private readonly listener = peer(() => Counter);

  override request(n: number): string {
    for (const word of "abc") this.listener.append({ word });
    return super.request(n);
  }
}

/** Also sends a message that has no effect. */
class SendingNoOps extends Counting {
  private readonly listener = peer(() => Counter);

  override request(n: number): string {
    this.listener.append({ word: "" });
    return super.request(n);
  }
}

const sendingNoOps = system({ name: "muttering", roles: [instances(Counter, 1)], clients: { driver: SendingNoOps } });
const counting = system({ name: "counting", roles: [instances(Counter, 1)], clients: { driver: Counting } });
const appending = system({ name: "talking", roles: [instances(Counter, 1)], clients: { driver: Appending } });

/** Counts never repeat. This also holds for incomplete histories. */
const countsOnce: Invariant = {
  name: "no count is given twice",
  holds: (history) => {
    const counts = history.flatMap(({ kind, payload }) =>
      kind === "received" ? [(payload as { count: number }).count] : [],
    );
    return new Set(counts).size === counts.length;
  },
};

const FEW: ModelCheckOptions = { clients: 2, operations: 1, firings: 0 };

describe("modelCheck", () => {
  it("exhausts the states of the original and the rewritten system", () => {
    for (const rewritten of [undefined, rewrittenVoting]) {
      const result = modelCheck(voting, { clients: 1, operations: 2, rewritten });
      expect(result).toMatchObject({ verdict: "exhausted", violation: undefined, bound: undefined });
      expect(result.deadlocks).toEqual({ count: 0, trace: undefined });
      expect(result.generated).toBeGreaterThan(result.distinct);
    }
  });

  it("reports progress", () => {
    const received: Progress[] = [];
    const { distinct } = modelCheck(counting, { ...FEW, onProgress: (progress) => received.push(progress) });
    expect(received.at(-1)).toMatchObject({ distinct, queue: 0 });
  });

  it("reports deadlocks, with a shortest trace", () => {
    const { verdict, deadlocks } = modelCheck(voting, { clients: 1, rewritten: votingWithForgetfulBroadcaster });
    expect(verdict).toBe("exhausted");
    expect(deadlocks.count).toBeGreaterThan(0);
    expect(deadlocks.trace?.at(-1)?.description).toMatch(/^Leader\/leader#collector\.\d handles voted/);
  });

  it("counts a delivery without effect as a transition by default", () => {
    const options: ModelCheckOptions = { clients: 1, issue: "eager", firings: 0 };
    const [all, effective] = [
      modelCheck(counting, options),
      modelCheck(counting, { ...options, deliveries: "effective" }),
    ];
    // The three states are: request in flight, reply in flight, and operation complete.
    expect([all.distinct, all.generated]).toEqual([3, 3]);
    expect([effective.distinct, effective.generated]).toEqual([3, 3]);
    const idle: ModelCheckOptions = { ...options, clients: 2, operations: 1 };
    expect(modelCheck(sendingNoOps, idle).generated).toBeGreaterThan(
      modelCheck(sendingNoOps, { ...idle, deliveries: "effective" }).generated,
    );
  });
});

describe("bounds", () => {
  it("stop the search, and appear in the result", () => {
    expect(modelCheck(counting, { ...FEW, bound: { states: 5 } })).toMatchObject({
      verdict: "bound reached",
      bound: "states",
      distinct: 5,
    });
    expect(modelCheck(counting, { ...FEW, bound: { depth: 2 } })).toMatchObject({ bound: "depth", depth: 2 });
    expect(modelCheck(voting, { clients: 3, operations: 2, bound: { bytes: 1 } })).toMatchObject({
      verdict: "bound reached",
      bound: "bytes",
    });
  });

  it.each([{ operations: -1 }, { operations: 1.5 }, { window: 0 }])("reject the invalid limit %j", (limits) => {
    expect(() => modelCheck(voting, limits)).toThrow("must be an integer");
  });

  it("have no effect on a smaller state space", () => {
    const { distinct, depth } = modelCheck(counting, FEW);
    expect(modelCheck(counting, { ...FEW, bound: { states: distinct, depth: depth + 1 } })).toMatchObject({
      verdict: "exhausted",
      distinct,
    });
  });
});

describe("invariants", () => {
  it("hold, or are reported with a shortest trace", () => {
    expect(modelCheck(counting, { ...FEW, invariants: [countsOnce, Counter.losesNothing] }).verdict).toBe("exhausted");
    const { violation } = modelCheck(counting, { ...FEW, firings: 1, invariants: [Counter.losesNothing] });
    expect(violation?.invariant).toBe("nothing volatile is lost");
    expect(violation?.trace.map(({ description }) => description)).toEqual([
      "all instances start",
      "Client/client-1#main.0 issues its next operation",
      'Counter/counter-1#main.0 handles increment({ id: "client-1/0" }) from Client/client-1',
      "Counter/counter-1#main.0 fires forgetHalf",
    ]);
    expect(violation?.trace[1]?.events).toMatchObject([{ kind: "sent", message: "increment" }]);
  });

  it("can read the history, and are violated if they throw", () => {
    const { violation } = modelCheck(counting, { ...FEW, invariants: [Counter.alwaysThrows] });
    expect(violation?.invariant).toBe("always throws: Error: 1 counters, 0 events");
  });

  it("are rejected if they are not applicable", () => {
    expect(() => modelCheck(voting, { rewritten: rewrittenVoting, invariants: [Counter.losesNothing] })).toThrow(
      "nothing volatile is lost reads node state, so it cannot be checked on a rewritten system.",
    );
    expect(() => modelCheck(voting, { history: "omitted", invariants: [countsOnce] })).toThrow(
      "no count is given twice reads the history",
    );
    expect(() => modelCheck(counting, { ...FEW, history: "omitted", invariants: [Counter.alwaysThrows] })).toThrow(
      "The history is omitted from states.",
    );
  });
});

describe("handlers that throw", () => {
  const options: ModelCheckOptions = { clients: 1, operations: 3, rewritten: votingWithBrittleBroadcaster };

  it("are violations", () => {
    const { verdict, violation } = modelCheck(voting, options);
    expect(verdict).toBe("violated");
    expect(violation?.invariant).toBe("proposeVote threw Error: the third ballot of a client");
    expect(violation?.trace.at(-1)?.description).toMatch(/handles proposeVote/);
  });

  it("have no effect if failures are tolerated", () => {
    const { verdict, deadlocks } = modelCheck(voting, { ...options, failures: "tolerated" });
    expect(verdict).toBe("exhausted");
    expect(deadlocks.count).toBeGreaterThan(0);
  });
});

describe("the network", () => {
  it("orders only the FIFO messages of one sender", () => {
    const ordered = modelCheck(appending, { clients: 1, firings: 0, invariants: [Counter.receivesInOrder] });
    expect(ordered.verdict).toBe("exhausted");
    const mixed = modelCheck(appending, { clients: 2, firings: 0, invariants: [Counter.receivesInOrder] });
    expect(mixed.violation?.invariant).toBe("words come in order");
  });

  it("orders messages per pair of instances, so two proxies can reorder them", () => {
    const inOrder: Invariant = {
      name: "the log has no gaps",
      holds: (history) =>
        history.every(({ kind, payload }) => {
          const { log } = payload as { readonly log: readonly number[] };
          return kind === "sent" || log.every((slot, index) => slot === index);
        }),
    };
    const options: ModelCheckOptions = { ...FEW, invariants: [inOrder] };
    expect(modelCheck(replica, options).verdict).toBe("exhausted");
    expect(modelCheck(replica, { ...options, rewritten: throughProxies }).violation?.invariant).toBe(
      "the log has no gaps",
    );
  });

  it("duplicates forwards without changing the set of histories", () => {
    const options: ModelCheckOptions = { ...FEW, rewritten: relayed };
    const once = modelCheck(bank, options);
    const twice = modelCheck(bank, { ...options, faults: { duplicates: 1 } });
    expect([once.verdict, twice.verdict]).toEqual(["exhausted", "exhausted"]);
    expect(twice.distinct).toBeGreaterThan(once.distinct);
    expect(twice.histories).toBe(once.histories);
  });

  it("loses messages within the budget", () => {
    expect(modelCheck(counting, { ...FEW, faults: { losses: 1 } }).deadlocks.count).toBeGreaterThan(0);
    expect(() => modelCheck(counting, { ...FEW, faults: { losses: -1 } })).toThrow(
      "The number of losses must be from 0 to 1023, not -1.",
    );
  });
});

describe("crashes", () => {
  it("lose volatile state and preserve durable state", () => {
    const options: ModelCheckOptions = { ...FEW, faults: { crashes: 1 } };
    expect(modelCheck(counting, { ...options, invariants: [Counter.losesNothing] }).violation?.invariant).toBe(
      "nothing volatile is lost",
    );
    expect(modelCheck(counting, { ...options, invariants: [countsOnce] }).verdict).toBe("exhausted");
  });

  it("may lose unsynced records, so replies wait for a sync", () => {
    const { verdict, violation } = modelCheck(counting, {
      ...FEW,
      clients: 1,
      faults: { crashes: 1 },
      invariants: [{ name: "never answered", holds: (history) => history.every(({ kind }) => kind === "sent") }],
    });
    expect(verdict).toBe("violated");
    expect(violation?.trace.map(({ description }) => description)).toContain(
      "Counter/counter-1#main.0 has 1 more records on stable storage",
    );
  });
});

let leaked = 0;

@Role()
class Leaking {
  private count = 0;

  @OnStart() begin(): void {
    this.count = ++leaked;
  }

  @On() increment(m: { id: string }, from: Ref<Client>): void {
    void from.counted({ id: m.id, count: this.count });
  }

  @Every(10) beat(): void {
    this.count = 2 * this.count;
  }
}

@Role()
class ClockReader {
  @On() increment(m: { id: string }, from: Ref<Client>): void {
    void from.counted({ id: m.id, count: Date.now() });
  }
}

function systemWith(role: typeof Leaking | typeof ClockReader): SystemDefinition {
  class Driver extends Client {
    private readonly target = peer<Leaking | ClockReader>(() => role);

    request(n: number): string {
      this.target.increment({ id: String(n) });
      return String(n);
    }

    override counted(m: { id: string }): string {
      return m.id;
    }
  }
  return system({ name: "with", roles: [instances(role, 1)], clients: { driver: Driver } });
}

describe("nondeterministic classes", () => {
  it("are rejected if they have hidden state", () => {
    expect(() => modelCheck(systemWith(Leaking), { clients: 2, firings: 2 })).toThrow(
      "Leaking/leaking-1#main.0 is not in the same state after the same inputs.",
    );
  });

  it("are rejected if they call the host", () => {
    expect(() => modelCheck(systemWith(ClockReader), { clients: 1 })).toThrow(HostCallError);
  });
});

describe("a state space", () => {
  const space = withoutHostCalls(() => new StateSpace(deploy(counting, { clients: 1 }), { firings: 1 }));

  it("returns the same successors on every call", () => {
    const [first, second] = withoutHostCalls(() => [space.successors(space.initial), space.successors(space.initial)]);
    expect(first.map(({ to, event }) => [to, event])).toEqual(second.map(({ to, event }) => [to, event]));
    expect(first.map(({ event }) => event)).toEqual([
      undefined,
      'Client/client-1 sent increment({ id: "client-1/0" }) to Counter/counter-1',
    ]);
  });

  it("is quiescent when only repeated timers are enabled", () => {
    withoutHostCalls(() => {
      let state = space.initial;
      const quiescence: boolean[] = [];
      for (let i = 0; i < 3; i++) {
        quiescence.push(space.isQuiescent(state));
        const next = space.successors(state).find(({ describe }) => !describe().endsWith("fires forgetHalf"));
        state = next?.to ?? state;
      }
      expect([...quiescence, space.isQuiescent(state)]).toEqual([false, false, false, true]);
    });
  });
});
