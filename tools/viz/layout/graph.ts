/** The picture as a graph, in Graphviz's language. Names on lines are nodes, so that nothing ever covers them. */
import type { Line } from "./layout.ts";
import { measureLabel, type CardMeasures, type Size } from "./measures.ts";
import type { Scene, SceneMessage } from "./scene.ts";

/** What goes between the same two cards shares a line. Messages of a card to itself have none. */
export type Bundle = Pick<Line, "ends" | "internal" | "messages"> & { readonly size: Size };

export function bundleMessages({ cards, messages }: Scene): readonly Bundle[] {
  const isOutside = (id: string): boolean => cards.some((card) => card.external && card.id === id);
  const ways = new Map<string, SceneMessage[]>();
  for (const message of messages) {
    const { from, to, kind } = message;
    if (from === to) continue;
    const way = JSON.stringify([kind, ...[from, to].sort()]);
    ways.set(way, [...(ways.get(way) ?? []), message]);
  }
  return [...ways.values()].flatMap((those) => {
    const [first] = those;
    if (first === undefined) return [];
    const { from, to, kind } = first;
    const indexes = those.map(({ index }) => index);
    // Graphviz draws from the first end to the second, and what comes from outside is where reading begins.
    const ends = isOutside(to) ? ([to, from] as const) : ([from, to] as const);
    return [{ ends, messages: indexes, internal: kind === "internal", size: measureLabel(those) }];
  });
}

export interface Arrangement {
  readonly direction: "LR" | "TB";
  /** One ranking for the whole graph, instead of one for each role. */
  readonly together: boolean;
}

/** The room above the cards of a role, for its name. */
const ROLE_HEADING = 24;
const DOTS_PER_INCH = 72;

export function toDot(
  { cards }: Scene,
  measured: ReadonlyMap<string, CardMeasures>,
  bundles: readonly Bundle[],
  { direction, together }: Arrangement,
): string {
  const inches = (dots: number): string => (dots / DOTS_PER_INCH).toFixed(3);
  const node = (id: string, { width, height }: Size): string =>
    `${JSON.stringify(id)} [width=${inches(width)}, height=${inches(height)}];`;
  const labelled = bundles.map((bundle, index) => ({ ...bundle, id: labelId(index) }));
  const roleOf = (id: string): string | undefined => cards.find((card) => card.id === id)?.role;
  const isWithin = (role: string, { ends }: Bundle): boolean => ends.every((end) => roleOf(end) === role);
  const roles = [...new Set(cards.map(({ role }) => role))];
  const clusters = roles.map((name) => {
    const nodes = [
      ...cards.flatMap(({ id, role }) =>
        role === name ? [node(id, measured.get(id)?.outer ?? { width: 0, height: 0 })] : [],
      ),
      ...labelled.filter((bundle) => isWithin(name, bundle)).map(({ id, size }) => node(id, size)),
    ];
    if (nodes.length === 1) return nodes.join("");
    const heading = `<<table border="0" fixedsize="true" width="40" height="${String(ROLE_HEADING)}"><tr><td></td></tr></table>>`;
    return `subgraph ${JSON.stringify(clusterId(name))} { margin=14; label=${heading};\n${nodes.join("\n")} }`;
  });
  return [
    `digraph { rankdir=${direction}; nodesep=0.3; ranksep=0.32; newrank=${String(together)};`,
    'node [shape=box, fixedsize=true, label=""]; edge [arrowhead=none];',
    ...clusters,
    ...labelled.filter((bundle) => !roles.some((name) => isWithin(name, bundle))).map(({ id, size }) => node(id, size)),
    ...labelled.map(({ id, ends }) => [ends[0], id, ends[1]].map((end) => JSON.stringify(end)).join(" -> ")),
    "}",
  ].join("\n");
}

export function clusterId(role: string): string {
  return `cluster ${role}`;
}

export function labelId(index: number): string {
  return `label ${String(index)}`;
}
