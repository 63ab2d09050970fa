import { plan } from "riven";
import { Replica } from "./protocol.ts";

export default plan(Replica, { executor: { moves: ["balances"], by: "account", into: 2 } });
