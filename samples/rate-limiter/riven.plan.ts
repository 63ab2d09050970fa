import { plan } from "riven";
import { RateLimiter } from "./protocol.ts";

export default plan(RateLimiter, { main: { by: "key", into: 3 } });
