/**
 * Riven analyses the sources of a workspace package, but a test runs its compiled files. If those are stale, the test
 * refutes a proof about other code.
 */
import { statSync } from "node:fs";
import { relative } from "node:path";
import { helpOf, type Diagnostic } from "../../plugin/diagnostics/index.ts";
import { type CompileResult, readInputFiles } from "../../plugin/internal.ts";
import { packageFolderOf, readPackage } from "../../plugin/loader/packageOf.ts";

interface CompiledPackage {
  readonly folder: string;
  /** An analysed source is newer than all compiled files that ran. A checkout or a cache can hide that. */
  readonly isOlder: boolean;
}

/**
 * Names such packages in the help of each counterexample.
 *
 * @param loaded The absolute paths of the files that the test has run.
 */
export function adviseRebuild(
  diagnostics: readonly Diagnostic[],
  { folder, root }: Pick<CompileResult, "folder" | "root">,
  loaded: readonly string[],
): readonly Diagnostic[] {
  if (!diagnostics.some(({ code }) => code === "RVN432")) return diagnostics;
  const packages = compiledPackages(folder, new Set(loaded));
  if (packages.length === 0) return diagnostics;
  const older = packages.filter(({ isOlder }) => isOlder);
  const names = new Intl.ListFormat("en").format(
    (older.length > 0 ? older : packages).map(
      (each) => `\`${readPackage(each.folder).name ?? ""}\` (${relative(root, each.folder)})`,
    ),
  );
  const cause = `Riven has analysed the sources of ${names}, but the test ran compiled files, which ${older.length > 0 ? "are older" : "may be stale"}.`;
  return diagnostics.map((diagnostic) => {
    if (diagnostic.code !== "RVN432") return diagnostic;
    const otherwise = older.length > 0 ? "" : ` If this error stays, ${helpOf(diagnostic)}`;
    return {
      ...diagnostic,
      scenario: [...diagnostic.scenario, cause],
      help: `rebuild ${names}, then run this command again.${otherwise}`,
    };
  });
}

function compiledPackages(protocol: string, loaded: ReadonlySet<string>): readonly CompiledPackage[] {
  const analysed = new Set(readInputFiles(protocol).keys());
  const isSource = (file: string): boolean => /(?<!\.d)\.[cm]?tsx?$/.test(file);
  const sources = Map.groupBy([...analysed.difference(loaded)].filter(isSource), packageFolderOf);
  const outputs = Map.groupBy(
    [...loaded.difference(analysed)].filter((file) => /\.[cm]?js$/.test(file)),
    packageFolderOf,
  );
  sources.delete(packageFolderOf(`${protocol}/package.json`));
  return [...sources].flatMap(([folder, files]) => {
    const compiled = outputs.get(folder);
    return compiled === undefined ? [] : { folder, isOlder: newest(compiled) < newest(files) };
  });
}

function newest(files: readonly string[]): number {
  return Math.max(...files.map((file) => statSync(file, { throwIfNoEntry: false })?.mtimeMs ?? 0));
}
