// Written by `riven plan` (fa73feae). You may edit this file; replacing it then takes --force.
// Predicted speedup: 5.7 (4.1 to 7.8) on 28 machines, of a budget of 32. Bottleneck:
// Replica.requestHandler.
// Workload: bench.ts, 2048 commands in flight. Not confirmed by replay.
import { plan } from "riven";
import { Replica } from "./protocol.ts";

export default [
  plan(Replica, {
    // Load: 95 % of the bottleneck's. Rule: partial partitioning. A coordinator takes one more
    // machine.
    main: { by: "slot", into: 5 },
    // Load: 100 % of the bottleneck's. Rule: mutually independent decoupling.
    requestHandler: { moves: ["retire", "request", "decided", "checkpoint", "progressOverdue", "suspended", "viewChange", "newView"] },
  }),
];
