import fc from "fast-check";
import { Every, On, OnStart, peers, Role, self, type Ref } from "riven";
import { deploy } from "../../../../runtime/kernel/system/deployment.ts";
import { modelCheck } from "../../../../tools/simulator/index.ts";
import { instances, system, type SystemDefinition } from "../../../../runtime/kernel/system/system.ts";
import { checkNaively } from "./naive.ts";

/** A generated reaction, which a node selects by its state and input. */
interface Rule {
  readonly writes: number;
  readonly remembers: boolean;
  /** The number of other nodes to notify. */
  readonly fanOut: number;
  readonly answers: boolean;
  readonly throws: boolean;
}

type Rules = readonly Rule[];

const MODULUS = 3;

@Role({ external: true })
abstract class Client {
  abstract answered(m: { id: string; state: number }): string;
}

@Role()
class Machine {
  private readonly self = self();
  private readonly others = peers(() => Machine);
  private readonly clients = peers(() => Client);
  private state = 0;
  private readonly seen = new Set<string>();
  private hops = 0;

  constructor(
    private readonly rules: Rules,
    private readonly starts: boolean,
  ) {}

  @OnStart() begin(): void {
    if (this.starts) this.applyRule("start", 0);
  }

  @On() submit(m: { id: string }, from: Ref<Client>): void {
    this.applyRule(`${from.id}/${m.id}`, 1);
  }

  @On() notify(m: { id: string; state: number }, from: Ref<Machine>): void {
    this.applyRule(m.id, m.state + (from.id === this.self.id ? 0 : 1));
  }

  @Every(10) tick(): void {
    this.applyRule("tick", 2);
  }

  private applyRule(id: string, input: number): void {
    const rule = this.rules[(this.state + input) % this.rules.length];
    if (rule === undefined) return;
    this.state = (this.state + rule.writes) % MODULUS;
    if (rule.remembers) this.seen.add(id);
    if (rule.throws) throw new Error("generated failure");
    if (this.hops < 2)
      for (const other of [...this.others.others].slice(0, rule.fanOut)) other.notify({ id, state: this.state });
    if (rule.fanOut > 0) this.hops++;
    const [client] = id.split("/");
    if (rule.answers && id.includes("/") && client !== undefined)
      void this.clients.at(client).answered({ id, state: this.state });
  }
}

class Asker extends Client {
  private readonly self = self();
  private readonly machines = peers(() => Machine);

  request(n: number): string {
    const ids = this.machines.ids;
    this.machines.at(ids[n % ids.length] ?? "").submit({ id: String(n) });
    return `${this.self.id}/${String(n)}`;
  }

  override answered(m: { id: string }): string {
    return m.id;
  }
}

function createSystem(rules: Rules, starts: boolean, machines: number): SystemDefinition {
  return system({
    name: "generated",
    roles: [instances(Machine, machines, rules, starts)],
    clients: { driver: Asker },
  });
}

const rule: fc.Arbitrary<Rule> = fc.record({
  writes: fc.nat({ max: 2 }),
  remembers: fc.boolean(),
  fanOut: fc.nat({ max: 1 }),
  answers: fc.boolean(),
  throws: fc.nat({ max: 9 }).map((n) => n === 0),
});

describe("modelCheck", () => {
  it("agrees with a naive model checker on states, transitions and depth", () => {
    const systems = fc.record({
      rules: fc.array(rule, { minLength: 1, maxLength: 3 }),
      starts: fc.boolean(),
      clients: fc.integer({ min: 1, max: 2 }),
      operations: fc.integer({ min: 1, max: 2 }),
      window: fc.integer({ min: 1, max: 2 }),
      firings: fc.nat({ max: 1 }),
    });
    fc.assert(
      fc.property(systems, ({ rules, starts, clients, operations, window, firings }) => {
        const subject = createSystem(rules, starts, 2);
        const bounds = { operations: clients === 2 ? 1 : operations, window, firings: clients === 2 ? 0 : firings };
        const options = { clients, ...bounds, failures: "tolerated" } as const;
        const { verdict, distinct, generated, depth } = modelCheck(subject, options);
        expect(verdict).toBe("exhausted");
        if (distinct > 400) return; // Too large for the naive checker.
        expect({ distinct, generated, depth }).toEqual(checkNaively(deploy(subject, { clients }), bounds));
        expect(modelCheck(subject, { ...options, exact: true })).toMatchObject({ distinct, generated, depth });
      }),
      { numRuns: 30 },
    );
  });
});
