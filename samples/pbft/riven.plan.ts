// Written by `riven plan` (adc9e7fa). You may edit this file; replacing it then takes --force.
// Predicted speedup: 4.7 (3.3 to 4.7) on 28 machines, of a budget of 32. Bottleneck: Replica.main.
// Workload: bench.ts, 2048 commands in flight. Confirmed by replay.
import { plan } from "riven";
import { Replica } from "./protocol.ts";

export default [
  plan(Replica, {
    // Load: 100 % of the bottleneck's. Rule: partial partitioning. A coordinator takes one more
    // machine.
    main: { by: "slot", into: 5 },
    // Load: 91 % of the bottleneck's. Rule: mutually independent decoupling.
    requestHandler: {
      moves: ["retire", "request", "decided", "checkpoint", "progressOverdue", "suspended", "viewChange", "newView"],
    },
  }),
];
