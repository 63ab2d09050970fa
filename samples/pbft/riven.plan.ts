// Written by `riven plan` (02cce00f). You may edit this file; replacing it then takes --force.
// Predicted speedup: 3.4 (2.6 to 4.4) on 32 machines, of a budget of 32. Bottleneck: Replica.main.
// Workload: bench.ts, 2048 commands in flight.
import { plan } from "riven";
import { Replica } from "./protocol.ts";

export default [
  plan(Replica, {
    // Load: 90 % of the bottleneck's. Rules: mutually independent decoupling, partial partitioning.
    // A coordinator takes one more machine.
    collector: {
      moves: ["prePrepare", "adopt", "prepare", "commit", "truncate", "suspend", "resume"],
      by: "slot",
      into: 6,
    },
  }),
];

export const network = "unordered";
