/**
 * The error that stops an instance at an access which its rewrite does not allow. If `put` is routed by `m.key`, but a
 * defect of the compiler has overlooked `this.rows.get(m.other)`, the partition would answer from entries that it
 * lacks.
 */
import { inspect } from "node:util";
import { printInstance, type DeployedInstance } from "../wire/address.ts";

export const REPORT_DEFECT =
  "The rewrite is unsafe for this code. Run riven build again, and resolve its warnings. If the error remains, remove the step from the plan, and report a defect in Riven.";

/** An access that the routing table does not allow. */
export interface ForbiddenAccess {
  readonly instance: DeployedInstance;
  readonly handler: string;
  readonly field: string;
  /** The keys that lead to the entry, outermost first. Empty when the access concerns the whole field. */
  readonly keys: readonly unknown[];
}

/**
 * Reports that a handler touched state that its instance does not own. The activation had no effect, and the instance
 * has stopped. The stack trace leads to the access, unless the write was found after the handler returned.
 */
export class OwnershipError extends Error {
  override readonly name = "OwnershipError";
  /** The first sentence of the message, which describes the access. */
  readonly summary: string;

  /** @param did The predicate of a sentence about the handler. */
  constructor(
    readonly access: ForbiddenAccess,
    did: string,
  ) {
    const summary = `${printInstance(access.instance)} stopped, because its handler ${access.handler} ${did}.`;
    super(`${summary} The activation had no effect. ${REPORT_DEFECT}`);
    this.summary = summary;
  }
}

/** Prints a key on one short line. A client may have chosen it. */
export function printKey(key: unknown): string {
  if (typeof key === "string") return JSON.stringify(key.length > LONGEST_KEY ? `${key.slice(0, LONGEST_KEY)}…` : key);
  return Array.isArray(key) ? `[${key.map(printKey).join(", ")}]` : inspect(key, { depth: -1 });
}

const LONGEST_KEY = 80;
