/**
 * The results that workers compute for one `pure` function. A call takes a result only if its operands have the same
 * description as the predicted ones, so that a wrong prediction costs time and nothing else.
 */
import { isPromise } from "node:util/types";
import { asksForRealThreads, isInRunner } from "../wire/runnerProcess.ts";
import { AUDIT_INTERVAL, AuditSchedule } from "./auditSchedule.ts";
import { describeValues } from "./describeValues.ts";
import type { Pool, PoolComponent, PoolTask } from "./pool.ts";
import { now } from "./realTime.ts";
import type { PureStatistics } from "./statistics.ts";
import { decodeResult, encodeOperands, sizeOfAnswer, type PoolAnswer } from "./workerProtocol.ts";

/** A worker may take this long for a call, twice as long after each that was ended, or a multiple of the longest in place. */
const PATIENCE_MILLISECONDS = 2000;
const PATIENCE_FACTOR = 4;
const MOST_ENDED_WORKERS = 4;

/** A handler may leave its work to a later turn. The results that it has not taken are kept, within these bounds. */
const UNCLAIMED = { milliseconds: 2000, count: 1024, size: 16 * 1024 * 1024 };

const UNDER_RUNNER = "a worker would miss the mocks of the test runner, and RIVEN_THREADS is not real";

/** One predicted call. */
export class Job implements PoolTask {
  /** Undefined until a worker has answered. */
  answer: PoolAnswer | undefined;
  /** The number of predictions that hold it. */
  holders = 0;
  wasTaken = false;
  releasedAt = 0;
  readonly listeners: (() => void)[] = [];

  constructor(
    readonly owner: PredictedFunction,
    readonly key: string,
    readonly patience: number,
  ) {}

  get size(): number {
    return this.key.length + sizeOfAnswer(this.answer);
  }

  finish(answer: PoolAnswer, hasEndedWorker: boolean): void {
    this.answer = answer;
    if (hasEndedWorker) this.owner.noteEndedWorker(String(answer));
    for (const listener of this.listeners.splice(0)) listener();
  }

  /** Returns a new copy of the result, as the function returns it. Returns undefined if there is none. */
  result(): { readonly value: unknown; readonly isAsync: boolean } | undefined {
    if (this.answer === undefined || typeof this.answer === "string") return undefined;
    return { value: decodeResult(this.answer), isAsync: this.answer[1] };
  }
}

export class PredictedFunction implements PureStatistics {
  hits = 0;
  misses = 0;
  lastMiss: string | undefined;
  /** Why its calls are no longer predicted. */
  #distrust = !asksForRealThreads() && isInRunner() ? UNDER_RUNNER : undefined;
  readonly #jobs = new Map<string, Job>();
  /** In the order of their release, with their size at that time. */
  readonly #unclaimed = new Map<Job, number>();
  #unclaimedSize = 0;
  readonly #audits = new AuditSchedule();
  #endedWorkers = 0;
  #longest = 0;
  #wasWithheld = false;

  /** @param isAsync True if the function's type returns a promise. */
  constructor(
    readonly name: string,
    readonly isAsync: boolean,
    readonly component: PoolComponent,
    private readonly pool: Pool,
  ) {}

