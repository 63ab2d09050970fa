/** The script is an ES module, so these tests run it in a child process. */
import { execFileSync } from "node:child_process";
import { pathToFileURL } from "node:url";

const script = pathToFileURL("scripts/demo/comparison.mjs").href;

/** Returns the result of a run of two seconds, whose processes each used the given share of a core. */
function result(commandsPerSecond: number, ...shares: readonly number[]): object {
  const cpuSeconds = shares.reduce((sum, share) => sum + 2 * share, 0);
  return { partitions: shares.length - 1, seconds: 2, commands: commandsPerSecond * 2, cpuSeconds };
}

function render(original: object, rewritten: object, cores: number): string {
  const call = `renderComparison(...${JSON.stringify([original, rewritten, cores])}, NOTARY)`;
  const program = `import { NOTARY, renderComparison } from "${script}"; console.log(${call})`;
  return execFileSync(process.execPath, ["--input-type=module", "-e", program], { encoding: "utf8" });
}

test("ends with the ratio of completed commands if there is a gain", () => {
  const text = render(result(2000, 1, 0.1), result(3300, 0.9, 0.9, 0.2), 2);
  expect(text).toMatch(/^original +1 +1\.1 +4000 +2\.0 +2000\nrewritten +2 +2\.0 +6600 +2\.0 +3300$/m);
  expect(text).toMatch(/1\.65 times as many commands per second\.\n$/);
});

test.each([
  ["one core", result(2000, 0.9, 0.1), result(1900, 0.45, 0.45, 0.1), 1, "No gain is possible"],
  ["a CPU quota", result(2000, 0.9, 0.1), result(1900, 0.45, 0.45, 0.1), 8, "did not get two free cores"],
  ["a slowed original", result(1000, 0.5, 0.1), result(3300, 0.9, 0.9, 0.2), 2, "did not get two free cores"],
  ["two threads of one core", result(2000, 1, 0.1), result(2100, 0.9, 0.9, 0.2), 2, "No gain was measured"],
  ["an impossible gain", result(1000, 1, 0.1), result(2400, 0.9, 0.9, 0.2), 2, "speed varied"],
])("adds a caveat for %s", (_, original, rewritten, cores, caveat) => {
  expect(render(original, rewritten, cores)).toContain(caveat);
});
