import type { DeployedInstance } from "../../runtime/index.ts";

/** A closed-loop client, which has at most `window` operations in flight. */
export class SimulatedClient {
  issued = 0;
  completed = 0;
  readonly #inFlight = new Set<string>();

  constructor(
    readonly instance: DeployedInstance,
    private operations: number,
    private readonly window: number,
  ) {}

  get mayIssue(): boolean {
    return this.issued < this.operations && this.#inFlight.size < this.window;
  }

  /** True if the client has operations left and its window is full. */
  get isStuck(): boolean {
    return this.issued < this.operations && !this.mayIssue;
  }

  /** Issues no further operation. */
  retire(): void {
    this.operations = this.issued;
  }

  /** Starts the next operation and returns its number. */
  begin(): number {
    return this.issued++;
  }

  track(operation: string): void {
    this.#inFlight.add(operation);
  }

  /** Completes the operation whose id the driver returned. Duplicate replies are ignored. */
  complete(operation: unknown): void {
    if (typeof operation === "string" && this.#inFlight.delete(operation)) this.completed++;
  }
}
