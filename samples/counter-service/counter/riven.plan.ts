import { plan } from "riven";
import { Counters } from "./protocol.ts";

export default plan(Counters, { main: { by: "name", into: 3 } });
