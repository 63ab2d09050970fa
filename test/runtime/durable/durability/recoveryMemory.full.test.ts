import { execFileSync } from "node:child_process";
import { join } from "node:path";
import { temporaryDirectory } from "../../../../runtime/durable/storage/temporaryDirectory.ts";

it("recovers in the heap in which it has served, although the log holds replaced rows", () => {
  const data = temporaryDirectory("riven-rows-");
  const args = ["--max-old-space-size=128", "--import", "tsx", join(__dirname, "manyRows.ts"), data.path];
  const run = (passes: string): string => execFileSync(process.execPath, [...args, passes], { encoding: "utf8" });
  try {
    expect([run("2.5"), run("0")]).toEqual(["250000\n", "250000\n"]);
  } finally {
    data.release();
  }
}, 120_000);
