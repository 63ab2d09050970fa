/** A process that reports diagnostics for one file after each edit. */
export interface Checker {
  readonly pid: number;
  /** Replaces the text of the file and waits for its diagnostics. */
  check(text: string): Promise<void>;
  stop(): Promise<void>;
}
