// Written by `riven plan` (e74fc5a4). You may edit this file; replacing it then takes --force.
// Predicted speedup: 4.2 (2.5 to 4.8) on 32 machines, of a budget of 32. Bottleneck: Replica.main.
// Workload: bench.ts, 2048 commands in flight. Confirmed by replay.
import { plan } from "riven";
import { Replica } from "./protocol.ts";

export default [
  plan(Replica, {
    // Load: 100 % of the bottleneck's. Rule: partial partitioning. A coordinator takes one more
    // machine.
    main: { by: "slot", into: 6 },
    // Load: 88 % of the bottleneck's. Rule: mutually independent decoupling.
    requestHandler: {
      moves: ["request", "decided", "checkpoint", "progressOverdue", "suspended", "viewChange", "newView"],
    },
  }),
];
