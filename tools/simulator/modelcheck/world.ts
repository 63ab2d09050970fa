/**
 * Encodes a global state as 32-bit words: the local state of each instance, the history, the remaining fault budget,
 * and the parcels in flight in ascending order.
 */
import type { DeployedInstance, DeployedNode, Deployment, ExternalEvent } from "../../../runtime/index.ts";
import { Automaton, type LocalState, type Reaction } from "./automaton.ts";
import type { Histories } from "./histories.ts";
import { printInput, type Input } from "./input.ts";
import type { LocalLimits } from "./localHost.ts";
import { enlarged } from "./wordList.ts";
import { Wire } from "./wire.ts";

/** The maximum number of faults of each kind per run, from 0 to 1023. */
export interface FaultBudget {
  /**
   * Maximum messages dropped per run. Loss is indistinguishable from delay, so this affects only quiescence checks.
   *
   * @defaultValue 0
   */
  readonly losses?: number;
  /**
   * Maximum node crashes per run. All instances of the node crash together and restart from their logs.
   *
   * @defaultValue 0
   */
  readonly crashes?: number;
  /**
   * Maximum duplicate deliveries per run, on the at-least-once channels between the instances of a node.
   *
   * @defaultValue 0
   */
  readonly duplicates?: number;
}

export interface WorldOptions {
  readonly limits: LocalLimits;
  readonly histories: Histories;
  readonly faults: FaultBudget;
  /** True if a delivery that changes no node and sends nothing is a transition. */
  readonly idleDeliveries: boolean;
  /** True if an invariant reads node state. */
  readonly needsViews: boolean;
}

/** The transition that led to a visited state. */
export interface Step {
  readonly describe: () => string;
  readonly reactions: readonly Reaction[];
  /** True for a fault or the firing of a repeated timer, which may occur even in a quiescent system. */
  readonly isIncidental: boolean;
}

/** Receives a state as the first `length` elements of `words`. The array is reused after the call. */
export type Visitor = (words: Uint32Array, length: number, step: Step) => void;

/** The width of each fault counter within the budget word. */
const BITS = 10;
const MAX_FAULTS = 2 ** BITS - 1;
const [LOSS, CRASH, DUPLICATE] = [1, 1 << BITS, 1 << (2 * BITS)];

export class World {
  readonly automaton: Automaton;
  readonly wire: Wire;
  readonly histories: Histories;
  readonly #deployment: Deployment;
  readonly #idleDeliveries: boolean;
  readonly #budget: number;
  readonly #instances: number;
  /** The index of the history word. The fault budget and the parcels follow it. */
  readonly #history: number;
  #next = new Uint32Array(64);
  #length = 0;
  /** The instances of each node that may crash. */
  readonly #nodes: readonly (readonly DeployedInstance[])[];

  constructor(deployment: Deployment, { limits, histories, faults, idleDeliveries, needsViews }: WorldOptions) {
    this.#deployment = deployment;
    this.#idleDeliveries = idleDeliveries;
    this.histories = histories;
    this.wire = new Wire(deployment);
    this.automaton = new Automaton(deployment, limits, this.wire, needsViews);
    this.#instances = deployment.instances.length;
    this.#history = this.#instances;
    this.#budget = packBudget(faults);
    this.#nodes = deployment.nodes
      .filter(({ role }) => deployment.roles.get(role)?.external !== true)
      .map((node) => instancesOf(deployment, node));
  }

  /** The length of a state with no parcels in flight. */
  get width(): number {
    return this.#instances + 2;
  }

  get bytes(): number {
    return this.automaton.bytes + this.histories.bytes + 500 * this.wire.size;
  }

