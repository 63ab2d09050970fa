/** A plain service whose results depend on all that a test may replace. */
import type { KeyObject } from "node:crypto";
import { EventEmitter } from "node:events";
import { Ask, Service, sink } from "riven";
import { rateOf } from "./rates.ts";

export const LIMITS = { milliseconds: 60_000 };
export const printer = { tick: (): void => undefined };
export const output = sink(printer);

export interface Settings {
  readonly extras: ReadonlyMap<string, number>;
  readonly salt: Buffer;
  readonly key?: KeyObject;
}

@Service()
export class Offers extends EventEmitter<{ expired: [item: string] }> {
  private readonly offers = new Map<string, { price: number; until: number; luck: number }>();

  constructor(private readonly settings: Settings) {
    super();
  }

  @Ask() offer(item: string): { price: number; until: number; luck: number } {
    const price = rateOf(item) + (this.settings.extras.get(item) ?? 0);
    const offer = { price, until: Date.now() + LIMITS.milliseconds, luck: Math.random() };
    this.offers.set(item, offer);
    setTimeout(() => this.offers.delete(item) && this.emit("expired", item), LIMITS.milliseconds);
    return offer;
  }

  @Ask() has(item: string): boolean {
    return this.offers.has(item);
  }

  @Ask({ deadline: 5000 }) async wait(item: string, delayOf: () => Promise<number>): Promise<boolean> {
    const delay = await delayOf();
    await new Promise((resolve) => setTimeout(resolve, delay));
    return this.offers.has(item);
  }

  @Ask() watch(item: string): void {
    setInterval(() => this.offers.has(item) || output.tick(), 1);
  }

  @Ask() describe(bytes: Uint8Array): [boolean, string, string | undefined, Uint8Array] {
    const { extras, salt, key } = this.settings;
    return [extras instanceof Map, salt.toString("hex"), key?.type, bytes];
  }
}
