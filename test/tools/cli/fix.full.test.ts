/** Tests `riven check` and `riven check --fix` on copies of refused protocols. */
import {
  chmodSync,
  cpSync,
  mkdtempSync,
  readFileSync,
  readdirSync,
  renameSync,
  rmSync,
  statSync,
  symlinkSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { applyFixes } from "../../../plugin/applyFixes.ts";
import { openProject } from "../../../plugin/frontend/project/openProject.ts";
import { UNORDERED } from "../../../plugin/model/requestedPlan.ts";
import { compile } from "../../../plugin/compile.ts";
import { repository, riven, type CommandResult } from "./riven.ts";
import { fixtureFolder } from "../../support/fixtureFolders.ts";
import { nightlyOnly } from "../../support/tier.ts";

const folders: string[] = [];

/** Copies a fixture into a project that resolves "riven" to this repository. */
function copyOf(name: string): string {
  const folder = mkdtempSync(join(tmpdir(), "riven-fix-"));
  folders.push(folder);
  cpSync(fixtureFolder(name), folder, { recursive: true });
  const tsconfig = { extends: join(repository, "tsconfig.json"), compilerOptions: { types: [] } };
  writeFileSync(join(folder, "tsconfig.json"), JSON.stringify(tsconfig));
  return folder;
}

afterAll(() => {
  for (const folder of folders) rmSync(folder, { recursive: true });
});

const json = ({ out }: CommandResult): unknown => JSON.parse(out);
const read = (folder: string, file: string): string => readFileSync(join(folder, file), "utf8");

test("check names the fix, and writes nothing", async () => {
  const cwd = copyOf("locks-release-decoupled");
  const before = read(cwd, "riven.plan.ts");
  const { exitCode, out } = await riven(["check"], { cwd });
  expect(exitCode).toBe(1);
  expect(out).toContain("\nfix: Add `hold: true` to `table` in the plan\n");
  const { diagnostics } = json(await riven(["check", "--json"], { cwd })) as {
    readonly diagnostics: readonly { readonly code: string; readonly fixes: readonly unknown[] }[];
  };
  expect(diagnostics.map(({ code }) => code)).toEqual(["RVN215"]);
  expect(diagnostics[0]?.fixes[0]).toMatchObject({
    addsAssumption: false,
    edits: [{ span: { file: "riven.plan.ts", line: 4 }, newText: " hold: true," }],
  });
  expect(read(cwd, "riven.plan.ts")).toBe(before);
});

test("check --fix applies the fix and reports it", async () => {
  const cwd = copyOf("locks-release-decoupled");
  writeFileSync(join(cwd, "riven.plan.ts"), read(cwd, "riven.plan.ts") + UNORDERED);
  const protocol = read(cwd, "protocol.ts");
  const ended = await riven(["check", "--fix"], { cwd });
  expect(ended).toEqual({
    exitCode: 0,
    err: "",
    out: expect.stringMatching(
      /^fixed {3}RVN215 at protocol\.ts:\d+: Add `hold: true` .*\nwrote {3}riven\.plan\.ts\n2 roles and 1 plan in \.: no problems found\.\n$/,
    ) as string,
  });
  expect(read(cwd, "riven.plan.ts")).toContain("table: { hold: true, moves:");
  expect(read(cwd, "protocol.ts")).toBe(protocol);
  expect(readdirSync(cwd).sort()).toEqual(["protocol.ts", "riven.plan.ts", "run.ts", "tsconfig.json"]);
  expect((await riven(["check", "--fix"], { cwd })).out).toBe("2 roles and 1 plan in .: no problems found.\n");
});

test("check --fix recompiles after each fix, because one fix may remove two diagnostics", async () => {
  const cwd = copyOf("mutual-dependence");
  writeFileSync(join(cwd, "riven.plan.ts"), read(cwd, "riven.plan.ts") + UNORDERED);
  const ended = json(await riven(["check", "--fix", "--json"], { cwd })) as {
    readonly diagnostics: readonly { readonly severity: string }[];
    readonly result: { readonly fixed: readonly { readonly code: string }[]; readonly written: readonly string[] };
  };
  expect(ended.diagnostics.filter(({ severity }) => severity === "error")).toEqual([]);
  expect(ended.result.fixed.map(({ code }) => code)).toEqual(["RVN201"]);
  expect(ended.result.written).toEqual(["riven.plan.ts"]);
});

test("check --fix keeps a byte order mark, and does not add assumptions", async () => {
  const cwd = copyOf("the-last-voter-is-told");
  writeFileSync(join(cwd, "riven.plan.ts"), `\uFEFF${read(cwd, "riven.plan.ts")}${UNORDERED}`);
  const { exitCode, out } = await riven(["check", "--fix"], { cwd });
  expect({ exitCode, out }).toMatchObject({ exitCode: 0, out: expect.stringContaining("fixed   RVN222") as string });
  expect(read(cwd, "riven.plan.ts")).toMatch(/^\uFEFFimport[^]*hold: true/);
  expect(read(cwd, "protocol.ts")).not.toContain("Determines");
});

test("check --fix changes nothing if there is no fix", async () => {
  const cwd = copyOf("export-with-a-private-name");
  const before = ["protocol.ts", "riven.plan.ts"].map((file) => read(cwd, file));
  const { exitCode, out } = await riven(["check", "--fix"], { cwd });
  expect(exitCode).toBe(1);
  expect(out).toContain("No automatic fix is available. Nothing was written.\n");
  expect(["protocol.ts", "riven.plan.ts"].map((file) => read(cwd, file))).toEqual(before);
});

test("applyFixes changes source files only, never generated ones", () => {
  const folder = copyOf("quorum-answers-every-time");
  cpSync(join(folder, "protocol.ts"), join(folder, "rewritten/station.main.ts"));
  chmodSync(join(folder, "rewritten/station.main.ts"), 0o444);
  const { project, diagnostics } = { diagnostics: undefined, ...openProject(folder) } as {
    readonly project: Parameters<typeof applyFixes>[0];
    readonly diagnostics: unknown;
  };
  expect(diagnostics).toBeUndefined();
  const { applied, changed, result } = applyFixes(project);
  expect(applied.map(({ diagnostic }) => diagnostic.code)).toEqual(["RVN222"]);
  expect(changed.map(({ path }) => path)).toEqual(["riven.plan.ts"]);
  expect(result.diagnostics.filter(({ severity }) => severity === "error")).toEqual([]);
});

test.each([
  "acks-without-key",
  ...nightlyOnly("ballot-not-forwarded", "likes-taken-back", "quorum-answers-every-time"),
])("check --fix and build treat %s the same with CRLF and a byte order mark", async (name) => {
  const windows = (text: string): string => `\uFEFF${text.replaceAll("\n", "\r\n")}`;
  const sources = ["protocol.ts", "riven.plan.ts"];
  const [plain, other] = [copyOf(name), copyOf(name)];
  for (const file of sources) writeFileSync(join(other, file), windows(read(other, file)));
  for (const cwd of [plain, other]) expect(await riven(["check", "--fix"], { cwd })).toMatchObject({ exitCode: 0 });
  expect(sources.map((file) => read(plain, file))).not.toEqual(sources.map((file) => read(fixtureFolder(name), file)));
  for (const file of sources) expect(read(other, file)).toBe(windows(read(plain, file)));
  expect(compile(other).files).toEqual(compile(plain).files);
});

test("check --fix writes through a symbolic link, and keeps permissions", async () => {
  const cwd = copyOf("locks-release-decoupled");
  renameSync(join(cwd, "riven.plan.ts"), join(cwd, "plan.txt"));
  symlinkSync("plan.txt", join(cwd, "riven.plan.ts"));
  chmodSync(join(cwd, "plan.txt"), 0o600);
  await riven(["check", "--fix"], { cwd });
  expect(read(cwd, "plan.txt")).toContain("hold: true");
  expect(statSync(join(cwd, "plan.txt")).mode & 0o777).toBe(0o600);
});

test("check --fix refuses a file that is not UTF-8", async () => {
  const cwd = copyOf("locks-release-decoupled");
  const bytes = Buffer.from(`// caf\u00e9\n${read(cwd, "riven.plan.ts")}`, "latin1");
  writeFileSync(join(cwd, "riven.plan.ts"), bytes);
  expect(await riven(["check", "--fix"], { cwd })).toMatchObject({ exitCode: 2 });
  expect(readFileSync(join(cwd, "riven.plan.ts"))).toEqual(bytes);
});

test("check --fix corrects a language error although that reveals a refusal of the plan", async () => {
  const cwd = copyOf("key-from-arguments");
  const source = `import { Durable, On, Role } from "riven";
    class Base {} @Role() export class Store extends Base { @Durable() #total = 0; @On() put(m: { key: string }): void { if (++this.#total > 1) throw new Error(m.key); } }`;
  for (const file of readdirSync(cwd).filter((name) => name.endsWith(".ts"))) rmSync(join(cwd, file));
  writeFileSync(join(cwd, "protocol.ts"), source);
  writeFileSync(
    join(cwd, "riven.plan.ts"),
    'import { plan } from "riven"; import { Store } from "./protocol.ts"; export default plan(Store, { main: { by: "key", into: 3 } });',
  );
  expect((await riven(["check"], { cwd })).out.match(/^error RVN\d+/gm)).toEqual(["error RVN109"]);
  const { out } = await riven(["check", "--fix"], { cwd });
  expect(out.match(/^error RVN\d+/gm)).toEqual(["error RVN301"]);
  expect(read(cwd, "protocol.ts")).toContain("private total");
});
