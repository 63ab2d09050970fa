/**
 * The inputs of an activation: the values that protocol code obtains from its host instead of from a message.
 *
 *     @Ask() take(): Lease { return { id: randomUUID(), from: Date.now(), until: Date.now() + 1000 }; }
 *
 * A role's activation takes effect at one instant, so both calls of `Date.now()` return the same reading. For that reason
 * `while (Date.now() < end) {}` would never end, and throws after five seconds.
 *
 * A service stands for its plain class, so its clock advances. The analysis takes each reading for a new value, and only
 * the partitions of one round must agree: they adopt the coordinator's reading, which stands still.
 */
import { randomBytes, randomUUID } from "node:crypto";
import { ambient } from "../../../decorators/ambient.ts";

/** The type of each kind of input. */
export interface InputValues {
  /** `Date.now()` */
  readonly clock: number;
  /** `performance.now()` */
  readonly elapsed: number;
  readonly random: number;
  readonly uuid: string;
  readonly bytes: Uint8Array;
  /** Identifies a timer or a request among those of all incarnations of an instance. */
  readonly name: string;
  /** Identifies a suspended activation for the simulator. */
  readonly origin: string;
}

export type InputKind = keyof InputValues;

/**
 * Describes the request or the timer that gets a name. The fragments of an activation draw their names in another order
 * than the original.
 */
export type Named = readonly unknown[];

/** Supplies inputs: the machine, or a simulator that records them for a replay. */
export interface InputSource {
  /** @param size The number of bytes, for that kind. */
  draw<Kind extends InputKind>(kind: Kind, size: number, named?: Named): InputValues[Kind];
  /** Removes the latest draw from the record. */
  discard(): void;
  /**
   * Reads a clock once more within an activation. Without this method the clock advances by {@link simulatedAdvance},
   * which needs no record.
   */
  readAgain?(kind: "clock" | "elapsed"): number;
}

/**
 * An application may have replaced a global by a bound function that calls the original, which must not ask the host
 * again.
 */
function outsideHost(read: () => number): number {
  const { scope } = ambient;
  ambient.scope = globalThis;
  try {
    return read();
  } finally {
    ambient.scope = scope;
  }
}

/** The sources of `Date.now()` and `performance.now()`. */
export interface Clocks {
  now(): number;
  elapsed(): number;
}

const readClock = (): number => Date.now();
const readElapsed = (): number => performance.now();

export const MACHINE_CLOCKS: Clocks = {
  now: () => outsideHost(readClock),
  elapsed: () => outsideHost(readElapsed),
};

/** Creates the source of one host in a real process. */
export function machineInputs(clocks = MACHINE_CLOCKS): InputSource {
  // A client has no incarnation number, and must still not take a reply to its predecessor for its own.
  let prefix: string | undefined;
  let names = 0;
  const sources: { readonly [Kind in InputKind]: (size: number) => InputValues[Kind] } = {
    clock: () => clocks.now(),
    elapsed: () => clocks.elapsed(),
    random: () => outsideHost(() => Math.random()),
    uuid: () => randomUUID(),
    bytes: (size) => randomBytes(size),
    name: () => (prefix ??= randomBytes(6).toString("base64url")) + (names++).toString(36),
    origin: () => sources.name(0),
  };
  return { draw: (kind, size) => sources[kind](size), discard: () => undefined, readAgain: (kind) => sources[kind](0) };
}

/** Gives the activations of one host their inputs. */
export class Inputs {
  readonly #source: InputSource;
  readonly #isService: boolean;
  #isAdvancing = false;
  #clock: number | undefined;
  #elapsed: number | undefined;
  #readings = 0;
  /** The real time at which the running activation reached {@link MANY_READINGS}. */
  #busySince = 0;

  constructor(source: InputSource, isService = false) {
    this.#source = source;
    this.#isService = isService;
  }

  begin(): void {
    this.#clock = this.#elapsed = undefined;
    this.#readings = 0;
    this.#isAdvancing = this.#isService;
  }

  now(): number {
    this.#countReading();
    if (this.#clock !== undefined) return this.#readAgain("clock", this.#clock);
    return (this.#clock = this.#source.draw("clock", 0));
  }

  /** Gives the running activation the reading that another instance took for it. */
  adopt(clock: number): void {
    this.#clock = clock;
    this.#isAdvancing = false;
  }

  elapsed(): number {
    this.#countReading();
    if (this.#elapsed !== undefined) return this.#readAgain("elapsed", this.#elapsed);
    return (this.#elapsed = this.#source.draw("elapsed", 0));
  }

  name(kind: "name" | "origin", named?: Named): string {
    return this.#source.draw(kind, 0, named);
  }

  /** Makes a random draw, and repeats it until `accepts` holds. Only the last is recorded. */
  draw<Kind extends "random" | "uuid" | "bytes">(
    kind: Kind,
    size = 0,
    accepts?: (value: InputValues[Kind]) => boolean,
  ): InputValues[Kind] {
    for (let attempt = 0; attempt < MAX_ATTEMPTS; attempt++) {
      const value = this.#source.draw(kind, size);
      if (accepts?.(value) !== false) return value;
      this.#source.discard();
    }
    throw new Error("No random id belongs to this partition. A function that is declared injective is not.");
  }

  #readAgain(kind: "clock" | "elapsed", first: number): number {
    if (!this.#isAdvancing) return first;
    return this.#source.readAgain?.(kind) ?? first + simulatedAdvance(this.#readings);
  }

  /**
   * Ends a loop that waits for the clock, which would block the whole process. A sweep of a large state reads it often
   * too, but ends.
   */
  #countReading(): void {
    if (++this.#readings < MANY_READINGS || this.#isAdvancing) return;
    const time = MACHINE_CLOCKS.elapsed();
    if (this.#readings === MANY_READINGS) this.#busySince = time;
    if (time - this.#busySince < BUSY_MILLISECONDS) return;
    throw new Error(
      "A loop seems to wait for the clock, which does not advance within an activation. Await a timer in every iteration.",
    );
  }
}

/**
 * The milliseconds that have passed after some readings. A simulated sweep stays below the threshold, and so sees the same
 * time with and without a round. A loop that waits for the clock passes it, and soon ends.
 */
function simulatedAdvance(readings: number): number {
  return Math.max(0, readings - 256) ** 3;
}

const MANY_READINGS = 1_000_000;
const BUSY_MILLISECONDS = 5000;

/** Each attempt succeeds with probability 1/n for n partitions. */
const MAX_ATTEMPTS = 1_000_000;
