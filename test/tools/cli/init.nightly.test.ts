/** Tests `riven init` in typical project layouts. */
import {
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  realpathSync,
  rmSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { repository, riven, type CommandResult } from "./riven.ts";

let folder: string;
beforeEach(() => (folder = realpathSync(mkdtempSync(join(tmpdir(), "riven-init-")))));
afterEach(() => rmSync(folder, { recursive: true }));

const inFolder = (...argv: readonly string[]): Promise<CommandResult> => riven(argv, { cwd: folder });
const read = (path: string): string => readFileSync(join(folder, path), "utf8");
const write = (path: string, text: string): void => writeFileSync(join(folder, path), text);
const everything = (): readonly (readonly [string, string])[] =>
  readdirSync(folder, { recursive: true, withFileTypes: true })
    .filter((entry) => entry.isFile())
    .map(({ parentPath, name }) => [join(parentPath, name), readFileSync(join(parentPath, name), "utf8")]);

const manifest = (typescript: string): string =>
  JSON.stringify(
    { name: "shop", type: "module", dependencies: { zod: "4.0.0" }, devDependencies: { typescript } },
    null,
    4,
  );

const VS_CODE_SETTINGS = {
  "typescript.tsdk": "node_modules/typescript/lib",
  "typescript.enablePromptUseWorkspaceTsdk": true,
};

/** Resolves "riven" to this repository. */
const tsconfig = `{
  // Shared settings.
  "extends": ${JSON.stringify(join(repository, "tsconfig.json"))},
  "compilerOptions": {
    "types": [], // nothing global
    /* Stays last. */
    "noUnusedLocals": true, // really
  },
}
`;

test("adds the missing settings and a valid example, keeps comments, and is idempotent", async () => {
  write("package.json", manifest("~6.0.3"));
  write("tsconfig.json", tsconfig);
  mkdirSync(join(folder, "src"));
  mkdirSync(join(folder, ".vscode"));

  const before = everything();
  const tried = await inFolder("init", "--dry-run");
  expect(tried.out).toContain("Would write:\n  package.json ");
  expect(everything()).toEqual(before);

  const { exitCode, out } = await inFolder("init");
  expect(exitCode).toBe(0);
  expect(out).toContain("\nNext:\n  npm install\n  npm install --save-dev tsx\n  npx riven check src/notes ");
  expect(JSON.parse(read("package.json"))).toMatchObject({ dependencies: { riven: "^1.2.3", zod: "4.0.0" } });
  expect(JSON.parse(read(".vscode/settings.json"))).toEqual(VS_CODE_SETTINGS);
  const plugins = '"plugins": [\n      {\n        "name": "riven"\n      }\n    ]';
  const changed = read("tsconfig.json");
  expect(changed).toContain(plugins);
  for (const line of tsconfig.split("\n")) expect(changed.split("\n")).toContain(line);

  const after = everything();
  expect((await inFolder("init")).out).toBe("Riven is already set up. Nothing was changed.\n");
  expect(everything()).toEqual(after);

  expect((await inFolder("check", "src/notes")).out).toBe(
    "Notes is partitioned by user. It runs plain.\n1 service in src/notes: no problems found.\n",
  );
  expect(await inFolder("build", "src/notes")).toMatchObject({ exitCode: 0 });
  const verified = await inFolder("verify", "src/notes", "--seeds", "20");
  expect(verified.out).toMatch(/the rewritten system refined the original in [1-9]\d+ runs/);
});

test("uses .js imports if the project requires them, and omits the plugin for TypeScript 7", async () => {
  write("package.json", manifest("7.0.2"));
  const own = tsconfig.replace('"types": []', '"allowImportingTsExtensions": false, "types": []');
  write("tsconfig.json", own);
  const { out } = await inFolder("init", "--example", "protocols/first");
  expect(out).toContain("The editor plugin needs TypeScript 5.9 or 6");
  expect(existsSync(join(folder, ".vscode"))).toBe(false);
  expect(read("tsconfig.json")).toBe(own);
  expect(read("protocols/first/app.ts")).toContain('from "./notes.js"');
  expect(await inFolder("build", "protocols/first")).toMatchObject({ exitCode: 0 });
  expect(read("protocols/first/rewritten/index.ts")).toContain('from "./notes.main.js"');
});

test.each([
  ["esnext", true],
  ["es2024", false],
])("says whether tsc would leave decorators in for the target %s", async (target, keeps) => {
  write("package.json", manifest("7.0.2"));
  write("tsconfig.json", JSON.stringify({ compilerOptions: { target } }));
  expect((await inFolder("init")).out.includes("tsc leaves decorators in its output")).toBe(keeps);
});

test("writes nothing if a configuration file is missing or malformed", async () => {
  expect(await inFolder("init")).toMatchObject({
    exitCode: 2,
    err: "error: There is no package.json here.\nRun npm init first. To choose the folder of the example in an existing package, use --example.\n",
  });
  write("package.json", manifest("5.9.3"));
  write("tsconfig.json", '{\n  "compilerOptions": {\n    "strict" true\n  }\n}\n');
  const before = everything();
  const { exitCode, err } = await inFolder("init");
  expect(exitCode).toBe(2);
  expect(err).toContain("tsconfig.json:3 is not valid JSON");
  expect(everything()).toEqual(before);
  expect(existsSync(join(folder, "notes"))).toBe(false);
});

test("sets up VS Code in a project without .vscode, and names the step that only the user can take", async () => {
  write("package.json", manifest("5.9.3"));
  expect((await inFolder("init")).out).toContain('choose "Use Workspace Version"');
  expect(JSON.parse(read(".vscode/settings.json"))).toEqual(VS_CODE_SETTINGS);
});

test("keeps the byte order mark and the line endings of JSON files", async () => {
  const windows = (text: string): string => `\uFEFF${text.replaceAll("\n", "\r\n")}`;
  const results: (readonly string[])[] = [];
  for (const encode of [String, windows]) {
    write("package.json", encode(manifest("5.9.3")));
    write("tsconfig.json", encode(tsconfig));
    expect(await inFolder("init", "--no-example")).toMatchObject({ exitCode: 0 });
    results.push(["package.json", "tsconfig.json"].map(read));
  }
  expect(results[1]).toEqual(results[0]?.map(windows));
});

test("lists the plugin in the project that a solution-style tsconfig.json references for the sources", async () => {
  const solution = JSON.stringify({ files: [], references: [{ path: "./tsconfig.app.json" }] });
  write("package.json", manifest("5.9.3"));
  write("tsconfig.json", solution);
  write("tsconfig.app.json", JSON.stringify({ include: ["src"] }));
  mkdirSync(join(folder, "src"));
  write("src/main.ts", "export {};");
  await inFolder("init");
  expect(read("tsconfig.json")).toBe(solution);
  expect(JSON.parse(read("tsconfig.app.json"))).toMatchObject({ compilerOptions: { plugins: [{ name: "riven" }] } });
});

test("writes the example as .mts where tsc would reject imports in .ts, and the output follows", async () => {
  write("package.json", manifest("5.9.3").replace('"module"', '"commonjs"'));
  write("tsconfig.json", tsconfig.replace('"types": []', '"allowImportingTsExtensions": false, "types": []'));
  expect((await inFolder("init")).out).toContain("npx tsx notes/app.mts");
  expect(read("notes/app.mts")).toContain('from "./notes.mjs"');
  expect(await inFolder("build", "notes")).toMatchObject({ exitCode: 0 });
  expect(read("notes/rewritten/index.mts")).toContain('from "./notes.main.mjs"');
});

test("does not ask for npm install when Riven and tsx are installed", async () => {
  write("package.json", JSON.stringify({ dependencies: { riven: "1.2.3" } }));
  for (const name of ["riven", "tsx"]) mkdirSync(join(folder, "node_modules", name), { recursive: true });
  expect((await inFolder("init")).out).toContain("\nNext:\n  npx riven check notes ");
});

test("keeps the layout of a tsconfig.json that has several options on a line", async () => {
  write("package.json", manifest("^6.0.0"));
  const lines = ["{", '  "compilerOptions": {', '    "target": "es2022", "strict": true', "  }", "}", ""];
  write("tsconfig.json", lines.join("\n"));
  await inFolder("init", "--no-example");
  const changed = lines.with(2, '    "target": "es2022", "strict": true, "plugins": [{"name":"riven"}]');
  expect(read("tsconfig.json")).toBe(changed.join("\n"));
});

test("a command without a folder then finds the only one with a service", async () => {
  write("package.json", manifest("^6.0.0"));
  write("tsconfig.json", tsconfig.replace('"types": []', '"types": ["node"]'));
  await inFolder("init", "--example", "src");
  expect((await inFolder("check")).out).toContain("1 service in src");
});
