/** The child process. The front hosts the hub's main component, and the back hosts all other instances. */
import { encodePayload } from "../../runtime/wire/codec/payloadEncoder.ts";
import { deploy } from "../../runtime/system/deployment.ts";
import { NodeRuntime } from "../../runtime/host/nodeRuntime.ts";
import { TcpTransport } from "../../runtime/transport/tcpTransport.ts";
import { createPing, hopSystem, rewrittenHop, type Variant } from "./hopSystem.ts";

export type ToEnd =
  | { readonly kind: "connect"; readonly port: number }
  | { readonly kind: "serve"; readonly count: number; readonly variant: Variant }
  | { readonly kind: "drop" }
  | { readonly kind: "read" };

export interface Reading {
  readonly kind: "reading";
  /** The number of replies received. */
  readonly answered: number;
  readonly cpuMicroseconds: number;
  readonly milliseconds: number;
}

export type FromEnd = { readonly kind: "listening"; readonly port: number } | { readonly kind: "done" } | Reading;

class End {
  readonly #deployment = deploy(hopSystem, { rewritten: rewrittenHop });
  readonly #isFront: boolean;
  readonly #runtime: NodeRuntime;
  readonly #transport: TcpTransport;
  #dropping = false;
  #answered = 0;

  constructor(isFront: boolean) {
    this.#isFront = isFront;
    const deployment = this.#deployment;
    const instances = deployment.instances.filter(({ number }) => this.#numbers(isFront).includes(number));
    const transports: TcpTransport[] = [];
    const log = (line: string): void => {
      process.stderr.write(`${line}\n`);
    };
    this.#runtime = new NodeRuntime({
      deployment,
      instances,
      transport: (receive, events) => {
        const transport = new TcpTransport({
          deployment,
          instances,
          events,
          log,
          receive: (delivery) => {
            if (delivery.handler === "done") {
              this.#answered++;
              if (this.#dropping) return;
            }
            receive(delivery);
          },
        });
        transports.push(transport);
        return transport;
      },
      log,
    });
    const [transport] = transports;
    if (transport === undefined) throw new Error("The runtime created no transport.");
    this.#transport = transport;
    this.#runtime.start();
  }

  listen(): Promise<number> {
    return this.#transport.listen(0);
  }

  connect(port: number): Promise<void> {
    return this.#transport.join([
      { instances: this.#numbers(this.#isFront), port: 0 },
      { instances: this.#numbers(!this.#isFront), port },
    ]);
  }

  serve(count: number, variant: Variant): void {
    this.#dropping = false;
    const player = this.#runtime.hosts.find(({ instance }) => instance.role === "Player");
    const [starter] = this.#deployment.roles.get("Starter")?.nodes ?? [];
    if (player === undefined || starter === undefined) throw new Error("This process does not host the sender.");
    for (let n = 0; n < count; n++)
      player.deliver({ handler: "serve", from: starter, payload: encodePayload(createPing(n, variant)) });
  }

  drop(): void {
    this.#dropping = true;
  }

  read(): Reading {
    const { user, system } = process.cpuUsage();
    return {
      kind: "reading",
      answered: this.#answered,
      cpuMicroseconds: user + system,
      milliseconds: performance.now(),
    };
  }

  #numbers(front: boolean): readonly number[] {
    return this.#deployment.instances
      .filter(({ role, component }) => role !== "Starter" && (role === "Hub" && component === "main") === front)
      .map(({ number }) => number);
  }
}

const end = new End(process.argv[2] === "front");

function send(message: FromEnd): void {
  process.send?.(message);
}

process.on("disconnect", () => process.exit(0));
process.on("message", (message: ToEnd) => {
  switch (message.kind) {
    case "connect":
      void end.connect(message.port).then(() => {
        send({ kind: "done" });
      });
      return;
    case "serve":
      end.serve(message.count, message.variant);
      return;
    case "drop":
      end.drop();
      return;
    case "read":
      send(end.read());
  }
});
void end.listen().then((port) => {
  send({ kind: "listening", port });
});