  /** Visits the state in which every instance has run its start handlers. */
  visitInitial(visit: Visitor): void {
    this.#length = this.width;
    this.#next[this.#history] = 0;
    this.#next[this.#history + 1] = this.#budget;
    const reactions = this.#deployment.instances.map((instance) => this.automaton.start(instance));
    for (const [instance, reaction] of reactions.entries()) this.#apply(instance, reaction);
    visit(this.#next, this.#length, { describe: () => "all instances start", reactions, isIncidental: false });
  }

  /** Visits all successors of a state, in an order that depends only on the state. */
  visitSuccessors(words: Uint32Array, visit: Visitor): void {
    const faults = words[this.#history + 1] ?? 0;
    const losses = faults & MAX_FAULTS;
    const duplicates = (faults >>> (2 * BITS)) & MAX_FAULTS;
    for (let at = this.width, last = -1; at < words.length; at++) {
      const number = words[at] ?? 0;
      if (number === last) continue;
      last = number;
      const parcel = this.wire.parcel(number);
      this.#deliver(words, at, false, visit);
      if (losses > 0 && !parcel.isReliable) this.#lose(words, at, visit);
      if (duplicates > 0 && parcel.isReliable) this.#deliver(words, at, true, visit);
    }
    for (let instance = 0; instance < this.#instances; instance++) {
      const local = words[instance] ?? 0;
      for (const { number, input } of this.automaton.state(local).moves) {
        this.#copy(words);
        const reaction = this.automaton.react(local, number, input);
        this.#apply(instance, reaction);
        this.#emit([reaction], () => this.#print(input, instance), input.kind === "fire", visit);
      }
    }
    if (((faults >>> BITS) & MAX_FAULTS) > 0) for (const instances of this.#nodes) this.#crash(words, instances, visit);
  }

  localState(words: Uint32Array, instance: DeployedInstance): LocalState {
    return this.automaton.state(words[instance.number] ?? 0);
  }

  historyOf(words: Uint32Array): number {
    return words[this.#history] ?? 0;
  }

  /** Tests whether all clients have issued and completed all of their operations. */
  isDone(words: Uint32Array): boolean {
    for (let i = 0; i < this.#instances; i++) if (!this.automaton.state(words[i] ?? 0).isDone) return false;
    return true;
  }

  /** Tests whether a limit prevents a pending timer from firing, so that the state's true successors are unknown. */
  isTruncated(words: Uint32Array): boolean {
    for (let i = 0; i < this.#instances; i++) if (this.automaton.state(words[i] ?? 0).isTruncated) return true;
    return false;
  }

  #deliver(words: Uint32Array, at: number, duplicates: boolean, visit: Visitor): void {
    const number = words[at] ?? 0;
    const { destination, head, rest, input } = this.wire.parcel(number);
    const reaction = this.automaton.react(words[destination] ?? 0, head, input);
    if (reaction.isIdle && !this.#idleDeliveries) return;
    this.#copy(words);
    if (duplicates) this.#spend(DUPLICATE);
    else this.#remove(at);
    if (rest !== undefined && !duplicates) this.#insert(rest);
    this.#apply(destination, reaction);
    const suffix = duplicates ? ", and a duplicate stays in flight" : "";
    this.#emit([reaction], () => this.#print(input, destination) + suffix, duplicates, visit);
  }

  #lose(words: Uint32Array, at: number, visit: Visitor): void {
    const { destination, rest, input } = this.wire.parcel(words[at] ?? 0);
    this.#copy(words);
    this.#spend(LOSS);
    this.#remove(at);
    if (rest !== undefined) this.#insert(rest);
    this.#emit([], () => `lost: ${this.#print(input, destination)}`, true, visit);
  }

  /** Visits one successor for each combination of unsynced records that survive the crash of a node. */
  #crash(words: Uint32Array, instances: readonly DeployedInstance[], visit: Visitor): void {
    let survivals: readonly (readonly number[])[] = [[]];
    for (const instance of instances) {
      const { unsynced } = this.localState(words, instance);
      if (unsynced === undefined) return;
      const choices = Array.from({ length: unsynced + 1 }, (_, count) => count);
      survivals = survivals.flatMap((earlier) => choices.map((count) => [...earlier, count]));
    }
    const node = instances[0]?.node;
    if (node === undefined) return;
    for (const surviving of survivals) {
      const reactions = instances.map((instance, index) => {
        const move = this.automaton.moveOf(instance, { kind: "crash", survivors: surviving[index] ?? 0 });
        return this.automaton.react(words[instance.number] ?? 0, move.number, move.input);
      });
      this.#copy(words);
      this.#spend(CRASH);
      this.#dropLocalParcels(node);
      for (const [index, reaction] of reactions.entries()) this.#apply(instances[index]?.number ?? 0, reaction);
      const describe = (): string =>
        `${node.role}/${node.id} crashes and restarts with ${surviving.join(" + ")} unsynced records`;
      this.#emit(reactions, describe, true, visit);
    }
  }

  #emit(reactions: readonly Reaction[], describe: () => string, isIncidental: boolean, visit: Visitor): void {
    visit(this.#next, this.#length, { describe, reactions, isIncidental });
  }

  #print(input: Input, instance: number): string {
    const at = this.#deployment.instances[instance];
    return at === undefined ? "" : printInput(input, at);
  }

  #copy(words: Uint32Array): void {
    if (this.#next.length < words.length) this.#next = enlarged(this.#next, words.length);
    this.#next.set(words);
    this.#length = words.length;
  }

  #spend(fault: number): void {
    this.#next[this.#history + 1] = (this.#next[this.#history + 1] ?? 0) - fault;
  }

  #apply(instance: number, reaction: Reaction): void {
    this.#next[instance] = reaction.to;
    this.#next[this.#history] = this.histories.after(this.#next[this.#history] ?? 0, reaction);
    for (const number of reaction.sent) this.#send(number);
  }

  /** Adds a parcel to the network. A FIFO message joins the queue on its link. */
  #send(number: number): void {
    const { link } = this.wire.parcel(number);
    if (link >= 0) {
      for (let at = this.width; at < this.#length; at++) {
        const queue = this.#next[at] ?? 0;
        if (this.wire.parcel(queue).link !== link) continue;
        this.#remove(at);
        this.#insert(this.wire.enqueue(queue, number));
        return;
      }
    }
    this.#insert(number);
  }

