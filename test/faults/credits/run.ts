import { instances, system } from "riven/runtime";
import { Replica } from "./protocol.ts";

export default system({ name: "credits", roles: [instances(Replica, ["replica-1", "replica-2"])] });
