/** Lays out cards and lines with Graphviz, and converts its output to boxes and SVG paths. */
import type { Graphviz } from "@hpcc-js/wasm-graphviz";
import { importOptionalPeer } from "../../optionalPeers.ts";
import type { Picture } from "../picture/picture.ts";
import { bundleMessages, clusterId, labelId, toDot, type Arrangement, type Bundle } from "./graph.ts";
import type { Box, Layout, Layouts, Line, Point } from "./layout.ts";
import { measureCard, type CardMeasures, type Size } from "./measures.ts";
import { sceneOf, type Scene, type View } from "./scene.ts";

const DIRECTIONS: readonly Arrangement["direction"][] = ["LR", "TB"];

/** The typical space available on the page. The arrangement that fits it at the largest scale wins. */
const VIEWPORT: Size = { width: 1100, height: 820 };

/**
 * Lays out both views in the same direction, so that they are easy to compare.
 *
 * @throws UsageError if Graphviz is not installed.
 */
export async function computeLayout(picture: Picture): Promise<Layouts> {
  const peer = await importOptionalPeer(() => import("@hpcc-js/wasm-graphviz"));
  const graphviz = await peer.Graphviz.load();
  const arranged = (view: View, direction: Arrangement["direction"]): Layout =>
    largest(
      [true, false].map((globalRanking) => arrange(graphviz, sceneOf(picture, view), { direction, globalRanking })),
    );
  const after = largest(DIRECTIONS.map((direction) => arranged("after", direction)));
  return { before: arranged("before", after.direction), after };
}

function largest(layouts: readonly Layout[]): Layout {
  const scale = ({ width, height }: Size): number => Math.min(VIEWPORT.width / width, VIEWPORT.height / height);
  return layouts.reduce((best, layout) => (scale(layout) > scale(best) * 1.05 ? layout : best));
}

function arrange(graphviz: Graphviz, scene: Scene, arrangement: Arrangement): Layout {
  const cards = new Map(scene.cards.map((card) => [card.id, measureCard(card)]));
  const bundles = bundleMessages(scene);
  const drawn = JSON.parse(graphviz.layout(toDot(scene, cards, bundles, arrangement), "json")) as GraphvizOutput;
  return { ...readLayout(drawn, cards, bundles), direction: arrangement.direction };
}

/** The subset of Graphviz's JSON output that is used. Its origin is the lower left corner. */
interface GraphvizOutput {
  readonly bb: string;
  readonly objects?: readonly { readonly name: string; readonly bb?: string; readonly pos?: string }[];
  readonly edges?: readonly { readonly pos: string }[];
}

const MARGIN = 8;

function readLayout(
  { bb, objects = [], edges = [] }: GraphvizOutput,
  cards: ReadonlyMap<string, CardMeasures>,
  bundles: readonly Bundle[],
): Omit<Layout, "direction"> {
  const [left = 0, bottom = 0, right = 0, top = 0] = numbers(bb);
  const place = ([x = 0, y = 0]: readonly number[]): Point => [round(x - left + MARGIN), round(top - y + MARGIN)];
  const boxOf = (name: string, { width, height }: Size): Box => {
    const [x, y] = place(numbers(objects.find((one) => one.name === name)?.pos ?? ""));
    return { x: round(x - width / 2), y: round(y - height / 2), width, height };
  };
  const pathOf = (edge: number): string => {
    const [start, ...rest] = (edges[edge]?.pos ?? "").split(" ").map((point) => place(numbers(point)).join());
    return `M${start ?? ""}C${rest.join(" ")}`;
  };
  const surroundings = objects.flatMap(({ name, bb: box }) => {
    if (box === undefined) return [];
    const [x0 = 0, y0 = 0, x1 = 0, y1 = 0] = numbers(box);
    const [x, y] = place([x0, y1]);
    return [[name.slice(clusterId("").length), { x, y, width: round(x1 - x0), height: round(y1 - y0) }] as const];
  });
  return {
    width: round(right - left + 2 * MARGIN),
    height: round(top - bottom + 2 * MARGIN),
    roles: Object.fromEntries(surroundings),
    cards: Object.fromEntries(
      [...cards].map(([id, { width, height, outer, chips }]) => [id, { ...boxOf(id, outer), width, height, chips }]),
    ),
    lines: bundles.map(({ size, ...bundle }, index): Line => ({
      ...bundle,
      label: boxOf(labelId(index), size),
      segments: [pathOf(2 * index), pathOf(2 * index + 1)],
    })),
  };
}

function numbers(text: string): readonly number[] {
  return text.split(",").map(Number);
}

function round(value: number): number {
  return Math.round(value * 10) / 10;
}
