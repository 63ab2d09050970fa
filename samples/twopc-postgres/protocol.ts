/** Two-phase commit between banks, each of which keeps its accounts and its prepared transactions in a database. */
import { Ask, Durable, Every, peer, peers, port, Role } from "riven";

/** The part of a transfer that concerns one account. */
export interface Branch {
  readonly id: string;
  readonly account: number;
}

/** The database of one bank. ports.ts implements it. */
export interface Ledger {
  /** Locks the account and prepares the change. Returns false if the account is missing, locked or lacks the funds. */
  prepare(branch: Branch, cents: number): Promise<boolean>;
  /** Does nothing if the branch is not prepared. */
  finish(branch: Branch, commit: boolean): Promise<void>;
  /** Lists the branches that have been prepared for so long that their decision was probably lost. */
  inDoubt(): Promise<Branch[]>;
}

export interface Transfer {
  readonly id: string;
  readonly source: { readonly bank: string; readonly account: number };
  readonly target: { readonly bank: string; readonly account: number };
  readonly cents: number;
}

@Role({ external: true })
export abstract class Customer {}

@Role()
export class Coordinator {
  private readonly banks = peers(() => Bank);
  @Durable() private readonly transfers = new Map<string, "pending" | "committed" | "aborted">();

  /** Returns whether the transfer has committed. A repeated id learns the outcome, and moves no more money. */
  @Ask() async transfer({ id, source, target, cents }: Transfer): Promise<boolean> {
    if (this.transfers.has(id)) return this.decide(id, false);
    this.transfers.set(id, "pending");
    // riven-disable-next-line RVN167 -- `resolve` aborts a transfer that a crash has left pending
    const votes = await Promise.allSettled([
      this.banks.at(source.bank).prepare({ id, account: source.account, cents: -cents }),
      this.banks.at(target.bank).prepare({ id, account: target.account, cents }),
    ]);
    const isUnanimous = votes.every((vote) => vote.status === "fulfilled" && vote.value);
    const commit = this.decide(id, isUnanimous);
    // These leave once the decision is on disk. A bank that misses its own will ask.
    await Promise.allSettled([
      this.banks.at(source.bank).finish({ id, account: source.account, commit }),
      this.banks.at(target.bank).finish({ id, account: target.account, commit }),
    ]);
    return commit;
  }

  /** Tells a bank whether to commit. An undecided transfer aborts, because a crash may have lost its votes. */
  @Ask() resolve(m: { id: string }): boolean {
    return this.decide(m.id, false);
  }

  /** Keeps the first decision, and returns it. */
  private decide(id: string, commit: boolean): boolean {
    if (this.transfers.get(id) === "pending") this.transfers.set(id, commit ? "committed" : "aborted");
    return this.transfers.get(id) === "committed";
  }
}

@Role()
export class Bank {
  private readonly coordinator = peer(() => Coordinator);
  private readonly ledger = port<Ledger>("ledger", { deadline: 1500 });

  @Ask({ deadline: 2000 }) async prepare({ id, account, cents }: Branch & { cents: number }): Promise<boolean> {
    return await this.ledger.prepare({ id, account }, cents);
  }

  @Ask({ deadline: 2000 }) async finish({ id, account, commit }: Branch & { commit: boolean }): Promise<void> {
    await this.ledger.finish({ id, account }, commit);
  }

  /** Runs periodically, because a `prepare` that has missed its deadline may still succeed, long after any restart. */
  @Every(1000) async recover(): Promise<void> {
    for (const branch of await this.ledger.inDoubt()) {
      const commit = await this.coordinator.resolve({ id: branch.id });
      await this.ledger.finish(branch, commit);
    }
  }
}
