/** The child process. The front hosts the hub's main component, and the back hosts all other instances. */
import { encodePayload } from "../../runtime/wire/codec/payloadEncoder.ts";
import { deploy } from "../../runtime/system/deployment.ts";
import type { DeployedInstance } from "../../runtime/wire/address.ts";
import { LoopbackEnd } from "../messageCost/loopbackEnd.ts";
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
  readonly #end: LoopbackEnd;
  #dropping = false;
  #answered = 0;

  constructor(isFront: boolean) {
    this.#end = new LoopbackEnd(
      this.#deployment,
      this.#instances(isFront),
      this.#instances(!isFront),
      ({ handler }) => {
        if (handler !== "done") return true;
        this.#answered++;
        return !this.#dropping;
      },
    );
  }

  listen(): Promise<number> {
    return this.#end.listen();
  }

  connect(port: number): Promise<void> {
    return this.#end.connect(port);
  }

  serve(count: number, variant: Variant): void {
    this.#dropping = false;
    const player = this.#end.runtime.hosts.find(({ instance }) => instance.role === "Player");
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

  #instances(front: boolean): readonly DeployedInstance[] {
    return this.#deployment.instances.filter(
      ({ role, component }) => role !== "Starter" && (role === "Hub" && component === "main") === front,
    );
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
