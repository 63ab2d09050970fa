/** Tests disabling comments through the whole compiler, as every integration sees them. */
import { applyEdits } from "../../../plugin/diagnostics/applyEdits.ts";
import type { Diagnostic } from "../../../plugin/diagnostics/diagnostic.ts";
import { applyFixes } from "../../../plugin/applyFixes.ts";
import { openInMemory } from "../../support/openInMemory.ts";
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
    ["the next line", ["// riven-disable-next-line RVN185 -- why", "escape(m.id);"], []],
    ["its own line", ["escape(m.id); // riven-disable-line RVN185 -- why"], []],
    ["its own line, as a block", ["/* riven-disable-line RVN185 -- why */ escape(m.id);"], []],
    ["the whole file", ["escape(m.id);", "escape(m.id); // riven-disable-file RVN185 -- why"], []],
    [
      "only the next line",
      ["// riven-disable-next-line RVN185 -- why", "escape(m.id);", "unescape(m.id);"],
      ["RVN185 6:1"],
    ],
    [
      "the next line that has code",
      ["// riven-disable-next-line RVN185 -- why", "// and because", "", "escape(m.id);"],
      [],
    ],
    [
      "nothing from inside a template literal",
      ["escape(`", "// riven-disable-next-line RVN185 -- why", "`);"],
      ["RVN185 4:1"],
    ],
    ["nothing if it only mentions a directive", ["// Not riven-disable-line RVN185.", "escape(m.id);"], ["RVN185 5:1"]],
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
  ["an error code among warning codes", "// riven-disable-next-line RVN102, RVN185 -- why", "escape(Date());"],
  ["no reason", "// riven-disable-next-line RVN185", "escape(m.id);"],
  ["no dashes", "// riven-disable-next-line RVN185 for the workshop", "escape(m.id);"],
  ["an unknown code", "// riven-disable-next-line RVN140404 -- why", "escape(m.id);"],
  ["a lower-case code", "// riven-disable-next-line rvn185 -- why", "escape(m.id);"],
  ["a name instead of a code", "// riven-disable-next-line opaque-role -- why", "escape(m.id);"],
  ["no code", "// riven-disable-next-line -- why", "escape(m.id);"],
  ["neither code nor reason", "// riven-disable-next-line", "escape(m.id);"],
  ["a misspelt directive", "// riven-disable-nextline RVN185 -- why", "escape(m.id);"],
  ["an unknown directive", "// riven-trust-me", "escape(m.id);"],
  ["nothing to disable", "// riven-disable-next-line RVN185 -- why", "m.id;"],
  ["one unused code of two", "// riven-disable-next-line RVN132, RVN185 -- why", "escape(m.id);"],
  ["the code of a comment diagnostic", "// riven-disable-next-line RVN151 -- why", "m.id;"],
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
    const text = role("  escape(m.id);");
    const fixes = check(text)[0]?.fixes.filter(({ suppresses }) => suppresses === true) ?? [];
    expect(fixes.map(({ title }) => title)).toEqual(["Disable RVN185 for this line"]);
    const fixed = applyEdits(text, fixes[0]?.edits ?? []);
    expect(fixed).toContain("\n  // riven-disable-next-line RVN185\n  escape(m.id);\n");
    expect(locations(check(fixed))).toEqual(["RVN151 4:3"]);
  });

  test("is not offered for an error, or inside a template literal", () => {
    const disabling = (text: string): number =>
      check(text).flatMap(({ fixes }) => fixes.filter(({ suppresses }) => suppresses === true)).length;
    expect(disabling(role("Date();"))).toBe(0);
    expect(disabling(role("`", "${escape(m.id)}`;"))).toBe(0);
  });

  test("is never applied automatically", () => {
    const { applied, result } = applyFixes(openInMemory({ "protocol.ts": role("escape(m.id);") }));
    expect(applied).toEqual([]);
    expect(locations(result.diagnostics)).toEqual(["RVN185 4:1"]);
  });
});
