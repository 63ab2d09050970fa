/** The system has one node. Its client is the HTTP service, so it needs no load driver. */
import { instances, system } from "riven/runtime";
import { Counters } from "./protocol.ts";

export default system({ name: "counter", roles: [instances(Counters, ["counters"])] });
