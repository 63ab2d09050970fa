import { stripVTControlCharacters } from "node:util";
import { createDiagnostic } from "../../../plugin/diagnostics/createDiagnostic.ts";
import type { Diagnostic } from "../../../plugin/diagnostics/diagnostic.ts";
import { renderDiagnostic, renderDiagnostics } from "../../../plugin/diagnostics/render.ts";
import type { Sources } from "../../../plugin/diagnostics/sourceFiles.ts";
import type { Span } from "../../../plugin/model/span.ts";

const text = `@Role()
export class Counter {
  private next = 0;

  @On() take(m: { id: string }, from: Ref<Client>): void {
    this.next += 1;
    from.taken({ id: m.id, number: this.next });
  }
}
`;

const sources: Sources = {
  text: (file) => (file === "counter.ts" ? text : undefined),
  name: (file) => `protocols/${file}`,
};

/** Returns the span of the first occurrence of `piece` in `text`. */
function spanOf(piece: string): Span {
  const start = text.indexOf(piece);
  const position = (offset: number): { line: number; column: number } => {
    const before = text.slice(0, offset).split("\n");
    return { line: before.length, column: (before.at(-1) ?? "").length + 1 };
  };
  const [from, to] = [position(start), position(start + piece.length)];
  return { file: "counter.ts", start, end: start + piece.length, ...from, endLine: to.line, endColumn: to.column };
}

const refusal: Diagnostic = {
  ...createDiagnostic("RVN403", "cannot partition `Counter`", spanOf("this.next += 1"), {
    label: "`next` has no key",
    related: [{ message: "the reply depends on it", span: spanOf("this.next }") }],
    scenario: ["two clients could both take 1."],
    help: "keep a counter for each id.",
    fixes: [
      { title: "Store `next` in a Map", edits: [] },
      { title: "Disable RVN403 for this line", edits: [], suppresses: true },
    ],
  }),
  otherRefusals: [{ message: "`next` is not monotone", span: spanOf("next") }],
};

const aboutFolder = createDiagnostic("RVN400", "no such folder", { ...spanOf("@Role()"), file: "x" });

/** Renders the code frame of a single span, without the headline, the location and the help. */
function frameOf(span: Span, label: string): readonly string[] {
  return renderDiagnostic(createDiagnostic("RVN400", "", span, { label }), sources)
    .split("\n")
    .slice(2, -1);
}

test("renders the headline, labelled spans, notes, help and the fixes that are not suppressions", () => {
  expect(renderDiagnostic(refusal, sources)).toBe(
    `error RVN403 no-role: cannot partition \`Counter\`
  --> protocols/counter.ts:6:5
  6 | this.next += 1;
    | ^^^^^^^^^^^^^^ \`next\` has no key
  --> protocols/counter.ts:7:36
  7 | from.taken({ id: m.id, number: this.next });
    |                                ----------- the reply depends on it
note: two clients could both take 1.
help: keep a counter for each id.
fix: Store \`next\` in a Map`,
  );
});

test("uses the catalog's label and help, and omits the frame of a span without text", () => {
  expect(renderDiagnostic(aboutFolder, sources).split("\n")).toEqual([
    "error RVN400 cannot-open-project: no such folder",
    "  --> protocols/x: expected a protocol folder",
    "help: pass the path of the protocol's folder, absolute or relative to the working directory.",
  ]);
});

test("shows the other rules' refusals only when verbose", () => {
  const [brief, verbose] = [false, true].map((flag) => renderDiagnostics([refusal], sources, { verbose: flag }));
  expect(brief).not.toContain("monotone");
  expect(brief).toContain("--verbose");
  expect(verbose).toContain("also: `next` is not monotone\n  --> protocols/counter.ts:3:11\n");
  expect(verbose).not.toContain("--verbose");
});

test("underlines every line of a short span, and only the first line of a long one", () => {
  expect(frameOf(spanOf("1;\n    from"), "here")).toEqual([
    "  6 | this.next += 1;",
    "    |              ^^",
    "  7 | from.taken({ id: m.id, number: this.next });",
    "    | ^^^^ here",
  ]);
  expect(frameOf(spanOf(text.trim()), "here")).toEqual(["  1 | @Role()", "    | ^^^^^^^ here"]);
});

test("wraps a label that does not fit beside its underline", () => {
  const lines = frameOf(spanOf("+="), "word ".repeat(30).trim());
  expect(lines[1]).toBe("    |           ^^");
  expect(lines.join(" ").match(/word/g)).toHaveLength(30);
  expect(lines.filter((line) => line.length > 100)).toEqual([]);
});

test("orders errors before hints, and counts both", () => {
  const rendered = renderDiagnostics([{ ...refusal, severity: "hint" }, aboutFolder, aboutFolder], sources);
  expect(rendered.indexOf("hint RVN403")).toBeGreaterThan(rendered.lastIndexOf("error RVN400"));
  expect(rendered).toMatch(/riven explain RVN400[^]*\n\n2 errors, 1 hint$/);
  expect(renderDiagnostics([], sources)).toBe("");
});

test("renders the same text with and without colour", () => {
  const coloured = renderDiagnostic(refusal, sources, { colour: true });
  expect(coloured).toContain("\u001b[");
  expect(stripVTControlCharacters(coloured)).toBe(renderDiagnostic(refusal, sources));
});

test("shows a path from its first step to its last, and marks the end that the author should change", () => {
  const path = [
    { what: "the count begins here", span: spanOf("next = 0") },
    { what: "it changes here", span: spanOf("this.next += 1") },
    { what: "the reply holds it", span: spanOf("this.next }") },
  ];
  const related = [{ message: "a place of the path, again", span: spanOf("next = 0") }];
  const diagnostic = createDiagnostic("RVN403", "headline", spanOf("this.next += 1"), { path, related });
  expect(renderDiagnostic(diagnostic, sources).match(/[-^]{3,} .*/g)).toEqual([
    "-------- (1) the count begins here",
    "^^^^^^^^^^^^^^ (2) it changes here",
    "----------- (3) the reply holds it",
  ]);
});
