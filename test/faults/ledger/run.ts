import { instances, system } from "riven/runtime";
import { Ledger } from "./protocol.ts";

export default system({ name: "ledger", roles: [instances(Ledger, ["ledger-1", "ledger-2"])] });
