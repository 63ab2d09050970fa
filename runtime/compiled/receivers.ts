/** Checks the two kinds of receivers that compiled code trusts. A type proves neither, so the value decides. */
import { compiledActivation } from "../state/membraneTracker.ts";
import { TAKES_UNREAD } from "../wire/codec/unread.ts";
import { leave } from "./leaveCompiled.ts";

/** Replaces `this` in a role's `this.x = y`. Only the fields of the running instance log their own assignments. */
export function role(receiver: unknown): unknown {
  const { tracker } = compiledActivation;
  return tracker === undefined || receiver === tracker.instance ? receiver : leave(tracker);
}

/** Replaces the receiver of a send whose payload may have an encoded part, which an imitation would read. */
export function reference(receiver: { readonly [TAKES_UNREAD]?: true } | null | undefined): unknown {
  const { tracker } = compiledActivation;
  // A send to a missing receiver fails by itself, which must not cost the instance its compiled code.
  if (tracker === undefined || receiver === undefined || receiver === null) return receiver;
  return receiver[TAKES_UNREAD] === true ? receiver : leave(tracker);
}
