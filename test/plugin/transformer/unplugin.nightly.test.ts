/** Bundles an application with real bundlers, and runs it. */
import { execFileSync } from "node:child_process";
import { rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { lineAt, makeProject, OWN_SYSTEMS, repository } from "./project.ts";

let folder: string;

beforeAll(() => {
  folder = makeProject();
  writeFileSync(
    join(folder, "main.ts"),
    `import { runOwnSystems } from "./ownSystems.ts";
    import { runEcho } from "./application.ts";
    console.log(JSON.stringify({ ...(await runEcho()), own: await runOwnSystems() }));`,
  );
});
afterAll(() => rmSync(folder, { recursive: true }));

const node = (...argv: readonly string[]): unknown =>
  JSON.parse(execFileSync(process.execPath, argv, { cwd: repository, encoding: "utf8" }));

test("bundles the rewritten or the original protocol, and reports plan errors at their location", () => {
  const error = { line: 4, text: expect.stringContaining("has a column `nothing`") as string };
  expect(node("--import", "tsx", join(__dirname, "bundle.ts"), folder)).toEqual({
    loaded: null,
    rewritten: { esbuild: null, rollup: null },
    asWritten: null,
    wrong: { esbuild: [error], rollup: [error] },
  });
  for (const bundle of ["esbuild-rewritten", "rollup-rewritten", "rollup-loaded-rewritten", "esbuild-as-written"]) {
    const ran = node("--enable-source-maps", join(folder, `${bundle}.mjs`)) as { readonly failsAt: string };
    const rewritten = bundle.endsWith("rewritten");
    const unbuilt = expect.stringContaining("has no build") as string;
    const own = rewritten ? OWN_SYSTEMS : { same: "as written", changed: unbuilt, mixed: unbuilt };
    expect({ bundle, ...ran }).toMatchObject({ bundle, rewritten, own, validated: true });
    expect(lineAt(folder, ran.failsAt)).toContain("this.counts.get(m.id)");
  }
});
