/** Limits the firings of one-shot timers, so that a timer that is always set again cannot prevent termination. */
import { resumptionOf, type Choose, type DeployedInstance } from "../../../runtime/index.ts";
import { nameOf, type PendingTimer } from "./simulatedClock.ts";
import type { RecordedInput } from "./simulatedInputs.ts";

/** The number of firings at arbitrary moments. */
const FIRINGS = 3;
/** The number of additional firings at quiescence, which let work that waits for the timer complete. */
const FIRINGS_AT_QUIESCENCE = 4;
/**
 * The number of callbacks and deadlines that fire before quiescence, which each run draws. If all could, most requests
 * would meet their deadline, because a reply takes two steps and a deadline only one.
 */
const EARLY_CALLBACKS = [0, 1, 2, 5, 20] as const;
/** A callback always fires if fewer than this many callbacks led to it. A run has finitely many of those. */
const FREE_GENERATIONS = 2;

/** The part of an activation that tells what led to it. */
interface Caused {
  readonly cause: {
    readonly kind: string;
    readonly message?: { readonly sender: Caused | undefined };
    readonly timer?: PendingTimer;
  };
}

export class OneShots {
  readonly #choose: Choose;
  readonly #fired = new Map<string, number>();
  /**
   * The number of callbacks that led to each callback that has not fired yet, by key, and to the activations after
   * them.
   */
  readonly #generations = new Map<string | Caused | undefined, number>();
  #early: number | undefined;

  constructor(choose: Choose) {
    this.#choose = choose;
  }

  mayFire(instance: DeployedInstance, timer: PendingTimer, atQuiescence: boolean): boolean {
    if (isCallback(timer)) {
      if (!atQuiescence && (this.#early ??= EARLY_CALLBACKS[this.#choose(EARLY_CALLBACKS.length)] ?? 0) <= 0)
        return false;
      if (this.#isFree(timer)) return true;
    }
    const fired = this.#fired.get(identify(instance, timer)) ?? 0;
    return fired < (atQuiescence ? FIRINGS + FIRINGS_AT_QUIESCENCE : FIRINGS);
  }

  countFiring(instance: DeployedInstance, timer: PendingTimer, atQuiescence: boolean): void {
    if (isCallback(timer)) {
      if (!atQuiescence) this.#early = (this.#early ?? 0) - 1;
      const generation = this.#generations.get(timer.key) ?? FREE_GENERATIONS;
      this.#generations.set(timer.key, generation + 1); // an interval keeps its key
      if (generation < FREE_GENERATIONS) return;
    }
    const name = identify(instance, timer);
    this.#fired.set(name, (this.#fired.get(name) ?? 0) + 1);
  }

  /** Notes the generation of an activation, and of the callbacks that one of its steps has started. */
  noteStep(activation: Caused, { inputs }: { readonly inputs: readonly RecordedInput[] }): void {
    if (this.#generations.size === 0 && inputs.length === 0) return;
    const { timer, message } = activation.cause;
    const generation =
      this.#generations.get(timer !== undefined && isCallback(timer) ? timer.key : message?.sender) ?? 0;
    this.#generations.set(activation, generation);
    for (const { kind, value } of inputs) if (kind === "name") this.#generations.set(String(value), generation);
  }

  #isFree({ key }: PendingTimer): boolean {
    return (this.#generations.get(key) ?? FREE_GENERATIONS) < FREE_GENERATIONS;
  }
}

function isCallback({ handler }: PendingTimer): boolean {
  return resumptionOf(handler) !== undefined;
}

/** Every callback has a key of its own, so the callbacks of one handler share their limit. */
function identify(instance: DeployedInstance, timer: PendingTimer): string {
  return `${String(instance.number)} ${isCallback(timer) ? timer.handler : nameOf(timer)}`;
}
