import { plan } from "riven";
import { Leases, Seats, Stopwatch } from "./protocol.ts";

export default [
  plan(Leases, { main: { by: "name", into: 2 } }),
  plan(Seats, { main: { by: "name", into: 2, restart: "alone" } }),
  plan(Stopwatch, { main: { by: "name", into: 2, borrows: ["reset"] } }),
];
