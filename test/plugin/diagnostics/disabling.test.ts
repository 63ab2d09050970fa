/** Comments that disable diagnostics, as every door gets to feel them: through the whole compiler. */
import { applyEdits } from "../../../plugin/diagnostics/applyEdits.ts";
import type { Diagnostic } from "../../../plugin/diagnostics/diagnostic.ts";
import { applyFixes } from "../../../plugin/applyFixes.ts";
import { openInMemory } from "../../../plugin/frontend/project/openInMemory.ts";
import { compileProject } from "../../../plugin/pipeline.ts";

/** A role whose handler has these lines; the first of them is line 4. */
const role = (...lines: readonly string[]): string =>
  ['import { On, Role } from "riven";', "@Role() export class Leader {", "@On() propose(m: { id: string }): void {"]
    .concat(lines, "}}", "")
    .join("\n");

const check = (text: string): readonly Diagnostic[] =>
  compileProject(openInMemory({ "protocol.ts": text })).diagnostics;

const brief = (diagnostics: readonly Diagnostic[]): readonly string[] =>
  diagnostics.map(({ code, span }) => `${code} ${String(span.line)}:${String(span.column)}`);

describe("a comment disables", () => {
  test.each([
    ["the next line", ["// riven-disable-next-line RVN104 -- why", "console.log(m.id);"], []],
    ["its own line", ["console.log(m.id); // riven-disable-line RVN104 -- why"], []],
    ["its own line, as a block", ["/* riven-disable-line RVN104 -- why */ console.log(m.id);"], []],
    ["the whole file", ["console.log(m.id);", "console.log(1); // riven-disable-file RVN104 -- why"], []],
    [
      "only the next line",
      ["// riven-disable-next-line RVN104 -- why", "console.log(1);", "console.log(2);"],
      ["RVN104 6:1"],
    ],
    [
      "the next line that has code",
      ["// riven-disable-next-line RVN104 -- why", "// and because", "", "console.log(m.id);"],
      [],
    ],
    [
      "nothing from inside of a text",
      ["console.log(`", "// riven-disable-next-line RVN104 -- why", "`, 1);"],
      ["RVN104 4:1"],
    ],
    ["nothing when a sentence speaks of it", ["// Not riven-disable-line RVN104.", "console.log(1);"], ["RVN104 5:1"]],
  ])("%s", (_, lines, left) => {
    expect(brief(check(role(...lines)))).toEqual(left);
  });

  test("a warning about the plan, in the plan", () => {
    const protocol = role("m.id;");
    const plan = [
      'import { plan } from "riven";',
      'import { Leader } from "./protocol.ts";',
      "// riven-disable-next-line RVN455 -- the deployment says how many",
      'export default plan(Leader, { main: { by: "id" } });',
    ];
    const diagnostics = (lines: readonly string[]): readonly string[] =>
      brief(compileProject(openInMemory({ "protocol.ts": protocol, "riven.plan.ts": lines.join("\n") })).diagnostics);
    expect(diagnostics(plan.filter((line) => !line.startsWith("//")))).toEqual([expect.stringContaining("RVN455 3:")]);
    expect(diagnostics(plan)).toEqual([]);
  });
});

/** Every comment that is wrong, what is said of it, and what the fixes make of its line. */
test.each([
  ["an error", "// riven-disable-next-line RVN102 -- why", "Date.now();"],
  ["an error among others", "// riven-disable-next-line RVN102, RVN104 -- why", "console.log(Date.now());"],
  ["no reason", "// riven-disable-next-line RVN104", "console.log(1);"],
  ["no dashes", "// riven-disable-next-line RVN104 for the workshop", "console.log(1);"],
  ["an unknown code", "// riven-disable-next-line RVN140404 -- why", "console.log(1);"],
  ["small letters", "// riven-disable-next-line rvn104 -- why", "console.log(1);"],
  ["a name instead of a code", "// riven-disable-next-line console-output -- why", "console.log(1);"],
  ["no code", "// riven-disable-next-line -- why", "console.log(1);"],
  ["nothing at all", "// riven-disable-next-line", "console.log(1);"],
  ["another comment", "// riven-disable-nextline RVN104 -- why", "console.log(1);"],
  ["a comment that nobody knows", "// riven-trust-me", "console.log(1);"],
  ["nothing to disable", "// riven-disable-next-line RVN104 -- why", "m.id;"],
  ["one of two that is not there", "// riven-disable-next-line RVN127, RVN104 -- why", "console.log(1);"],
  ["what is said of comments", "// riven-disable-next-line RVN153 -- why", "m.id;"],
])("%s", (_, ...lines) => {
  const text = role(...lines);
  const said = check(text).map(({ code, severity, message, span, fixes }) => ({
    [`${severity} ${code} at ${text.slice(span.start, span.end)}`]: message,
    fixes: fixes.map(({ title, edits }) => {
      const fixed = applyEdits(text, edits);
      return `${title}: ${fixed.split("\n").slice(3, -2).join(" ⏎ ")} → ${brief(check(fixed)).join(", ")}`;
    }),
  }));
  expect({ line: lines[0], said }).toMatchSnapshot();
});

describe("a warning can be disabled where it is", () => {
  test("by a fix that leaves it to people to say why", () => {
    const text = role("  console.log(m.id);");
    const fixes = check(text)[0]?.fixes.filter(({ disables }) => disables === true) ?? [];
    expect(fixes.map(({ title }) => title)).toEqual(["Disable RVN104 for this line"]);
    const fixed = applyEdits(text, fixes[0]?.edits ?? []);
    expect(fixed).toContain("\n  // riven-disable-next-line RVN104\n  console.log(m.id);\n");
    expect(brief(check(fixed))).toEqual(["RVN151 4:3"]);
  });

  test("but not an error, and not in the middle of a text", () => {
    const disabling = (text: string): number =>
      check(text).flatMap(({ fixes }) => fixes.filter(({ disables }) => disables === true)).length;
    expect(disabling(role("Date.now();"))).toBe(0);
    expect(disabling(role("`", "${console.log(1)}`;"))).toBe(0);
  });

  test("and never unasked", () => {
    const { applied, result } = applyFixes(openInMemory({ "protocol.ts": role("console.log(m.id);") }));
    expect(applied).toEqual([]);
    expect(brief(result.diagnostics)).toEqual(["RVN104 4:1"]);
  });
});
