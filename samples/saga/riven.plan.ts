import { plan } from "riven";
import { Agency, Flights, Hotels } from "./protocol.ts";

export default [
  // `book` has no such column. It draws ids until one belongs to the partition that received the request.
  plan(Agency, { main: { by: "trip", into: 3 } }),
  plan(Hotels, { main: { by: "item", into: 2 } }),
  plan(Flights, { main: { by: "item", into: 2 } }),
];

// A cancellation also holds against a reservation that arrives later.
export const network = [
  { unordered: ["Flights.cancel", "Flights.reserve"] },
  { unordered: ["Hotels.cancel", "Hotels.reserve"] },
];