  /** Has a worker make a call, unless one already does. Returns undefined if none can. */
  request(operands: readonly unknown[]): Job | undefined {
    const key = this.#distrust === undefined ? describeValues(operands) : undefined;
    if (key === undefined) return undefined;
    const known = this.#find(key);
    if (known !== undefined) return known;
    const encoded = encodeOperands(operands);
    if (encoded === undefined) return undefined;
    const job = new Job(this, key, this.#patience);
    // This throws if the process may start no thread, and the job would then never finish.
    this.pool.call(this.component, this.name, encoded, job);
    this.#jobs.set(key, job);
    return job;
  }

  /** Leaves a call to its handler, and gives the statistics the reason. */
  withhold(): void {
    this.#wasWithheld = true;
  }

  get #patience(): number {
    return Math.max(PATIENCE_MILLISECONDS * 2 ** this.#endedWorkers, PATIENCE_FACTOR * this.#longest);
  }

  hold(job: Job): void {
    job.holders++;
    this.#claim(job);
  }

  release(job: Job): void {
    if (--job.holders > 0) return;
    if (job.wasTaken) return void this.#jobs.delete(job.key);
    job.releasedAt = now();
    this.#unclaimed.set(job, job.size);
    this.#unclaimedSize += job.size;
    for (const [oldest] of this.#unclaimed) {
      const fits = this.#unclaimed.size <= UNCLAIMED.count && this.#unclaimedSize <= UNCLAIMED.size;
      if (fits && !isExpired(oldest)) break;
      this.#forget(oldest);
    }
  }

  /** Answers a call of the application. */
  call(operands: readonly unknown[], compute: () => unknown): unknown {
    const result = this.take(operands);
    if (result === undefined) return this.#computeTimed(compute);
    if (this.#audits.isDue(this.hits)) return this.#audit(result.value, compute);
    return result.isAsync ? Promise.resolve(result.value) : result.value;
  }

  /** Returns the result that a worker has computed for a call, and counts the hit or the miss. */
  take(operands: readonly unknown[]): ReturnType<Job["result"]> {
    const key = this.#jobs.size > 0 && this.#distrust === undefined ? describeValues(operands) : undefined;
    const job = key === undefined ? undefined : this.#find(key);
    const result = job?.result();
    if (job !== undefined) job.wasTaken = true;
    if (job?.holders === 0) this.#forget(job);
    if (result === undefined) this.lastMiss = this.#distrust ?? this.#causeOfMiss(operands, job);
    if (result === undefined) this.misses++;
    else this.hits++;
    return result;
  }

  noteEndedWorker(reason: string): void {
    if (++this.#endedWorkers >= MOST_ENDED_WORKERS) this.distrust(reason);
  }

  distrust(reason: string): void {
    if (this.#distrust !== undefined) return;
    this.#distrust = reason;
    process.emitWarning(`${this.name} is computed in place from now on, because ${reason}.`, "RivenWarning");
  }

  #computeTimed(compute: () => unknown): unknown {
    const start = now();
    const result = compute();
    this.#longest = Math.max(this.#longest, now() - start);
    return result;
  }

  /** Describing the operands again takes time, so the cause is kept for some misses. */
  #causeOfMiss(operands: readonly unknown[], job: Job | undefined): string | undefined {
    if (job !== undefined) return typeof job.answer === "string" ? job.answer : "its result had not arrived";
    if (this.#wasWithheld) {
      this.#wasWithheld = false;
      return "calls arrive one at a time, so a worker would only add delay";
    }
    if (this.lastMiss !== undefined && this.misses % AUDIT_INTERVAL !== 0) return this.lastMiss;
    const isData = describeValues(operands) !== undefined && encodeOperands(operands) !== undefined;
    return isData ? "no predictor had made the call" : "its operands are not plain data, or share an object";
  }

  /** Returns the result of a call in place, and compares the worker's with it. */
  #audit(predicted: unknown, compute: () => unknown): unknown {
    const isFirst = this.#audits.isEarly;
    const compare = (computed: unknown): unknown => {
      const objects = new Set<object>();
      if (describeValues([computed], objects) !== describeValues([predicted]))
        this.distrust("a worker has computed another result");
      else if (isFirst && !this.isAsync && objects.size > 0) this.#requireUnshared(compute(), objects);
      this.#audits.confirm(computed);
      return computed;
    };
    const fail = (error: unknown): never => {
      this.distrust("it throws where a worker has computed a result");
      throw error;
    };
    try {
      const computed = compute();
      return isPromise(computed) ? computed.then(compare, fail) : compare(computed);
    } catch (error) {
      return fail(error);
    }
  }

  #requireUnshared(second: unknown, objectsOfFirst: Set<object>): void {
    if (describeValues([second], objectsOfFirst) === undefined) this.distrust("it returns a shared object");
  }

  #find(key: string): Job | undefined {
    const job = this.#jobs.get(key);
    if (job === undefined || job.holders > 0 || !isExpired(job)) return job;
    this.#forget(job);
    return undefined;
  }

  #forget(job: Job): void {
    this.#claim(job);
    this.#jobs.delete(job.key);
  }

  #claim(job: Job): void {
    this.#unclaimedSize -= this.#unclaimed.get(job) ?? 0;
    this.#unclaimed.delete(job);
  }
}

function isExpired({ releasedAt }: Job): boolean {
  return now() - releasedAt > UNCLAIMED.milliseconds;
}
