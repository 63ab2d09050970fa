/** Hosts every instance of the register. The test plays the client, and controls the network and the disks. */
import { ALL_PARTS } from "../../../../../runtime/parts/allParts.ts";
import { decodePayload } from "../../../../../runtime/wire/codec/payloadDecoder.ts";
import type { Deployment } from "../../../../../runtime/system/deployment.ts";
import { deploy } from "../../../../../runtime/system/deploy.ts";
import { ComponentHost } from "../../../../../runtime/host/componentHost.ts";
import type { Message } from "../../../../../runtime/wire/message.ts";
import type { DeployedInstance } from "../../../../../runtime/wire/address.ts";
import { isChannelControl } from "../../../../../runtime/wire/reservedHandlers.ts";
import { partitionOf } from "../../../../../runtime/wire/routing/partitionOf.ts";
import { SimulatedStorage } from "../../../../../tools/simulator/host/simulatedStorage.ts";
import { Register, register, rewrittenRegister, type Entry, type RegisterOptions } from "./register.ts";
import { messageTo } from "../../../../support/messages.ts";

export type Answer =
  | { readonly kind: "written" | "rejected"; readonly id: string; readonly epoch: number }
  | { readonly kind: "opened"; readonly id: string; readonly epoch: number; readonly entries: readonly Entry[] };

interface Member {
  readonly instance: DeployedInstance;
  readonly storage: SimulatedStorage<undefined>;
  host: ComponentHost;
  /** The constructed object; undefined unless the instance is a partition. */
  object: Register | undefined;
  started: boolean;
}

export class Cluster {
  readonly deployment: Deployment;
  readonly answers: Answer[] = [];
  readonly log: string[] = [];
  /** The highest epoch that the client had seen when it sent each request. */
  readonly seenEpochs = new Map<string, number>();
  /** The number of protocol messages sent, by handler, excluding fragments. */
  readonly sentCounts = new Map<string, number>();
  network: Message[] = [];
  /** A partition whose forwards are delayed while any other message is in flight. */
  slow: number | undefined;
  readonly #partitions: number;
  readonly #members: readonly Member[];
  #incarnation = 0;
  #constructed: Register | undefined;

