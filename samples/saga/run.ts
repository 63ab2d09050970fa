/** Customers compete for two places in each of a few hotels and flights. */
import { peer } from "riven";
import { instances, system, type ExternalEvent } from "riven/runtime";
import { Agency, Customer, Flights, Hotels, type Status } from "./protocol.ts";

const CAPACITY = 2;

/** An operation books a trip, and then looks it up. */
class Traveller extends Customer {
  private readonly agency = peer(() => Agency);

  async request(n: number): Promise<Status | "unknown"> {
    const { trip } = await this.agency.book({ hotel: `hotel-${String(n % 4)}`, flight: `flight-${String(n % 3)}` });
    return await this.agency.status({ trip });
  }
}

/** Lists the request of each booking that was confirmed. */
function confirmed(history: readonly ExternalEvent[]): readonly { hotel: string; flight: string }[] {
  return history.flatMap(({ message, payload, node, request }) => {
    if (message !== "book@reply" || (payload as { value?: { status: Status } }).value?.status !== "confirmed")
      return [];
    const asked = history.find(
      (event) => event.message === "book" && event.node.id === node.id && event.request === request,
    );
    return [asked?.payload as { hotel: string; flight: string }];
  });
}

export default system({
  name: "saga",
  roles: [
    instances(Agency, ["agency"]),
    instances(Hotels, ["hotels"], CAPACITY),
    instances(Flights, ["flights"], CAPACITY),
  ],
  clients: { driver: Traveller },
  invariants: [
    {
      name: "no hotel or flight is overbooked",
      holds: (history) => {
        const items = confirmed(history).flatMap(({ hotel, flight }) => [hotel, flight]);
        return items.every((item) => items.filter((other) => other === item).length <= CAPACITY);
      },
    },
  ],
});
