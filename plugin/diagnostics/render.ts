/** Renders diagnostics for a terminal. */
import { linesOf } from "../loader/lines.ts";
import { printPlace, type Span } from "../model/span.ts";
import { catalog } from "./catalog.ts";
import { helpOf, placesOf, type Diagnostic, type Severity } from "./diagnostic.ts";
import { coloursFor, count, WIDTH, wrap, type Colours } from "./renderText.ts";
import type { Sources } from "./sourceFiles.ts";

/** A code frame shows only the first line of a span that has more lines than this. */
const MAX_FRAME_LINES = 3;

/** A label below its underline moves left to fit on one line, but no further than this column. */
const WRAPPED_LABEL_INDENT = 20;

const SEVERITIES: readonly Severity[] = ["error", "warning", "hint"];

const SEVERITY_COLOURS = { error: "red", warning: "yellow", hint: "blue" } as const;

export interface RenderOptions {
  /** @defaultValue false */
  readonly colour?: boolean;
  /**
   * Also shows why the other rules refused the step.
   *
   * @defaultValue false
   */
  readonly verbose?: boolean;
}

/** A span to underline, and the text to put beside it. */
interface Annotation {
  readonly span: Span;
  readonly label: string;
  readonly marker: "^" | "-";
  readonly paint: (text: string) => string;
}

/** Renders the headline, the labelled code frames, the notes, the help and the fixes of one diagnostic. */
export function renderDiagnostic(
  diagnostic: Diagnostic,
  sources: Sources,
  { colour = false, verbose = false }: RenderOptions = {},
): string {
  const c = coloursFor(colour);
  const { code, severity, message, span, related, scenario, fixes } = diagnostic;
  const otherRefusals = verbose ? (diagnostic.otherRefusals ?? []) : [];
  const paint = c[SEVERITY_COLOURS[severity]];
  const gutter = Math.max(
    ...[diagnostic, ...related, ...otherRefusals].map((shown) => String(shown.span.endLine).length),
  );
  const frame = (annotation: Annotation): string => renderFrame(annotation, gutter, sources, c);
  const secondary = (at: Span, label: string): string => frame({ span: at, label, marker: "-", paint: c.cyan });
  const tagged = (tag: string, text: string): string =>
    c.bold(`${tag}:`) + wrap(text, " ".repeat(tag.length + 2)).slice(tag.length + 1);
  const frames = placesOf(diagnostic).map((location) =>
    location.isMarked
      ? frame({ span, label: location.message, marker: "^", paint })
      : secondary(location.span, location.message),
  );
  return [
    `${paint(severity)} ${c.bold(`${code} ${catalog[code].name}: ${message}`)}`,
    ...frames,
    ...scenario.map((note) => tagged("note", note)),
    tagged("help", helpOf(diagnostic)),
    // Every warning can be suppressed, so listing that fix would only add noise.
    ...fixes.filter(({ suppresses }) => suppresses !== true).map(({ title }) => tagged("fix", title)),
    ...otherRefusals.flatMap((refusal) => [tagged("also", refusal.message), secondary(refusal.span, "")]),
  ].join("\n");
}

/** Renders diagnostics in order of severity, followed by their count. Returns an empty string if there are none. */
export function renderDiagnostics(
  diagnostics: readonly Diagnostic[],
  sources: Sources,
  options: RenderOptions = {},
): string {
  const ordered = SEVERITIES.flatMap((severity) =>
    diagnostics.filter((diagnostic) => diagnostic.severity === severity),
  );
  const [first] = ordered;
  if (first === undefined) return "";
  const hasHidden = options.verbose !== true && ordered.some(({ otherRefusals = [] }) => otherRefusals.length > 0);
  const pointers = [
    `Run \`riven explain ${first.code}\` for an explanation and an example.`,
    ...(hasHidden ? ["Run `riven check --verbose` to see why the other rules do not apply."] : []),
  ];
  return [
    ...ordered.map((diagnostic) => renderDiagnostic(diagnostic, sources, options)),
    coloursFor(options.colour ?? false).dim(pointers.join("\n")),
    countDiagnostics(diagnostics),
  ].join("\n\n");
}

/** Counts diagnostics by severity, as in `2 errors, 1 hint`. */
export function countDiagnostics(diagnostics: readonly Diagnostic[]): string {
  return SEVERITIES.map((severity) => ({
    severity,
    n: diagnostics.filter((diagnostic) => diagnostic.severity === severity).length,
  }))
    .filter(({ n }) => n > 0)
    .map(({ severity, n }) => count(n, severity))
    .join(", ");
}

/** Renders the location of a span, then its source lines, dedented and underlined. */
function renderFrame({ span, label, marker, paint }: Annotation, gutter: number, sources: Sources, c: Colours): string {
  const file = sources.name(span.file);
  const text = sources.text(span.file);
  if (text === undefined) return `  ${c.dim("-->")} ${file}${label === "" ? "" : `: ${paint(label)}`}`;

  const lastLine = span.endLine - span.line < MAX_FRAME_LINES ? span.endLine : span.line;
  // A tab becomes one space, so that columns and underlines agree.
  const lines = linesOf(text)
    .slice(span.line - 1, lastLine)
    .map((line) => line.replaceAll("\t", " ").trimEnd());
  const dedent = Math.min(span.column - 1, ...lines.filter((line) => line !== "").map(indentOf));
  const row = (number: string, content: string): string =>
    `  ${c.dim(`${number.padStart(gutter)} |`)} ${content}`.trimEnd();
  const width = WIDTH - gutter - "   | ".length;

  const rows = lines.flatMap((line, i) => {
    const number = span.line + i;
    const start = i === 0 ? span.column - 1 : Math.max(dedent, indentOf(line));
    const end = number === span.endLine ? span.endColumn - 1 : line.length;
    const underline = " ".repeat(start - dedent) + marker.repeat(Math.max(1, end - start));
    const below = i === lines.length - 1 ? placeLabel(underline, label, width) : [underline];
    return [row(String(number), line.slice(dedent)), ...below.map((content) => row("", paint(content)))];
  });
  return [`  ${c.dim("-->")} ${printPlace({ ...span, file })}`, ...rows].join("\n");
}

/** Puts the label beside the underline if it fits in `width` columns, and below it otherwise. */
function placeLabel(underline: string, label: string, width: number): readonly string[] {
  if (label === "") return [underline];
  if (underline.length + 1 + label.length <= width && !label.includes("\n")) return [`${underline} ${label}`];
  const indent = " ".repeat(Math.min(indentOf(underline), Math.max(width - label.length, WRAPPED_LABEL_INDENT)));
  return [underline, ...wrap(label, indent, indent, width).split("\n")];
}

function indentOf(line: string): number {
  return line.length - line.trimStart().length;
}
