/** Hosts for the hub's two components, on a network that the test controls. */
import { ALL_PARTS } from "../../../../runtime/loading/allParts.ts";
import type { Channels } from "../../../../runtime/kernel/parts/coordinationPart.ts";
import { decodePayload } from "../../../../runtime/kernel/wire/codec/payloadDecoder.ts";
import { encodePayload } from "../../../../runtime/kernel/wire/codec/payloadEncoder.ts";
import { deploy, type Deployment } from "../../../../runtime/kernel/system/deployment.ts";
import { ComponentHost } from "../../../../runtime/kernel/host/componentHost.ts";
import type { Incoming, Outgoing } from "../../../../runtime/kernel/wire/message.ts";
import type { InternalChannel } from "../../../../runtime/kernel/routing/routingTable.ts";
import type { Acknowledgement } from "../../../../runtime/kernel/wire/stamp.ts";
import { SimulatedStorage } from "../../../../tools/simulator/host/simulatedStorage.ts";
import { hub, rewrittenHub } from "./hub.ts";

export class HubComponent {
  readonly host: ComponentHost;
  readonly storage = new SimulatedStorage<undefined>(undefined);
  readonly sent: Outgoing[] = [];
  readonly log: string[] = [];
  due = 0;

  constructor(deployment: Deployment, component: string) {
    const instance = deployment.instances.find((one) => one.component === component && one.role === "Hub");
    if (instance === undefined) throw new Error(`The hub has no ${component}.`);
    this.host = new ComponentHost({
      parts: ALL_PARTS,
      tracksAll: true,
      deployment,
      instance,
      emit: (messages) => this.sent.push(...messages),
      onFailure: ({ error }) => this.log.push(String(error)),
      onDeadLetter: ({ reason }) => this.log.push(reason),
      storage: () => this.storage,
      channels: { onDue: () => this.due++, onDrop: (line) => this.log.push(line) },
    });
    this.storage.endSync(this.storage.length);
  }

  get channels(): Channels {
    if (this.host.channels === undefined) throw new Error("This part has no channels.");
    return this.host.channels;
  }

  /** Delivers a message as `NodeRuntime` does. */
  receive(incoming: Incoming): void {
    for (const message of this.channels.accept(incoming)) this.#deliver(message);
  }

  acknowledge(acknowledgements: readonly Acknowledgement[]): void {
    for (const acknowledgement of acknowledgements) this.channels.acknowledge(acknowledgement);
    for (const woken of this.channels.takeWoken()) this.#deliver(woken);
  }

  ask(handler: string, payload: unknown): void {
    const from = { role: "Writer", id: "writer-1" };
    this.receive({ handler, from, payload: encodePayload(payload) });
  }

  /** Removes and returns the output: forwards as objects, client messages as text. */
  take(): { readonly forwards: readonly Outgoing[]; readonly answers: readonly string[] } {
    const sent = this.sent.splice(0);
    return {
      forwards: sent.filter(({ internal }) => internal),
      answers: sent
        .filter(({ internal }) => !internal)
        .map(({ handler, payload }) => `${handler} ${JSON.stringify(decodePayload(payload))}`),
    };
  }

  #deliver(message: Incoming): void {
    this.host.deliver(message);
    for (const woken of this.channels.takeWoken()) this.#deliver(woken);
  }
}

export interface Halves {
  readonly main: HubComponent;
  readonly shelf: HubComponent;
  /** Delivers the shelf's pending acknowledgements. */
  readonly acknowledge: () => void;
}

export function createHub(channel: InternalChannel | undefined, durable: readonly string[] = []): Halves {
  const deployment = deploy(hub, { rewritten: rewrittenHub(channel, durable) });
  const [main, shelf] = [new HubComponent(deployment, "main"), new HubComponent(deployment, "shelf")];
  return {
    main,
    shelf,
    acknowledge: () => {
      for (const acknowledgement of shelf.channels.takeAcknowledgements()) main.channels.acknowledge(acknowledgement);
    },
  };
}
