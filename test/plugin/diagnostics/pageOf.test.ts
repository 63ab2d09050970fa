import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { pageOf, repositoryUrl } from "../../../plugin/diagnostics/pageOf.ts";

test("locates the page of a code inside the package", () => {
  const file = join(process.cwd(), "docs/diagnostics/RVN301.md");
  expect(pageOf("RVN301")).toEqual({ file, url: pathToFileURL(file).href });
});

test.each([
  [undefined, undefined],
  ["owner/name", "https://github.com/owner/name/blob/v1.2.3"],
  ["github:owner/name", "https://github.com/owner/name/blob/v1.2.3"],
  [{ url: "git+https://example.org/owner/name.git" }, "https://example.org/owner/name/blob/v1.2.3"],
])("resolves the repository %j to %s", (repository, root) => {
  expect(repositoryUrl({ version: "1.2.3", ...(repository !== undefined && { repository }) })).toBe(root);
});
