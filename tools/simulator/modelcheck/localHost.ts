/**
 * Runs one instance for the model checker: the real host and class, with simulated storage and clock. Its state is a
 * function of its inputs, and `describe` serialises all of it.
 *
 * A generator or a closure cannot be serialised. While the instance may have a continuation, it is therefore described
 * by its last state without one, and by the inputs since then.
 */
import { isSink } from "../../../decorators/sink.ts";
import {
  ComponentHost,
  decodePayload,
  type DeployedInstance,
  type Deployment,
  describeMessage,
  replayFields,
  type ExternalEvent,
  type Incoming,
  type InputKind,
  type InputValues,
  resumptionOf,
  walkReferences,
  type Outgoing,
  printInstance,
  messageOf,
  ALL_PARTS,
} from "../../../runtime/index.ts";
import { ambient, OPAQUE } from "../../../decorators/ambient.ts";
import { SimulatedClock, nameOf, type PendingTimer } from "../host/simulatedClock.ts";
import { SimulatedStorage } from "../host/simulatedStorage.ts";
import { canonicalText } from "./canonicalText.ts";
import { type Input, describeInput } from "./input.ts";
import type { Departure } from "./wire.ts";
import { simulatePort } from "../workload/simulatePort.ts";

/** Bounds the moves that an instance makes on its own. */
export interface LocalLimits {
  /** The number of operations that a client issues. At most `window` of them are in flight. */
  readonly operations: number;
  readonly window: number;
  /** True if a client issues an operation as soon as it may, without a separate transition. */
  readonly issuesEagerly: boolean;
  /** The maximum number of firings of each timer. It may be Infinity. */
  readonly firings: number;
  /** Without crashes, a slow sync is indistinguishable from a slow message, so syncs complete immediately. */
  readonly mayCrash: boolean;
}

/** The effects of one input. */
export interface Outcome {
  readonly departures: readonly Departure[];
  /** The events that external nodes observed, in order. */
  readonly events: readonly ExternalEvent[];
  /** Descriptions of handlers that threw, and of rejected or unhandled messages. */
  readonly failures: readonly string[];
  /** Describes the violation of ownership that stopped the instance, which is also one of the failures. */
  readonly violation: string | undefined;
}

export class LocalHost {
  readonly instance: DeployedInstance;
  readonly isExternal: boolean;
  readonly #deployment: Deployment;
  readonly #limits: LocalLimits;
  readonly #storage = new SimulatedStorage<undefined>(undefined);
  #clock: SimulatedClock;
  #host: ComponentHost;
  #incarnation = 0;
  /** Start or recovery handlers that have not run yet. */
  #unstarted: readonly string[];
  /** The number of firings, by timer name. */
  readonly #fired = new Map<string, number>();
  #issued = 0;
  readonly #inFlight = new Set<string>();
  /** The effects of the current input. */
  #departures: Departure[] = [];
  #events: ExternalEvent[] = [];
  #failures: string[] = [];
  #violation: string | undefined;
  #declined: Error | undefined;
  /** The number of timers and requests that all incarnations have named. */
  #names = 0;
  /** The description that applies while the instance may have a continuation. */
  #path = "";
  /** All inputs so far, unless `#path` is kept. */
  readonly #inputs: Input[] = [];
  readonly #mayContinue: boolean;

