/** Turns the output of instances into packets, and records the logical messages that they represent. */
import {
  type DeployedInstance,
  type Deployment,
  mergePayloads,
  messageOf,
  type Message,
  printInstance,
  type MergedColumn,
} from "../../runtime/index.ts";
import type { Activations } from "./activations.ts";
import { isForward, type Forwards } from "./forwards.ts";
import type { Incarnations } from "./faults/incarnations.ts";
import type { Network, Packet } from "./network.ts";
import type { Activation, LogicalMessage } from "./trace/run.ts";
import { SealedSends } from "./trace/sealedSends.ts";
import type { Interceptor } from "./interceptor.ts";

export interface DeparturesOptions {
  readonly deployment: Deployment;
  readonly network: Network;
  readonly forwards: Forwards;
  readonly incarnations: Incarnations;
  readonly activations: Activations;
  readonly interceptor: Interceptor;
  readonly onProblem: (problem: string) => void;
}

export class Departures {
  readonly #options: DeparturesOptions;
  readonly #sealed = new SealedSends();

  constructor(options: DeparturesOptions) {
    this.#options = options;
  }

  /** Transmits `sent`, and returns the messages to other nodes that are now complete. */
  send(
    sent: readonly Message[],
    origin: DeployedInstance,
    sender: Activation | undefined,
    now: number,
  ): readonly LogicalMessage[] {
    const messages: LogicalMessage[] = [];
    const dispatch = (outgoing: Message): void => {
      const create = (payload: Uint8Array): LogicalMessage => {
        const message = this.#createMessage(outgoing, payload, origin, sender, now);
        messages.push(message);
        return message;
      };
      if (isForward(this.#options.deployment, outgoing)) {
        if (sender === undefined) throw new Error(`${printInstance(origin)} cannot forward ${outgoing.handler}.`);
        this.transmit(outgoing, origin, { kind: "forward", outgoing, activation: sender });
      } else if (outgoing.fragment === undefined) {
        this.transmit(outgoing, origin, { kind: "message", outgoing, message: create(outgoing.payload) });
      } else {
        const send = this.#sealed.add(outgoing, origin);
        const fragments = this.#sealed.complete(send);
        if (fragments !== undefined) send.message = create(this.#merge(fragments, origin));
        this.transmit(outgoing, origin, { kind: "fragment", outgoing, send });
      }
    };
    for (const outgoing of sent) this.#options.interceptor.send(outgoing, origin, dispatch);
    return messages;
  }

  /** Predicts the payload that the receiver will merge from the fragments. */
  #merge(fragments: readonly Message[], origin: DeployedInstance): Uint8Array {
    const [first] = fragments;
    if (first === undefined) throw new Error("A message has no fragments.");
    try {
      return mergePayloads(
        fragments.map(({ payload }) => payload),
        columnsOf(this.#options.deployment, origin, first),
        first.ask !== undefined,
      );
    } catch (error) {
      this.#options.onProblem(
        `The fragments of ${first.handler} that ${origin.node.id} sent do not fit: ${String(error)}`,
      );
      return first.payload;
    }
  }

  #createMessage(
    { from, destination, handler, ask }: Message,
    payload: Uint8Array,
    origin: DeployedInstance,
    sender: Activation | undefined,
    sentAt: number,
  ): LogicalMessage {
    return {
      id: this.#options.activations.nextId(),
      from,
      to: destination.node,
      handler: messageOf(this.#options.deployment.table, destination.role, handler),
      payload,
      ...(ask && { ask }),
      sender,
      origin,
      sentAt,
    };
  }

  transmit(outgoing: Message, origin: DeployedInstance, content: Packet["content"]): void {
    const { forwards, network, incarnations } = this.#options;
    const { destination } = outgoing;
    const packet = { destination, origin, incarnation: incarnations.incarnationOf(origin.node), content };
    forwards.noteSent(packet);
    network.send(packet);
  }
}

/** Returns the columns in which the fragments of a message differ. */
function columnsOf(
  { table }: Deployment,
  { role }: DeployedInstance,
  { destination, handler, fragment, ask }: Message,
): readonly MergedColumn[] {
  const routes = table.roles[role];
  const by = fragment?.by ?? "";
  const { replicated } = routes?.handlers[by] ?? routes?.timers[by] ?? {};
  const name = ask === undefined ? `${destination.role}.${messageOf(table, destination.role, handler)}` : "reply";
  const send = (replicated ?? routes?.handlers[by]?.broadcast)?.sends?.[name];
  return typeof send === "object" ? send.sealed : [];
}
