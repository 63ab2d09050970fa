import { catalog } from "../../../plugin/diagnostics/catalog.ts";
import { createDiagnostic } from "../../../plugin/diagnostics/createDiagnostic.ts";
import { diagnosticToJson } from "../../../plugin/diagnostics/renderJson.ts";

test("includes every key, with the catalog's label and help as defaults", () => {
  const span = { file: "x", start: 0, end: 7, line: 1, column: 1, endLine: 1, endColumn: 8 };
  const printed = { ...span, file: "protocols/x" };
  const diagnostic = {
    ...createDiagnostic("RVN400", "headline", span, { fixes: [{ title: "Assume", edits: [], addsAssumption: true }] }),
    otherRefusals: [{ message: "other", span }],
  };
  expect(diagnosticToJson(diagnostic, (file) => `protocols/${file}`)).toEqual({
    code: "RVN400",
    name: "cannot-open-project",
    severity: "error",
    message: "headline",
    span: printed,
    label: catalog.RVN400.label,
    step: null,
    related: [],
    otherRefusals: [{ message: "other", span: printed, step: null }],
    scenario: [],
    help: catalog.RVN400.help,
    fixes: [{ title: "Assume", edits: [], addsAssumption: true, suppresses: false }],
  });
});
