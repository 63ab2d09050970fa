/**
 * An adversarial scheduler for the original Multi-Paxos. The simulator's generic fault injection rarely produces an
 * election, a crash and a very late message in that order. This scheduler stalls some links from their first message,
 * crashes nodes that have just promised or proposed, and changes leaders constantly. Runs are short, so many can be
 * tried.
 */
import type { Deployment } from "../../../runtime/system/deployment.ts";
import type { Message } from "../../../runtime/wire/message.ts";
import type { DeployedInstance, DeployedNode } from "../../../runtime/wire/address.ts";
import { randomScheduler, SimulatedCluster, withoutHostCalls, type Command } from "../../../tools/simulator/index.ts";
import { findDisagreementsAmong, type Sent } from "./logInvariants.ts";
import { messageTo } from "../../support/messages.ts";

const STEPS = 150;
const COMMANDS = 6;
/** The longest stall of a link. The link from a proposer to its distant acceptor stalls longer. */
const STALL = 40;
const FAR = [30, 110] as const;
/** Each value n means a probability of 1/n, or never if it is 0. The values are drawn for each run. */
const STALLS = [0, 0, 8] as const;
const LOSSES = [0, 0, 12] as const;
const CRASHES = [0, 30, 10] as const;
/** Crashes of a node that has just sent a binding message. */
const CRASHES_AFTER_PROMISES = [0, 6, 2] as const;
/** The messages that must remain binding after a crash. */
const PROMISES: ReadonlySet<string> = new Set(["p1b", "p2a", "p2b"]);
/** A message is reordered within its link with probability 1/n. */
const OVERTAKING = 4;
/** A step is something other than a delivery with probability 1/n. */
const TIMER_RARITY = 5;
/** Among those steps, a replica's timer rather than a proposer's fires with probability 1/n. */
const REPLICA_RARITY = 8;

interface Link {
  readonly destination: DeployedInstance;
  readonly messages: Message[];
  /** The first step at which the link delivers messages. */
  readonly from: number;
}

/** Runs one seed and returns its agreement violations. */
export function attack(deployment: Deployment, seed: number): readonly string[] {
  return withoutHostCalls(() => new Attack(deployment, seed).run());
}

