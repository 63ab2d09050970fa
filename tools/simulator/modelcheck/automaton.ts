/**
 * Memoises the behaviour of all instances as one automaton over numbered local states. An instance's reaction depends
 * only on its local state and its input, so each such pair is executed once, however many global states contain it.
 */
import { isDeepStrictEqual } from "node:util";
import {
  type DeployedInstance,
  type Deployment,
  type ExternalEvent,
  printInstance,
  printInOrder,
  printLogical,
} from "../../../runtime/index.ts";
import { entry } from "../../collections.ts";
import { type Input, describeInput } from "./input.ts";
import { LocalHost, type LocalLimits, type Outcome } from "./localHost.ts";
import { PairTable } from "./pairTable.ts";
import type { Wire } from "./wire.ts";

/** The result of applying an input to a local state. */
export interface Reaction extends Omit<Outcome, "departures"> {
  readonly number: number;
  /** The resulting local state. */
  readonly to: number;
  /** The parcel numbers of the messages sent, in order. */
  readonly sent: readonly number[];
  /** True if the input was consumed without any other effect. */
  readonly isIdle: boolean;
}

export interface LocalState {
  readonly instance: DeployedInstance;
  /** The state and input that first led here. In a breadth-first search, these form a shortest path. */
  readonly from: number | undefined;
  readonly by: Input | undefined;
  readonly moves: readonly Move[];
  /** The number of unsynced records, or undefined if the instance cannot crash. */
  readonly unsynced: number | undefined;
  readonly isDone: boolean;
  /** True if a limit prevents a pending timer from firing. */
  readonly isTruncated: boolean;
  /** The view that invariants read, if any invariant needs one. */
  readonly view: object | undefined;
}

/** An input that an instance produces itself, such as a timer firing. */
export interface Move {
  /** Equal moves of an instance have equal numbers, which are disjoint from parcel numbers. */
  readonly number: number;
  readonly input: Input;
}

const FIRST_MOVE = 2 ** 31;
/** The number of running hosts cached per instance. A cache hit avoids replaying the inputs that led to a state. */
const MAX_CACHED_HOSTS = 256;

export class Automaton {
  readonly #deployment: Deployment;
  readonly #limits: LocalLimits;
  readonly #wire: Wire;
  readonly #needsViews: boolean;
  readonly #numbers = new Map<DeployedInstance, Map<string, number>>();
  readonly #states: LocalState[] = [];
  readonly #texts: string[] = [];
  readonly #table = new PairTable();
  readonly #reactions: Reaction[] = [];
  readonly #moves = new Map<string, number>();
  /** One LRU cache per instance, keyed by local state. */
  readonly #cachedHosts = new Map<DeployedInstance, Map<number, LocalHost>>();
  /** Hosts that reached a known state by a new path. Their next reaction is compared with that of the first path. */
  readonly #converged = new WeakSet<LocalHost>();
  #textLength = 0;
  /** The handlers for which a message has arrived, as `Role.handler`. */
  readonly delivered = new Set<string>();

  /** @param needsViews True if an invariant reads node state. */
  constructor(deployment: Deployment, limits: LocalLimits, wire: Wire, needsViews: boolean) {
    this.#deployment = deployment;
    this.#limits = limits;
    this.#wire = wire;
    this.#needsViews = needsViews;
  }

  /** An estimate of the memory in use. */
  get bytes(): number {
    return 2 * this.#textLength + this.#table.bytes + 400 * this.#states.length + 250 * this.#reactions.length;
  }

  state(number: number): LocalState {
    const state = this.#states[number];
    if (state === undefined) throw new Error(`There is no local state ${String(number)}.`);
    return state;
  }

