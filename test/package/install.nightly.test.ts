/** Installs Riven from a fresh clone with the real npm, which needs a registry, and runs the example of `riven init`. */
import { execFileSync, execSync } from "node:child_process";
import { cpSync, existsSync, mkdirSync, mkdtempSync, readFileSync, realpathSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { root } from "./installPackage.ts";

const scratch = realpathSync(mkdtempSync(join(tmpdir(), "riven-install-")));
const clone = join(scratch, "clone");

function shell(command: string, cwd: string): string {
  const env = { ...process.env, npm_config_prefer_offline: "true" };
  return execSync(command, { cwd, env, encoding: "utf8", stdio: "pipe" });
}

/** Commits the working tree to a new repository, so that the test also sees uncommitted changes. */
function createClone(): void {
  const list = ["ls-files", "-z", "--cached", "--others", "--exclude-standard", ":!test"];
  const files = execFileSync("git", list, { cwd: root, encoding: "utf8" }).split("\0").slice(0, -1);
  for (const file of files) if (existsSync(join(root, file))) cpSync(join(root, file), join(clone, file));
  shell("git init && git add --all", clone);
  shell("git -c user.name=Test -c user.email=test@example.com commit --no-gpg-sign --message Test", clone);
}

function pack(): string {
  shell("npm ci", clone);
  expect(existsSync(join(clone, "dist"))).toBe(false);
  return join(clone, shell("npm pack --silent", clone).trim().split("\n").at(-1) ?? "");
}

beforeAll(createClone);
afterAll(() => rmSync(scratch, { recursive: true, force: true }));

it.each([
  ["a git URL", (): string => `git+${pathToFileURL(clone).href}`],
  ["the tarball", pack],
])("completes every step that riven init prints, after npm init -y and an installation from %s", (name, source) => {
  const cwd = join(scratch, name.replaceAll(" ", "-"));
  mkdirSync(cwd);
  shell("npm init -y", cwd);
  shell(`npm install "${source()}" typescript@6 @types/node@20 tsx`, cwd);
  // Without the command, npx would look for a package of that name in the registry.
  expect(existsSync(join(cwd, "node_modules/.bin/riven"))).toBe(true);

  const printed = shell("npx riven init", cwd);
  const steps = [...printed.matchAll(/^ {2}(np[mx] .*?)(?: {2}.*)?$/gm)].map(([, step = ""]) => step);
  expect(steps).toEqual(["npx riven check notes", "npx tsx notes/app.ts"]);
  expect(steps.map((step) => shell(step, cwd)).at(-1)).toBe("[ 'Buy milk' ]\n");
  expect(shell("npx tsc -p .", cwd)).toBe("");
  expect(JSON.parse(readFileSync(join(cwd, "package.json"), "utf8"))).not.toMatchObject({ type: "module" });
});
