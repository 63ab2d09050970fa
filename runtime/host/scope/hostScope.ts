/**
 * Binds the modules of a protocol to the host whose activation or constructor is running.
 *
 *     @Ask() stamp(): number { return Date.now(); }
 *
 * The loader makes this code look `Date` up in `ambient.scope`. Between `enter` and `leave`, that holds the globals of
 * the running host, whose clock may be simulated. At any other time it holds the real ones, so the application can call
 * the same code.
 */
import { ambient, type CallPure } from "../../../decorators/ambient.ts";
import type { Cause } from "../../wire/cause.ts";
import type { DrawTest } from "./drawnKeys.ts";
import type { Inputs } from "./inputs.ts";

/** The handler with which an activation starts. */
interface Start {
  readonly message: string;
  readonly drawTest?: DrawTest | undefined;
}

/** The context that a continuation keeps from the activation that created it. */
export interface Inherited {
  readonly drawTest: DrawTest | undefined;
  /** Behind a front, it holds the results that came with that activation's message. */
  readonly callPure: CallPure | undefined;
}

let current: HostScope | undefined;
let noteMethod: ((method: string | undefined) => void) | undefined;

/** Tells `note` of each method that begins or resumes on this thread, and passes undefined when the activation ends. */
export function watchMethods(note: (method: string | undefined) => void): void {
  noteMethod = note;
}

/** @throws Error outside an activation. */
export function runningScope(): HostScope {
  if (current !== undefined) return current;
  throw new Error("A promise, a timer or an input of a node was used outside its handlers.");
}

/** Unbinds the modules after an activation was terminated in mid-call, which skips its `finally`. */
export function resetAmbient(): void {
  current = undefined;
  ambient.scope = globalThis;
  ambient.callPure = undefined;
}

export class HostScope {
  readonly inputs: Inputs;
  /** Counts the activations. */
  activation = 0;
  start: Start = { message: "" };
  /** The test for the random ids of the running code. A continuation has that of its creator. */
  drawTest: DrawTest | undefined;
  /** The cause of the running code. A continuation has that of its creator. */
  cause: Cause | undefined;
  /** Set by the async part, whose promises and timers find their scheduler here. */
  scheduler: object | undefined;
  /** Wraps the pure calls of the next activation, and of the continuations that it creates. */
  callPure: CallPure | undefined;
  /** Reports the use of a promise or a timer in a host without the async part. */
  readonly refuseScheduling: () => never;
  readonly #globals: object;
  #outer: HostScope | undefined;

  /** @param globals The replacements for the globals that loaders bind. */
  constructor(inputs: Inputs, globals: object, refuseScheduling: () => never) {
    this.inputs = inputs;
    this.#globals = globals;
    this.refuseScheduling = refuseScheduling;
  }

  enter(start: Start, cause?: Cause): void {
    this.#outer = current;
    // oxlint-disable-next-line typescript/no-this-alias
    current = this;
    ambient.scope = this.#globals;
    ambient.callPure = this.callPure;
    this.start = start;
    this.drawTest = start.drawTest;
    this.cause = cause;
    this.repeat();
  }

  /** Begins another activation of the same handler. The previous one must have resumed no continuation. */
  repeat(): void {
    this.activation++;
    this.inputs.begin();
    noteMethod?.(this.start.message);
  }

  /** Gives a continuation what the activation that created it had. */
  resume(method: string, { drawTest, callPure }: Inherited, cause: Cause | undefined): void {
    noteMethod?.(method);
    this.cause = cause;
    this.drawTest = drawTest;
    ambient.callPure = callPure;
  }

  leave(): void {
    noteMethod?.(undefined);
    this.cause = undefined;
    current = this.#outer;
    ambient.scope = current === undefined ? globalThis : current.#globals;
    ambient.callPure = current?.callPure;
  }

  get isRunning(): boolean {
    return current === this;
  }
}
