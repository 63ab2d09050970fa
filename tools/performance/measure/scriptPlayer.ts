/**
 * Gives a real runtime its inputs in the recorded order. Messages arrive over many sockets, so their order would
 * otherwise vary, and the recorded answers would no longer fit the questions.
 */
import type {
  Acknowledgement,
  ChannelEvents,
  ComponentHost,
  DeployedInstance,
  Delivery,
  Deployment,
  NodeRuntime,
  Peer,
} from "../../../runtime/index.ts";
import { readScriptTurn, type Script, type ScriptTurn } from "./recording.ts";

type Arrival = Delivery | Acknowledgement;

/** The parts of a runtime that a player drives. */
export interface Stage {
  readonly runtime: NodeRuntime;
  readonly receive: (delivery: Delivery) => void;
  readonly events: ChannelEvents;
}

export class ScriptPlayer {
  /** The number of inputs and turns that have been played. */
  progress = 0;
  /** The player pauses after this many turns. */
  limit = 0;
  readonly #script: Script;
  /** The arrivals that wait for their place in the script, by the number of the sending instance. */
  readonly #queues: Arrival[][];
  /** One link carries the messages of all clients, so their queues are found by node. */
  readonly #clientQueues: ReadonlyMap<object, Arrival[] | undefined>;
  #queued = 0;
  #isStarved = false;
  /** The number of turns that have been played to their end. */
  #played = 0;
  #turn: ScriptTurn | undefined;
  #position = 0;

  constructor({ instances }: Deployment, script: Script) {
    this.#script = script;
    this.#queues = instances.map(() => []);
    this.#clientQueues = new Map(instances.map(({ node, number }) => [node, this.#queues[number]]));
    this.#turn = script.turns[0] && readScriptTurn(script.turns[0]);
  }

  /** The virtual time, in milliseconds. */
  get now(): number {
    return this.#turn?.now ?? 0;
  }

  get isPaused(): boolean {
    return this.#played >= this.limit;
  }

  /**
   * The arrivals that count as unhandled. While an input is missing none does, because its sender may be waiting for
   * credit.
   */
  get backlog(): number {
    return this.#isStarved ? 0 : this.#queued;
  }

  /** @param peer Undefined for a message from the instance to itself. */
  receive(delivery: Delivery, peer: Peer | undefined): void {
    const sender = peer === undefined ? this.#script.instance : (peer.instances[0] as DeployedInstance).number;
    const queue = peer?.kind === "client" ? this.#clientQueues.get(delivery.from) : this.#queues[sender];
    queue?.push(delivery);
    this.#queued++;
  }

  acknowledge(acknowledgement: Acknowledgement): void {
    this.#queues[acknowledgement.receiver]?.push(acknowledgement);
    this.#queued++;
  }

  /** Plays as much of the script as has arrived. Call it between the turns of the runtime. */
  advance(stage: Stage): void {
    const { runtime } = stage;
    const host = runtime.hosts[0] as ComponentHost;
    for (let turn = this.#turn; turn !== undefined && !this.isPaused; turn = this.#nextTurn()) {
      this.#isStarved = !this.#release(turn, stage);
      if (this.#isStarved || runtime.depth > 0) return;
      for (const timer of turn.timers) {
        if (timer.kind === "tick") runtime.tick(host, timer.handler);
        else runtime.expire(host, timer.handler, timer.key);
      }
    }
  }

  /**
   * Passes on the arrivals of a turn, and returns false if one is missing. Acknowledgements come first, so none
   * overtakes a message.
   */
  #release({ senders }: ScriptTurn, { receive, events }: Stage): boolean {
    for (; this.#position < senders.length; this.#position++) {
      const arrival = this.#queues[senders[this.#position] ?? 0]?.shift();
      if (arrival === undefined) return false;
      this.#queued--;
      this.progress++;
      if ("handler" in arrival) receive(arrival);
      else events.onAcknowledgement(arrival);
    }
    return true;
  }

  #nextTurn(): ScriptTurn | undefined {
    const turn = this.#script.turns[++this.#played];
    this.#position = 0;
    this.progress++;
    return (this.#turn = turn && readScriptTurn(turn));
  }
}
