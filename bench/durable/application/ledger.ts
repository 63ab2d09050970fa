import { Ask, Durable, Service } from "riven";

export interface Account {
  owner: string;
  cents: number;
  note: string;
}

@Service({ by: "key" })
export class Ledger {
  @Durable() private readonly accounts = new Map<string, Account>();

  @Ask() put(key: string, account: Account): number {
    this.accounts.set(key, account);
    return account.cents;
  }
}
