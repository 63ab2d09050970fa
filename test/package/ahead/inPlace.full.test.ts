/** Uses `Ahead` with the packed package: under one toolchain, and in samples/bft. The nightly tier has the others. */
import { cpSync, mkdtempSync, realpathSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { itNightly } from "../../support/tier.ts";
import { writeFiles } from "../../support/writeFiles.ts";
import { installPackage, linkPackage, packageJson, root } from "../installPackage.ts";
import { describeToolchain, REGISTER, run } from "./describeToolchain.ts";

let scratch: string;
let project: string;

beforeAll(() => {
  scratch = realpathSync(mkdtempSync(join(tmpdir(), "riven-in-place-")));
  ({ project } = installPackage(scratch));
  linkPackage(project, "tsx");
});

afterAll(() => rmSync(scratch, { recursive: true, force: true }));

describeToolchain(
  {
    ...{ name: "riven/register", type: "commonjs", decorators: "standard", packages: ["sources", "compiled"] },
    run: (app) => run(app, [...REGISTER, "src/main.ts"]),
  },
  () => project,
);

describe("samples/bft", () => {
  const TESTS = ["--test-reporter=tap", "engine.test.ts"];
  const ALL_PASS = /^passed[^]*# pass 8\n# fail 0\n/;
  let sample: string;

  const riven = (...args: readonly string[]): string =>
    run(sample, [join(project, "node_modules/riven", packageJson.bin.riven), ...args]);

  beforeAll(() => {
    sample = join(project, "bft");
    cpSync(join(root, "samples/bft"), sample, { recursive: true });
    // The sample's own configuration resolves "riven" to the sources.
    const compilerOptions = {
      ...{ module: "nodenext", target: "es2022", types: ["node"], strict: true, skipLibCheck: true },
      ...{ allowImportingTsExtensions: true, noEmit: true },
    };
    writeFiles(sample, { "tsconfig.json": { compilerOptions } });
  });

  itNightly("passes its tests without the plugin", () => {
    expect(run(sample, ["--import", "tsx", ...TESTS])).toMatch(ALL_PASS);
  });

  it("passes its tests with the plugin, whose workers check every signature", () => {
    const output = run(sample, [...REGISTER, ...TESTS], { variables: { NODE_DEBUG: "riven" } });
    expect(output).toMatch(ALL_PASS);
    expect(output).toMatch(/isAuthentic: [1-9]\d+ hits, 0 misses/);
  });

  itNightly("passes riven check without a diagnostic", () => {
    expect(JSON.parse(riven("check", "--json").replace(/^passed/, ""))).toMatchObject({ ok: true, diagnostics: [] });
  });

  it("passes riven verify with its tests, which call every handler", () => {
    const output = riven("verify", "--", process.execPath, "--import", "tsx", ...TESTS);
    expect(output).toMatch(/^passed[^]*^verified: the claims hold/m);
  });
});
