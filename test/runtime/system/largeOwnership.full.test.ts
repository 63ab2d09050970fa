import { spawnSync } from "node:child_process";
import { join } from "node:path";
import { typescriptLoaderUrl } from "../../support/loader/typescriptLoader.ts";

it("checks the owners of a large state in a heap that has no room for a list of its entries", () => {
  const heap = ["--max-old-space-size=64", "--max-semi-space-size=2"];
  const args = [...heap, "--import", typescriptLoaderUrl(), join(__dirname, "largeOwnership.ts")];
  expect(spawnSync(process.execPath, args, { encoding: "utf8" })).toMatchObject({ status: 0, stdout: "true" });
});
