import { Ask, On, Role } from "../../../decorators/index.ts";
import { ApplicationClient } from "../../../runtime/client/client.ts";
import { ClientRuntime, type TransportEvents } from "../../../runtime/client/clientRuntime.ts";
import { clientBarriers } from "../../../runtime/parts/coordination/barriers/clientBarriers.ts";
import { instances } from "../../../runtime/system/declareSystem.ts";
import { deploy } from "../../../runtime/system/deploy.ts";
import { passiveDriver } from "../../../runtime/system/passiveDrivers.ts";
import type { DeployedInstance } from "../../../runtime/wire/address.ts";
import type { Message } from "../../../runtime/wire/message.ts";
import { directTransport } from "../../../runtime/wire/transport.ts";

@Role()
export class Store {
  private total = 0;

  @On() add(m: { n: number }): void {
    this.total += m.n;
  }

  @Ask() count(): number {
    return this.total;
  }
}

/** Creates a client whose messages get no credit, and which receives only what a test passes to `events`. */
export function heldClient() {
  const clients = { driver: passiveDriver("Client", ["changed"]) };
  const deployment = deploy({ name: "held", roles: [instances(Store, 1)], clients });
  const [server, self] = deployment.instances as readonly [DeployedInstance, DeployedInstance];
  const sent: Message[] = [];
  const log: string[] = [];
  const runtime = new ClientRuntime({
    deployment,
    parts: { barriers: clientBarriers, spans: () => undefined },
    log: (line) => log.push(line),
    transport: (events: TransportEvents) => ({ ...directTransport((messages) => sent.push(...messages)), events }),
  });
  const client = new ApplicationClient<object>(self, { runtime, close: () => runtime.stop() });
  return { client, deployment, server, self, sent, log, events: runtime.transport.events };
}
