import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { repository, riven } from "../cli/riven.ts";

const sample = join(repository, "bench", "rset", "functional");
let cwd: string;
beforeEach(() => {
  cwd = mkdtempSync(join(tmpdir(), "riven-viz-"));
});
afterEach(() => rmSync(cwd, { recursive: true, force: true }));

test("writes a page that is named after the protocol", async () => {
  expect(await riven(["viz", sample], { cwd })).toEqual({ exitCode: 0, out: "wrote functional.html\n", err: "" });
  expect(readFileSync(join(cwd, "functional.html"), "utf8")).toMatch(
    /^<!doctype html>.*<title>functional · Riven<\/title>/s,
  );
});

test("prints Mermaid output and writes no file", async () => {
  const { exitCode, out } = await riven(["viz", sample, "--format", "mermaid", "--view", "before"], { cwd });
  expect(exitCode).toBe(0);
  expect(out).toMatch(/^flowchart LR\n {2}c0\[/);
  expect(readdirSync(cwd)).toEqual([]);
});

test.each([
  [["--seed", "7"], "--seed requires --run."],
  [["--run", "--format", "svg"], "Only the HTML page can show a run."],
  [["--replay", "nothing.json"], "There is no file nothing.json."],
])("rejects ineffective options and unreadable files: %j", async (options, message) => {
  const { exitCode, err } = await riven(["viz", ...options], { cwd });
  expect(exitCode).toBe(2);
  expect(err).toContain(message);
});

test("rejects an output path in a missing folder", async () => {
  const { exitCode, err } = await riven(["viz", sample, "--out", "nowhere/page.html"], { cwd });
  expect(exitCode).toBe(2);
  expect(err).toContain("There is no folder nowhere to write nowhere/page.html to.");
});

test.each([
  ["viz", "--out", "index.html"],
  ["verify", "--save", "package.json"],
  ["verify", "--save-test", "mine.test.ts"],
  ["verify", "--svg", "logo.svg"],
])("%s %s keeps the user's %s", async (command, option, file) => {
  writeFileSync(join(cwd, file), "mine");
  const { exitCode, err } = await riven([command, sample, option, file], { cwd });
  expect([exitCode, err]).toEqual([2, expect.stringContaining(`did not write ${file}`)]);
  expect(readFileSync(join(cwd, file), "utf8")).toBe("mine");
});