  /** @throws Error if the class cannot be constructed. */
  constructor(deployment: Deployment, instance: DeployedInstance, limits: LocalLimits) {
    this.#deployment = deployment;
    this.#limits = limits;
    this.instance = instance;
    this.#mayContinue = ambient.isLoaded === true || deployment.handlers.some(resumptionOf);
    this.isExternal = deployment.roles.get(instance.role)?.external === true;
    [this.#host, this.#clock] = this.#boot();
    this.#unstarted = this.#host.startHandlers;
  }

  /** Runs the start handlers. They depend on no input, so running them first loses no behaviour. */
  start(): Outcome {
    this.#ensureStarted();
    return this.#end();
  }

  perform(input: Input): Outcome {
    if (this.#mayContinue) this.#path = `${this.describe()}\n${describeInput(input)}`;
    else this.#inputs.push(input);
    switch (input.kind) {
      case "arrival":
        this.#ensureStarted();
        for (const incoming of this.#host.channels?.accept(input.message) ?? [input.message]) this.#handle(incoming);
        break;
      case "acknowledgement":
        this.#host.channels?.acknowledge(input.acknowledgement);
        for (const woken of this.#host.channels?.takeWoken() ?? []) this.#handle(woken);
        break;
      case "request":
        this.#request();
        break;
      case "fire":
        this.#count(input.handler);
        this.#host.fire(input.handler);
        break;
      case "expire":
        this.#count(limitOf(input.timer));
        this.#clock.take(input.timer);
        this.#complete(this.#host.expire(input.timer.handler, input.timer.key));
        if (this.isExternal) this.#settle();
        break;
      case "sync":
        this.#storage.endSync(this.#storage.stable + input.records);
        break;
      case "crash":
        this.#crash(input.survivors);
    }
    return this.#end();
  }

  /** The enabled local inputs, except crashes. */
  get moves(): readonly Input[] {
    const moves: Input[] = [];
    if (!this.#limits.issuesEagerly && this.#mayIssue) moves.push({ kind: "request" });
    if (this.#host.coordination?.isStopped !== true) {
      for (const { handler } of this.#host.timers) if (this.#mayFire(handler)) moves.push({ kind: "fire", handler });
      const pending = this.#timers.map((timer) => ({ timer, name: nameOf(timer) }));
      pending.sort((a, b) => (a.name < b.name ? -1 : 1));
      for (const { timer } of pending) if (this.#mayFire(limitOf(timer))) moves.push({ kind: "expire", timer });
    }
    const { stable, syncPoints } = this.#storage;
    for (const point of syncPoints) moves.push({ kind: "sync", records: point - stable });
    return moves;
  }

  get unsynced(): number {
    return this.#storage.length - this.#storage.stable;
  }

  /** True for an internal instance that has started or is recovering. */
  get mayCrash(): boolean {
    return !this.isExternal && (this.#unstarted.length === 0 || this.#incarnation > 0);
  }

  /** True if a pending timer has used up its firings. */
  get isTruncated(): boolean {
    return this.#timers.some((timer) => !this.#mayFire(limitOf(timer)));
  }

  /** False only for a client with unissued or incomplete operations. */
  get isDone(): boolean {
    return !this.#host.issuesOperations || (this.#issued === this.#limits.operations && this.#inFlight.size === 0);
  }

  /** Serialises the local state. Instances with equal texts react equally to equal inputs. */
  describe(): string {
    const { fields, runtime, hasContinued } = this.#host.describe();
    if (hasContinued && this.#isSuspended(fields.map(({ value }) => value))) return `after ${this.#path}`;
    const gate = this.#host.channels?.stopped.map(describeMessage);
    const state = [
      fields.flatMap(({ name, value }) => [name, value]),
      runtime,
      gate,
      this.#clock.pending.map(nameOf).sort(),
      this.#unstarted,
      [...this.#fired].map(([timer, times]) => `${timer} ${String(times)}`).sort(),
      this.#issued,
      this.#names,
      [...this.#inFlight].sort(),
      this.#limits.mayCrash ? this.#describeLog() : 0,
    ];
    try {
      return canonicalText(state);
    } catch (error) {
      if (!(error instanceof TypeError)) throw error;
      // The state hides something, such as the variables of a function, but the inputs determine it.
      return `after ${this.#path}${this.#inputs.map(describeInput).join("\n")}`;
    }
  }

  /** Returns a view for invariants. Reading every field now prevents the lazy view from showing later changes. */
  inspect(): object {
    const view = this.#host.inspect();
    for (const name of Object.keys(view)) Reflect.get(view, name);
    return view;
  }

  /**
   * Tests whether anything could still resume a continuation: a timer, a request, or a promise or resolver in the
   * state.
   */
  #isSuspended(state: readonly unknown[]): boolean {
    let found = this.#clock.pending.some(({ handler }) => resumptionOf(handler) !== undefined);
    walkReferences(state, (value) => (found ||= typeof value === "function" ? !isSink(value) : OPAQUE in value));
    return found;
  }

  /** The timers that may fire. A client that gives up adds no history. */
  get #timers(): readonly PendingTimer[] {
    return this.#clock.pending.filter(({ handler }) => !this.isExternal || resumptionOf(handler)?.kind !== "deadline");
  }

  /** Describes the durable state that each possible crash would leave. */
  #describeLog(): unknown {
    const { stable, length } = this.#storage;
    const records = this.#storage.recordsFrom(0);
    return Array.from({ length: length - stable + 1 }, (_, unsynced) =>
      canonicalText(replayFields(records.slice(0, stable + unsynced))),
    );
  }

  #boot(): [ComponentHost, SimulatedClock] {
    const clock = new SimulatedClock(() => undefined);
    const host = new ComponentHost({
      parts: ALL_PARTS,
      deployment: simulatePort(this.#deployment, this.instance),
      instance: this.instance,
      storage: () => this.#storage,
      clock,
      incarnation: this.#incarnation,
      inputs: {
        draw: <Kind extends InputKind>(kind: Kind) => {
          if (kind === "name") return String(++this.#names) as InputValues[Kind];
          // The handler may catch the error, so `#end` throws it again.
          throw (this.#declined ??= declined(this.instance));
        },
        discard: () => undefined,
      },
      emit: (sent) => {
        this.#send(sent);
      },
      onFailure: ({ handler, error }) => this.#failures.push(`${handler} threw ${String(error)}`),
      comparesRoutingKeys: true,
      tracksAll: true,
      onViolation: ({ summary }) => {
        this.#violation = summary;
        this.#failures.push(summary);
      },
      onRejected: (rejection) => this.#failures.push(rejection),
      onDeadLetter: ({ to, handler, reason }) => {
        // A message to an unknown id is lost in the original system too.
        if (to === this.instance.node) this.#failures.push(`No instance handles ${handler}: ${reason}`);
      },
    });
    host.startTimers();
    // A process is up only once its first record is stable.
    this.#storage.endSync(this.#storage.length);
    return [host, clock];
  }

  #end(): Outcome {
    if (this.#declined !== undefined) throw this.#declined;
    for (const acknowledgement of this.#host.channels?.takeAcknowledgements() ?? [])
      this.#departures.push({ kind: "acknowledgement", acknowledgement });
    const outcome = {
      departures: this.#departures,
      events: this.#events,
      failures: this.#failures,
      violation: this.#violation,
    };
    this.#violation = undefined;
    [this.#departures, this.#events, this.#failures] = [[], [], []];
    return outcome;
  }

  #ensureStarted(): void {
    const { coordination } = this.#host;
    if (coordination?.isStopped === true) return;
    const handlers = this.#unstarted;
    this.#unstarted = [];
    if (handlers.length > 0) for (const round of [...(coordination?.repeats ?? [])]) coordination?.repeat?.(round);
    for (const handler of handlers) this.#host.fire(handler);
    this.#settle();
  }

  /** Handles `incoming`, then the parked messages that it unblocks. */
  #handle(incoming: Incoming): void {
    if (this.isExternal) this.#receive(incoming);
    else this.#host.deliver(incoming);
    this.#settle();
    this.#ensureStarted(); // The instance may have been stopped until now.
    for (const woken of this.#host.channels?.takeWoken() ?? []) this.#handle(woken);
  }

  #receive(incoming: Incoming): void {
    const { from, handler, payload, ask } = incoming;
    this.#events.push({
      kind: "received",
      node: this.instance.node,
      other: from,
      message: handler,
      payload: decodePayload(payload),
      // Only a client's own requests have the same ids in two systems.
      ...(ask && resumptionOf(handler) && { request: ask.id }),
    });
    this.#complete(this.#host.deliver(incoming));
  }

  #complete(operation: unknown): void {
    if (typeof operation === "string") this.#inFlight.delete(operation);
  }

  /** Performs the moves that the limits do not treat as separate transitions. */
  #settle(): void {
    if (!this.#limits.mayCrash) this.#storage.endSync(this.#storage.length);
    if (this.#limits.issuesEagerly) while (this.#mayIssue) this.#request();
  }

  #request(): void {
    const operation = this.#host.request(this.#issued++);
    if (operation !== undefined) this.#inFlight.add(operation);
  }

  get #mayIssue(): boolean {
    const { operations, window } = this.#limits;
    return this.#host.issuesOperations && this.#issued < operations && this.#inFlight.size < window;
  }

  #mayFire(timer: string): boolean {
    return (this.#fired.get(timer) ?? 0) < this.#limits.firings;
  }

  #count(timer: string): void {
    if (this.#limits.firings !== Infinity) this.#fired.set(timer, (this.#fired.get(timer) ?? 0) + 1);
  }

  #crash(survivors: number): void {
    if (this.isExternal) throw new Error(`${printInstance(this.instance)} is external, and does not crash.`);
    this.#storage.crash(this.#storage.stable + survivors);
    this.#incarnation++;
    [this.#host, this.#clock] = this.#boot();
    this.#unstarted = this.#host.startHandlers;
    this.#ensureStarted();
  }

  #send(sent: readonly Outgoing[]): void {
    for (const outgoing of sent) {
      this.#departures.push({ kind: "message", outgoing });
      if (!this.isExternal) continue;
      this.#events.push({
        kind: "sent",
        node: this.instance.node,
        other: outgoing.destination.node,
        message: messageOf(this.#deployment.table, outgoing.destination.role, outgoing.handler),
        payload: decodePayload(outgoing.payload),
        ...(outgoing.ask && !resumptionOf(outgoing.handler) && { request: outgoing.ask.id }),
      });
    }
  }
}

function declined({ role }: DeployedInstance): Error {
  return new Error(
    `${role} cannot be explored exhaustively: it reads the clock or draws a random value, and the model checker cannot ` +
      "enumerate those. Use simulation: riven verify, without --exact.",
  );
}

/** Every callback has a key of its own, so the callbacks of one handler share their limit. */
function limitOf(timer: PendingTimer): string {
  return resumptionOf(timer.handler) === undefined ? nameOf(timer) : timer.handler;
}
