/** test/package/install.nightly.test.ts runs the same script under the real npm. */
import { execSync } from "node:child_process";
import { cpSync, existsSync, mkdtempSync, readFileSync, realpathSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { writeFiles } from "../support/writeFiles.ts";

const manifest = JSON.parse(readFileSync("package.json", "utf8")) as { readonly scripts: { readonly prepare: string } };
const scratch = realpathSync(mkdtempSync(join(tmpdir(), "riven-prepare-")));
const clone = join(scratch, "riven");

beforeAll(() => {
  for (const path of ["scripts/prepare.mjs", "scripts/lib"]) cpSync(path, join(clone, path), { recursive: true });
  writeFiles(clone, {
    "node_modules/.package-lock.json": { packages: {} },
    "package-lock.json": { packages: {} },
    "scripts/lib/ensureBuilt.mjs": `import { mkdirSync } from "node:fs";
      export const ensureBuilt = () => (mkdirSync("dist"), true);`,
  });
});

afterEach(() => rmSync(join(clone, "dist"), { recursive: true, force: true }));
afterAll(() => rmSync(scratch, { recursive: true }));

it.each([
  ["riven", false],
  ["riven/samples", false],
  ["riven-application", true],
  [".", true],
])("when npm is started in the folder %s, the clone in riven is built: %s", (folder, isBuilt) => {
  execSync(manifest.scripts.prepare, { cwd: clone, env: { ...process.env, INIT_CWD: join(scratch, folder) } });
  expect(existsSync(join(clone, "dist"))).toBe(isBuilt);
});
