import { TcpTransport, type TcpTransportOptions } from "../transport/tcpTransport.ts";
import { NodeRuntime, type NodeRuntimeOptions } from "../../host/nodeRuntime.ts";

/** One incarnation of a process: its hosts and its links. */
export interface TcpRuntime {
  readonly runtime: NodeRuntime;
  readonly transport: TcpTransport;
}

export type TcpRuntimeOptions = Omit<
  NodeRuntimeOptions & TcpTransportOptions,
  "transport" | "receive" | "wake" | "onReset"
>;

/**
 * Constructs the hosts of a process on a TCP transport, and restores their durable state.
 *
 * @throws Error as the constructor of {@link NodeRuntime} does.
 */
export function createTcpRuntime(options: TcpRuntimeOptions): TcpRuntime {
  let transport: TcpTransport | undefined;
  try {
    const runtime: NodeRuntime = new NodeRuntime({
      ...options,
      transport: (receive) =>
        (transport = new TcpTransport({
          ...options,
          receive,
          onReset: (reset) => runtime.noteReset(reset),
          wake: () => runtime.wake(),
        })),
    });
    return { runtime, transport: runtime.transport as TcpTransport };
  } catch (error) {
    transport?.abort();
    throw error;
  }
}
