/** Takes a small protocol through the main commands of the built executable, as a user would. */
import { spawnSync } from "node:child_process";
import { cpSync, mkdtempSync, realpathSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { installRiven } from "../../plugin/editor/tsserver/installRiven.ts";

let project: string;

beforeAll(() => {
  project = realpathSync(mkdtempSync(join(tmpdir(), "riven-executable-")));
  cpSync("test/package/echo", join(project, "echo"), { recursive: true });
  installRiven(project);
});
afterAll(() => rmSync(project, { recursive: true }));

/** Returns the output of a command, which must succeed. */
function riven(...argv: readonly string[]): string {
  const command = ["node_modules/riven/dist/tools/cli/riven.js", ...argv];
  const { status, stdout, stderr } = spawnSync(process.execPath, command, { cwd: project, encoding: "utf8" });
  expect({ status, stdout, stderr }).toMatchObject({ status: 0 });
  return stdout;
}

it("checks, builds and verifies a protocol, and runs its rewrite over TCP", () => {
  expect(riven("check", "echo")).toBe("2 roles and 1 plan in echo: no problems found.\n");
  expect(riven("build", "echo")).toMatch(/^verified: [^]*wrote +echo.rewritten.server\.main\.ts\n/);
  const run = riven("run", "echo", "--transport", "tcp", "--seconds", "0.1", "--warm-up", "0.05", "--json");
  expect(JSON.parse(run)).toMatchObject({ ok: true, result: { rewritten: true, protocolProcesses: 2 } });
});
