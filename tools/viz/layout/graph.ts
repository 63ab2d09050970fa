/** Converts a scene to Graphviz's DOT language. Line labels are nodes, so that nothing overlaps them. */
import type { Line } from "./layout.ts";
import { measureLabel, type CardMeasures, type Size } from "./measures.ts";
import type { Scene } from "./scene.ts";

/** The messages between two cards, which share one line. Messages from a card to itself are not drawn. */
export type Bundle = Pick<Line, "ends" | "internal" | "messages"> & { readonly size: Size };

export function bundleMessages({ cards, messages }: Scene): readonly Bundle[] {
  const isOutside = (id: string): boolean => cards.some((card) => card.external && card.id === id);
  const crossing = messages.filter(({ from, to }) => from !== to);
  const routes = Map.groupBy(crossing, ({ from, to, kind }) => JSON.stringify([kind, ...[from, to].sort()]));
  return [...routes.values()].flatMap((group) => {
    const [first] = group;
    if (first === undefined) return [];
    const { from, to, kind } = first;
    const indexes = group.map(({ index }) => index);
    // Graphviz ranks the first end before the second, and the diagram should start with external roles.
    const ends = isOutside(to) ? ([to, from] as const) : ([from, to] as const);
    return [{ ends, messages: indexes, internal: kind === "internal", size: measureLabel(group) }];
  });
}

export interface Arrangement {
  readonly direction: "LR" | "TB";
  /** Ranks the whole graph at once instead of each role separately. */
  readonly globalRanking: boolean;
}

/** The height reserved for a role's name above its cards. */
const ROLE_HEADING = 24;
const DOTS_PER_INCH = 72;

export function toDot(
  { cards }: Scene,
  measured: ReadonlyMap<string, CardMeasures>,
  bundles: readonly Bundle[],
  { direction, globalRanking }: Arrangement,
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
    `digraph { rankdir=${direction}; nodesep=0.3; ranksep=0.32; newrank=${String(globalRanking)};`,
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
