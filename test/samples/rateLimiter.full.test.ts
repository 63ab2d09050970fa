/** Jest compiles standard decorators only, so this sample runs in a process of its own. */
import { execFileSync } from "node:child_process";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { withoutChecksum } from "../../plugin/emit/output/ownFiles.ts";
import { compile } from "../../plugin/internal.ts";
import { itNightly } from "../support/tier.ts";

const folder = join(process.cwd(), "samples", "rate-limiter");

describe("samples/rate-limiter", () => {
  it("has no diagnostics, and matches its committed output", () => {
    const { diagnostics, files, root } = compile(folder, { explore: false });
    expect(diagnostics.map(({ code, message }) => `${code}: ${message}`)).toEqual([]);
    expect(files.length).toBeGreaterThan(0);
    for (const { path, text } of files)
      expect([path, withoutChecksum(readFileSync(join(root, path), "utf8"))]).toEqual([path, text]);
  });

  itNightly("refines the original", () => {
    const argv = ["run", "riven", "--", "verify", folder, "--seeds", "10", "--faults"];
    const env = { ...process.env, TSX_TSCONFIG_PATH: join(folder, "tsconfig.json") };
    expect(() => execFileSync("npm", argv, { env, stdio: "pipe" })).not.toThrow();
  });
});
