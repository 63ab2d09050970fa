/** Simulates the processes of a run within this process, on real sockets. */
import { connect, type Socket } from "node:net";
import type { Deployment } from "../../../runtime/system/deployment.ts";
import type { Outgoing } from "../../../runtime/wire/message.ts";
import { encodePayload } from "../../../runtime/wire/codec/payloadEncoder.ts";
import { printInstance, type DeployedInstance } from "../../../runtime/wire/address.ts";
import { INITIAL_EPOCH, type ProcessEpoch } from "../../../runtime/transport/handshake.ts";
import { TcpTransport, type ProcessAddress } from "../../../runtime/transport/tcpTransport.ts";
import type { TcpLimits } from "../../../runtime/transport/tcpLink.ts";
import type { Delivery } from "../../../runtime/transport/transport.ts";

export interface TestProcess {
  readonly transport: TcpTransport;
  readonly instances: readonly DeployedInstance[];
  readonly received: Delivery[];
  readonly log: string[];
  readonly port: number | undefined;
  readonly generation: number;
}

/** The processes of one test, which are closed together. */
export class Network {
  readonly #processes: TestProcess[] = [];
  readonly #sockets: Socket[] = [];

  async startProcess(
    deployment: Deployment,
    selector: string,
    limits?: Partial<TcpLimits>,
    epoch: ProcessEpoch = INITIAL_EPOCH,
  ): Promise<TestProcess> {
    const instances = deployment.instances.filter(
      (instance) => instance.role === selector || printInstance(instance) === selector,
    );
    const received: Delivery[] = [];
    const log: string[] = [];
    const transport = new TcpTransport({
      deployment,
      instances,
      receive: (delivery) => received.push({ ...delivery, payload: new Uint8Array(delivery.payload) }),
      log: (line) => log.push(line),
      ...(limits !== undefined && { limits }),
      epoch,
    });
    const external = instances.some(({ role }) => deployment.roles.get(role)?.external === true);
    const member = {
      transport,
      instances,
      received,
      log,
      generation: epoch.generation,
      port: external ? undefined : await transport.listen(0),
    };
    this.#processes.push(member);
    return member;
  }

  /** Connects all processes to each other. */
  async join(): Promise<void> {
    const processes = this.#processes.map(addressOf);
    await Promise.all(this.#processes.map(({ transport }) => transport.join(processes)));
  }

  /** Opens a raw connection that need not follow the protocol. */
  async intruder(member: TestProcess): Promise<Socket> {
    const socket = connect({ host: "127.0.0.1", port: member.port ?? 0 });
    this.#sockets.push(socket);
    socket.on("error", () => undefined);
    await new Promise((resolve) => socket.once("connect", resolve));
    return socket;
  }

  async close(): Promise<void> {
    for (const socket of this.#sockets) socket.destroy();
    await Promise.all(this.#processes.map(({ transport }) => transport.close()));
  }
}

export function addressOf({ instances, port, generation }: TestProcess): ProcessAddress {
  return { instances: instances.map(({ number }) => number), port, generation };
}

/** Creates a message between the first instances of two processes. */
export function outgoing(from: TestProcess, to: TestProcess, handler: string, payload: unknown): Outgoing {
  const [sender] = from.instances;
  const [destination] = to.instances;
  if (sender === undefined || destination === undefined) throw new Error("A test process must host an instance.");
  return { destination, handler, from: sender.node, payload: encodePayload(payload), internal: false };
}

/** Waits until `condition` holds, or until Jest's timeout. */
export async function until(condition: () => boolean): Promise<void> {
  while (!condition()) await new Promise((resolve) => setImmediate(resolve));
}

export function frame(...body: number[]): Buffer {
  const length = Buffer.alloc(4);
  length.writeUInt32BE(body.length);
  return Buffer.concat([length, Buffer.from(body)]);
}