  start(instance: DeployedInstance): Reaction {
    const host = new LocalHost(this.#deployment, instance, this.#limits);
    return this.#record(instance, undefined, undefined, host, host.start());
  }

  /**
   * Returns the reaction of a local state to an input.
   *
   * @param number The input's parcel number or move number.
   */
  react(state: number, number: number, input: Input): Reaction {
    const known = this.#reactions[this.#table.get(state, number)];
    if (known !== undefined) return known;
    const { instance } = this.state(state);
    if (input.kind === "arrival") this.delivered.add(`${instance.role}.${input.message.handler}`);
    const cached = this.#takeCached(instance, state);
    const hasConverged = cached !== undefined && this.#converged.has(cached);
    const host = cached === undefined || hasConverged ? this.#rebuild(state) : cached;
    const created = this.#record(instance, state, input, host, host.perform(input));
    if (hasConverged) this.#compare(cached, cached.perform(input), created);
    this.#table.add(state, number, created.number);
    return created;
  }

  /** Assigns a number to a local input. */
  moveOf(instance: DeployedInstance, input: Input): Move {
    const name = `${String(instance.number)} ${describeInput(input)}`;
    return { number: entry(this.#moves, name, () => FIRST_MOVE + this.#moves.size), input };
  }

  #record(
    instance: DeployedInstance,
    from: number | undefined,
    by: Input | undefined,
    host: LocalHost,
    { departures, events, failures, violation }: Outcome,
  ): Reaction {
    const to = this.#intern(host, from, by);
    const sent = departures.map((departure) => this.#wire.numberOf(departure, instance));
    this.#cache(host, to);
    const isIdle = from === to && sent.length === 0 && failures.length === 0;
    const reaction: Reaction = { number: this.#reactions.length, to, sent, events, failures, violation, isIdle };
    this.#reactions.push(reaction);
    return reaction;
  }

  #intern(host: LocalHost, from: number | undefined, by: Input | undefined): number {
    const { instance } = host;
    const numbers = entry(this.#numbers, instance, () => new Map());
    const text = host.describe();
    const known = numbers.get(text);
    if (known !== undefined) {
      this.#converged.add(host);
      return known;
    }
    const number = this.#states.length;
    numbers.set(text, number);
    this.#texts.push(text);
    this.#textLength += text.length;
    this.#states.push({
      instance,
      from,
      by,
      moves: host.moves.map((move) => this.moveOf(instance, move)),
      unsynced: host.mayCrash ? host.unsynced : undefined,
      isDone: host.isDone,
      isTruncated: host.isTruncated,
      view: this.#needsViews && !host.isExternal ? host.inspect() : undefined,
    });
    return number;
  }

  #cache(host: LocalHost, state: number): void {
    const cache = this.#cacheOf(host.instance);
    cache.delete(state);
    cache.set(state, host);
    if (cache.size <= MAX_CACHED_HOSTS) return;
    for (const oldest of cache.keys()) {
      cache.delete(oldest);
      return;
    }
  }

  /** Removes a host from the cache, because its next input changes its state. */
  #takeCached(instance: DeployedInstance, state: number): LocalHost | undefined {
    const cache = this.#cacheOf(instance);
    const cached = cache.get(state);
    cache.delete(state);
    return cached;
  }

  /**
   * Checks that two paths to the same local state have the same successor. If they differ, the class has state that
   * `describe` omits, and the search has merged distinct states.
   *
   * @throws Error if the reactions differ.
   */
  #compare(converged: LocalHost, { departures, events, failures }: Outcome, expected: Reaction): void {
    const { instance } = converged;
    const sent = departures.map((departure) => this.#wire.numberOf(departure, instance));
    const isSame =
      converged.describe() === this.#texts[expected.to] &&
      isDeepStrictEqual(
        [sent, events.map(printEvent), failures],
        [expected.sent, expected.events.map(printEvent), expected.failures],
      );
    if (!isSame) throw hiddenStateError(instance);
    this.#cache(converged, expected.to);
  }

  /**
   * Replays the inputs that led to a local state.
   *
   * @throws Error if the replay reaches a different state.
   */
  #rebuild(number: number): LocalHost {
    const { instance } = this.state(number);
    const inputs: Input[] = [];
    for (let at: number | undefined = number; at !== undefined;) {
      const { from, by }: LocalState = this.state(at);
      if (by !== undefined) inputs.push(by);
      at = from;
    }
    const host = new LocalHost(this.#deployment, instance, this.#limits);
    host.start();
    for (const input of inputs.reverse()) host.perform(input);
    if (host.describe() !== this.#texts[number]) throw hiddenStateError(instance);
    return host;
  }

  #cacheOf(instance: DeployedInstance): Map<number, LocalHost> {
    return entry(this.#cachedHosts, instance, () => new Map());
  }
}

function hiddenStateError(instance: DeployedInstance): Error {
  return new Error(
    `${printInstance(instance)} is not in the same state after the same inputs. Its class has state that the model checker cannot read: a module variable, a static field, a #private field or a closure.`,
  );
}

/** Prints an event injectively, as in `Client/client-1 sent propose({ id: "b1" }) to Leader/leader-1`. */
export function printEvent({ kind, node, other, message, payload, request }: ExternalEvent): string {
  const text = `${message}(${printInOrder(payload)})${request === undefined ? "" : ` #${request}`}`;
  return kind === "sent"
    ? `${printLogical(node)} sent ${text} to ${printLogical(other)}`
    : `${printLogical(node)} received ${text} from ${printLogical(other)}`;
}
