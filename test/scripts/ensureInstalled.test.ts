/** The script is an ES module, so these tests run it in a child process. */
import { execFileSync } from "node:child_process";
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { pathToFileURL } from "node:url";

const script = pathToFileURL(join(__dirname, "..", "..", "scripts", "lib", "ensureInstalled.mjs")).href;
let folder: string;

beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), "riven-install-"));
});
afterEach(() => rmSync(folder, { recursive: true }));

interface Entry {
  readonly version?: string;
  readonly integrity?: string;
  readonly optional?: true;
  readonly dev?: true;
  readonly link?: true;
}
type Packages = { readonly [path: string]: Entry };

const locked: Packages = {
  "node_modules/a": { version: "1.0.0", integrity: "sha512-a" },
  "node_modules/a-win32": { version: "1.0.0", optional: true },
  "node_modules/tool": { version: "1.0.0", dev: true },
  "node_modules/workspace": { link: true },
  "folder/of/workspace": {},
};

/** Runs the script on a project whose lock file lists `locked`, with `installed` in node_modules. */
function findInstallReason(installed: Packages | undefined, options = { dev: false }): string {
  const lock = (packages: Packages): string => JSON.stringify({ packages: { "": {}, ...packages } });
  writeFileSync(join(folder, "package-lock.json"), lock(locked));
  if (installed !== undefined) {
    mkdirSync(join(folder, "node_modules"));
    writeFileSync(join(folder, "node_modules", ".package-lock.json"), lock(installed));
  }
  const program = `import { findInstallReason } from "${script}"; console.log(findInstallReason(...${JSON.stringify([folder, options])}) ?? "")`;
  return execFileSync(process.execPath, ["--input-type=module", "-e", program], { encoding: "utf8" }).trim();
}

test("reports a missing node_modules", () => {
  expect(findInstallReason(undefined)).toBe("there is no node_modules");
});

test("accepts an installation that lacks only optional packages, workspaces and unwanted tools", () => {
  expect(findInstallReason({ "node_modules/a": { version: "1.0.0", integrity: "sha512-a" } })).toBe("");
});

test("reports a missing tool if the tools are wanted", () => {
  expect(findInstallReason({ "node_modules/a": { version: "1.0.0" } }, { dev: true })).toBe(
    "node_modules/tool is missing",
  );
});

test("reports a missing package", () => {
  expect(findInstallReason({})).toBe("node_modules/a is missing");
});

test.each([
  ["version", { version: "0.9.0", integrity: "sha512-a" }],
  ["content", { version: "1.0.0", integrity: "sha512-b" }],
])("reports a package with a different %s", (_, entry) => {
  expect(findInstallReason({ "node_modules/a": entry })).toBe("node_modules/a differs from package-lock.json");
});
