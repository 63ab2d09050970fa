import { instances, system } from "riven/runtime";
import { Locks } from "./protocol.ts";

export default system({ name: "locks", roles: [instances(Locks, ["locks"], 60_000)] });
