import { readFileSync } from "node:fs";
import { join } from "node:path";
import { repository, riven } from "./riven.ts";

test.each([
  "init",
  "check",
  "explain",
  "plan",
  "build",
  "verify",
  "run",
  "bench",
  "up",
  "deploy",
  "admit",
  "status",
  "backup",
  "restore",
  "migrate",
])("riven %s --help shows examples", async (command) => {
  const { exitCode, out } = await riven([command, "--help"]);
  expect(exitCode).toBe(0);
  expect(out).toContain(`Usage: riven ${command} [options]`);
  expect(out).toContain(`\nExamples:\n  riven ${command} `);
  expect(out).toContain("--json");
});

test("riven --help groups the commands", async () => {
  const { out } = await riven(["--help"]);
  expect(out).toMatch(/\nDevelop:\n {2}init .*\nMeasure:\n {2}plan .*\nOperate:\n {2}up /s);
  expect(out).not.toContain("Commands:");
});

test.each([
  ["explain", "--after"],
  ["verify", "--shrink"],
  ["run", "--warm-up"],
  ["run", "--give-up"],
])("riven %s knows the tuning option %s, but omits it from its help", async (command, option) => {
  expect((await riven([command, option])).err).toContain("argument missing");
  expect((await riven([command, "--help"])).out).not.toContain(option);
});

test("riven --version prints the version", async () => {
  expect(await riven(["--version"])).toEqual({ exitCode: 0, out: "1.2.3\n", err: "" });
});

test("riven explain <code> prints the page as text and as JSON", async () => {
  const text = await riven(["explain", "rvn400"]);
  expect(text.exitCode).toBe(0);
  expect(text.out).toContain("RVN400 cannot-open-project  error, plan\n");
  const json = await riven(["explain", "RVN400", "--json"]);
  expect(JSON.parse(json.out)).toMatchObject({
    command: "explain",
    ok: true,
    result: { code: "RVN400", name: "cannot-open-project" },
  });
});

test("the reference names every command and option", async () => {
  const reference = readFileSync(join(repository, "docs", "reference", "cli.md"), "utf8");
  for (const command of [
    "init",
    "check",
    "explain",
    "build",
    "verify",
    "run",
    "bench",
    "up",
    "deploy",
    "admit",
    "status",
    "backup",
    "restore",
    "migrate",
  ]) {
    const { out } = await riven([command, "--help"]);
    const options = [...out.matchAll(/^ +(?:-\w, )?(--[\w-]+)/gm)].map(([, option = ""]) => option);
    expect(options.length).toBeGreaterThan(3);
    const missing = options.filter((option) => option !== "--help" && !reference.includes(option));
    expect({ command, missing }).toEqual({ command, missing: [] });
    expect(reference).toContain(`riven ${command} `);
  }
});
