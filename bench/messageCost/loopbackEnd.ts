/** One of two processes that exchange messages over plain TCP, so that a benchmark compares like with like. */
import { contractOf } from "../../runtime/cluster/contract.ts";
import { NodeRuntime } from "../../runtime/host/nodeRuntime.ts";
import type { Deployment } from "../../runtime/system/deployment.ts";
import { listen } from "../../runtime/transport/connection.ts";
import { readGreeting } from "../../runtime/transport/handshake.ts";
import { TcpTransport } from "../../runtime/transport/tcpTransport.ts";
import type { Delivery } from "../../runtime/transport/transport.ts";
import { printInstance, type DeployedInstance } from "../../runtime/wire/address.ts";

const host = "127.0.0.1";
const common = { cluster: "bench", security: "insecure-loopback", log: (line: string) => console.error(line) } as const;
const nameOf = (instances: readonly DeployedInstance[]): string => instances.map(printInstance).join();

export class LoopbackEnd {
  readonly runtime: NodeRuntime;
  readonly #transport: TcpTransport;
  readonly #others: readonly DeployedInstance[];
  #onChange = (): void => undefined;

  /** @param passes Sees each arrival, and returns false to discard it. */
  constructor(
    deployment: Deployment,
    instances: readonly DeployedInstance[],
    others: readonly DeployedInstance[],
    passes: (delivery: Delivery) => boolean,
  ) {
    const options = {
      ...common,
      deployment,
      instances,
      name: nameOf(instances),
      contract: contractOf(deployment, ""),
      incarnation: 1,
    };
    this.runtime = new NodeRuntime({
      ...options,
      transport: (receive, events) =>
        new TcpTransport({
          ...options,
          events,
          receive: (delivery) => {
            if (passes(delivery)) receive(delivery);
          },
          wake: () => this.runtime.wake(),
          onChange: () => this.#onChange(),
        }),
    });
    this.#transport = this.runtime.transport as TcpTransport;
    this.#others = others;
    this.#transport.place([{ name: nameOf(others), instances: others, address: undefined }]);
    this.runtime.start();
    this.#transport.serve();
  }

  async listen(): Promise<number> {
    const listener = await listen({
      ...common,
      address: { host, port: 0 },
      onConnection: (connection) =>
        readGreeting(connection, common.cluster).then(() => this.#transport.accept(connection)),
    });
    return listener.port;
  }

  /** Both ends call this, and the transport decides which one opens the connection. */
  async connect(port: number): Promise<void> {
    this.#transport.place([{ name: nameOf(this.#others), instances: this.#others, address: { host, port } }]);
    while (this.#transport.neighbours[0]?.link.status === undefined)
      await new Promise<void>((resolve) => (this.#onChange = resolve));
  }
}
