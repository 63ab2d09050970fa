/** Renders the page's diagram and style sheet without a browser. */
import { renderToStaticMarkup } from "preact-render-to-string";
import { sequenceStyle } from "../../verify/counterexample/render/svgStyle.ts";
import type { Layouts } from "../layout/layout.ts";
import type { View } from "../layout/scene.ts";
import type { Picture } from "../picture/picture.ts";
import diagramCss from "./diagram/diagram.css";
import { Diagram } from "./diagram/diagram.tsx";
import { DARK, filledIn, LIGHT, properties } from "./palette.ts";
import pageCss from "./style.css";

/** Renders a standalone SVG that follows the reader's colour scheme if the viewer supports it. */
export function renderStill(picture: Picture, layouts: Layouts, view: View): string {
  const svg = renderToStaticMarkup(
    <Diagram picture={picture} layout={layouts[view]} view={view} selection={{ kind: "nothing" }} />,
  );
  const css = `${diagramCss}.diagram{background:var(--page)}.hit{fill:none}`.replace(/\s+/g, " ");
  const style = `<style>${filledIn(css, LIGHT)}@media (prefers-color-scheme:dark){${filledIn(css, DARK)}}</style>`;
  return `${svg.replace(/^<svg [^>]*>/, (opening) => opening + style)}\n`;
}

/** Uses the page's colours, so that the timeline follows the theme switch. */
const timelineStyle = sequenceStyle({
  page: "var(--panel)",
  ink: "var(--ink)",
  dim: "var(--dim)",
  line: "var(--line)",
  inside: ["var(--region)", "var(--edge)"],
  external: ["var(--panel)", "var(--edge)"],
  dot: "var(--dim)",
  wrong: ["var(--wrong)", "var(--wrong-tint)"],
  fault: ["var(--ink)", "var(--changed)"],
});

export const pageStyle = [
  `:root{${properties(LIGHT)}}`,
  `@media (prefers-color-scheme:dark){:root{${properties(DARK)}}}`,
  `:root[data-theme="light"]{${properties(LIGHT)}}`,
  `:root[data-theme="dark"]{${properties(DARK)}}`,
  pageCss,
  diagramCss,
  `.timeline{${timelineStyle}}`,
].join("\n");
