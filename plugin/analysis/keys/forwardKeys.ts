import type { Forward } from "../../model/component.ts";
import type { Region } from "../../model/effect.ts";
import type { Handler } from "../../model/protocol.ts";
import { contains } from "../../model/span.ts";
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
  const isCaptured = forward.live.some(({ binding, name, term }) => {
    const prefix =
      term?.kind === "payload" ? term.path : binding === "payload" && name === handler.payload?.name ? [] : undefined;
    return prefix?.every((segment, i) => segment === path[i]) ?? false;
  });
  return isCaptured || isPayloadVisible(handler, forward);
}

function isPayloadVisible({ payload, body, span }: Handler, { region }: Forward): boolean {
  // A destructured parameter has no name by which to reach the payload.
  if (payload === undefined || "{[".includes(payload.name.charAt(0))) return false;
  if (!contains(span, region)) return false;
  const hides = (candidate: Region): boolean =>
    contains(candidate.span, region) && (candidate.declares.includes(payload.name) || candidate.children.some(hides));
  return body === undefined || !hides(body.root);
}
