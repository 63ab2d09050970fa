/** One of two processes that echo messages to each other. */
export interface Side {
  /** Starts listening and returns the port. */
  listen(): Promise<number>;
  connect(port: number): Promise<void>;
  /** Sends `count` messages, which circulate until `drop` is called. */
  serve(count: number): void;
  /** Discards incoming messages from now on. */
  drop(): void;
  /** The number of messages echoed so far. */
  readonly returned: number;
}

export type SideKind = "runtime" | "bare";
