/**
 * Compares samples of a worker's pure calls with the application's thread. Each thread has its own copy of a package, so
 * after `new Currency("€")` in the application, a worker may still print dollars, and no search finds every such setting.
 *
 * A worker waits for the verdict inside the pure call. A result that differs therefore reaches no reply, state or log:
 * the threads end first.
 */
import { isPromise } from "node:util/types";
import { ambient, type CallPure, type DeclaredPure, type PureFunction } from "../../decorators/ambient.ts";
import { withMutedSinks } from "../../decorators/sink.ts";
import { AuditSchedule } from "../ahead/auditSchedule.ts";
import { describeValues, hasExactCopy } from "../ahead/describeValues.ts";
import { clearTimeout, now, setTimeout } from "../ahead/realTime.ts";
import { decodeValue, encodeOperands, type EncodedOperands } from "../ahead/workerProtocol.ts";
import type { Log } from "../wire/log.ts";
import { findPure, siteOf, type PureSite } from "./pureSites.ts";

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

const [WAITING, AGREES, DIFFERS, SUFFICES] = [0, 1, 2, 3];

/** After the first results, the next sample of a function waits this many times as long as the last has taken. */
const RUNS_PER_WAIT = 500;

/** A test's fake timers may keep an asynchronous function from ever ending on the application's thread. */
const PATIENCE_MILLISECONDS = 4000;

type Outcome = { readonly value: unknown } | { readonly error: unknown };

interface Audited {
  readonly pure: DeclaredPure;
  readonly schedule: AuditSchedule;
  calls: number;
  pausedUntil: number;
}

export interface AuditLink {
  readonly send: (sample: PureSample) => void;
  /** Has the application end the threads. */
  readonly fail: (reason: string) => void;
  readonly log: Log;
}

/** The worker's end. It covers the functions that the modules have declared while they loaded. */
export class PureSampler {
  readonly #link: AuditLink;
  readonly #loaded = [...(ambient.pureFunctions ?? [])];
  readonly #audited = new Map<PureFunction, Audited>(
    this.#loaded.map((pure) => [pure.declared, { pure, schedule: new AuditSchedule(), calls: 0, pausedUntil: 0 }]),
  );

  constructor(link: AuditLink) {
    this.#link = link;
  }

  readonly call: CallPure = (declared, operands, compute) => {
    const audited = this.#audited.get(declared);
    if (audited?.schedule.isDue(++audited.calls) !== true) return compute();
    return audited.schedule.isEarly || now() >= audited.pausedUntil
      ? this.#sample(audited, operands, compute)
      : compute();
  };

  #sample(audited: Audited, values: readonly unknown[], compute: () => unknown): unknown {
    const { pure, schedule } = audited;
    const [begun, { isEarly }] = [now(), schedule];
    const [site, given] = [siteOf(pure, this.#loaded), describeValues(values)];
    const operands = given === undefined ? undefined : encodeOperands(values);
    pause(audited, begun);
    if (site === undefined) this.#audited.delete(pure.declared);
    if (site === undefined || given === undefined || operands === undefined) {
      schedule.confirm(false);
      return compute();
    }
    return settle(compute, (computed) => {
      // Many asynchronous calls may have begun before the first has ended.
      if (isEarly && !schedule.isEarly) return deliver(computed);
      const asked = now();
      const outcome = describe(computed);
      const verdict = outcome === undefined ? AGREES : this.#ask({ site, operands, given, outcome, isEarly });
      pause(audited, asked);
      schedule.confirm(outcome !== undefined && ("error" in computed || computed.value));
      if (verdict === SUFFICES) schedule.endEarlyAudits();
      if (verdict !== DIFFERS) return deliver(computed);
      // The application's stack is smaller, and a function may catch its overflow.
      const conclude = (cramped: Outcome): unknown =>
        describe(cramped) === outcome ? this.#end(site) : deliver(computed);
      return settle(
        () => recompute(pure, operands),
        (again) => {
          if (describe(again) !== outcome) this.#giveUp(pure, site);
          return this.#audited.has(pure.declared)
            ? settle(() => withSmallStack(() => recompute(pure, operands)), conclude)
            : deliver(computed);
        },
      );
    });
  }

  #ask(sample: Omit<PureSample, "verdict">): number {
    const verdict = new Int32Array(new SharedArrayBuffer(Int32Array.BYTES_PER_ELEMENT));
    this.#link.send({ ...sample, verdict });
    Atomics.wait(verdict, 0, WAITING);
    return Atomics.load(verdict, 0);
  }

  /** Never returns. The author's code could catch an exception, and go on with a default. */
  #end(site: PureSite): void {
    this.#link.fail(
      `${nameOf(site)} gives another result on a worker thread than on the application's, so it depends on something ` +
        "of which each thread has its own copy. If the application configures a package, do that at the top of the " +
        "class's module. If the function passes one object to every call of a package, create that for each call. " +
        "If the service changes a part of a result, such as a default, change a copy.",
    );
    Atomics.wait(new Int32Array(new SharedArrayBuffer(Int32Array.BYTES_PER_ELEMENT)), 0, 0);
  }

  /** Two calls on one thread have differed, as with a random salt, so the other thread's result shows nothing. */
  #giveUp({ declared }: DeclaredPure, site: PureSite): void {
    if (this.#audited.delete(declared))
      this.#link.log(`Riven cannot audit ${nameOf(site)}, which gives different results for the same arguments.`);
  }
}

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

