import type { DeployedNode } from "../wire/address.ts";
import type { Message } from "../wire/message.ts";
import { describeError } from "./errors.ts";
import { replyTo, type Request } from "./replies.ts";

/** Creates the reply for an error of the application's code. It never throws, because no caller could catch that. */
export function rejectionTo(request: Request, from: DeployedNode, error: unknown): Message | undefined {
  try {
    return replyTo(request, from, { error });
  } catch {
    // A getter within its data has thrown, or the trap of a proxy.
    return replyTo(request, from, { error: describeError(error) });
  }
}
