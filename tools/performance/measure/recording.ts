/**
 * The inputs of one instance during a run of the whole system. They determine its behaviour, so a replay needs none of
 * its peers' handlers. A recording has two files: the script for the measured process, and the traffic for the
 * stand-ins of its peers.
 */
import { readFileSync, writeFileSync } from "node:fs";
import { deserialize, serialize } from "node:v8";
import {
  ByteBlock,
  Message,
  serverInstances,
  type Extensions,
  type DeployedInstance,
  type DeployedNode,
  type Deployment,
  isChannelControl,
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
  /** For each message: the numbers of its sending instance, its handler and its logical sender, and its payload's length. */
  readonly fields: Uint32Array;
  /** By the index of each message that has any. */
  readonly extensions: ReadonlyMap<number, Extensions>;
  readonly payloads: Uint8Array;
}

const FIELDS_PER_MESSAGE = 4;

/** A message, with the number of the instance that has sent it. */
interface Transmission {
  readonly sender: number;
  readonly message: Message;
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
    // The number of acknowledgements depends on that of the turns, which a replay does not repeat.
    for (const { destination, handler } of messages)
      if (destination.number !== this.#instance && !isChannelControl(handler)) this.#sent++;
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
    if (remote.length > 0) this.#traffic.push({ after, ...this.#pack(remote) });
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

  #pack(arrivals: readonly Transmission[]): Omit<TrafficTurn, "after"> {
    const fields = new Uint32Array(FIELDS_PER_MESSAGE * arrivals.length);
    const extensions = new Map<number, Extensions>();
    for (const [index, { sender, message }] of arrivals.entries()) {
      const { handler, from, size, stream, round, fragment, ask } = message;
      fields.set([sender, this.#handlers.get(handler) ?? 0, from.number, size], FIELDS_PER_MESSAGE * index);
      if ((stream ?? round ?? fragment ?? ask) !== undefined) extensions.set(index, { stream, round, fragment, ask });
    }
    return { fields, extensions, payloads: Buffer.concat(arrivals.map(({ message }) => message.payload)) };
  }
}

export function readScript(file: string): Script {
  return deserialize(readFileSync(`${file}.script`)) as Script;
}

export function readTraffic(file: string): Traffic {
  return deserialize(readFileSync(`${file}.traffic`)) as Traffic;
}

/** Returns the messages of a turn, by the number of their sending instance. All clients count as `firstClient`. */
export function readTrafficTurn(
  { fields, extensions, payloads }: TrafficTurn,
  { handlers, nodes }: Deployment,
  destination: DeployedInstance,
  firstClient: number,
): ReadonlyMap<number, readonly Message[]> {
  const block = new ByteBlock(payloads);
  const bySender = new Map<number, Message[]>();
  for (let index = 0, start = 0; index * FIELDS_PER_MESSAGE < fields.length; index++) {
    const field = (offset: number): number => fields[index * FIELDS_PER_MESSAGE + offset] as number;
    const [handler, from, end] = [handlers[field(1)] as string, nodes[field(2)] as DeployedNode, start + field(3)];
    const message = new Message(destination, handler, from, block, start, end);
    const extension = extensions.get(index);
    const sender = Math.min(field(0), firstClient);
    if (!bySender.has(sender)) bySender.set(sender, []);
    bySender.get(sender)?.push(extension === undefined ? message : Object.assign(message.extend(), extension));
    start = end;
  }
  return bySender;
}
