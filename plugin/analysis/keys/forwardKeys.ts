import type { Forward } from "../../model/component.ts";
import { seesPayload, type Handler, findColumn } from "../../model/protocol.ts";
import { leavesOf } from "../dependencies/equations.ts";
import type { RouteTerm } from "./keyTerms.ts";

/**
 * Tests whether a forward can be routed by a key over its handler's message. Each column of the key must be captured,
 * alone or within an enclosing object, or else the payload must be in scope at the moved statement, so that the emitter
 * can add the column.
 */
export function keyReachesForward(handler: Handler, forward: Forward, key: RouteTerm): boolean {
  return leavesOf(key).every((leaf) => leaf.kind !== "payload" || columnReaches(handler, forward, leaf.path));
}

function columnReaches(handler: Handler, forward: Forward, path: readonly string[]): boolean {
  const isCaptured = forward.live.some(({ binding, term }) => {
    const prefix = term?.kind === "payload" ? term.path : binding === "payload" ? [] : undefined;
    return prefix?.every((segment, i) => segment === path[i]) ?? false;
  });
  // A column that the message lacks is one that the forward adds.
  return isCaptured || findColumn(handler, path.slice(0, 1)) === undefined || seesPayload(handler, forward.region);
}
