import { readFileSync } from "node:fs";
import { withResults } from "../../bench/readmeResults.ts";

it("quotes the stored measurements in the README, as `npm run bench -- speedup --render` writes them", () => {
  const readme = readFileSync("README.md", "utf8");
  expect(readme).toBe(withResults(readme));
});
