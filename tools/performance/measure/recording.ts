/**
 * The inputs of one instance during a run of the whole system. They determine its behaviour, so a replay needs none of
 * its peers' handlers. A recording has two files: the script for the measured process, and the traffic for the
 * stand-ins of its peers. The traffic stays serialized until it is replayed, so that it does not burden the garbage
 * collector.
 */
import { readFileSync, writeFileSync } from "node:fs";
import { deserialize, serialize } from "node:v8";
import {
  ByteBlock,
  Message,
  serverInstances,
  type DeployedInstance,
  type DeployedNode,
  type Deployment,
} from "../../../runtime/index.ts";
import type { Input, Timer } from "./station.ts";

export interface Script {
  readonly instance: number;
  readonly turns: readonly ScriptTurn[];
  /** For each window, the number of turns up to its end, and the commands that the whole system completed in it. */
  readonly windows: readonly { readonly end: number; readonly commands: number }[];
  /** The counters of the host at the end. A replay with others has taken other paths. */
  readonly activations: number;
  readonly sent: number;
}

export interface ScriptTurn {
  /** The virtual time, in milliseconds. */
  readonly now: number;
  /** The messages in the order of handling, as pairs of a sending instance and a number of its messages. */
  readonly runs: Uint32Array;
  /** The timers that fire after the messages. */
  readonly timers: readonly Timer[];
}

export interface Traffic {
  readonly instance: number;
  readonly turns: readonly TrafficTurn[];
}

export interface TrafficTurn {
  /** The number of messages that the instance had sent to its peers when they produced this turn's inputs. */
  readonly after: number;
  readonly packed: Uint8Array;
}

/** A message, with the number of the instance that has sent it. */
export interface Transmission {
  readonly sender: number;
  readonly message: Message;
}

type Header = Pick<Message, "stream" | "round" | "fragment" | "ask">;
/** A message has the numbers of its handler and its logical sender, and the length of its payload. */
type Packed = readonly [sender: number, handler: number, from: number, length: number, Header?];

interface PackedTurn {
  readonly items: readonly Packed[];
  readonly payloads: Uint8Array;
}

/** Collects the turns of one instance. */
export class Recorder {
  readonly #instance: number;
  readonly #firstClient: number;
  readonly #handlers: ReadonlyMap<string, number>;
  readonly #script: ScriptTurn[] = [];
  readonly #traffic: TrafficTurn[] = [];
  readonly #windows: Script["windows"][number][] = [];
  readonly #inputs: Input[] = [];
  #sent = 0;
  /** The value of `sent` at the ends of the last two rounds. An answer arrives two rounds after its cause. */
  #sentBefore: readonly [older: number, newer: number] = [0, 0];

  constructor(deployment: Deployment, instance: number) {
    const { handlers } = deployment;
    this.#firstClient = serverInstances(deployment).length;
    this.#instance = instance;
    this.#handlers = new Map(handlers.map((name, number) => [name, number]));
  }

  applied(input: Input): void {
    this.#inputs.push(input);
  }

  sent(messages: readonly Message[]): void {
    for (const { destination } of messages) if (destination.number !== this.#instance) this.#sent++;
  }

  /** Call it in every round. */
  endTurn(now: number): void {
    const inputs = this.#inputs.splice(0);
    const [after, newer] = this.#sentBefore;
    this.#sentBefore = [newer, this.#sent];
    if (inputs.length === 0) return;
    const arrivals = inputs.filter((input) => input.kind === "message");
    const timers = inputs.filter((input) => input.kind === "tick" || input.kind === "expiry");
    this.#script.push({ now, runs: this.#runsOf(arrivals), timers });
    const remote = arrivals.filter(({ sender }) => sender !== this.#instance);
    if (remote.length > 0) this.#traffic.push({ after, packed: serialize(this.#pack(remote)) });
  }

  endWindow(commands: number): void {
    this.#windows.push({ end: this.#script.length, commands });
  }

  write(file: string, { activations, sent }: Pick<Script, "activations" | "sent">): void {
    const instance = this.#instance;
    const script: Script = { instance, turns: this.#script, windows: this.#windows, activations, sent };
    writeFileSync(`${file}.script`, serialize(script));
    writeFileSync(`${file}.traffic`, serialize({ instance, turns: this.#traffic } satisfies Traffic));
  }

  #runsOf(arrivals: readonly Transmission[]): Uint32Array {
    const runs: { readonly sender: number; count: number }[] = [];
    for (const arrival of arrivals) {
      // One link carries the messages of all clients.
      const sender = Math.min(arrival.sender, this.#firstClient);
      const last = runs.at(-1);
      if (last?.sender === sender) last.count++;
      else runs.push({ sender, count: 1 });
    }
    return Uint32Array.from(runs.flatMap(({ sender, count }) => [sender, count]));
  }

  #pack(arrivals: readonly Transmission[]): PackedTurn {
    const payloads: Uint8Array[] = [];
    const items = arrivals.map((input): Packed => {
      const { handler, from, payload, stream, round, fragment, ask } = input.message;
      payloads.push(payload);
      const numbers = [input.sender, this.#handlers.get(handler) ?? 0, from.number, payload.length] as const;
      const hasHeader = (stream ?? round ?? fragment ?? ask) !== undefined;
      return hasHeader ? [...numbers, { stream, round, fragment, ask }] : numbers;
    });
    return { items, payloads: Buffer.concat(payloads) };
  }
}

export function readScript(file: string): Script {
  return deserialize(readFileSync(`${file}.script`)) as Script;
}

export function readTraffic(file: string): Traffic {
  return deserialize(readFileSync(`${file}.traffic`)) as Traffic;
}

export function readTrafficTurn(
  { packed }: TrafficTurn,
  { handlers, nodes }: Deployment,
  destination: DeployedInstance,
): readonly Transmission[] {
  const { items, payloads } = deserialize(packed) as PackedTurn;
  const block = new ByteBlock(payloads);
  let offset = 0;
  return items.map((item): Transmission => {
    const [sender, number, node, length, header] = item;
    const start = offset;
    offset += length;
    const [handler, from] = [handlers[number] as string, nodes[node] as DeployedNode];
    const message = new Message(destination, handler, from, block, start, offset);
    return { sender, message: header === undefined ? message : message.with(header) };
  });
}
