import { plan } from "riven";
import { Server } from "./protocol.ts";

export default plan(Server, {
  executor: { moves: ["apply"], by: "command.key", into: 3 },
});

// The log orders the commands, and each answer names its request.
export const network = [{ unordered: "Client.done" }];
