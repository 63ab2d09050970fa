/** Renders the page's diagram and style sheet without a browser. */
import { renderToStaticMarkup } from "preact-render-to-string";
import type { Layouts } from "../layout/layout.ts";
import type { View } from "../layout/scene.ts";
import type { Picture } from "../picture/picture.ts";
import diagramCss from "./diagram/diagram.css";
import { Diagram } from "./diagram/diagram.tsx";
import { DARK, filledIn, LIGHT } from "./palette.ts";

export { pageStyle } from "./pageStyle.ts";

/** Renders a standalone SVG that follows the reader's colour scheme if the viewer supports it. */
export function renderStill(picture: Picture, layouts: Layouts, view: View): string {
  const svg = renderToStaticMarkup(
    <Diagram picture={picture} layout={layouts[view]} view={view} selection={{ kind: "nothing" }} />,
  );
  const css = `${diagramCss}.diagram{background:var(--page)}.hit{fill:none}`.replace(/\s+/g, " ");
  const style = `<style>${filledIn(css, LIGHT)}@media (prefers-color-scheme:dark){${filledIn(css, DARK)}}</style>`;
  return `${svg.replace(/^<svg [^>]*>/, (opening) => opening + style)}\n`;
}
