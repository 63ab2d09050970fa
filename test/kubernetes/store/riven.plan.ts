import { plan } from "riven";
import { Store } from "./protocol.ts";

export default plan(Store, { main: { by: "key", into: 2 } });
