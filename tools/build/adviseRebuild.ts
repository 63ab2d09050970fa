/**
 * Riven analyses the sources of a workspace package, but a test runs its compiled files. If those are stale, the test
 * refutes a proof about other code.
 */
import { statSync } from "node:fs";
import { relative } from "node:path";
import { helpOf, type Diagnostic } from "../../plugin/diagnostics/index.ts";
import { type CompileResult, readInputFiles } from "../../plugin/internal.ts";
import { packageFolderOf, readPackage } from "../../plugin/loader/packageOf.ts";

type Location = Pick<CompileResult, "folder" | "root">;

interface StaleBuild {
  readonly cause: string;
  readonly help: string;
  readonly isCertain: boolean;
}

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
  compiled: Location,
  loaded: readonly string[],
): readonly Diagnostic[] {
  if (!diagnostics.some(({ code }) => code === "RVN432")) return diagnostics;
  const stale = findStaleBuild(compiled, loaded);
  if (stale === undefined) return diagnostics;
  return diagnostics.map((diagnostic) => {
    if (diagnostic.code !== "RVN432") return diagnostic;
    const otherwise = stale.isCertain ? "" : ` If this error stays, ${helpOf(diagnostic)}`;
    return { ...diagnostic, scenario: [...diagnostic.scenario, stale.cause], help: stale.help + otherwise };
  });
}

/** Returns undefined unless a test has run the compiled files of a workspace package. */
export function findStaleBuild({ folder, root }: Location, loaded: readonly string[]): StaleBuild | undefined {
  const packages = compiledPackages(folder, new Set(loaded));
  if (packages.length === 0) return undefined;
  const older = packages.filter(({ isOlder }) => isOlder);
  const isCertain = older.length > 0;
  const names = new Intl.ListFormat("en").format(
    (isCertain ? older : packages).map(
      (each) => `\`${readPackage(each.folder).name ?? ""}\` (${relative(root, each.folder)})`,
    ),
  );
  const cause = `Riven has analysed the sources of ${names}, but the test ran compiled files, which ${isCertain ? "are older" : "may be stale"}.`;
  return { cause, help: `rebuild ${names}, then run this command again.`, isCertain };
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
