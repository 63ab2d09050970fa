/**
 * Renders a counterexample diagram as a standalone SVG without scripts or embedded fonts, in light and dark colours.
 */
import type { Diagram, Lifeline, Mark, Panel, Row } from "../diagram/diagram.ts";
import { fit, fold, linesOf, textOf } from "./fit.ts";
import { STYLE } from "./svgStyle.ts";

/** The character width, in pixels, of the widest font in the style sheet. */
export const CHARACTER = 7.25;
const MARGIN = 28;
const ROW = 32;
const LINE = 17;
const HEADER = 46;
const BETWEEN_PANELS = 44;
const TEXT_GAP = 18;
/** The maximum number of characters to the right of the lifelines. The tooltip has the full text. */
const MAX_TEXT = 58;
const REMARK_WIDTH = 64;
const MIN_COLUMN = 84;
const LONGEST_LABEL = 20;

/** The y coordinate at which the lifeline boxes of a panel end. */
export const HEADER_BOTTOM = 26 + HEADER;

/** The marker definitions to which a panel's arrows refer. */
export const ARROW_HEADS = `<defs>${(["plain", "difference", "cycle", "fault"] as const).map(arrowHead).join("")}</defs>`;

export interface RenderedPanel {
  readonly svg: string;
  /** Only the heading and the lifeline boxes, which `svg` also contains. */
  readonly header: string;
  /** The vertical extent of each row, and the centre of its dot. */
  readonly bands: readonly { readonly top: number; readonly height: number; readonly x: number; readonly y: number }[];
  /** The x coordinate of the rows' descriptions. */
  readonly textAt: number;
  readonly width: number;
  readonly height: number;
}

export function renderDiagramAsSvg({ title, summary, rewritten, original }: Diagram): string {
  const left = renderPanel(rewritten);
  const right = renderPanel(original);
  const width = 2 * MARGIN + left.width + BETWEEN_PANELS + right.width;
  const summaryLines = fold(summary, Math.floor((width - 2 * MARGIN) / CHARACTER));
  const top = MARGIN + 30 + summaryLines.length * LINE + 22;
  const height = top + Math.max(left.height, right.height) + MARGIN;
  const divider = MARGIN + left.width + BETWEEN_PANELS / 2;
  return [
    `<svg xmlns="http://www.w3.org/2000/svg" width="${px(width)}" height="${px(height)}" viewBox="0 0 ${px(width)} ${px(height)}" role="img" aria-label="${escape(`${title}: ${summary}`)}">`,
    `<style>${STYLE}</style>`,
    ARROW_HEADS,
    `<rect class="page" width="100%" height="100%"/>`,
    label(title, MARGIN, MARGIN + 14, "title"),
    ...summaryLines.map((line, i) => label(line, MARGIN, MARGIN + 40 + i * LINE, "summary")),
    `<line class="divider" x1="${px(divider)}" y1="${px(top)}" x2="${px(divider)}" y2="${px(height - MARGIN)}"/>`,
    group(MARGIN, top, left.svg),
    group(MARGIN + left.width + BETWEEN_PANELS, top, right.svg),
    "</svg>",
    "",
  ].join("\n");
}

/**
 * Renders the sequence diagram of one run. The page of `riven viz` also calls this function, in a browser.
 *
 * @param hasDescriptions False omits the column to the right of the lifelines.
 */
