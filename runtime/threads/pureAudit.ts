/**
 * Compares samples of a worker's pure calls with the application's thread. Each thread has its own copy of a package, so
 * after `new Currency("€")` in the application, a worker may still print dollars, and no search finds every such setting.
 *
 * A worker waits for the verdict inside the pure call. A result that differs therefore reaches no reply, state or log:
 * the threads end first.
 */
import { isPromise } from "node:util/types";
import type { DeclaredPure } from "../../decorators/ambient.ts";
import { withMutedSinks } from "../../decorators/sink.ts";
import { AuditSchedule } from "../ahead/auditSchedule.ts";
import { describeValues, hasExactCopy } from "../ahead/describeValues.ts";
import { clearTimeout, setTimeout } from "../ahead/realTime.ts";
import { decodeValue, type EncodedOperands } from "../ahead/workerProtocol.ts";
import { findPure, type PureSite } from "./pureSites.ts";

export interface PureSample {
  readonly site: PureSite;
  readonly operands: EncodedOperands;
  /** The descriptions of the operands, and of what the worker has computed. */
  readonly given: string;
  readonly outcome: string;
  readonly isEarly: boolean;
  /** Shared memory, in which the worker waits for one of the verdicts below. */
  readonly verdict: Int32Array;
}

export const [WAITING, AGREES, DIFFERS, SUFFICES] = [0, 1, 2, 3];

/** A test's fake timers may keep an asynchronous function from ever ending on the application's thread. */
const PATIENCE_MILLISECONDS = 4000;

export type PureOutcome = { readonly value: unknown } | { readonly error: unknown };

/** The application's end. Its schedules count the samples of all workers together. */
export class PureAuditor {
  readonly #schedules = new Map<DeclaredPure, AuditSchedule>();

  check({ site, operands, given, outcome, isEarly, verdict }: PureSample): void {
    const answer = (value: number): void => {
      if (Atomics.compareExchange(verdict, 0, WAITING, value) === WAITING) Atomics.notify(verdict, 0);
    };
    const pure = findPure(site);
    if (pure === undefined) return answer(SUFFICES);
    const schedule = this.#schedules.get(pure) ?? new AuditSchedule();
    this.#schedules.set(pure, schedule);
    if (isEarly && !schedule.isEarly) return answer(SUFFICES);
    if (describeValues(decodeOperands(operands)) !== given) return answer(AGREES);
    const timer = setTimeout(answer, PATIENCE_MILLISECONDS, SUFFICES);
    void settle(
      () => recompute(pure, operands),
      (computed) => {
        clearTimeout(timer);
        schedule.confirm("error" in computed || computed.value);
        answer((describe(computed) ?? outcome) === outcome ? AGREES : DIFFERS);
      },
    );
  }
}

/** Passes on the outcome of a function, and waits for it if it is a promise. */
export function settle(compute: () => unknown, use: (outcome: PureOutcome) => unknown): unknown {
  const outcome = attempt(compute);
  if ("error" in outcome || !isPromise(outcome.value)) return use(outcome);
  return outcome.value.then(
    (later) => use({ value: later }),
    (error: unknown) => use({ error }),
  );
}

export function attempt(compute: () => unknown): PureOutcome {
  try {
    return { value: compute() };
  } catch (error) {
    return { error };
  }
}

/** The text of an error may name a path or a variable, which differ between the two programs. */
export function describe(outcome: PureOutcome): string | undefined {
  if ("error" in outcome) return isOverflow(outcome.error) ? undefined : "throws";
  const objects = new Set<object>();
  const text = describeValues([outcome.value], objects);
  // A worker's constants are frozen, and the application's are not.
  return text !== undefined && (objects.size === 0 || hasExactCopy(outcome.value, text, objects)) ? text : undefined;
}

function isOverflow(error: unknown): boolean {
  return error instanceof RangeError && error.message === "Maximum call stack size exceeded";
}

export function recompute({ body }: DeclaredPure, operands: EncodedOperands): unknown {
  return withMutedSinks((): unknown => Reflect.apply(body, undefined, decodeOperands(operands)));
}

function decodeOperands([bytes, keys]: EncodedOperands): readonly unknown[] {
  const operands = decodeValue(bytes) as unknown[];
  for (const [position, key] of keys) operands[position] = key;
  return operands;
}
