import { instances, system } from "riven/runtime";
import { Leases, Seats, Stopwatch } from "./protocol.ts";

export default system({
  name: "leases",
  roles: [instances(Leases, ["east", "west"]), instances(Seats, ["seats"]), instances(Stopwatch, ["stopwatch"])],
});