export function renderPanel(panel: Panel, hasDescriptions = true): RenderedPanel {
  const { heading, lifelines, remarks } = panel;
  const rows = hasDescriptions ? panel.rows : panel.rows.map((row) => ({ ...row, details: [] }));
  const describe = (row: Row): string => (hasDescriptions ? textOf(row, rows, MAX_TEXT) : "");
  const columns = columnsOf(lifelines);
  const textAt = columns.end + TEXT_GAP;
  const texts = rows.flatMap((row) => [describe(row), ...row.details.flatMap((detail) => linesOf(detail, MAX_TEXT))]);
  const remarkLines = remarks.flatMap(({ text, mark }) =>
    fold(text, REMARK_WIDTH).map((line, i) => ({ line, mark, first: i === 0 })),
  );
  const longest = (lines: readonly string[]): number => Math.max(0, ...lines.map((line) => line.length)) * CHARACTER;
  const width = Math.max(
    rows.length === 0 ? 0 : textAt + longest(texts),
    longest(remarkLines.map(({ line }) => line)) + 14,
    heading.length * 8.6,
  );
  let end = rows.length === 0 || lifelines.length === 0 ? 26 : HEADER_BOTTOM + 14;
  const bands = rows.map((row) => {
    const band = { top: end, height: heightOf(row), x: columns.at[row.at] ?? 0, y: middleOf(end) };
    end += band.height;
    return band;
  });
  const tops = bands.map(({ top }) => top);
  const lifelinesTo = (bottom: number): readonly string[] =>
    lifelines.map((lifeline, i) => renderLifeline(lifeline, columns.at[i] ?? 0, columns.widths[i] ?? 0, bottom));
  const remarksTop = end + (rows.length === 0 ? 14 : 26);
  let y = remarksTop;
  const remarkSvg = remarkLines.map(({ line, mark, first }, i) => {
    y += i === 0 ? 0 : first ? LINE + 8 : LINE;
    const bar = `<rect class="bar ${mark ?? "plain"}" x="0" y="${px(y - 12)}" width="3" height="${px(LINE)}"/>`;
    return `${bar}${label(line, 12, y, `text ${mark ?? ""}`)}`;
  });
  const svg = [
    label(heading, 0, 10, "heading"),
    ...rows.map((row, i) => renderBackground(row, tops[i] ?? 0, width)),
    ...lifelinesTo(end),
    ...rows.map((row, i) => renderArrow(row, columns.at, tops, i)),
    ...rows.map((row, i) => renderRow(row, describe(row), columns.at, tops[i] ?? 0, textAt)),
    ...remarkSvg,
  ].join("\n");
  const header = [label(heading, 0, 10, "heading"), ...lifelinesTo(HEADER_BOTTOM)].join("\n");
  return { svg, header, bands, textAt, width, height: Math.max(end, y) + 8 };
}

interface Columns {
  readonly at: readonly number[];
  readonly widths: readonly number[];
  readonly end: number;
}

function columnsOf(lifelines: readonly Lifeline[]): Columns {
  const widths = lifelines.map(({ node, instance }) => {
    const longest = Math.min(Math.max(node.length, instance?.length ?? 0), LONGEST_LABEL);
    return Math.max(longest * CHARACTER + 20, MIN_COLUMN);
  });
  const starts = widths.map((_, i) => widths.slice(0, i).reduce((sum, one) => sum + one + 8, 0));
  return {
    widths,
    at: widths.map((width, i) => (starts[i] ?? 0) + width / 2),
    end: widths.reduce((sum, one) => sum + one + 8, 0),
  };
}

function renderLifeline({ node, instance, external }: Lifeline, x: number, width: number, end: number): string {
  const top = 26;
  const middle = top + HEADER / 2;
  const kind = external ? "external" : "inside";
  return [
    `<line class="lifeline" x1="${px(x)}" y1="${px(top + HEADER)}" x2="${px(x)}" y2="${px(end)}"/>`,
    `<rect class="node ${kind}" x="${px(x - width / 2)}" y="${String(top)}" width="${px(width)}" height="${String(HEADER)}" rx="7"/>`,
    instance === undefined
      ? label(fit(node, LONGEST_LABEL), x, middle + 4.5, "name centred")
      : label(fit(node, LONGEST_LABEL), x, middle - 4, "name centred") +
        label(fit(instance, LONGEST_LABEL), x, middle + 13, "instance centred"),
  ].join("");
}

/** Tints the background of a marked row. */
function renderBackground({ mark, details }: Row, top: number, width: number): string {
  if (mark === undefined) return "";
  const height = ROW - 4 + details.flatMap((detail) => linesOf(detail, MAX_TEXT)).length * LINE;
  return `<rect class="tint ${mark}" x="-8" y="${px(top + 2)}" width="${px(width + 16)}" height="${px(height)}" rx="5"/>`;
}

