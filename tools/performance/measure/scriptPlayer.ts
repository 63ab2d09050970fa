/**
 * Gives a real runtime its inputs in the recorded order. Messages arrive over many sockets, so their order would
 * otherwise vary, and the recorded answers would no longer fit the questions.
 */
import {
  MessageList,
  serverInstances,
  type Arrival,
  type ComponentHost,
  type DeployedInstance,
  type Deployment,
  type Message,
  type NodeRuntime,
  type Peer,
  type Receive,
} from "../../../runtime/index.ts";
import type { Script, ScriptTurn } from "./recording.ts";

/** A batch that has arrived, and the number of its messages that the script has yet to reach. */
interface Queued {
  readonly arrival: Arrival;
  unreleased: number;
}

/** The next few messages of a batch. */
class PartOfBatch implements Arrival {
  readonly hasRequests = false;
  readonly caller = undefined;

  constructor(
    private readonly whole: Arrival,
    public size: number,
    private readonly isLast: boolean,
  ) {}

  next(): Message | undefined {
    if (this.size === 0) return undefined;
    this.size--;
    return this.whole.next();
  }

  peek(message: Message): boolean {
    return this.size > 0 && this.whole.peek(message);
  }

  skip(): void {
    this.size--;
    this.whole.skip();
  }

  finish(): void {
    if (this.isLast) this.whole.finish();
  }
}

/** The parts of a runtime that a player drives. */
export interface Stage {
  readonly runtime: NodeRuntime;
  readonly receive: Receive;
}

export class ScriptPlayer {
  /** The number of inputs and turns that have been played. */
  progress = 0;
  /** The player pauses after this many turns. */
  limit = 0;
  readonly #script: Script;
  /** The arrivals that wait for their place in the script, by the number of the sending instance. */
  readonly #queues: Queued[][];
  /** One link carries the messages of all clients, which therefore share the queue with this number. */
  readonly #firstClient: number;
  #queued = 0;
  #isStarved = false;
  /** The numbers of turns that the runtime has been given, and that it has played to their end. */
  #given = 0;
  #played = 0;
  /** The index of the current run, and the number of its messages that have been released. */
  #position = 0;
  #released = 0;

  constructor(deployment: Deployment, script: Script) {
    this.#script = script;
    this.#queues = deployment.instances.map(() => []);
    this.#firstClient = serverInstances(deployment).length;
  }

  /** The virtual time, in milliseconds. */
  get now(): number {
    return this.#script.turns[this.#played]?.now ?? 0;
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
  receive(arrival: Arrival, peer: Peer | undefined): void {
    const sender = peer === undefined ? this.#script.instance : (peer.instances[0] as DeployedInstance).number;
    this.#queues[Math.min(sender, this.#firstClient)]?.push({ arrival, unreleased: arrival.size });
    this.#queued += arrival.size;
  }

  /**
   * Gives the runtime as much of the script as has arrived, just as a saturated process takes all of its input at once.
   * Call it between the turns of the runtime.
   */
  advance(stage: Stage): void {
    for (; this.#given < this.limit; this.#given++) {
      const turn = this.#script.turns[this.#given];
      this.#isStarved = turn !== undefined && !this.#release(turn, stage);
      if (turn === undefined || this.#isStarved) return;
      this.#position = 0;
      stage.receive(new MessageList([], () => this.#endTurn(turn, stage.runtime)));
    }
  }

  #endTurn({ timers }: ScriptTurn, runtime: NodeRuntime): void {
    const host = runtime.hosts[0] as ComponentHost;
    for (const timer of timers) {
      if (timer.kind === "tick") runtime.tick(host, timer.handler);
      else runtime.expire(host, timer.handler, timer.key);
    }
    this.#played++;
    this.progress++;
  }

  /** Passes on the messages of a turn, and returns false if one is missing. */
  #release({ runs }: ScriptTurn, { receive }: Stage): boolean {
    while (this.#position < runs.length) {
      const queue = this.#queues[runs[this.#position] ?? 0] ?? [];
      const count = runs[this.#position + 1] ?? 0;
      const [first] = queue;
      if (first === undefined) return false;
      const size = Math.min(first.unreleased, count - this.#released);
      const isWhole = size === first.unreleased && size === first.arrival.size;
      first.unreleased -= size;
      if (first.unreleased === 0) queue.shift();
      receive(isWhole ? first.arrival : new PartOfBatch(first.arrival, size, first.unreleased === 0));
      this.#queued -= size;
      this.progress++;
      this.#released += size;
      if (this.#released === count) [this.#position, this.#released] = [this.#position + 2, 0];
    }
    return true;
  }
}
