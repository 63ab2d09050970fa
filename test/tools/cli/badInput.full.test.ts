/** Invalid input produces one clear message and the right exit code, without a stack trace. */
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { writeTemporaryProject } from "../../support/temporaryProject.ts";
import { riven } from "./riven.ts";

let folder: string;
beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), "riven-cli-"));
});
afterEach(() => rmSync(folder, { recursive: true }));

function write(files: { readonly [path: string]: string }): void {
  for (const [path, text] of Object.entries(files)) {
    mkdirSync(dirname(join(folder, path)), { recursive: true });
    writeFileSync(join(folder, path), text);
  }
}

const inFolder = (...argv: readonly string[]): ReturnType<typeof riven> => riven(argv, { cwd: folder });

test.each([
  [["chek"], "error: unknown command 'chek'\n(Did you mean check?)\n"],
  [["check", "--jsn"], "error: unknown option '--jsn'\n(Did you mean --json?)\n"],
  [["check", "a", "b"], "error: too many arguments for 'check'. Expected 1 argument but got 2: a, b.\n"],
  [["check", "votng"], "error: There is no folder votng.\nName the folder that holds the protocol.\n"],
  [["build", "file.ts"], "error: file.ts is a file, not a folder.\nName the folder that holds the protocol.\n"],
  [["explain", "RVN999"], "error: There is no diagnostic RVN999.\n"],
  [["verify", "--seeds", "many"], "'--seeds <n>' argument 'many' is invalid. Expected a whole number, 1 or more.\n"],
  [["verify", "--seeds", "0"], "'0' is invalid. Expected a whole number, 1 or more.\n"],
  [["verify", "--replay", "a", "--clients", "1"], "cannot be used with option '--clients <n>'\n"],
  [["run", "--partitions", "1.5"], "'1.5' is invalid. Expected a whole number, from 1 to 256.\n"],
  [
    ["run", "--seconds", "-1"],
    "argument '-1' is invalid. Expected a number of seconds, more than 0 and at most a day.",
  ],
  [["run", "--transport", "pigeon"], "argument 'pigeon' is invalid. Allowed choices are memory, tcp.\n"],
  [["run", "--data", ""], "argument '' is invalid. The path is empty"],
  [["bench", "--data", ""], "argument '' is invalid. The path is empty"],
  [["migrate", "--data", ""], "argument '' is invalid. The path is empty"],
  [["restore", "backup", "--data", ""], "argument '' is invalid. The path is empty"],
  [["up", "--relay", "70000"], "'70000' is invalid. Expected a whole number, from 0 to 65535.\n"],
  [["run", "."], "error: The protocol in . cannot be read: no `tsconfig.json` or `package.json`"],
  [["bench", "."], "error: The protocol in . cannot be read: no `tsconfig.json` or `package.json`"],
  [["bench", "--partitions", "1,x"], "argument '1,x' is invalid. Expected a whole number, from 1 to 256.\n"],
  [["bench", "--render", "."], "error: There is no result.json in ..\n"],
  [["verify", "."], "error: The protocol in . cannot be read: no `tsconfig.json` or `package.json`"],
])("riven %s", async (argv, message) => {
  write({ "file.ts": "" });
  const ended = await inFolder(...argv);
  expect(ended).toMatchObject({ exitCode: 2, out: "" });
  expect(ended.err).toContain(message);
  expect(ended.err).not.toMatch(/^ +at /m);
});

test("prints a usage error as JSON with --json", async () => {
  const { exitCode, out, err } = await inFolder("check", "votng", "--json");
  expect({ exitCode, err }).toEqual({ exitCode: 2, err: "" });
  expect(JSON.parse(out)).toEqual({
    command: null,
    ok: false,
    exitCode: 2,
    error: "There is no folder votng. Name the folder that holds the protocol.",
    diagnostics: [],
    result: null,
  });
  const unknown = await inFolder("check", "--jsn", "--json");
  expect(JSON.parse(unknown.out)).toMatchObject({
    exitCode: 2,
    error: expect.stringContaining("unknown option '--jsn'") as string,
  });
});

test("prints the help and fails without arguments", async () => {
  const { exitCode, err } = await inFolder();
  expect(exitCode).toBe(2);
  expect(err).toContain("Usage: riven [options] [command]");
});

test("reports a folder outside any TypeScript project", async () => {
  write({ "protocol.ts": "export class Leader {}" });
  const { exitCode, out } = await inFolder("check");
  expect(exitCode).toBe(1);
  expect(out).toContain("error RVN400 cannot-open-project: no `tsconfig.json`");
});

test("reports a folder without a role, and writes nothing", async () => {
  write({ "protocol.ts": "export class Leader {}", "tsconfig.json": "{}" });
  const { exitCode, out } = await inFolder("build");
  expect(exitCode).toBe(1);
  expect(out).toContain("error RVN403 no-role: ");
  expect(out).not.toMatch(/--> (.+\/)\1/);
  expect(out).toContain("Nothing was written.");
});

test.each([
  ["export const x = 1;", "error: The default export of run.ts is not a system.\n"],
  ["throw new Error('no luck');", "error: run.ts could not be loaded: no luck\n"],
])("rejects a run.ts that contains %s", async (text, message) => {
  write({ "run.ts": text });
  const ended = await inFolder("run", "--base");
  expect(ended.exitCode).toBe(2);
  expect(ended.err).toContain(message);
});

test("asks for a build if rewritten/ is missing", async () => {
  const cwd = writeTemporaryProject({
    "protocol.ts": `import { Role } from "riven"; @Role() export class Node {}`,
    "riven.plan.ts": "export default [];",
    "run.ts": "export default { name: 'x', roles: [], clients: { driver: class {} } };",
  });
  const ended = await riven(["run", "."], { cwd }).finally(() => rmSync(cwd, { recursive: true }));
  expect(ended).toMatchObject({
    exitCode: 2,
    err: "error: There is no rewritten/index.ts.\nRun riven build . first.\n",
  });
});

test("reports an unexpected error as a bug, with its stack trace", async () => {
  const out = (): never => {
    throw new TypeError("a surprise");
  };
  const { exitCode, err } = await riven(["explain", "RVN400"], { out });
  expect(exitCode).toBe(70);
  expect(err).toMatch(
    /^error: This is a bug in Riven 1\.2\.3, not in your protocol\..*\n\nTypeError: a surprise\n +at /,
  );
});
