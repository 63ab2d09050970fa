/** Every line terminator of TypeScript counts in spans, code frames, generated code and source maps. */
import { originalPositionFor, TraceMap } from "@jridgewell/trace-mapping";
import { ts } from "ts-morph";
import type { CompileResult } from "../../../plugin/compileResult.ts";
import { renderDiagnostics } from "../../../plugin/diagnostics/render.ts";
import { compileProject } from "../../../plugin/pipeline.ts";
import { adaptSystem } from "../../../plugin/transformer/adaptModule.ts";
import { openInMemory } from "../../support/openInMemory.ts";

const SOURCE = `import { Ask, Service } from "riven";
/** Counts
 * visits. */
@Service({ by: "name" })
export class Visits {
  private readonly counts = new Map<string, number>();
  // riven-disable-next-line RVN111
  quiet = 0;
  loud = 0;

  // The string keeps its separator.
  @Ask() visit(name: string): string {
    const count = (this.counts.get(name) ?? 0) + 1;
    this.counts.set(name, count);
    return "a\u2028b" + String(count);
  }
}
`;

const ENDINGS = { CR: "\r", "CR LF": "\r\n", "U+2028": "\u2028", "U+2029": "\u2029" };

function compileWith(ending: string): { readonly text: string; readonly result: CompileResult } {
  const text = SOURCE.replaceAll("\n", ending);
  return { text, result: compileProject(openInMemory({ "visits.ts": text })) };
}

function render({ text, result }: ReturnType<typeof compileWith>): string {
  return renderDiagnostics(result.diagnostics, { text: () => text, name: (file) => file });
}

/** Returns the source text from the place to which a word of the generated code maps. */
function traceBack(word: string, code: string, map: string, source: string): string {
  const parse = (text: string): ts.SourceFile => ts.createSourceFile("a.ts", text, ts.ScriptTarget.Latest);
  const { line, character } = parse(code).getLineAndCharacterOfPosition(code.indexOf(word));
  const found = originalPositionFor(new TraceMap(map), { line: line + 1, column: character });
  const start = parse(source).getPositionOfLineAndCharacter((found.line ?? 0) - 1, found.column ?? 0);
  return source.slice(start, start + word.length);
}

let expected: string;
beforeAll(() => {
  expected = render(compileWith("\n"));
});

it.each(Object.entries(ENDINGS))("a service whose lines end with %s builds as with LF", (_, ending) => {
  const compiled = compileWith(ending);
  expect(render(compiled)).toBe(expected);
  expect(expected).toContain("9 | loud = 0;");
  const { files } = compiled.result;
  const map = files.find(({ path }) => path.endsWith(".map"));
  const code = files.find(({ path }) => `${path}.map` === map?.path)?.text ?? "";
  expect(code).toContain('"a\u2028b"');
  expect(traceBack("String(count)", code, map?.text ?? "", compiled.text)).toBe("String(count)");
});

it.each(Object.entries(ENDINGS))("the source map of an edited module counts %s", (_, ending) => {
  const text = ["// A system.", "const nodes = 1;", "export default define(nodes);", ""].join(ending);
  const { code, map = "" } = adaptSystem(text, "/project/run.ts", {});
  expect(traceBack("define(nodes)", code, map, text)).toBe("define(nodes)");
});
