import type { SystemDefinition } from "../../runtime/system/system.ts";
import type { BareTransaction } from "./bareContender.ts";

/** A durable workload with two implementations: roles on the runtime, and hand-written log writes. */
export interface Workload {
  readonly name: string;
  /** A one-sentence description of a transaction. */
  readonly transaction: string;
  readonly system: SystemDefinition;
  readonly bare: BareTransaction;
  /** The number of hand-written logs, which equals the number of durable nodes. */
  readonly logs: number;
}
