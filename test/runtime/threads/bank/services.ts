/** Services for the tests of threads. They share a module, and so one program for their workers. */
import { createHmac } from "node:crypto";
import { Ask, Durable, Service, port, pure, sink } from "riven";

export const LIMITS = { overdraft: 0 };
export const FIRST_TICKET = Number(process.env["FIRST_TICKET"] ?? 1);

export class Overdrawn extends Error {
  constructor(readonly missing: number) {
    super(`${String(missing)} cents are missing`);
  }
}

@Service({ borrows: ["transfer"] })
export class Bank {
  @Durable() private readonly balances = new Map<string, number>();
  /** The verifier skips a sink, and so survives these. One that a field creates stays on its thread. */
  private readonly thread = sink({
    exit: (): void => process.exit(3),
    throwLater: (): void =>
      process.nextTick(() => {
        throw new RangeError("out of luck");
      }),
  });

  @Ask() deposit(account: string, cents = 1): number {
    const balance = (this.balances.get(account) ?? 0) + cents;
    if (balance < -LIMITS.overdraft) throw new Overdrawn(-balance);
    this.balances.set(account, balance);
    return balance;
  }

  @Ask() balance(account: string): number {
    return this.balances.get(account) ?? 0;
  }

  @Ask() transfer(from: string, to: string): void {
    this.balances.set(from, (this.balances.get(from) ?? 0) - 1);
    this.balances.set(to, (this.balances.get(to) ?? 0) + 1);
  }

  @Ask() crash(account: string, how: "exit" | "throw"): number {
    if (how === "exit") this.thread.exit();
    else this.thread.throwLater();
    return this.balances.get(account) ?? 0;
  }

  @Ask() reviewLater(account: string): void {
    setTimeout(() => this.balances.has(account), 3_600_000);
  }

  @Ask() refuse(account: string): void {
    throw new Error(`${String(this.balances.get(account))} is refused`, { cause: new RangeError("by policy") });
  }

  audit(): void {}
}

interface Clerk {
  approve(name: string): Promise<string>;
}

const sign = pure((secret: Uint8Array, text: string): string =>
  createHmac("sha256", secret.toString()).update(text).digest("hex"),
);

@Service()
export class Tickets {
  private readonly clerk = port<Clerk>("clerk");
  private readonly counts = new Map<string, number>();
  private readonly cards = new Map<string, Uint8Array>();

  constructor(private readonly settings: { readonly secret: Uint8Array }) {}

  @Ask() next(name: string): number {
    const count = (this.counts.get(name) ?? FIRST_TICKET - 1) + 1;
    this.counts.set(name, count);
    return count;
  }

  /** Keeps the first card of each name, and changes it at every call. */
  @Ask() punched(name: string, blank: Uint8Array): Uint8Array {
    const card = this.cards.get(name) ?? blank.slice();
    this.cards.set(name, card);
    card[0] = (card[0] ?? 0) + 1;
    return card;
  }

  @Ask() signed(name: string): string {
    return sign(this.settings.secret, `${name} ${String(this.counts.get(name) ?? 0)}`);
  }

  @Ask() async approved(name: string): Promise<string> {
    const count = this.counts.get(name) ?? 0;
    return `${await this.clerk.approve(name)} ${String(count)}`;
  }

  @Ask({ deadline: 1 }) async approvedAtOnce(name: string): Promise<string> {
    const count = this.counts.get(name) ?? 0;
    return `${await this.clerk.approve(name)} ${String(count)}`;
  }
}
