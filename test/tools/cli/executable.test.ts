/** Takes a small protocol through the main commands of the built executable, as a user would. */
import { spawn, spawnSync } from "node:child_process";
import { once } from "node:events";
import { cpSync, mkdtempSync, realpathSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { text } from "node:stream/consumers";
import { installRiven } from "../../plugin/editor/tsserver/installRiven.ts";
import { writeFiles } from "../../support/writeFiles.ts";

const EXECUTABLE = "node_modules/riven/dist/tools/cli/riven.js";

let project: string;

beforeAll(() => {
  project = realpathSync(mkdtempSync(join(tmpdir(), "riven-executable-")));
  cpSync("test/package/echo", join(project, "echo"), { recursive: true });
  installRiven(project);
});
afterAll(() => rmSync(project, { recursive: true }));

/** Returns the output of a command, which must succeed. */
function riven(...argv: readonly string[]): string {
  // Jest cannot end a synchronous test that hangs.
  const options = { cwd: project, encoding: "utf8", timeout: 200_000, killSignal: "SIGKILL" } as const;
  const { status, stdout, stderr } = spawnSync(process.execPath, [EXECUTABLE, ...argv], options);
  if (status !== 0) throw new Error(`riven ${argv.join(" ")} exited with ${String(status)}:\n${stdout}${stderr}`);
  return stdout;
}

it("checks, builds and verifies a protocol, and runs its rewrite over TCP", () => {
  expect(riven("check", "echo")).toBe("2 roles and 1 plan in echo: no problems found.\n");
  expect(riven("build", "echo")).toMatch(/^verified: [^]*wrote +echo.rewritten.server\.main\.ts\n/);
  const run = riven("run", "echo", "--transport", "tcp", "--seconds", "0.1", "--warm-up", "0.05", "--json");
  expect(JSON.parse(run)).toMatchObject({ ok: true, result: { rewritten: true, protocolProcesses: 2 } });
});

it("prints no colours into a pipe", () => {
  const page = riven("explain", "RVN400");
  expect(page).toContain("RVN400 cannot-open-project");
  expect(page).not.toContain("\u001b[");
});

it("ends quietly if the reader of its output has gone", async () => {
  const child = spawn(process.execPath, [EXECUTABLE, "--help"], { cwd: project });
  child.stdout.destroy();
  expect(await Promise.all([text(child.stderr), once(child, "exit")])).toEqual(["", [0, null]]);
});

it("ends although a module of the protocol has started an interval", () => {
  writeFiles(project, {
    "interval/protocol.ts": `/// <reference lib="dom" />
      import { Ask, Role } from "riven";
      @Role({ external: true }) export abstract class Web {}
      @Role() export class Store { private n = 0; @Ask() hit(_m: object): number { return ++this.n; } }
      setInterval(() => undefined, 60_000);`,
  });
  const run = riven("run", "interval", "--json", "--seconds", "0.05", "--warm-up", "0.01");
  expect(JSON.parse(run)).toMatchObject({ ok: true });
});
