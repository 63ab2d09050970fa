/**
 * The instances of a system as one automaton: local states by number, and what each does with each input. What an instance
 * does depends on nothing but what it has become and the input, so it is run once for each pair of these, however many
 * whole states these are part of.
 */
import { isDeepStrictEqual } from "node:util";
import { type DeployedInstance, type Deployment, type ExternalEvent, printInstance } from "../../../runtime/index.ts";
import { printEvent } from "./histories.ts";
import { identifyMove, type Input } from "./input.ts";
import { LocalHost, type LocalLimits, type Outcome } from "./localHost.ts";
import { PairTable } from "./pairTable.ts";
import type { Wire } from "./wire.ts";

/** What an instance does with an input, in numbers. */
export interface Reaction {
  readonly number: number;
  /** The local state that it is in afterwards. */
  readonly to: number;
  /** What is under way then, by its numbers on the wire; in the order in which it left. */
  readonly sent: readonly number[];
  readonly events: readonly ExternalEvent[];
  readonly failures: readonly string[];
  /** Whether nothing at all has happened, but that the input is gone. */
  readonly isIdle: boolean;
}

export interface LocalState {
  readonly instance: DeployedInstance;
  /** How it came about first: the shortest way, when states are visited nearest first. */
  readonly from: number | undefined;
  readonly by: Input | undefined;
  /** What the instance may do by itself. */
  readonly moves: readonly Move[];
  /** How many records no sync covers; undefined when it cannot die. */
  readonly unsynced: number | undefined;
  readonly isDone: boolean;
  /** Whether something is left undone only because of a limit. */
  readonly isTruncated: boolean;
  /** What invariants see of it, if anybody asks. */
  readonly view: object | undefined;
}

/** Something that an instance may do by itself. */
export interface Move {
  /** Equal moves of an instance have equal numbers, and no number is one of the wire. */
  readonly number: number;
  readonly input: Input;
}

/** Inputs that are not on the wire have numbers from here on. */
const FIRST_MOVE = 2 ** 31;
/** How many live hosts are kept for each instance, for the next input of the state that they are in. */
const MAX_CACHED_HOSTS = 256;

export class Automaton {
  readonly #deployment: Deployment;
  readonly #limits: LocalLimits;
  readonly #wire: Wire;
  readonly #needsViews: boolean;
  readonly #numbers: readonly Map<string, number>[];
  readonly #states: LocalState[] = [];
  readonly #texts: string[] = [];
  readonly #table = new PairTable();
  readonly #reactions: Reaction[] = [];
  readonly #moves = new Map<string, number>();
  /** Of each instance: hosts by the local state that they are in, those that were used last at the end. */
  readonly #cachedHosts: readonly Map<number, LocalHost>[];
  /** Hosts that came to a state that was known, by another way than the first: they must do there what that one does. */
  readonly #converged = new WeakSet<LocalHost>();
  #textLength = 0;
  /** How often a host was run anew from its beginning, and how many inputs it took in all. */
  readonly rebuilding = { hosts: 0, inputs: 0 };

  /** @param needsViews whether invariants look at nodes */
  constructor(deployment: Deployment, limits: LocalLimits, wire: Wire, needsViews: boolean) {
    this.#deployment = deployment;
    this.#limits = limits;
    this.#wire = wire;
    this.#needsViews = needsViews;
    this.#numbers = deployment.instances.map(() => new Map<string, number>());
    this.#cachedHosts = deployment.instances.map(() => new Map<number, LocalHost>());
  }

  /** How many local states, of all instances, there are so far. */
  get size(): number {
    return this.#states.length;
  }

  /** How many pairs of a local state and an input have been run. */
  get reactions(): number {
    return this.#reactions.length;
  }

  /** About how much memory it takes. */
  get bytes(): number {
    return 2 * this.#textLength + this.#table.bytes + 400 * this.#states.length + 250 * this.#reactions.length;
  }

  state(number: number): LocalState {
    const state = this.#states[number];
    if (state === undefined) throw new Error(`There is no local state ${String(number)}.`);
    return state;
  }

  /** An instance starts. */
  start(instance: DeployedInstance): Reaction {
    const host = new LocalHost(this.#deployment, instance, this.#limits);
    return this.#record(instance, undefined, undefined, host, host.start());
  }

  /**
   * What the instance in a local state does.
   *
   * @param number of the input, on the wire or of a move
   */
  react(state: number, number: number, input: Input): Reaction {
    const known = this.#reactions[this.#table.get(state, number)];
    if (known !== undefined) return known;
    const { instance } = this.state(state);
    const cached = this.#takeCached(instance, state);
    const hasConverged = cached !== undefined && this.#converged.has(cached);
    const host = cached === undefined || hasConverged ? this.#rebuild(state) : cached;
    const created = this.#record(instance, state, input, host, host.perform(input));
    if (hasConverged) this.#compare(cached, cached.perform(input), created);
    this.#table.add(state, number, created.number);
    return created;
  }

  /** The number of what an instance does by itself. */
  moveOf(instance: DeployedInstance, input: Input): Move {
    const name = `${String(instance.number)} ${identifyMove(input)}`;
    const number = this.#moves.get(name) ?? FIRST_MOVE + this.#moves.size;
    this.#moves.set(name, number);
    return { number, input };
  }

  #record(
    instance: DeployedInstance,
    from: number | undefined,
    by: Input | undefined,
    host: LocalHost,
    { departures, events, failures }: Outcome,
  ): Reaction {
    const to = this.#intern(host, from, by);
    const sent = departures.map((departure) => this.#wire.numberOf(departure, instance));
    this.#cache(host, to);
    const isIdle = from === to && sent.length === 0 && failures.length === 0;
    const reaction: Reaction = { number: this.#reactions.length, to, sent, events, failures, isIdle };
    this.#reactions.push(reaction);
    return reaction;
  }

  #intern(host: LocalHost, from: number | undefined, by: Input | undefined): number {
    const { instance } = host;
    const numbers = this.#numbersOf(instance);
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

  /** A host in a local state, for one input: it is in another state afterwards. */
  #takeCached(instance: DeployedInstance, state: number): LocalHost | undefined {
    const cache = this.#cacheOf(instance);
    const cached = cache.get(state);
    cache.delete(state);
    return cached;
  }

  /**
   * Two ways lead to one state, so what follows has to be the same. If not, a class keeps something that is not told by
   * `describe`, and states that differ have been taken for one.
   *
   * @throws Error when something else follows.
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

  /** @throws Error when the host does not become what it did before: then it is no function of its inputs. */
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
    this.rebuilding.hosts++;
    this.rebuilding.inputs += inputs.length;
    if (host.describe() !== this.#texts[number]) throw hiddenStateError(instance);
    return host;
  }

  #numbersOf({ number }: DeployedInstance): Map<string, number> {
    return this.#numbers[number] ?? throwUnknownInstance(number);
  }

  #cacheOf({ number }: DeployedInstance): Map<number, LocalHost> {
    return this.#cachedHosts[number] ?? throwUnknownInstance(number);
  }
}

function hiddenStateError(instance: DeployedInstance): Error {
  return new Error(
    `${printInstance(instance)} is not in the same state after the same inputs. Its class has state that the model checker cannot read: a module variable, a static field, a #private field or a closure.`,
  );
}

function throwUnknownInstance(number: number): never {
  throw new Error(`There is no instance ${String(number)}.`);
}
