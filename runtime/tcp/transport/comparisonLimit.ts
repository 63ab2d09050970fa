/** Limits the time that peers' contracts take to compare. Forty types of the form `A1 = A2 | A2` would take for ever. */
import { createContext, runInContext, type Context } from "node:vm";
import { FEW_DESCRIPTORS, hasFreeDescriptors, RESERVE } from "./freeDescriptors.ts";

/** Each comparison is free up to about the cost of its TLS handshake. A certificate may owe some time beyond that. */
const MILLISECONDS = { each: 1000, free: 10, owed: 100 };
/** The share of this thread's time that one certificate may take. */
const SHARE = 0.05;

let context: Context | undefined;

export class ComparisonLimit {
  /** The instant at which each certificate owes nothing. */
  readonly #repaid = new Map<string, number>();

  /** @throws Error at a limit. That is no refusal, because a later attempt may succeed. */
  run<T>(certificate: string, compare: () => T): T {
    const repaid = Math.max(this.#repaid.get(certificate) ?? 0, performance.now());
    if ((repaid - performance.now()) * SHARE > MILLISECONDS.owed)
      throw new Error("the recent handshakes of its certificate have taken too long");
    if (!hasFreeDescriptors(RESERVE.timeLimit)) throw new Error(FEW_DESCRIPTORS);
    context = Object.assign(context ?? createContext(), { compare });
    // Neither a pause of this process nor the work of its other threads is the peer's fault.
    const before = process.threadCpuUsage();
    try {
      return runInContext("compare()", context, { timeout: MILLISECONDS.each }) as T;
    } catch (cause) {
      throw new Error("the types of its messages are malformed, or take too long to compare", { cause });
    } finally {
      const charged = process.threadCpuUsage(before).user / 1000 - MILLISECONDS.free;
      if (charged > 0) this.#repaid.set(certificate, repaid + charged / SHARE);
    }
  }
}
