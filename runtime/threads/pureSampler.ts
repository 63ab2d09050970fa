/** A worker's end of the audit of pure calls; see pureAudit.ts. */
import { ambient, type CallPure, type DeclaredPure, type PureFunction } from "../../decorators/ambient.ts";
import { AuditSchedule } from "../ahead/auditSchedule.ts";
import { describeValues } from "../ahead/describeValues.ts";
import { now } from "../ahead/realTime.ts";
import { encodeOperands } from "../ahead/workerProtocol.ts";
import type { Log } from "../wire/log.ts";
import {
  AGREES,
  attempt,
  describe,
  DIFFERS,
  recompute,
  settle,
  SUFFICES,
  WAITING,
  type PureOutcome,
  type PureSample,
} from "./pureAudit.ts";
import { siteOf, type PureSite } from "./pureSites.ts";

/** After the first results, the next sample of a function waits this many times as long as the last has taken. */
const RUNS_PER_WAIT = 500;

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

/** It covers the functions that the modules have declared while they loaded. */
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
      const conclude = (cramped: PureOutcome): unknown =>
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

/** The first audits load code and source maps, so their time says little about later ones. */
function pause(audited: Audited, begun: number): void {
  if (audited.schedule.isEarly) return;
  audited.pausedUntil = Math.max(audited.pausedUntil, now() + (now() - begun) * RUNS_PER_WAIT);
}

function deliver(outcome: PureOutcome): unknown {
  if ("error" in outcome) throw outcome.error;
  return outcome.value;
}

/** Leaves a function an eighth of a worker's stack, which is about half of the application's. */
function withSmallStack(compute: () => unknown): unknown {
  let [deepest, outcome]: [number, PureOutcome] = [0, { value: undefined }];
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

function nameOf({ variable, module, line }: PureSite): string {
  const name = variable === undefined ? "" : ` ${variable}`;
  return `the pure function${name} at ${module.replace(/^(?:file:\/\/|bundle:)/, "")}:${String(line)}`;
}
