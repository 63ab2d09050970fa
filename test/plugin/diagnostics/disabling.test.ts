/** Tests disabling comments through the whole compiler, as every integration sees them. */
import { applyEdits } from "../../../plugin/diagnostics/applyEdits.ts";
import type { Diagnostic } from "../../../plugin/diagnostics/diagnostic.ts";
import { applyFixes } from "../../../plugin/applyFixes.ts";
import { openInMemory } from "../../../plugin/frontend/project/openInMemory.ts";
import { compileProject } from "../../../plugin/pipeline.ts";

/** Returns a role whose handler body is `lines`, starting at line 4. */
const role = (...lines: readonly string[]): string =>
  ['import { On, Role } from "riven";', "@Role() export class Leader {", "@On() propose(m: { id: string }): void {"]
    .concat(lines, "}}", "")
    .join("\n");

const check = (text: string): readonly Diagnostic[] =>
  compileProject(openInMemory({ "protocol.ts": text })).diagnostics;

const locations = (diagnostics: readonly Diagnostic[]): readonly string[] =>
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
      "nothing from inside a template literal",
      ["console.log(`", "// riven-disable-next-line RVN104 -- why", "`, 1);"],
      ["RVN104 4:1"],
    ],
    [
      "nothing if it only mentions a directive",
      ["// Not riven-disable-line RVN104.", "console.log(1);"],
      ["RVN104 5:1"],
    ],
  ])("%s", (_, lines, remaining) => {
    expect(locations(check(role(...lines)))).toEqual(remaining);
  });

  test("a warning about the plan, in the plan file", () => {
    const protocol = role("m.id;");
    const plan = [
      'import { plan } from "riven";',
      'import { Leader } from "./protocol.ts";',
      "// riven-disable-next-line RVN455 -- the deployment says how many",
      'export default plan(Leader, { main: { by: "id" } });',
    ];
    const diagnostics = (lines: readonly string[]): readonly string[] =>
      locations(
        compileProject(openInMemory({ "protocol.ts": protocol, "riven.plan.ts": lines.join("\n") })).diagnostics,
      );
    expect(diagnostics(plan.filter((line) => !line.startsWith("//")))).toEqual([expect.stringContaining("RVN455 3:")]);
    expect(diagnostics(plan)).toEqual([]);
  });
});

/** Snapshots the diagnostics of each invalid comment, and the result of each fix. */
test.each([
  ["an error code", "// riven-disable-next-line RVN102 -- why", "Date();"],
  ["an error code among warning codes", "// riven-disable-next-line RVN102, RVN104 -- why", "console.log(Date());"],
  ["no reason", "// riven-disable-next-line RVN104", "console.log(1);"],
  ["no dashes", "// riven-disable-next-line RVN104 for the workshop", "console.log(1);"],
  ["an unknown code", "// riven-disable-next-line RVN140404 -- why", "console.log(1);"],
  ["a lower-case code", "// riven-disable-next-line rvn104 -- why", "console.log(1);"],
  ["a name instead of a code", "// riven-disable-next-line console-output -- why", "console.log(1);"],
  ["no code", "// riven-disable-next-line -- why", "console.log(1);"],
  ["neither code nor reason", "// riven-disable-next-line", "console.log(1);"],
  ["a misspelt directive", "// riven-disable-nextline RVN104 -- why", "console.log(1);"],
  ["an unknown directive", "// riven-trust-me", "console.log(1);"],
  ["nothing to disable", "// riven-disable-next-line RVN104 -- why", "m.id;"],
  ["one unused code of two", "// riven-disable-next-line RVN127, RVN104 -- why", "console.log(1);"],
  ["the code of a comment diagnostic", "// riven-disable-next-line RVN153 -- why", "m.id;"],
])("reports a comment with %s", (_, ...lines) => {
  const text = role(...lines);
  const reported = check(text).map(({ code, severity, message, span, fixes }) => ({
    [`${severity} ${code} at ${text.slice(span.start, span.end)}`]: message,
    fixes: fixes.map(({ title, edits }) => {
      const fixed = applyEdits(text, edits);
      return `${title}: ${fixed.split("\n").slice(3, -2).join(" ⏎ ")} → ${locations(check(fixed)).join(", ")}`;
    }),
  }));
  expect({ line: lines[0], reported }).toMatchSnapshot();
});

describe("the fix that disables a warning", () => {
  test("inserts a comment that still needs a reason", () => {
    const text = role("  console.log(m.id);");
    const fixes = check(text)[0]?.fixes.filter(({ suppresses }) => suppresses === true) ?? [];
    expect(fixes.map(({ title }) => title)).toEqual(["Disable RVN104 for this line"]);
    const fixed = applyEdits(text, fixes[0]?.edits ?? []);
    expect(fixed).toContain("\n  // riven-disable-next-line RVN104\n  console.log(m.id);\n");
    expect(locations(check(fixed))).toEqual(["RVN151 4:3"]);
  });

  test("is not offered for an error, or inside a template literal", () => {
    const disabling = (text: string): number =>
      check(text).flatMap(({ fixes }) => fixes.filter(({ suppresses }) => suppresses === true)).length;
    expect(disabling(role("Date.now();"))).toBe(0);
    expect(disabling(role("`", "${console.log(1)}`;"))).toBe(0);
  });

  test("is never applied automatically", () => {
    const { applied, result } = applyFixes(openInMemory({ "protocol.ts": role("console.log(m.id);") }));
    expect(applied).toEqual([]);
    expect(locations(result.diagnostics)).toEqual(["RVN104 4:1"]);
  });
});
