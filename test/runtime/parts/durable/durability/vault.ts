/** A small system with durable state, for the tests of the runtime. */
import {
  After,
  Durable,
  journal,
  On,
  OnRecover,
  OnStart,
  peer,
  peers,
  Role,
  self,
  timers,
  type Ref,
} from "../../../../../decorators/index.ts";
import type { RewrittenSystem } from "../../../../../runtime/system/system.ts";
import { instances, system } from "../../../../../runtime/system/declareSystem.ts";

@Role({ external: true })
export abstract class Saver {
  abstract saved(m: { id: string; balance: number }): void;
  abstract notified(m: { text: string }): void;
}

@Role()
export class Vault {
  @Durable() private readonly balances = new Map<string, number>();
  @Durable() private total = 0;
  private lastSeen = "";
  private readonly ledger = journal<{ id: string; amount: number }>();
  private readonly timers = timers<"reminder">();
  private readonly savers = peers(() => Saver);

  @OnStart() open(): void {
    this.notifyAll("open");
  }

  @OnRecover() reopen(): void {
    this.notifyAll(`reopen with ${String(this.total)}`);
    for (const [id] of this.balances) this.timers.reminder.set(100, id);
  }

  @On() save(m: { id: string; amount: number }, from: Ref<Saver>): void {
    const balance = (this.balances.get(from.id) ?? 0) + m.amount;
    this.balances.set(from.id, balance);
    this.total += m.amount;
    this.ledger.append(m);
    this.timers.reminder.set(100, from.id);
    from.saved({ id: m.id, balance });
    if (balance < 0) throw new Error("overdrawn");
  }

  /** Reads durable state. */
  @On() readTotal(_m: unknown, from: Ref<Saver>): void {
    from.notified({ text: String(this.total) });
  }

  /** Touches no state. */
  @On() greet(m: { saver: string }): void {
    this.savers.at(m.saver).notified({ text: "hello" });
  }

  /** Writes volatile state that depends on durable state. */
  @On() cacheTotal(): void {
    this.lastSeen = String(this.total);
  }

  /** Reads volatile state. */
  @On() readCache(m: { saver: string }): void {
    this.savers.at(m.saver).notified({ text: this.lastSeen });
  }

  /** Sets a timer depending on durable state. */
  @On() plan(m: { id: string }): void {
    if (this.total > 0) this.timers.reminder.set(50, m.id);
  }

  @On() settle(m: { id: string }): void {
    this.timers.reminder.clear(m.id);
  }

  /** Writes only to the journal. */
  @On() note(m: { id: string; amount: number }, from: Ref<Saver>): void {
    this.ledger.append(m);
    from.notified({ text: "noted" });
  }

  @On() spoil(): void {
    this.ledger.append({ id: "spoilt", amount: 0 });
    Reflect.set(this, "total", () => 0);
  }

  @After("reminder") reminded(id?: string): void {
    this.notifyAll(`reminder of ${id ?? "all"}`);
  }

  private notifyAll(text: string): void {
    for (const saver of this.savers) saver.notified({ text });
  }
}

export class Depositor extends Saver {
  private readonly vault = peer(() => Vault);
  private readonly self = self();
  private highest = 0;

  request(n: number): string {
    const id = `${this.self.id}:${String(n)}`;
    this.vault.save({ id, amount: 1 });
    return id;
  }

  /** Checks that no acknowledged deposit was lost: each balance exceeds the previous one. */
  saved(m: { id: string; balance: number }): string {
    if (m.balance <= this.highest) throw new Error(`${String(this.highest)} were saved, and now ${String(m.balance)}`);
    this.highest = m.balance;
    return m.id;
  }

  notified(): undefined {
    return undefined;
  }
}

export const saving = system({
  name: "saving",
  roles: [instances(Vault, ["vault"])],
  clients: { driver: Depositor },
});

/** The component that the compiler would generate for a vault partitioned by saver. */
class VaultMain {
  private readonly balances = new Map<string, number>();

  save(m: { id: string; amount: number }, from: Ref<Saver>): void {
    const balance = (this.balances.get(from.id) ?? 0) + m.amount;
    this.balances.set(from.id, balance);
    from.saved({ id: m.id, balance });
  }
}

export const partitionedSaving: RewrittenSystem = {
  components: { Vault: { main: VaultMain } },
  routing: {
    roles: {
      Vault: {
        components: { main: { partitions: 2, partitioned: true, durable: ["balances"] } },
        handlers: { save: { component: "main", key: (_m: never, from) => from.id, by: "from.id" } },
        timers: {},
      },
    },
  },
};
