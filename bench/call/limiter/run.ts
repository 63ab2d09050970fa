import { instances, system } from "riven/runtime";
import { ExpiringLimiter, LayeredLimiter, Limiter } from "./protocol.ts";

export default system({
  name: "limiter",
  roles: [
    instances(Limiter, ["limiter"]),
    instances(LayeredLimiter, ["limiter"]),
    instances(ExpiringLimiter, ["limiter"]),
  ],
});
