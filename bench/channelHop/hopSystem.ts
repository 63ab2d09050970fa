/**
 * A node with two components, written like generated code. It forwards each message over the selected kind of channel
 * and replies. The forwarded handlers are empty, so only the channel is measured.
 */
import { component, On, peer, peers, Role, type Ref } from "riven";
import { instances, system, type RewrittenSystem, type RoutingTable } from "riven/runtime";

/** Selects no forward, a message to another role, or a kind of channel to another component. */
export type Variant = "nothing" | "direct" | "once" | "repeatable" | "ordered" | "acknowledged";

export const VARIANTS: readonly Variant[] = ["nothing", "direct", "once", "repeatable", "ordered", "acknowledged"];

export interface Ping {
  readonly id: string;
  readonly variant: Variant;
  readonly payload: Uint8Array;
}

/** Creates a message with an id and 16 bytes of payload, as in the samples. */
export function createPing(n: number, variant: Variant): Ping {
  return { id: `ball-${String(n)}`, variant, payload: new Uint8Array(16) };
}

@Role({ external: true })
export abstract class Starter {
  abstract started(): void;
}

@Role()
export class Hub {
  private readonly sinks = peers(() => Sink);

  @On() put(m: Ping, from: Ref<Player>): void {
    if (m.variant === "direct") for (const sink of this.sinks) sink.take({ id: m.id, payload: m.payload });
    from.done(m);
  }
}

@Role()
export class Sink {
  @On() take(_m: Pick<Ping, "id" | "payload">): void {
    // Only delivery is measured.
  }
}

@Role()
export class Player {
  private readonly hub = peer(() => Hub);

  @On() serve(m: Ping): void {
    this.hub.put(m);
  }

  @On() done(m: Ping): void {
    this.hub.put(m);
  }
}

class HubMain {
  private readonly sinks = peers(() => Sink);
  private readonly shelf = component<HubShelf>("shelf");

  put(m: Ping, from: Ref<Player>): void {
    switch (m.variant) {
      case "nothing":
        break;
      case "direct":
        for (const sink of this.sinks) sink.take({ id: m.id, payload: m.payload });
        break;
      case "once":
        this.shelf.takeOnce({ id: m.id, payload: m.payload });
        break;
      case "repeatable":
        this.shelf.takeRepeatable({ id: m.id, payload: m.payload });
        break;
      case "ordered":
        this.shelf.takeOrdered({ id: m.id, payload: m.payload });
        break;
      case "acknowledged":
        this.shelf.takeAcknowledged({ id: m.id, payload: m.payload });
    }
    from.done(m);
  }
}

class HubShelf {
  takeOnce(_m: Pick<Ping, "id" | "payload">): void {
    // Only delivery is measured.
  }

  takeRepeatable(_m: Pick<Ping, "id" | "payload">): void {
    // Only delivery is measured.
  }

  takeOrdered(_m: Pick<Ping, "id" | "payload">): void {
    // Only delivery is measured.
  }

  takeAcknowledged(_m: Pick<Ping, "id" | "payload">): void {
    // Only delivery is measured.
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

export const hopSystem = system({
  name: "hop",
  roles: [instances(Hub, ["hub"]), instances(Sink, ["sink"]), instances(Player, ["player"])],
  clients: { driver: Idle },
});

const forward = { component: "shelf", internal: true } as const;
const routing: RoutingTable = {
  roles: {
    Hub: {
      components: {
        main: { partitions: 1, partitioned: false },
        shelf: { partitions: 1, partitioned: false },
      },
      handlers: {
        put: { component: "main" },
        takeOnce: forward,
        takeRepeatable: { ...forward, channel: "repeatable" },
        takeOrdered: { ...forward, channel: "ordered" },
        takeAcknowledged: { ...forward, channel: "acknowledged" },
      },
      timers: {},
    },
  },
};

export const rewrittenHop: RewrittenSystem = { components: { Hub: { main: HubMain, shelf: HubShelf } }, routing };
