/**
 * Runs the predictors of a service for the calls in its inbox. The inbox keeps their order, and hands over a call
 * once its results have arrived. The argument of callQueue.ts therefore holds here too.
 */
import { availableCores } from "../host/availableCores.ts";
import type { Lookahead, LookaheadHost } from "../host/interfaces/lookahead.ts";
import type { AnyFunction } from "./callQueue.ts";
import { HandlerHistory } from "./handlerHistory.ts";
import { countMisses } from "./inPlace.ts";
import { CallPrediction } from "./prediction.ts";

type Predictors = { readonly [method: string]: AnyFunction };

/** The value of the option `ahead`. */
export type WrittenPredictors = Predictors | ((...configuration: readonly unknown[]) => Predictors);

/** Enough calls to keep the pool busy. With more, the predictors would only read older state. */
const CALLS_PER_THREAD = 16;
const LARGEST_SIZE = 64 * 1024 * 1024;

interface PreparedCall {
  readonly prediction: CallPrediction | undefined;
  readonly size: number;
}

export class ServiceLookahead<Delivery> implements Lookahead<Delivery> {
  readonly #host: LookaheadHost<Delivery>;
  readonly #predictors: ReadonlyMap<string | undefined, AnyFunction>;
  readonly #mostCalls: number;
  /** The oldest calls, whose predictors have run. */
  readonly #prepared: PreparedCall[] = [];
  #size = 0;
  /** A continuation makes its calls after its activation, so a miss counts for all methods. */
  readonly #history = new HandlerHistory();
  #misses = 0;
  /** The later calls, oldest last, and those that have arrived since. Neither list is ever shifted. */
  #next: Delivery[] = [];
  #arrived: Delivery[] = [];

  /** @param methods Those whose predictors the compiler has prepared. */
  constructor(written: WrittenPredictors, methods: readonly string[], host: LookaheadHost<Delivery>) {
    const predictors = Object.entries(configured(written, host));
    this.#host = host;
    this.#predictors = new Map(predictors.filter(([method]) => methods.includes(method)));
    this.#mostCalls = CALLS_PER_THREAD * (host.threads ?? availableCores());
  }

  push(delivery: Delivery): void {
    this.#arrived.push(delivery);
  }

  prepareHead(): boolean {
    while (this.#prepared.length < this.#mostCalls && this.#size < LARGEST_SIZE) {
      if (this.#next.length === 0) this.#next = this.#arrived.splice(0).reverse();
      const delivery = this.#next.pop();
      if (delivery === undefined) break;
      const prediction = this.#predict(delivery);
      const size = prediction?.size ?? 0;
      this.#prepared.push({ prediction, size });
      this.#size += size;
    }
    return this.#prepared[0]?.prediction?.isReady !== false;
  }

  shift(): void {
    const head = this.#prepared.shift();
    this.#size -= head?.size ?? 0;
    if (countMisses() > this.#misses) head?.prediction?.noteMiss();
    this.#misses = countMisses();
    head?.prediction?.release();
  }

  clear(): void {
    while (this.#prepared.length > 0) this.shift();
    this.#next = [];
    this.#arrived = [];
  }

  #predict(delivery: Delivery): CallPrediction | undefined {
    const host = this.#host;
    const predictor = this.#predictors.get(host.methodOf(delivery));
    const args = predictor && host.argumentsOf(delivery);
    if (predictor === undefined || args === undefined) return undefined;
    return new CallPrediction(
      () => Reflect.apply(predictor, host.state, args),
      this.#history,
      () => host.wake(),
    );
  }
}

function configured(written: WrittenPredictors, { configuration, log }: LookaheadHost<never>): Predictors {
  try {
    return typeof written === "function" ? written(...configuration) : written;
  } catch (error) {
    log(`Nothing is computed ahead, because the function in the option \`ahead\` has thrown ${String(error)}`);
    return {};
  }
}
