import { spawn } from "node:child_process";
import { once } from "node:events";
import { text } from "node:stream/consumers";
import { repository } from "./riven.ts";

it("ends quietly if the reader of its output has gone", async () => {
  const child = spawn(process.execPath, ["--import", "tsx", "tools/cli/riven.ts", "--help"], { cwd: repository });
  child.stdout.destroy();
  expect(await Promise.all([text(child.stderr), once(child, "exit")])).toEqual(["", [0, null]]);
});
