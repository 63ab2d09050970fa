/** A plain service that takes its handles in records, and has rest parameters. */
import { Ask, Service, sink } from "riven";

export interface Dependencies {
  stores: { prices: { find(sku: string): Promise<number> } };
  log?: { info(text: string): void };
  limits: { most: number; home: URL };
}

@Service()
export class Shop {
  private readonly carts = new Map<string, number[]>();

  constructor(private readonly dependencies: Dependencies) {}

  @Ask() async add(user: string, ...skus: string[]): Promise<number[]> {
    const { stores, log, limits } = this.dependencies;
    const prices = await Promise.all(skus.slice(0, limits.most).map((sku) => stores.prices.find(sku)));
    this.carts.getOrInsert(user, []).push(...prices);
    sink(log).info(`${user} at ${limits.home.host}`);
    return prices;
  }

  @Ask() sizes(...users: string[]): (number | undefined)[] {
    return users.map((user) => this.carts.get(user)?.length);
  }

  @Ask() async pay(
    { user, onPaid }: { user: string; onPaid?: (count: number) => Promise<void> },
    note = "none",
    ...tips: number[]
  ): Promise<unknown> {
    await onPaid?.(this.carts.get(user)?.length ?? 0);
    return [note, tips];
  }
}
