import { quote } from "../../../plugin/analysis/quote.ts";
import type { Protocol } from "../../../plugin/model/protocol.ts";

const long = "x".repeat(60);

it.each<[text: string, quoted: string]>([
  ["a +\n    b", "`a + b`"],
  [" a ", "`a`"],
  ["", "`fallback`"],
  [long, `\`${long}\``],
  [`${long}x`, "`fallback`"],
])("quotes %j as %s", (text, quoted) => {
  const modules = ["other.ts", "protocol.ts"].map((file) => ({
    file,
    text: file === "other.ts" ? "of another file" : text,
    declarations: [],
  }));
  const protocol: Protocol = { roles: [], modules };
  const span = { file: "protocol.ts", start: 0, end: text.length, line: 1, column: 1, endLine: 1, endColumn: 1 };
  expect(quote(protocol, span, "fallback")).toBe(quoted);
});
