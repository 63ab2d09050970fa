/** Renders a counterexample for the terminal: the diagram of both runs, and the handlers involved. */
import { codeFrameColumns } from "@babel/code-frame";
import { linesOf } from "../../../plugin/loader/lines.ts";
import { count, indented, wrap, type Colours } from "../../../plugin/diagnostics/index.ts";
import type { Diagram, RunSetup, ShrinkEffort } from "../../verify/index.ts";
import { excerptOf } from "../../verify/counterexample/diagram/excerpt.ts";
import { renderDiagramAsText } from "../../verify/counterexample/render/renderText.ts";
import type { InvolvedFragment, InvolvedHandler, SourceLocation } from "./sourceLocations.ts";

export interface CounterexampleView {
  readonly setup: RunSetup;
  /** Undefined when the counterexample was read from a file. */
  readonly effort: ShrinkEffort | undefined;
  readonly diagram: Diagram | undefined;
  readonly handlers: readonly InvolvedHandler[];
}

export interface CounterexampleStyle {
  readonly colours: Colours;
  readonly width: number;
  /** Shows all activations, and the code of the handlers. */
  readonly verbose: boolean;
  /** Returns the path to display for a file. */
  readonly name: (file: string) => string;
  readonly text: (file: string) => string | undefined;
}

/** Longer handlers are truncated to their first lines. */
const LONGEST_FRAME = 16;
/** Further handlers appear only in the diagram. */
const MAX_HANDLERS = 6;

export function renderCounterexample(view: CounterexampleView, style: CounterexampleStyle): string {
  const { setup, effort, diagram, handlers } = view;
  const { colours, width, verbose } = style;
  const size = colours.dim(wrap(describeSize(setup, effort)));
  if (diagram === undefined) return size;
  const shown = handlers.slice(0, MAX_HANDLERS);
  if (verbose) {
    const code = shown.map((handler) => renderHandler(handler, style));
    return [size, renderDiagramAsText(diagram, { width, colours }), ...code].join("\n\n");
  }
  const { diagram: excerpt, omitted } = excerptOf(diagram);
  const omission = omitted === 0 ? "" : `${count(omitted, "other activation")} omitted. `;
  const legend = [
    ...shown.map((handler) => renderHandler({ ...handler, fragments: [] }, { ...style, text: () => undefined })),
    size,
    colours.dim(`${omission}--verbose shows both runs in full, and the code.`),
  ];
  return [renderDiagramAsText(excerpt, { width, colours }), legend.join("\n")].join("\n\n");
}

function describeSize({ clients, operations, partitions, faults }: RunSetup, effort: ShrinkEffort | undefined): string {
  const workload =
    `${count(clients, "client")}, ${count(operations, "operation")} ${clients === 1 ? "" : "each"}`.trim();
  const setup = [
    workload,
    ...(partitions === undefined ? [] : [count(partitions, "partition")]),
    faults === false ? "no faults" : "with faults",
  ].join(", ");
  if (effort === undefined || effort.tried === 0) return `The run: ${setup}.`;
  const { tried, stepsBefore, stepsAfter } = effort;
  return `Shrunk from ${count(stepsBefore, "step")} to ${String(stepsAfter)} in ${count(tried, "run")}: ${setup}.`;
}

function renderHandler({ numbers, original, fragments }: InvolvedHandler, style: CounterexampleStyle): string {
  const { colours } = style;
  const label = numbers.map((number) => `(${String(number)})`).join(" ");
  return [
    `${colours.bold(label)} ${original === undefined ? "a handler whose source was not found in the protocol's folder" : renderPlace(original, style)}`,
    ...fragments.map((fragment) => indented(renderFragment(fragment, style), "  ")),
  ].join("\n\n");
}

function renderFragment({ place, from }: InvolvedFragment, style: CounterexampleStyle): string {
  const lines =
    from && (from[0] === from[1] ? `line ${String(from[0])}` : `lines ${String(from[0])} to ${String(from[1])}`);
  const origin = lines === undefined ? "" : style.colours.dim(`, generated from ${lines}`);
  return renderPlace(place, style, `runs as `, origin);
}

function renderPlace(
  { name, file, line, endLine }: SourceLocation,
  { colours, text, name: nameOf }: CounterexampleStyle,
  before = "",
  after = "",
): string {
  const heading = `${before}${name}  ${colours.cyan(`${nameOf(file)}:${String(line)}`)}${after}`;
  const source = text(file);
  if (source === undefined) return heading;
  const shown = Math.min(endLine, line + LONGEST_FRAME - 1);
  const excerpt = linesOf(source).slice(0, shown).join("\n");
  const options = { linesAbove: 0, linesBelow: shown - line, highlightCode: colours.isColorSupported };
  // Without a column, the frame marks the whole line. Babel documents that, but its types lack it.
  const start = { line } as { line: number; column: number };
  return `${heading}\n${codeFrameColumns(excerpt, { start }, { ...options, forceColor: colours.isColorSupported })}`;
}
