/**
 * Runs every integration on every protocol in test/fixtures, and reports any difference from `riven check`:
 *
 *     npm run test:nightly -- integrations                      all protocols (slow)
 *     npm run test:nightly -- integrations --only NAME       protocols whose name contains NAME
 *     npm run test:nightly -- integrations --part 3/10       the third of ten shards
 */
import { cpSync, existsSync, mkdirSync, readdirSync } from "node:fs";
import { join } from "node:path";
import { parseArgs } from "node:util";
import type { Diagnostic } from "../../plugin/diagnostics/diagnostic.ts";
import type { RequestedPlan } from "../../plugin/model/requestedPlan.ts";
import { compile } from "../../plugin/compile.ts";
import { Workspace } from "../plugin/editor/lsp/editor.ts";
import { installRiven } from "../plugin/editor/tsserver/installRiven.ts";
import { openBundler } from "./bundler.ts";
import { checkOnCommandLine } from "./commandLine.ts";
import type { Integration } from "./integration.ts";
import { openJest } from "./jest.ts";
import { openLanguageServer } from "./languageServer.ts";
import { openTypeScriptServer } from "./typescriptServer.ts";
import { fixtureFolder, fixtureNames } from "../support/fixtureFolders.ts";

/** The diagnostics of `riven check`, and the plans, in which an editor repeats each refusal. */
interface Checked {
  readonly diagnostics: readonly Diagnostic[];
  readonly plans: readonly RequestedPlan[];
}

/** The number of protocols that are open in an editor at once. */
const AT_ONCE = 20;

const FIXTURES = join(process.cwd(), "test/fixtures");

/** Copies the fixtures into the project. Language fixtures are single files without a plan, and each gets a folder. */
function copyProtocols(
  project: Workspace,
  choose: (names: readonly string[]) => readonly string[],
): { readonly planned: readonly string[]; readonly unplanned: readonly string[] } {
  const planned = choose(fixtureNames());
  for (const name of planned) cpSync(fixtureFolder(name), project.at(name), { recursive: true });
  const files = readdirSync(join(FIXTURES, "language")).filter((name) => name.endsWith(".ts"));
  const unplanned = choose(files).map((name) => `language-${name.slice(0, -".ts".length)}`);
  for (const name of unplanned) {
    mkdirSync(project.at(name));
    cpSync(join(FIXTURES, "language", `${name.slice("language-".length)}.ts`), project.at(`${name}/protocol.ts`));
  }
  return { planned, unplanned };
}

/** Returns the number of protocols on which an integration disagrees with the command line. */
async function compare(
  integration: Integration,
  folders: readonly string[],
  checked: ReadonlyMap<string, Checked>,
): Promise<number> {
  const begun = performance.now();
  let different = 0;
  for (let first = 0; first < folders.length; first += AT_ONCE) {
    const batch = folders.slice(first, first + AT_ONCE);
    const reported = await integration.report(batch);
    for (const [i, folder] of batch.entries()) {
      const { diagnostics = [], plans = [] } = checked.get(folder) ?? {};
      const expected = integration.expected(diagnostics, plans);
      const missing = expected.filter((line) => !(reported[i] ?? []).includes(line));
      const added = (reported[i] ?? []).filter((line) => !expected.includes(line));
      if (missing.length + added.length === 0 && reported[i]?.length === expected.length) continue;
      different += 1;
      const lines = [...missing.map((line) => `  missing: ${line}`), ...added.map((line) => `  unexpected: ${line}`)];
      process.stdout.write(`${integration.name}, ${folder}:\n${lines.join("\n")}\n`);
    }
    process.stderr.write(`\r${integration.name}: ${String(first + batch.length)} of ${String(folders.length)}`);
  }
  const seconds = ((performance.now() - begun) / 1000).toFixed(0);
  process.stderr.write("\n");
  process.stdout.write(
    `${integration.name}: ${String(folders.length)} protocols, ${String(different)} differ, ${seconds} s\n`,
  );
  return different;
}

async function main(): Promise<void> {
  const { values } = parseArgs({
    options: { only: { type: "string", default: "" }, part: { type: "string", default: "1/1" } },
  });
  const [part = 1, parts = 1] = values.part.split("/").map(Number);
  const choose = (names: readonly string[]): readonly string[] =>
    names.filter((name) => name.includes(values.only)).filter((_, i) => i % parts === part - 1);
  const project = new Workspace();
  try {
    installRiven(project.folder);
    const { planned, unplanned } = copyProtocols(project, choose);
    const all = [...planned, ...unplanned];
    if (all.length === 0) throw new Error("There is no such protocol.");
    const checked = new Map<string, Checked>();
    for (const folder of all) {
      const { plans } = compile(project.at(folder), { emit: false });
      checked.set(folder, { diagnostics: await checkOnCommandLine(project.folder, folder), plans });
      process.stderr.write(`\rriven check: ${String(checked.size)} of ${String(all.length)}`);
    }
    process.stderr.write("\n");
    // A bundler and Jest reach a protocol through its run.ts.
    const runnable = planned.filter((folder) => existsSync(project.at(`${folder}/run.ts`)));
    let different = 0;
    // The last two write output into the protocols' folders, so they run after the read-only integrations.
    const integrations: readonly (readonly [
      open: () => Integration | Promise<Integration>,
      folders: readonly string[],
    ])[] = [
      [() => openLanguageServer(project), all],
      [() => openTypeScriptServer("typescript", project), all],
      [() => openTypeScriptServer("typescript-5.9", project), all],
      [() => openBundler(project.folder), runnable],
      [() => openJest(project.folder), runnable],
    ];
    for (const [open, folders] of integrations) {
      const integration = await open();
      different += await compare(integration, folders, checked);
      await integration.stop();
    }
    const diagnostics = [...checked.values()].flatMap((result) => result.diagnostics).length;
    process.stdout.write(`${String(diagnostics)} diagnostics in ${String(all.length)} protocols.\n`);
    process.exitCode = different === 0 ? 0 : 1;
  } finally {
    project.remove();
  }
}

await main();
