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
  return leavesOf(key).every(
    (leaf) => leaf.kind !== "payload" || leaf.forwarded === true || columnReaches(handler, forward, leaf.path),
  );
}

function columnReaches(handler: Handler, forward: Forward, path: readonly string[]): boolean {
  const isCaptured = forward.live.some(({ binding, term }) => {
    const prefix = term?.kind === "payload" ? term.path : binding === "payload" ? [] : undefined;
    return prefix?.every((segment, i) => segment === path[i]) ?? false;
  });
  // A forward also has a column for each computed value that it carries.
  const isAdded =
    findColumn(handler, path) === undefined &&
    [...forward.live, ...forward.hoisted].some(({ name }) => name === path.join());
  return isCaptured || isAdded || seesPayload(handler, forward.region);
}
