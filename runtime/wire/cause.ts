/**
 * The *cause* of some work is the application's call from which it descends. A port runs in that call's async context:
 *
 *     tenant.run("a", () => shop.buy(item));                          // in the application
 *     @Ask() async buy(item: string) { await this.stock.take(item); } // `take` finds "a" in `tenant`
 *
 * A message, a suspended handler and a timer each hold the cause of the code that has created them. Start handlers and
 * periodic timers have none, and no cause leaves its process.
 */
export interface Cause {
  /** Present on the application's thread. */
  run?<T>(work: () => T): T;
  /** Returns the cause for a further holder, which releases it separately. */
  hold(): Cause | undefined;
  /** Lets the application's thread forget the context early. Without this call, that waits for a garbage collection. */
  release(): void;
}
