import { Ask, Durable, Role } from "riven";

@Role({ external: true })
export abstract class Client {}

/** A durable log, and a durable store that a partitioned executor holds. One `commit` forwards to every partition. */
@Role()
export class Replica {
  @Durable() private readonly log = new Map<number, string>();
  @Durable() private appended = 0;
  @Durable() private applied = 0;
  @Durable() private readonly balances = new Map<string, number>();

  @Ask() append(m: { accounts: string[] }): void {
    for (const account of m.accounts) this.log.set(++this.appended, account);
  }

  /** Returns the number of credits so far. */
  @Ask() commit(): number {
    while (this.applied < this.appended) {
      const account = this.log.get(++this.applied) ?? "";
      this.log.delete(this.applied);
      this.balances.set(account, (this.balances.get(account) ?? 0) + 1);
    }
    return this.applied;
  }

  @Ask() balance(m: { account: string }): number {
    return this.balances.get(m.account) ?? 0;
  }
}
