/** Customers move money between two banks. */
import { peer } from "riven";
import { instances, system, type ExternalEvent } from "riven/runtime";
import { ACCOUNTS, MemoryLedger, openLedger } from "./ports.ts";
import { Bank, Coordinator, Customer, type Branch } from "./protocol.ts";

class Payer extends Customer {
  private readonly coordinator = peer(() => Coordinator);

  request(n: number, choose = (limit: number) => Math.floor(Math.random() * limit)): Promise<boolean> {
    const east = { bank: "east", account: choose(ACCOUNTS) };
    const west = { bank: "west", account: choose(ACCOUNTS) };
    const ends = n % 2 === 0 ? { source: east, target: west } : { source: west, target: east };
    return this.coordinator.transfer({ id: crypto.randomUUID(), ...ends, cents: 1 + choose(1000) });
  }
}

/** The history includes the calls of ports. Their payloads have one property for each parameter. */
function isAtomic(history: readonly ExternalEvent[]): boolean {
  const calls = history
    .filter(({ message }) => message === "finish")
    .map(({ payload }) => payload as { branch: Branch; commit: boolean });
  return calls.every((a) => calls.every((b) => a.branch.id !== b.branch.id || a.commit === b.commit));
}

export default system({
  name: "twopc-postgres",
  roles: [instances(Coordinator, ["coordinator"]), instances(Bank, ["east", "west"])],
  clients: { driver: Payer },
  ports: { ledger: ({ id }) => openLedger(id) },
  simulation: { ports: { ledger: () => new MemoryLedger() } },
  invariants: [{ name: "no transfer both commits and rolls back", holds: isAtomic }],
});
