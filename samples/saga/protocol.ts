/** Books a room and a seat together. If either service refuses or does not answer, both reservations are cancelled. */
import { randomUUID } from "node:crypto";
import { Ask, Durable, peer, Role, type Ref } from "riven";

export interface Reservation {
  readonly trip: string;
  /** A hotel or a flight. */
  readonly item: string;
}

export type Status = "pending" | "confirmed" | "cancelled";

@Role({ external: true })
export abstract class Customer {}

/** Holds a limited number of places for each item. Both of its handlers are idempotent. */
abstract class Inventory {
  @Durable() private readonly items = new Map<string, { held: Set<string>; cancelled: Set<string> }>();

  constructor(private readonly capacity = 2) {}

  @Ask({ deadline: 1000 }) reserve({ trip, item }: Reservation): boolean {
    const { held, cancelled } = this.entry(item);
    // A cancellation may overtake its reservation.
    if (cancelled.has(trip)) return false;
    if (!held.has(trip) && held.size >= this.capacity) return false;
    held.add(trip);
    return true;
  }

  @Ask({ deadline: 1000 }) cancel({ trip, item }: Reservation): boolean {
    const { held, cancelled } = this.entry(item);
    cancelled.add(trip);
    return held.delete(trip);
  }

  private entry(item: string): { held: Set<string>; cancelled: Set<string> } {
    const entry = this.items.get(item) ?? { held: new Set<string>(), cancelled: new Set<string>() };
    this.items.set(item, entry);
    return entry;
  }
}

@Role()
export class Hotels extends Inventory {}

@Role()
export class Flights extends Inventory {}

const ATTEMPTS = 3;

@Role()
export class Agency {
  private readonly hotels = peer(() => Hotels);
  private readonly flights = peer(() => Flights);

  @Durable() private readonly trips = new Map<string, { hotel: string; flight: string; status: Status }>();

  @Ask({ deadline: 10_000 })
  async book(m: { hotel: string; flight: string }, _from: Ref<Customer>): Promise<{ trip: string; status: Status }> {
    const trip = randomUUID();
    this.trips.set(trip, { ...m, status: "pending" });
    try {
      // riven-disable-next-line RVN167 -- this sample does not resume trips after a crash; see README.md
      const places = await Promise.all([
        this.hotels.reserve({ trip, item: m.hotel }),
        this.flights.reserve({ trip, item: m.flight }),
      ]);
      if (places.includes(false)) throw new Error("Sold out.");
      this.trips.set(trip, { ...m, status: "confirmed" });
      return { trip, status: "confirmed" };
    } catch {
      // After a deadline the outcome is unknown, so both reservations are cancelled whichever one failed.
      this.trips.set(trip, { ...m, status: "cancelled" });
      await Promise.allSettled([
        retry(() => this.hotels.cancel({ trip, item: m.hotel })),
        retry(() => this.flights.cancel({ trip, item: m.flight })),
      ]);
      return { trip, status: "cancelled" };
    }
  }

  @Ask() status(m: { trip: string }, _from: Ref<Customer>): Status | "unknown" {
    return this.trips.get(m.trip)?.status ?? "unknown";
  }
}

async function retry<T>(request: () => Promise<T>): Promise<T> {
  for (let attempt = 1; ; attempt++) {
    try {
      return await request();
    } catch (error) {
      if (attempt === ATTEMPTS) throw error;
      await new Promise((resolve) => setTimeout(resolve, 100 * 2 ** attempt));
    }
  }
}