/** The first audits load code and source maps, so their time says little about later ones. */
function pause(audited: Audited, begun: number): void {
  if (audited.schedule.isEarly) return;
  audited.pausedUntil = Math.max(audited.pausedUntil, now() + (now() - begun) * RUNS_PER_WAIT);
}

/** Passes on the outcome of a function, and waits for it if it is a promise. */
function settle(compute: () => unknown, use: (outcome: Outcome) => unknown): unknown {
  const outcome = attempt(compute);
  if ("error" in outcome || !isPromise(outcome.value)) return use(outcome);
  return outcome.value.then(
    (later) => use({ value: later }),
    (error: unknown) => use({ error }),
  );
}

function attempt(compute: () => unknown): Outcome {
  try {
    return { value: compute() };
  } catch (error) {
    return { error };
  }
}

function deliver(outcome: Outcome): unknown {
  if ("error" in outcome) throw outcome.error;
  return outcome.value;
}

/** The text of an error may name a path or a variable, which differ between the two programs. */
function describe(outcome: Outcome): string | undefined {
  if ("error" in outcome) return isOverflow(outcome.error) ? undefined : "throws";
  const objects = new Set<object>();
  const text = describeValues([outcome.value], objects);
  // A worker's constants are frozen, and the application's are not.
  return text !== undefined && (objects.size === 0 || hasExactCopy(outcome.value, text, objects)) ? text : undefined;
}

function isOverflow(error: unknown): boolean {
  return error instanceof RangeError && error.message === "Maximum call stack size exceeded";
}

/** Leaves a function an eighth of a worker's stack, which is about half of the application's. */
function withSmallStack(compute: () => unknown): unknown {
  let [deepest, outcome]: [number, Outcome] = [0, { value: undefined }];
  const descend = (depth: number): void => {
    try {
      descend((deepest = depth + 1));
    } catch {
      // This is the end of the stack.
    }
    if (depth === Math.floor((deepest * 7) / 8)) outcome = attempt(compute);
  };
  descend(0);
  return deliver(outcome);
}

function recompute({ body }: DeclaredPure, operands: EncodedOperands): unknown {
  return withMutedSinks((): unknown => Reflect.apply(body, undefined, decodeOperands(operands)));
}

function decodeOperands([bytes, keys]: EncodedOperands): readonly unknown[] {
  const operands = decodeValue(bytes) as unknown[];
  for (const [position, key] of keys) operands[position] = key;
  return operands;
}

function nameOf({ variable, module, line }: PureSite): string {
  const name = variable === undefined ? "" : ` ${variable}`;
  return `the pure function${name} at ${module.replace(/^(?:file:\/\/|bundle:)/, "")}:${String(line)}`;
}
