/** Hosts for the hub's two components, on a network that the test controls. */
import type { Channels } from "../../../../../runtime/host/interfaces/coordinationPart.ts";
import { decodePayload } from "../../../../../runtime/wire/codec/payloadDecoder.ts";
import type { Deployment } from "../../../../../runtime/system/deployment.ts";
import { deploy } from "../../../../../runtime/system/deploy.ts";
import type { ComponentHost } from "../../../../../runtime/host/componentHost.ts";
import { createHost, type HostOptions } from "../../../../support/observedHost.ts";
import type { Message } from "../../../../../runtime/wire/message.ts";
import type { InternalChannel } from "../../../../../runtime/wire/routing/routingTable.ts";
import { isChannelControl } from "../../../../../runtime/wire/reservedHandlers.ts";
import { SimulatedStorage } from "../../../../../tools/simulator/host/simulatedStorage.ts";
import { hub, rewrittenHub } from "./hub.ts";
import { messageTo } from "../../../../support/messages.ts";

export class HubComponent {
  readonly host: ComponentHost;
  readonly storage = new SimulatedStorage<undefined>(undefined);
  readonly sent: Message[] = [];
  /** The acknowledgements and the requests for watermarks that have left. */
  readonly reports: Message[] = [];
  readonly log: string[] = [];

  constructor(deployment: Deployment, component: string, options: Partial<HostOptions> = {}) {
    const instance = deployment.instances.find((one) => one.component === component && one.role === "Hub");
    if (instance === undefined) throw new Error(`The hub has no ${component}.`);
    this.host = createHost({
      tracksAll: true,
      deployment,
      instance,
      emit: (messages) => {
        for (const message of messages) (isReport(message) ? this.reports : this.sent).push(message);
      },
      onFailure: ({ error }) => this.log.push(String(error)),
      onDeadLetter: ({ reason }) => this.log.push(reason),
      storage: () => this.storage,
      channels: { onDrop: (line) => this.log.push(line) },
      ...options,
    });
    this.storage.endSync(this.storage.length);
  }

  get channels(): Channels {
    if (this.host.channels === undefined) throw new Error("This part has no channels.");
    return this.host.channels;
  }

  /** Delivers messages in one turn, as `NodeRuntime` does. */
  receive(...arrivals: readonly Message[]): void {
    this.host.turns.within(() => {
      for (const arrival of arrivals) {
        const message = this.channels.accept(arrival);
        if (message !== undefined) this.#deliver(message);
      }
    });
  }

  messageOf(handler: string, payload: unknown): Message {
    return messageTo(this.host.instance, handler, { role: "Writer", id: "writer-1" }, payload);
  }

  ask(handler: string, payload: unknown): void {
    this.receive(this.messageOf(handler, payload));
  }

  /** Lets seconds pass. */
  tick(seconds: number): void {
    for (let second = 0; second < seconds; second++) this.host.turns.within(() => this.channels.tick());
  }

  /** Removes and returns the output, apart from reports: the streams as objects, and client messages as text. */
  take(): { readonly forwards: readonly Message[]; readonly answers: readonly string[] } {
    const sent = this.sent.splice(0);
    return {
      forwards: sent.filter(({ destination }) => destination.role === "Hub"),
      answers: sent
        .filter(({ destination }) => destination.role !== "Hub")
        .map(({ handler, payload }) => `${handler} ${JSON.stringify(decodePayload(payload))}`),
    };
  }

  #deliver(message: Message): void {
    this.host.deliver(message);
    for (const woken of this.channels.takeWoken()) this.#deliver(woken);
  }
}

function isReport({ handler, stream }: Message): boolean {
  return stream === undefined && isChannelControl(handler);
}

export interface Halves {
  readonly main: HubComponent;
  readonly shelf: HubComponent;
  /** Delivers the shelf's reports. */
  readonly acknowledge: () => void;
}

export function createHub(channel: InternalChannel | undefined, durable: readonly string[] = []): Halves {
  const deployment = deploy(hub, { rewritten: rewrittenHub(channel, durable) });
  const [main, shelf] = [new HubComponent(deployment, "main"), new HubComponent(deployment, "shelf")];
  return {
    main,
    shelf,
    acknowledge: () => main.receive(...shelf.reports.splice(0)),
  };
}
