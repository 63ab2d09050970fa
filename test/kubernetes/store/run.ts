import { instances, system } from "riven/runtime";
import { Store } from "./protocol.ts";

export default system({ name: "store", roles: [instances(Store, ["store"], "first", process.env["PASSWORD"] ?? "")] });
