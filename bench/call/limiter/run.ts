import { instances, system } from "riven/runtime";
import { ExpiringLimiter, Limiter } from "./protocol.ts";

export default system({
  name: "limiter",
  roles: [instances(Limiter, ["limiter"]), instances(ExpiringLimiter, ["limiter"])],
});
