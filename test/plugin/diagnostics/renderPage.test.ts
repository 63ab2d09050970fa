import { stripVTControlCharacters } from "node:util";
import { readPage } from "../../../plugin/diagnostics/readPage.ts";
import { renderPage } from "../../../plugin/diagnostics/renderPage.ts";

test("renders the title, the explanation and both examples", () => {
  const page = renderPage("RVN400", readPage("RVN400"), false);
  expect(
    page.startsWith(
      "RVN400 cannot-open-project  error, plan\nRiven cannot open the protocol's folder as a TypeScript project.\n\nWhy\n",
    ),
  ).toBe(true);
  expect(page).toContain("\n\nWrong\n  // voting/protocol.ts\n  import { On, ");
  expect(page).toContain("\n\nRight\n  // tsconfig.json\n  {\n");
  expect(stripVTControlCharacters(renderPage("RVN400", readPage("RVN400"), true))).toBe(page.replaceAll("`", ""));
});

test("renders a sequence diagram as numbered steps, and an unchanged file only once", () => {
  const page = renderPage("RVN301", readPage("RVN301"), false);
  expect(page).toMatch(/\n {2}1\. .+ → .+: .+\n {2}2\. /);
  expect(page).not.toMatch(/sequenceDiagram|<br\/>|<!--/);
  expect(page.match(/export default plan/g)).toHaveLength(1);
});
