import { plan } from "riven";
import { Bank, Coordinator } from "./protocol.ts";

export default [plan(Coordinator, { main: { by: "id", into: 2 } }), plan(Bank, { main: { by: "account", into: 2 } })];

// The first decision stands, whether the votes or a call of `resolve` arrive first.
export const network = [{ unordered: ["ledger.finish", "ledger.prepare"] }];
