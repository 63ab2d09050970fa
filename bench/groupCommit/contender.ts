/** An implementation of durable transactions, driven in a closed loop. */
export interface Contender {
  /** Cumulative counts of acknowledged transactions and completed syncs. */
  readonly counts: { readonly transactions: number; readonly syncs: number };
  begin(inFlight: number): void;
  /** Stops issuing transactions and waits for those in flight. */
  end(): Promise<void>;
}
