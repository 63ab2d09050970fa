/** A store with one handler per kind of routing key, and two senders. */
import { On, peer, Role } from "riven";
import { instances, system, type RewrittenSystem } from "riven/runtime";

/** The kinds of routing key. */
export const VARIANTS = ["nothing", "text", "number", "tuple", "computed"] as const;
export type Variant = (typeof VARIANTS)[number];

/** An id and 16 bytes of payload, as in the samples, plus further columns to route by. */
export interface Parcel {
  readonly id: string;
  readonly slot: number;
  readonly shop: string;
  readonly payload: Uint8Array;
}

export interface Errand {
  readonly variant: Variant;
  readonly parcel: Parcel;
}

export function createParcel(n: number): Parcel {
  return { id: `client-1:${String(n)}`, slot: n, shop: `shop-${String(n % 100)}`, payload: new Uint8Array(16) };
}

@Role({ external: true })
export abstract class Client {
  abstract served(): void;
}

@Role()
export class Store {
  @On() nothing(_m: Parcel): void {
    // Not measured.
  }

  @On() text(_m: Parcel): void {
    // Not measured.
  }

  @On() number(_m: Parcel): void {
    // Not measured.
  }

  @On() tuple(_m: Parcel): void {
    // Not measured.
  }

  @On() computed(_m: Parcel): void {
    // Not measured.
  }
}

/** Sends from a handler. */
@Role()
export class Runner {
  private readonly store = peer(() => Store);

  @On() run({ variant, parcel }: Errand): void {
    this.store[variant](parcel);
  }
}

/** Sends from a client. */
export class Sender extends Client {
  /** Selects the routing key of subsequent requests. */
  static variant: Variant = "nothing";
  private readonly store = peer(() => Store);

  request(n: number): string {
    this.store[Sender.variant](createParcel(n));
    return "";
  }

  served(): void {
    // The store never replies.
  }
}

export const routedSystem = system({
  name: "routed",
  roles: [instances(Store, ["store"]), instances(Runner, ["runner"])],
  clients: { driver: Sender },
});

/** Computes a key that colocates messages with the same shop and slot. */
function place(shop: string, slot: number): string {
  return `${shop}/${String(slot)}`;
}

export const rewrittenRouted: RewrittenSystem = {
  components: { Store: { main: Store }, Runner: { main: Runner } },
  routing: {
    roles: {
      Store: {
        components: { main: { partitions: 5, partitioned: true } },
        handlers: {
          nothing: { component: "main" },
          text: { component: "main", key: (m: Parcel) => m.id, by: "m.id" },
          number: { component: "main", key: (m: Parcel) => m.slot, by: "m.slot" },
          tuple: { component: "main", key: (m: Parcel) => [m.shop, m.slot], by: "[m.shop, m.slot]" },
          computed: { component: "main", key: (m: Parcel) => place(m.shop, m.slot), by: "place(m.shop, m.slot)" },
        },
        timers: {},
      },
      Runner: {
        components: { main: { partitions: 1, partitioned: false } },
        handlers: { run: { component: "main" } },
        timers: {},
      },
    },
  },
};
