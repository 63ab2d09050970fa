import { spawnSync } from "node:child_process";
import { join } from "node:path";
import { temporaryDirectory } from "../../../../../runtime/parts/durable/storage/temporaryDirectory.ts";
import { typescriptLoaderUrl } from "../../../../support/loader/typescriptLoader.ts";

it("writes segments, manifests and snapshots while other code holds every free descriptor", () => {
  const directory = temporaryDirectory("riven-starved-");
  const program = [
    process.execPath,
    "--import",
    typescriptLoaderUrl(),
    join(__dirname, "starvedLog.ts"),
    directory.path,
  ];
  const { stdout, stderr } = spawnSync("sh", ["-c", 'ulimit -n 128; exec "$@"', "sh", ...program], {
    encoding: "utf8",
  });
  directory.release();
  expect(stdout + stderr).toBe("written");
});
