/** A minimal echo protocol, so that the measurement isolates the runtime. */
import { On, peer, Role, type Ref } from "riven";
import { instances, system } from "riven/runtime";

export interface Ping {
  readonly id: string;
  readonly payload: Uint8Array;
}

@Role({ external: true })
export abstract class Starter {
  abstract started(): void;
}

@Role()
export class Server {
  private readonly receiver = peer(() => Receiver);

  @On() serve(m: Ping): void {
    this.receiver.ping(m);
  }

  @On() pong(m: Ping, from: Ref<Receiver>): void {
    from.ping(m);
  }
}

@Role()
export class Receiver {
  @On() ping(m: Ping, from: Ref<Server>): void {
    from.pong(m);
  }
}

class Idle extends Starter {
  request(n: number): string {
    return String(n);
  }

  started(): void {
    // Never called: the benchmark injects messages directly.
  }
}

export const echoSystem = system({
  name: "echo",
  roles: [instances(Server, ["server"]), instances(Receiver, ["receiver"])],
  clients: { driver: Idle },
});

/** Creates a message with an id and 16 bytes of payload, as in the samples. */
export function createPing(n: number): Ping {
  return { id: `ball-${String(n)}`, payload: new Uint8Array(16) };
}
