import { readFileSync } from "node:fs";
import { withResults } from "../../bench/readmeResults.ts";
import { withBreakEven, withThreadResults, type ThreadsResult } from "../../bench/threads/result.ts";

it("quotes the stored measurements in the README, as `npm run bench -- speedup --render` writes them", () => {
  const readme = readFileSync("README.md", "utf8");
  expect(readme).toBe(withResults(readme));
});

it("quotes the stored measurements of threads, as `npm run bench -- threads --render` writes them", () => {
  const page = readFileSync("docs/internals/benchmarks.md", "utf8");
  const result = JSON.parse(readFileSync("bench/results/threads.json", "utf8")) as ThreadsResult;
  expect(page).toBe(withThreadResults(page, result));
  const readme = readFileSync("README.md", "utf8");
  expect(readme).toBe(withBreakEven(readme, result));
});
