import { instances, system } from "riven/runtime";
import { TestMailer } from "./ports.ts";
import { Front, Store } from "./protocol.ts";

export default system({
  name: "store",
  roles: [instances(Store, ["store"]), instances(Front, ["front"])],
  ports: { mailer: () => new TestMailer() },
});
