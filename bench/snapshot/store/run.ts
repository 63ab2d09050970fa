import { instances, system } from "riven/runtime";
import { Client, Store } from "./protocol.ts";

export default system({ name: "store", roles: [instances(Store, ["store"])], clients: { driver: Client } });
