/** Renders a diagram for the terminal. */
import type { Detail, Diagram, Lifeline, Mark, Panel, Row } from "../diagram/diagram.ts";
import { fit, fold, linesOf, textOf } from "./fit.ts";
import { stripVTControlCharacters } from "node:util";

export interface TextOptions {
  /** Characters per line. The two panels appear side by side if both fit. */
  readonly width: number;
  readonly colours: Colours;
}

/** Bounds on the width of the text to the right of the lifelines. */
const MIN_TEXT_WIDTH = 30;
const MAX_TEXT_WIDTH = 76;
const MAX_REMARK_WIDTH = 100;
/** With less, two panels side by side would cut most payloads. */
const SHARED_TEXT_WIDTH = 50;
const PANEL_GAP = "   ";
/** The width of the activation number column, as in `(12) `. */
const NUMBER_WIDTH = 5;

export function renderDiagramAsText({ rewritten, original }: Diagram, options: TextOptions): string {
  const { colours } = options;
  // Some terminals report a width of 0.
  const width = Math.max(options.width, MIN_TEXT_WIDTH);
  const minWidths = [rewritten, original].map((panel) => minWidth(panel));
  const room = width - PANEL_GAP.length - minWidths.reduce((sum, one) => sum + one, 0);
  if (room < 0) {
    return [rewritten, original]
      .map((panel) => renderPanel(panel, width, colours).map((line) => line.trimEnd()))
      .map((lines) => lines.join("\n"))
      .join("\n\n");
  }
  const left = renderPanel(rewritten, (minWidths[0] ?? 0) + Math.floor(room / 2), colours);
  const right = renderPanel(original, (minWidths[1] ?? 0) + Math.ceil(room / 2), colours);
  const leftWidth = Math.max(...left.map(visibleLength));
  return Array.from({ length: Math.max(left.length, right.length) }, (_, i) => {
    const line = left[i] ?? "";
    return `${line}${" ".repeat(leftWidth - visibleLength(line))}${PANEL_GAP}${right[i] ?? ""}`.trimEnd();
  }).join("\n");
}

function visibleLength(line: string): number {
  return Array.from(stripVTControlCharacters(line)).length;
}

function minWidth({ lifelines }: Panel): number {
  return SHARED_TEXT_WIDTH + (lifelines.length === 0 ? 0 : NUMBER_WIDTH + centresOf(lifelines).end);
}

function renderPanel(panel: Panel, width: number, colours: Colours): readonly string[] {
  const { heading, lifelines, rows, remarks } = panel;
  const centres = centresOf(lifelines);
  // With many lifelines, exceed the requested width rather than truncate the text beyond recognition.
  const textWidth = Math.max(Math.min(width - NUMBER_WIDTH - centres.end, MAX_TEXT_WIDTH), MIN_TEXT_WIDTH);
  return [
    colours.bold(fit(heading, width)),
    ...(lifelines.length === 0 ? [] : headers(lifelines, centres, colours)),
    ...rows.flatMap((row) => renderRow(row, panel, centres, textWidth, colours)),
    ...remarks.flatMap((remark) => renderRemark(remark, Math.min(width, MAX_REMARK_WIDTH), colours)),
  ];
}

interface Centres {
  /** The column of each lifeline. */
  readonly at: readonly number[];
  readonly widths: readonly number[];
  /** The column at which the text begins. */
  readonly end: number;
}

function centresOf(lifelines: readonly Lifeline[]): Centres {
  const widths = lifelines.map(({ node, instance }) => Math.max(labelWidth(node), labelWidth(instance ?? "")) + 2);
  const at = widths.map((width, i) => widths.slice(0, i).reduce((sum, one) => sum + one, 0) + Math.floor(width / 2));
  return { at, widths, end: widths.reduce((sum, one) => sum + one, 0) + 1 };
}

const LONGEST_LABEL = 14;

function labelWidth(label: string): number {
  return Math.min(Math.max(label.length, 4), LONGEST_LABEL);
}

function headers(lifelines: readonly Lifeline[], { widths }: Centres, colours: Colours): readonly string[] {
  const line = (labelOf: (lifeline: Lifeline) => string): string =>
    " ".repeat(NUMBER_WIDTH) + lifelines.map((lifeline, i) => centred(labelOf(lifeline), widths[i] ?? 0)).join("");
  const hasInstances = lifelines.some(({ instance }) => instance !== undefined);
  return [colours.bold(line(({ node }) => node)), ...(hasInstances ? [line(({ instance }) => instance ?? "")] : [])];
}

function centred(label: string, width: number): string {
  const text = fit(label, width - 2);
  const before = Math.floor((width - text.length) / 2);
  return " ".repeat(before) + text + " ".repeat(width - text.length - before);
}

function renderRow(
  row: Row,
  { rows, lifelines }: Panel,
  centres: Centres,
  width: number,
  colours: Colours,
): readonly string[] {
  const paint = paintOf(row.mark, colours);
  const number = row.number === undefined ? "" : `(${String(row.number)})`;
  const text = textOf(row, rows, width);
  const drawn = drawRow(row, centres, lifelines.length);
  const blank = drawRow(undefined, centres, lifelines.length);
  const details = row.details.flatMap((detail) => linesOf(detail, width).map(paintOf(detail.mark, colours)));
  return [
    paint(`${number.padStart(NUMBER_WIDTH - 1)} ${drawn}${text}`),
    ...details.map((line) => " ".repeat(NUMBER_WIDTH) + blank + line),
  ];
}

/** Draws the lifelines and the row's arrow. */
function drawRow(row: Row | undefined, { at, end }: Centres, count: number): string {
  const characters = Array.from({ length: end }, () => " ");
  for (let i = 0; i < count; i++) characters[at[i] ?? 0] = "│";
  if (row === undefined) return characters.join("");
  const to = at[row.at] ?? 0;
  const from = row.arrow === undefined ? to : (at[row.arrow.lifeline] ?? to);
  const step = Math.sign(to - from);
  if (step !== 0) {
    const stop = row.lost ? to - 3 * step : to;
    for (let x = from + step; x !== stop; x += step) characters[x] = characters[x] === "│" ? "┼" : "─";
    characters[from] = step > 0 ? "├" : "┤";
    characters[stop - (row.lost ? 0 : step)] = row.lost ? "╳" : step > 0 ? "▶" : "◀";
  }
  if (!row.lost) characters[to] = dotOf(row);
  else if (step === 0) characters[to] = "╳";
  return characters.join("");
}

function dotOf({ mark, number, name }: Row): string {
  if (mark === "difference" || mark === "cycle") return "◆";
  if (mark === "fault" && name === "crash") return "╳";
  return number === undefined ? "○" : "●";
}

function renderRemark({ text, mark }: Detail, width: number, colours: Colours): readonly string[] {
  return fold(text, width).map(paintOf(mark, colours));
}

type Paint = (text: string) => string;
type Colours = Readonly<Record<"bold" | "red" | "yellow", Paint>>;

function paintOf(mark: Mark | undefined, colours: Colours): Paint {
  switch (mark) {
    case "difference":
    case "cycle":
      return colours.red;
    case "fault":
      return colours.yellow;
    case undefined:
      return (text) => text;
  }
}