  constructor(options: RegisterOptions = {}) {
    this.#partitions = options.partitions ?? 3;
    const { routing } = rewrittenRegister(options);
    const main = this.#watchedClass();
    this.deployment = deploy(register, { rewritten: { components: { Register: { main } }, routing } });
    this.#members = this.deployment.instances.map((instance) => {
      const storage = new SimulatedStorage<undefined>(undefined);
      return { instance, storage, ...this.#createHost(instance, storage), started: false };
    });
    this.#start(this.#members);
  }

  get partitions(): readonly ComponentHost[] {
    return this.#hostsOf("main");
  }

  get coordinator(): ComponentHost {
    const [host] = this.#hostsOf("coordinator");
    if (host === undefined) throw new Error("There is no coordinator.");
    return host;
  }

  get client(): ComponentHost {
    const member = this.#members.find(({ instance }) => instance.role === "Editor" || instance.role === "Typist");
    if (member === undefined) throw new Error("There is no client.");
    return member.host;
  }

  /** The epoch of each replica, and the entries of all partitions. */
  get state(): { readonly epochs: readonly number[]; readonly entries: ReadonlyMap<string, number> } {
    const epochs = this.partitions.map(({ instance }) => this.#fieldsOf(instance).epoch);
    const entries = new Map(this.partitions.flatMap(({ instance }) => [...this.#fieldsOf(instance).entries]));
    return { epochs, entries };
  }

  write(id: string, key: string, epoch: number): void {
    this.#send("write", { id, key, epoch }, "main", partitionOf(key, this.#partitions));
  }

  open(id: string, epoch: number): void {
    this.#send("open", { id, epoch }, "coordinator", 0);
  }

  /** Delivers one message in flight. A link keeps the order of a stream, so a forward gives way to an earlier one. */
  deliver(index: number): void {
    const fast = this.network.filter((message) => !this.#isSlow(message));
    const candidates = fast.length > 0 ? fast : this.network;
    const chosen = candidates[index % candidates.length];
    if (chosen === undefined) return;
    const at = this.network.findIndex((message) => message === chosen || isSameStream(message, chosen));
    const [message = chosen] = this.network.splice(at, 1);
    this.receive(message.destination.number, message);
  }

  #isSlow({ stream, destination: { component, partition } }: Message): boolean {
    return stream !== undefined && component === "main" && partition === this.slow;
  }

  receive(to: number, arrival: Message): void {
    const member = this.#memberOf(to);
    const { channels, turns } = member.host;
    turns.within(() => {
      const message = channels === undefined ? arrival : channels.accept(arrival);
      if (message !== undefined) this.#handle(member, message);
    });
  }

  /** Delivers all messages in order, and syncs only the instances in `stable`. */
  deliverAll(stable: readonly number[]): void {
    while (this.network.length > 0) {
      this.deliver(0);
      for (const index of stable) this.sync(index);
    }
  }

  /** Completes the sync of an instance. */
  sync(index: number): void {
    const member = this.#members[index % this.#members.length];
    if (member === undefined) return;
    member.storage.endSync(member.storage.length);
  }

  /** Kills all processes of the node, and restarts them with their stable records and up to two more. */
  crash(unsynced: number): void {
    this.#incarnation++;
    const node = this.#members.filter(({ instance }) => instance.role === "Register");
    this.network = this.network.filter((message) => !isOfChannel(message));
    for (const member of node) {
      member.storage.crash(member.storage.stable + (unsynced % 3));
      member.started = false;
      Object.assign(member, this.#createHost(member.instance, member.storage));
      member.storage.endSync(member.storage.length);
    }
    this.#start(node);
  }

  /** Delivers and syncs without faults until the cluster is quiescent. */
  settle(): void {
    for (let iteration = 0; ; iteration++) {
      if (iteration > 10_000) throw new Error("The cluster does not become quiescent.");
      this.#members.forEach((_, index) => {
        this.sync(index);
      });
      if (this.network.length === 0) return;
      this.deliver(0);
    }
  }

  #send(
    handler: string,
    payload: { readonly id: string; readonly [column: string]: unknown },
    component: string,
    partition: number,
  ): void {
    const destination = this.deployment.instances.find(
      (one) => one.role === "Register" && one.component === component && one.partition === partition,
    );
    const from = this.client.instance.node;
    this.seenEpochs.set(payload.id, Math.max(0, ...this.answers.map(({ epoch }) => epoch)));
    if (destination === undefined) throw new Error(`There is no ${component}.${String(partition)}.`);
    this.network.push(messageTo(destination, handler, from, payload));
  }

  #start(members: readonly Member[]): void {
    for (const member of members) {
      member.storage.endSync(member.storage.length);
      for (const round of member.host.coordination?.repeats ?? []) member.host.coordination?.repeat?.(round);
      this.#ensureStarted(member);
    }
  }

  #ensureStarted(member: Member): void {
    if (member.started || member.host.coordination?.isStopped === true) return;
    member.started = true;
    member.host.start();
  }

  #handle(member: Member, message: Message): void {
    if (member.host === this.client) this.#answer(message);
    else member.host.deliver(message);
    this.#ensureStarted(member);
    for (const woken of member.host.channels?.takeWoken() ?? []) this.#handle(member, woken);
  }

  #answer({ handler, payload }: Message): void {
    this.answers.push({ kind: handler, ...(decodePayload(payload) as object) } as Answer);
  }

  #createHost(instance: DeployedInstance, storage: SimulatedStorage<undefined>): Pick<Member, "host" | "object"> {
    this.#constructed = undefined;
    const host = new ComponentHost({
      parts: ALL_PARTS,
      deployment: this.deployment,
      instance,
      incarnation: this.#incarnation,
      storage: () => storage,
      emit: (messages) => {
        for (const message of messages) {
          this.network.push(message);
          const { handler, fragment } = message;
          if (!isOfChannel(message) && fragment === undefined)
            this.sentCounts.set(handler, (this.sentCounts.get(handler) ?? 0) + 1);
        }
      },
      onFailure: ({ error, handler }) => this.log.push(`${handler}: ${String(error)}`),
      onDeadLetter: ({ reason }) => this.log.push(reason),
      channels: { onDrop: (line) => this.log.push(line) },
    });
    return { host, object: this.#constructed };
  }

  /** Reads the fields of a partition as its handlers would. */
  #fieldsOf(instance: DeployedInstance): { readonly epoch: number; readonly entries: ReadonlyMap<string, number> } {
    const { object } = this.#memberOf(instance.number);
    if (object === undefined) throw new Error("A partition was not constructed.");
    return { epoch: object.epoch, entries: new Map(object.entries) };
  }

  /** Creates a subclass that lets the test inspect each partition's object. */
  #watchedClass(): new () => Register {
    const note = (object: Register): void => {
      this.#constructed = object;
    };
    return class extends Register {
      constructor() {
        super();
        note(this);
      }
    };
  }

  #hostsOf(component: string): readonly ComponentHost[] {
    return this.#members
      .filter(({ instance }) => instance.role === "Register" && instance.component === component)
      .map(({ host }) => host);
  }

  #memberOf(number: number): Member {
    const member = this.#members.find(({ instance }) => instance.number === number);
    if (member === undefined) throw new Error(`There is no instance ${String(number)}.`);
    return member;
  }
}

/** Tests whether a message belongs to a stateful channel, and so ends with the incarnation of its node. */
function isOfChannel({ stream, handler }: Message): boolean {
  return stream !== undefined || isChannelControl(handler);
}

function isSameStream({ stream, destination }: Message, other: Message): boolean {
  return stream !== undefined && stream.sender === other.stream?.sender && destination === other.destination;
}
