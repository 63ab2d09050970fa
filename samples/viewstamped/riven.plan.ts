// Written by `riven plan` (0f7d44bc). You may edit this file; replacing it then takes --force.
// Predicted speedup: 2.0 (1.8 to 2.2) on 15 machines, of a budget of 25. Bottleneck: Replica.main.
// Workload: run.ts, 2048 commands in flight.
import { plan } from "riven";
import { Replica } from "./protocol.ts";

export default [
  plan(Replica, {
    // Load: 66 % of the bottleneck's. Rule: mutually independent decoupling.
    collector: { moves: ["prepareOk"] },
    // Load: 66 % of the bottleneck's. Rule: functional decoupling.
    broadcaster: { moves: ["request -> Replica.prepare"] },
  }),
];

export const network = "unordered";
