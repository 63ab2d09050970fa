import { plan } from "riven";
import { Server } from "./protocol.ts";

export default plan(Server, {
  consensus: {},
  store: { moves: ["decided"] },
});
