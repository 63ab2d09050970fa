/** The style sheet of the page, on which the playground builds. */
import { sequenceStyle } from "../../verify/counterexample/render/svgStyle.ts";
import diagramCss from "./diagram/diagram.css";
import { DARK, LIGHT, properties } from "./palette.ts";
import pageCss from "./style.css";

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
