/** Renders a view of a protocol as a Mermaid flowchart. */
import { noteOf } from "./layout/measures.ts";
import { sceneOf, type SceneCard, type View } from "./layout/scene.ts";
import type { Picture } from "./picture/picture.ts";

export function toMermaid(picture: Picture, view: View): string {
  const { cards, messages } = sceneOf(picture, view);
  const nameOf = (id: string): string => `c${String(cards.findIndex((card) => card.id === id))}`;
  const roles = [...Map.groupBy(cards, ({ role }) => role)];
  const edges = Map.groupBy(
    messages,
    ({ from, to, kind }) => `${nameOf(from)} ${kind === "internal" ? "-.->" : "-->"}|%| ${nameOf(to)}`,
  );
  const labelOfEdge = (group: typeof messages): string => `"${group.map(({ name }) => escape(name)).join("<br>")}"`;
  return [
    "flowchart LR",
    ...roles.flatMap(([role, own], index) => {
      const nodes = own.map((card) => `${nameOf(card.id)}["${labelOf(card)}"]`);
      if (own.length === 1) return nodes.map((node) => `  ${node}`);
      return [`  subgraph r${String(index)}["${escape(role)}"]`, ...nodes.map((node) => `    ${node}`), "  end"];
    }),
    ...[...edges].map(([edge, group]) => `  ${edge.replace("%", () => labelOfEdge(group))}`),
  ]
    .join("\n")
    .concat("\n");
}

function labelOf(card: SceneCard): string {
  const times = card.partitions > 1 ? ` ×${String(card.partitions)}` : "";
  const rows = card.rows.map((row) => {
    const note = noteOf(row);
    return escape(note === "" ? row.name : `${row.name}: ${note}`);
  });
  return [`<b>${escape(card.heading)}${times}</b>`, ...rows].join("<br>");
}

/** Replaces everything except letters, digits and safe punctuation with Mermaid's numeric entities. */
function escape(text: string): string {
  return text.replace(/[^\p{L}\p{N} _.,:×…-]/gu, (sign) => `#${String(sign.codePointAt(0))};`);
}
