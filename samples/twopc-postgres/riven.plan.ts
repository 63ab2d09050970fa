import { plan } from "riven";
import { Bank, Coordinator } from "./protocol.ts";

export default [plan(Coordinator, { main: { by: "id", into: 2 } }), plan(Bank, { main: { by: "account", into: 2 } })];

export const network = "unordered";
