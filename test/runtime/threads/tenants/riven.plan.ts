import { plan } from "riven";
import { Shop } from "./protocol.ts";

export default plan(Shop, { main: { by: "tenant", into: 2, borrows: ["move"] } });

export const network = "unordered";
