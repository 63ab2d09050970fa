import { plan } from "riven";
import { Notary } from "./protocol.ts";

export default plan(Notary, { main: { by: "parcel", into: 2 } });
