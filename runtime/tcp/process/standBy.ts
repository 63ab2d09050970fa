/** Keeps the ports of a process that does not serve open, for operators and for the liveness probe. */
import { parseAddress, requireProcess } from "../cluster/clusterFile.ts";
import { openAccess, type AccessOptions } from "../transport/clusterAccess.ts";
import { listen, type Connection } from "../transport/connection.ts";
import { readGreeting, refuse } from "../transport/handshake.ts";
import { OPERATOR } from "../transport/security.ts";
import type { Log } from "../../wire/log.ts";
import { monitorAddressOf, type MonitorOptions, startMonitor } from "./monitor.ts";

/** Takes over the connection of a data command, or returns false if another one holds the process. */
export type OnHold = (connection: Connection) => boolean;

export interface StandByOptions extends AccessOptions, MonitorOptions {
  readonly process: string;
  /** The reason that `riven status` shows. */
  readonly problem: string;
  readonly log: Log;
  readonly onHold: OnHold;
}

export function offerHold(connection: Connection, onHold: OnHold | undefined): void {
  if (onHold === undefined) refuse(connection, "it runs inside an application, so stop all processes and use --data");
  if (!onHold(connection)) refuse(connection, "another data command holds it");
}

/** Returns a function that closes the ports. */
export async function standBy(options: StandByOptions): Promise<() => void> {
  const { process: name, problem, log, onHold } = options;
  const { file, security } = openAccess(options);
  const described = requireProcess(file, name);
  const address = parseAddress(described.address);
  const onConnection = async (connection: Connection): Promise<void> => {
    const { command } = await readGreeting(connection, file.id);
    const { kind, process } = Object(command) as { readonly kind?: unknown; readonly process?: unknown };
    const isOperator = connection.identities?.includes(OPERATOR) !== false;
    if (!isOperator || process !== name) connection.close("this process is not serving");
    else if (kind === "hold") offerHold(connection, onHold);
    else {
      connection.writeJson({ name, state: "unreachable", problem: problem.slice(0, 1000) }); // A first frame is short.
      connection.end("answered");
    }
  };
  const listener = await listen({ address, security, log, onConnection });
  const idle = { current: undefined, isRunning: false, suspension: undefined };
  const monitorAddress = monitorAddressOf(described, options);
  const monitor = monitorAddress && (await startMonitor(monitorAddress, security, () => idle));
  return () => {
    listener.close();
    monitor?.close();
  };
}
