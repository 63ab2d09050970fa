import { createHash, type Hash } from "node:crypto";
import { type DeployedInstance, type Outgoing, printInstance } from "../../../runtime/index.ts";

/** Hashes the events of a run. The same seed must always give the same digest. */
export class Trace {
  readonly #hash: Hash = createHash("sha256");

  /** Records that an instance handled a message, fired a timer or issued an operation. */
  step(instance: DeployedInstance, handler: string, messageId: number): void {
    this.#hash.update(`${printInstance(instance)} ${handler} ${String(messageId)}\n`);
  }

  /** Records any other event. The text is never displayed, and rewording it changes the hash of every affected run. */
  note(event: string): void {
    this.#hash.update(`! ${event}\n`);
  }

  sent({ destination, handler, payload }: Outgoing): void {
    this.#hash.update(`> ${printInstance(destination)} ${handler} ${String(payload.length)} `);
    this.#hash.update(payload);
  }

  digest(): string {
    return this.#hash.digest("hex").slice(0, 16);
  }
}
