/**
 * Finds the message paths that make stale reads possible. A node that learns of an activation from its output may then
 * send a message whose handler must observe that activation's effects. External roles count as one node, and any input
 * of a node can lead to any of its outputs.
 *
 * There is a path from `put` to `get`, because a client that receives `got` may then send `get`. It could arrive before
 * a forward of the write:
 *
 *     @On() put(m: { id: string }, from: Ref<Client>) { this.seen.add(m.id); from.got({ text: "stored" }); }
 *     @Ask() get(m: { id: string }): boolean { return this.seen.has(m.id); }
 *
 * There is none from this `put`, because no node learns that it has run:
 *
 *     @On() put(m: { id: string }) { this.seen.add(m.id); }
 */
import type { Role } from "../../model/protocol.ts";
import type { MessageHop, MessageFlow } from "./inferMessageFlow.ts";

/** The sends of one handler from which a path may start. */
export interface Causes {
  readonly handler: string;
  /** Effect ids; undefined selects all effects. */
  readonly effects: readonly number[] | undefined;
}

/**
 * Finds a shortest message path from one of `causes` to one of the handlers `inputs` of the same role, or to a reply
 * that one awaits.
 */
export function findPath(
  flow: MessageFlow,
  role: Role,
  causes: readonly Causes[],
  inputs: readonly string[],
): readonly MessageHop[] | undefined {
  const isCause = ({ from }: MessageHop): boolean => {
    if (from.kind === "external" || from.role !== role.name) return false;
    return causes
      .filter(({ handler }) => handler === from.handler)
      .some(({ effects }) => from.kind !== "send" || effects === undefined || effects.includes(from.effect));
  };
  const isInput = ({ to }: MessageHop): boolean => to.role === role.name && inputs.includes(to.handler);
  const reached = new Set<string>();
  let paths = flow.hops.filter(isCause).map((edge): readonly MessageHop[] => [edge]);
  while (paths.length > 0) {
    const found = paths.find((path) => path.slice(-1).some(isInput));
    if (found !== undefined) return found;
    paths = paths.flatMap((path) => {
      const [last] = path.slice(-1);
      const next = last === undefined ? "" : nodeOf(flow, last.to.role);
      if (reached.has(next)) return [];
      reached.add(next);
      return flow.hops.filter(({ from }) => nodeOf(flow, from.role) === next).map((edge) => [...path, edge]);
    });
  }
  return undefined;
}

const OUTSIDE = "";

function nodeOf({ externals }: MessageFlow, role: string): string {
  return externals.includes(role) ? OUTSIDE : role;
}