  #insert(number: number): void {
    if (this.#length === this.#next.length) this.#next = enlarged(this.#next, this.#length + 1);
    let at = this.#length++;
    for (; at > this.width && (this.#next[at - 1] ?? 0) > number; at--) this.#next[at] = this.#next[at - 1] ?? 0;
    this.#next[at] = number;
  }

  #remove(at: number): void {
    this.#next.copyWithin(at, at + 1, this.#length--);
  }

  /** Drops the parcels in flight between the instances of a crashed node. */
  #dropLocalParcels(node: DeployedNode): void {
    for (let at = this.#length - 1; at >= this.width; at--)
      if (this.wire.parcel(this.#next[at] ?? 0).localTo === node.number) this.#remove(at);
  }
}

export function eventsOf({ reactions }: Step): readonly ExternalEvent[] {
  return reactions.flatMap(({ events }) => events);
}

function packBudget({ losses = 0, crashes = 0, duplicates = 0 }: FaultBudget): number {
  for (const [name, limit] of Object.entries({ losses, crashes, duplicates })) {
    if (!Number.isInteger(limit) || limit < 0 || limit > MAX_FAULTS)
      throw new RangeError(`The number of ${name} must be from 0 to ${String(MAX_FAULTS)}, not ${String(limit)}.`);
  }
  return losses * LOSS + crashes * CRASH + duplicates * DUPLICATE;
}

function instancesOf({ roles }: Deployment, { role, id }: DeployedNode): readonly DeployedInstance[] {
  return roles.get(role)?.instances.get(id)?.flat() ?? [];
}
