/** The child process that runs one role of the hand-written Multi-Paxos, or its clients. */
import { fdatasync, openSync, writeSync } from "node:fs";
import { createServer, type AddressInfo } from "node:net";
import { promisify } from "node:util";
import { Clients } from "./clients.ts";
import { createRole, type Network, type Process, type RoleName } from "./roles.ts";
import { Link, OutBuffer, readMessages } from "./wire.ts";

/** The ports of all processes, in the shape of `Network`. */
export interface Ports {
  readonly leader: number;
  readonly broadcasters: readonly number[];
  readonly collectors: readonly number[];
  readonly acceptors: readonly (readonly number[])[];
  readonly replicas: readonly number[];
  readonly client: number;
}

export type ToChild =
  | {
      readonly kind: "become";
      readonly role: RoleName | "client";
      readonly index: number;
      readonly ports: Ports;
      readonly log: string;
    }
  | { readonly kind: "load"; readonly inflight: number }
  | { readonly kind: "count" };

const sync = promisify(fdatasync);
const links: Link[] = [];
let receive: (message: Buffer) => void = () => undefined;
let clients: Clients | undefined;

const server = createServer({ noDelay: true }, (socket) => {
  readMessages(socket, (message) => {
    receive(message);
    schedule();
  });
});
server.listen(0, "127.0.0.1", () => process.send?.((server.address() as AddressInfo).port));
process.on("disconnect", () => process.exit());
process.on("message", (message: ToChild) => {
  if (message.kind === "become") become(message);
  else if (message.kind === "load") clients?.setLoad(message.inflight);
  else process.send?.(clients?.completed ?? 0);
  schedule();
});

function become({ role, index, ports, log }: Extract<ToChild, { readonly kind: "become" }>): void {
  const network = connectTo(ports);
  if (role === "client") {
    clients = new Clients(network.leader);
    receive = (message) => clients?.receive(message);
    return;
  }
  const one: Process = createRole(role, index, network, (record) => {
    file ??= openSync(log, "a");
    records.copy(record, 0, 0);
  });
  receive = (message) => {
    one.receive(message);
  };
  setInterval(() => {
    one.tick?.();
    schedule();
  }, 1000);
}

/** Connects to every process, although most connections stay unused. */
function connectTo(ports: Ports): Network {
  const out = (port: number): OutBuffer => {
    const link = new Link(port);
    links.push(link);
    return link.out;
  };
  return {
    leader: out(ports.leader),
    broadcasters: ports.broadcasters.map(out),
    collectors: ports.collectors.map(out),
    acceptors: ports.acceptors.map((partition) => partition.map(out)),
    replicas: ports.replicas.map(out),
    client: out(ports.client),
  };
}

const records = new OutBuffer();
let file: number | undefined;
let scheduled = false;

function schedule(): void {
  if (scheduled) return;
  scheduled = true;
  setImmediate(() => void flush());
}

/**
 * Syncs the pending log records, then sends the buffered messages. Input that arrives meanwhile shares the next sync.
 */
async function flush(): Promise<void> {
  const ready = links.flatMap((link) => (link.out.isEmpty ? [] : [{ link, bytes: link.out.take() }]));
  if (file !== undefined && !records.isEmpty) {
    writeSync(file, records.take());
    await sync(file);
  }
  for (const { link, bytes } of ready) link.send(bytes);
  scheduled = false;
  if (!records.isEmpty || links.some(({ out }) => !out.isEmpty)) schedule();
}