/** Draws an arrow from a message's send to its delivery, so a steeper arrow means a longer delay. */
function renderArrow(row: Row, at: readonly number[], tops: readonly number[], index: number): string {
  const { arrow, lost, mark } = row;
  if (arrow === undefined) return "";
  const [x1, x2] = [at[arrow.lifeline] ?? 0, at[row.at] ?? 0];
  const y2 = middleOf(tops[index] ?? 0);
  const y1 = arrow.row === undefined ? y2 : middleOf(tops[arrow.row] ?? 0);
  const length = Math.hypot(x2 - x1, y2 - y1);
  if (length === 0) return "";
  const along = (distance: number): readonly [number, number] => [
    x1 + ((x2 - x1) * distance) / length,
    y1 + ((y2 - y1) * distance) / length,
  ];
  const [startX, startY] = along(11);
  const [endX, endY] = along(lost ? length * 0.72 : length - 12);
  const kind = mark ?? "plain";
  const line = `<line class="arrow ${kind}${lost ? " lost" : ""}" x1="${px(startX)}" y1="${px(startY)}" x2="${px(endX)}" y2="${px(endY)}"${lost ? "" : ` marker-end="url(#head-${kind})"`}/>`;
  return lost ? line + cross(endX, endY, kind) : line;
}

function renderRow(row: Row, text: string, at: readonly number[], top: number, textAt: number): string {
  const { mark, details, full } = row;
  const [x, y] = [at[row.at] ?? 0, middleOf(top)];
  return [
    `<g class="row"><title>${escape(full.join("\n"))}</title>`,
    row.lost ? "" : renderDot(row, x, y),
    label(text, textAt, y + 4.5, `text ${mark ?? ""}`),
    ...details
      .flatMap((detail) => linesOf(detail, MAX_TEXT))
      .map((line, i) => label(line, textAt, y + 4.5 + (i + 1) * LINE, `text ${mark ?? "detail"}`)),
    "</g>",
  ].join("");
}

function renderDot({ number, mark, name }: Row, x: number, y: number): string {
  const kind = mark ?? "plain";
  if (number === undefined && mark === "fault" && name === "crash") return cross(x, y, kind);
  if (number === undefined) return `<circle class="seen ${kind}" cx="${px(x)}" cy="${px(y)}" r="4.5"/>`;
  return `<circle class="dot ${kind}" cx="${px(x)}" cy="${px(y)}" r="10"/>${label(String(number), x, y + 4, "number centred")}`;
}

function cross(x: number, y: number, kind: string): string {
  const [left, right, above, below] = [px(x - 5), px(x + 5), px(y - 5), px(y + 5)];
  return `<path class="cross ${kind}" d="M${left} ${above}L${right} ${below}M${left} ${below}L${right} ${above}"/>`;
}

function heightOf({ details }: Row): number {
  return ROW + details.flatMap((detail) => linesOf(detail, MAX_TEXT)).length * LINE;
}

function middleOf(top: number): number {
  return top + ROW / 2;
}

function arrowHead(kind: Mark | "plain"): string {
  return `<marker id="head-${kind}" viewBox="0 0 10 10" refX="9" refY="5" markerWidth="8" markerHeight="8" markerUnits="userSpaceOnUse" orient="auto"><path class="head ${kind}" d="M0 0.5L10 5L0 9.5z"/></marker>`;
}

function group(x: number, y: number, content: string): string {
  return `<g transform="translate(${px(x)} ${px(y)})">\n${content}\n</g>`;
}

function label(text: string, x: number, y: number, kind: string): string {
  return `<text class="${kind.trim()}" x="${px(x)}" y="${px(y)}">${escape(text)}</text>`;
}

function px(value: number): string {
  return String(Math.round(value * 10) / 10);
}

function escape(text: string): string {
  const plain = text.replace(/[^\t\n\P{Cc}]/gu, "·").replace(/\p{Cs}/gu, "\uFFFD");
  return plain.replace(/&/g, "&amp;").replace(/</g, "&lt;").replace(/>/g, "&gt;").replace(/"/g, "&quot;");
}
