/** What becomes of a message between its arrival at an instance and its handling there, as channels have it. */
import {
  type Acknowledgement,
  type DeployedInstance,
  type Deployment,
  type Incoming,
  type Outgoing,
  printInstance,
  type Stamp,
} from "../../runtime/index.ts";
import type { Scheduler } from "./schedulers/scheduler.ts";
import { FlawedCommits } from "./faults/flawedCommits.ts";
import type { Forwards } from "./forwards.ts";
import type { Incarnations } from "./faults/incarnations.ts";
import type { Network, Packet } from "./network.ts";
import type { Rounds } from "./rounds.ts";
import type { Flaws } from "./options.ts";
import type { Trace } from "./trace/trace.ts";

/** The channels of the instances. */
interface Channels {
  isStopped(instance: DeployedInstance): boolean;
  accept(instance: DeployedInstance, incoming: Incoming): readonly Incoming[];
  takeWoken(instance: DeployedInstance): readonly Incoming[];
  parked(instance: DeployedInstance): readonly Incoming[];
  takeAcknowledgements(instance: DeployedInstance): readonly Acknowledgement[];
}

export interface ArrivalsOptions {
  readonly deployment: Deployment;
  readonly scheduler: Scheduler;
  readonly cluster: Channels;
  readonly network: Network;
  readonly forwards: Forwards;
  readonly incarnations: Incarnations;
  readonly rounds: Rounds;
  readonly trace: Trace;
  readonly flaws: Flaws;
}

/** A flawed machinery repeats one forward in so many. */
const FLAWED_REPETITION = 4;

export class Arrivals {
  readonly #options: ArrivalsOptions;
  /** What a flawed machinery has not woken. */
  readonly #forgotten = new Map<DeployedInstance, Incoming[]>();
  /** Up to where a flawed machinery has handled streams, skipping what was missing. */
  readonly #skippedTo = new Map<string, number>();

  readonly #commits: FlawedCommits;

  constructor(options: ArrivalsOptions) {
    this.#options = options;
    this.#commits = new FlawedCommits(options.deployment, options.flaws, options.forwards);
  }

  /** What is to be handled now that this has arrived, one after another. */
  accept(packet: Packet, outgoing: Outgoing): readonly Incoming[] {
    const { cluster, network, forwards, rounds, trace, flaws } = this.#options;
    const { destination } = packet;
    if (forwards.isDuplicated(packet)) network.send(packet);
    if (packet.isCopy === true) return [outgoing];
    if (this.#isCopied(packet, outgoing)) network.send({ ...packet, isCopy: true });
    const { stamp } = outgoing;
    if (stamp !== undefined && stamp.channel !== "repeatable") {
      if (flaws.acknowledgesEarly === true) this.#send(destination, acknowledgementOf(stamp, destination));
      if (flaws.unordered === true) return forwards.isOutstanding(outgoing) ? [outgoing] : [];
      if (flaws.skipsGaps === true) return this.#skip(stamp, destination) ? [outgoing] : [];
    }
    const wasStopped = cluster.isStopped(destination);
    if (wasStopped && flaws.freezesNobody === true && stamp === undefined) return [outgoing];
    const accepted = this.#commits.flaw(destination, cluster.accept(destination, outgoing));
    if (accepted.length > 0) return accepted;
    trace.note(`${printInstance(destination)} keeps ${outgoing.handler}`);
    if (wasStopped && stamp === undefined) rounds.noteStopped();
    if (stamp !== undefined) forwards.noteStalled(outgoing);
    return accepted;
  }

  /** What has waited at an instance, and is to be handled now that something else was. */
  takeWoken(instance: DeployedInstance): readonly Incoming[] {
    const { cluster, flaws } = this.#options;
    const woken = cluster.takeWoken(instance);
    if (flaws.wakesNobody !== true || woken.length === 0) return woken;
    this.#forgotten.set(instance, [...(this.#forgotten.get(instance) ?? []), ...woken]);
    return [];
  }

  /** What waits at an instance for an entry that nobody has made. */
  parked(instance: DeployedInstance): readonly Incoming[] {
    return [...(this.#forgotten.get(instance) ?? []), ...this.#options.cluster.parked(instance)];
  }

  /** An instance tells others what it has applied of theirs. */
  acknowledge(instance: DeployedInstance): void {
    for (const acknowledgement of this.#options.cluster.takeAcknowledgements(instance))
      this.#send(instance, acknowledgement);
  }

  /** An instance comes back, and what waited there is gone. */
  forget(instance: DeployedInstance): void {
    this.#forgotten.delete(instance);
    this.#commits.forget(instance);
  }

  #send(origin: DeployedInstance, acknowledgement: Acknowledgement): void {
    const { deployment, network, incarnations } = this.#options;
    const destination = deployment.instances[acknowledgement.sender];
    if (destination === undefined) throw new Error(`Nobody is number ${String(acknowledgement.sender)}.`);
    const incarnation = incarnations.incarnationOf(origin.node);
    network.send({ destination, origin, incarnation, content: { kind: "acknowledgement", acknowledgement } });
  }

  #isCopied({ content }: Packet, { stamp }: Outgoing): boolean {
    const { flaws, scheduler } = this.#options;
    const isFlawed = flaws.repeatsForwards === true && content.kind === "forward" && stamp?.channel !== "repeatable";
    if (!isFlawed && !(flaws.repeatsMessages === true && content.kind === "message")) return false;
    return scheduler.choose(FLAWED_REPETITION, "network") === 0;
  }

  #skip(stamp: Stamp, { number }: DeployedInstance): boolean {
    const stream = `${stamp.channel} ${String(stamp.sender)} ${String(number)}`;
    if (stamp.sequence <= (this.#skippedTo.get(stream) ?? 0)) return false;
    this.#skippedTo.set(stream, stamp.sequence);
    return true;
  }
}

export function acknowledgementOf({ channel, sender, sequence }: Stamp, receiver: DeployedInstance): Acknowledgement {
  return { channel, sender, sequence, receiver: receiver.number };
}
