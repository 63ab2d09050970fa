/** The script is an ES module, so this test runs it in a child process. */
import { execFileSync } from "node:child_process";
import { resolve } from "node:path";
import { pathToFileURL } from "node:url";

const script = pathToFileURL("scripts/lib/testTimes.mjs").href;

const ran = (file: string, startAt: number, duration: number): object => ({
  ancestorTitles: [file],
  startAt,
  duration,
});

test("the time of a file includes its loading and its hooks", () => {
  // Loading takes 3 s, and the `beforeAll` of the second file 4 s.
  const tests = [ran("a.test.ts", 3000, 500), ran("a.test.ts", 3500, 500), ran("b.test.ts", 8000, 1000)];
  const reports = [
    { name: resolve("all.suite.ts"), startTime: 0, endTime: 9000, assertionResults: tests },
    { name: resolve("c.isolated.test.ts"), startTime: 0, endTime: 4000, assertionResults: [ran("c", 3900, 100)] },
  ];
  const loading = { "a.test.ts": 2000, "b.test.ts": 1000 };
  const call = `formatTimes(${JSON.stringify(reports)}, new Map(Object.entries(${JSON.stringify(loading)})))`;
  const program = `import { formatTimes } from "${script}"; console.log(${call})`;
  const text = execFileSync(process.execPath, ["--input-type=module", "-e", program], { encoding: "utf8" });
  expect(text.trimEnd().split("\n")).toEqual([
    "seconds  loading  file",
    "    3.0      2.0  a.test.ts",
    "    4.0           c.isolated.test.ts",
    "    6.0      1.0  b.test.ts",
  ]);
});