class Attack {
  readonly #choose: (n: number) => number;
  readonly #nodes: readonly DeployedInstance[];
  readonly #client: DeployedNode;
  readonly #acceptors: number;
  readonly #stage: SimulatedCluster<true>;
  readonly #links = new Map<string, Link>();
  readonly #sent: Sent[] = [];
  readonly #rates: {
    readonly stalls: number;
    readonly losses: number;
    readonly crashes: number;
    readonly after: number;
  };
  /** Each proposer is distant from one acceptor, so different proposers use different quorums. */
  readonly #far: ReadonlyMap<DeployedNode, DeployedInstance>;
  #commands = 0;
  /** The last proposer that claimed to lead. Clients send to it. */
  #lastToSpeak: DeployedNode | undefined;
  #step = 0;

  constructor(deployment: Deployment, seed: number) {
    const scheduler = randomScheduler(seed);
    this.#choose = (n) => scheduler.choose(n, "schedule");
    this.#nodes = deployment.instances.filter(({ role }) => role !== "Client");
    this.#acceptors = this.#nodesOf("Acceptor").length;
    this.#client = this.#pick(deployment.instances.filter(({ role }) => role === "Client")).node;
    this.#stage = new SimulatedCluster(deployment, this.#nodes, { waitsForSync: false });
    this.#far = new Map(this.#nodesOf("Proposer").map(({ node }) => [node, this.#pick(this.#nodesOf("Acceptor"))]));
    this.#rates = {
      stalls: this.#pick(STALLS),
      losses: this.#pick(LOSSES),
      crashes: this.#pick(CRASHES),
      after: this.#pick(CRASHES_AFTER_PROMISES),
    };
  }

  run(): readonly string[] {
    for (const node of this.#nodes) this.#start(node);
    for (; this.#step < STEPS; this.#step++) {
      if (this.#happens(this.#rates.crashes)) this.#crash(this.#pick(this.#nodes));
      const ready = [...this.#links.values()].filter(({ messages, from }) => messages.length > 0 && from <= this.#step);
      if (ready.length === 0 || this.#happens(TIMER_RARITY)) this.#act();
      else this.#arrive(this.#pick(ready));
    }
    return findDisagreementsAmong(this.#sent, this.#acceptors);
  }

  /** A client sends its next command, or a timer fires. */
  #act(): void {
    const proposers = this.#nodesOf("Proposer");
    if (this.#commands < COMMANDS && this.#choose(2) === 0) {
      const sequence = this.#commands++;
      const operation = { kind: "append", key: "key", value: String(sequence) };
      const proposer = this.#nodes.find(({ node }) => node === this.#lastToSpeak) ?? this.#pick(proposers);
      const incoming = messageTo(proposer, "request", this.#client, { sequence, answered: 0, operation });
      this.#perform(proposer, { kind: "deliver", incoming });
      return;
    }
    const node = this.#pick(this.#happens(REPLICA_RARITY) ? this.#nodesOf("Replica") : proposers);
    const orders = [
      ...this.#stage.hostOf(node).timers.map(({ handler }): Command => ({ kind: "fire", handler })),
      ...this.#stage.pendingTimers(node).map((timer): Command => ({ kind: "expire", timer })),
    ];
    if (orders.length > 0) this.#perform(node, this.#pick(orders));
  }

  #arrive({ destination, messages }: Link): void {
    const [message] = messages.splice(this.#happens(OVERTAKING) ? this.#choose(messages.length) : 0, 1);
    if (message === undefined || this.#happens(this.#rates.losses)) return;
    this.#perform(destination, { kind: "deliver", incoming: message });
  }

  #perform(node: DeployedInstance, order: Command): void {
    const { sent, failure } = this.#stage.perform(node, order, true);
    if (failure !== undefined) throw failure.error;
    for (const message of sent) this.#send(message);
    if (sent.some(({ handler }) => PROMISES.has(handler)) && this.#happens(this.#rates.after)) this.#crash(node);
  }

  #send(message: Message): void {
    const { from: origin, destination, handler, payload } = message;
    this.#sent.push({ from: origin, handler, payload });
    if (handler === "heartbeat") this.#lastToSpeak = origin;
    if (destination.role === "Client") return;
    const name = `${String(origin.number)} ${String(destination.number)}`;
    const link = this.#links.get(name) ?? {
      destination,
      messages: [],
      from: this.#opening(origin, destination),
    };
    this.#links.set(name, link);
    link.messages.push(message);
  }

  #opening(origin: DeployedNode, destination: DeployedInstance): number {
    if (this.#far.get(origin) === destination) return FAR[0] + this.#choose(FAR[1] - FAR[0]);
    return this.#happens(this.#rates.stalls) ? this.#step + this.#choose(STALL) : this.#step;
  }

  /** A node's durable state is stable once it has sent a message, so a crash loses only volatile state. */
  #crash(node: DeployedInstance): void {
    const storage = this.#stage.storageOf(node);
    this.#stage.crash(node, storage.length);
    this.#start(node);
  }

  #start(node: DeployedInstance): void {
    for (const handler of this.#stage.hostOf(node).startHandlers) this.#perform(node, { kind: "fire", handler });
  }

  #nodesOf(role: string): readonly DeployedInstance[] {
    return this.#nodes.filter((node) => node.role === role);
  }

  #happens(rarity: number): boolean {
    return rarity > 0 && this.#choose(rarity) === 0;
  }

  #pick<T>(candidates: readonly T[]): T {
    const picked = candidates[this.#choose(candidates.length)];
    if (picked === undefined) throw new Error("There is nothing to pick from.");
    return picked;
  }
}
