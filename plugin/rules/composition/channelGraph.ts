/**
 * The graph of a finished plan. Its nodes are components, and its edges are the forwards that access state.
 *
 * This file decides nothing. The composition rules, such as channelShapes.ts, search the graph.
 */
import type { Component, Forward } from "../../model/component.ts";

export interface ChannelEdge {
  readonly from: Component;
  readonly to: Component;
  readonly forward: Forward;
}

/** Tests whether a forward accesses state. Any other forward is only a delayed send. */
export function isStateful({ channel }: Forward): boolean {
  return channel !== undefined && channel !== "once";
}

export function edgesOf(components: readonly Component[]): readonly ChannelEdge[] {
  return components.flatMap((to) =>
    to.forwards
      .filter(isStateful)
      .flatMap((forward) =>
        components.filter(({ name }) => name === forward.from).map((from) => ({ from, to, forward })),
      ),
  );
}

/** Returns `begin` and the components that are reachable from it, nearest first. */
export function reachable(begin: Component, edges: readonly ChannelEdge[]): readonly Component[] {
  const found = new Set([begin]);
  for (const component of found) for (const { from, to } of edges) if (from === component) found.add(to);
  return [...found];
}

/** Returns `begin` and the components that edges in either direction connect to it, nearest first. */
export function connected(begin: Component, edges: readonly ChannelEdge[]): readonly Component[] {
  return reachable(begin, [...edges, ...edges.map((edge) => ({ ...edge, from: edge.to, to: edge.from }))]);
}
