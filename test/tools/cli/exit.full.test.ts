import { spawn } from "node:child_process";
import { once } from "node:events";
import { mkdirSync, mkdtempSync, rmSync } from "node:fs";
import { join } from "node:path";
import { text } from "node:stream/consumers";
import { writeFiles } from "../../support/writeFiles.ts";
import { repository } from "./riven.ts";

it("ends quietly if the reader of its output has gone", async () => {
  const child = spawn(process.execPath, ["--import", "tsx", "tools/cli/riven.ts", "--help"], { cwd: repository });
  child.stdout.destroy();
  expect(await Promise.all([text(child.stderr), once(child, "exit")])).toEqual(["", [0, null]]);
});

it("ends although a module of the protocol has started an interval", async () => {
  mkdirSync(join(repository, "test/.tmp"), { recursive: true });
  const folder = mkdtempSync(join(repository, "test/.tmp/interval-"));
  writeFiles(folder, {
    "protocol.ts": `import { Ask, Role } from "riven";
      @Role({ external: true }) export abstract class Web {}
      @Role() export class Store { private n = 0; @Ask() hit(_m: object): number { return ++this.n; } }
      setInterval(() => undefined, 60_000);`,
  });
  const loaders = ["--import", "tsx", "--import", "./plugin/loader/register.ts"];
  const argv = ["run", folder, "--json", "--seconds", "0.05", "--warm-up", "0.01"];
  const child = spawn(process.execPath, [...loaders, "tools/cli/riven.ts", ...argv], {
    cwd: repository,
    timeout: 100_000,
    killSignal: "SIGKILL",
  });
  const [output, exit] = await Promise.all([text(child.stdout), once(child, "exit")]);
  rmSync(folder, { recursive: true });
  expect([JSON.parse(output), exit]).toMatchObject([{ ok: true }, [0, null]]);
}, 120_000);
