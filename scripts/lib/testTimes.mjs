/** Divides the time of a run of Jest among the test files. */
import { relative } from "node:path";
import { root } from "./commands.mjs";

/**
 * Lists every file with its time, which includes its loading and its hooks. The slowest come last.
 *
 * @param reports The `testResults` of Jest's report.
 * @param loading The milliseconds that a suite took to import each of its files, by path.
 */
export function formatTimes(reports, loading) {
  const times = reports.flatMap((report) => timesOf(report, loading)).sort((a, b) => a.total - b.total);
  const seconds = (milliseconds) => (milliseconds / 1000).toFixed(1).padStart(7);
  const rows = times.map(({ file, total }) => {
    const ofLoading = loading.has(file) ? seconds(loading.get(file)) : "".padStart(7);
    return `${seconds(total)}  ${ofLoading}  ${file}`;
  });
  return ["seconds  loading  file", ...rows].join("\n");
}

/**
 * A suite imports all of its files, and then runs their tests in order, each file in a `describe` block that is named by
 * its path. The time between two tests, in which the hooks run, counts for the file of the second.
 */
function timesOf({ name, startTime, endTime, assertionResults }, loading) {
  const tests = assertionResults.filter(({ startAt }) => typeof startAt === "number");
  if (!name.endsWith(".suite.ts") || tests.length === 0) {
    return [{ file: relative(root, name), total: endTime - startTime }];
  }
  const ends = new Map(tests.map((test) => [test.ancestorTitles[0], test.startAt + (test.duration ?? 0)]));
  const loadingOf = (file) => loading.get(file) ?? 0;
  let previous = ends.keys().reduce((time, file) => time + loadingOf(file), startTime);
  return [...ends].map(([file, end]) => {
    const total = loadingOf(file) + end - previous;
    previous = end;
    return { file, total };
  });
}
