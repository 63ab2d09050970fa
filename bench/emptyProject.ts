import { cpSync, mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";

/** For a project that compiles `src` to `dist`. */
export const TSCONFIG = {
  compilerOptions: {
    target: "es2022",
    module: "nodenext",
    strict: true,
    rewriteRelativeImportExtensions: true,
    skipLibCheck: true,
    types: ["node"],
    rootDir: "src",
    outDir: "dist",
  },
  include: ["src"],
};

/**
 * Creates a user's project with the built package installed, and returns its path. The folder is removed when the
 * process exits.
 *
 * @param packages Further packages of this repository to install.
 */
export function createEmptyProject(packages: readonly string[] = []): string {
  const project = mkdtempSync(join(tmpdir(), "riven-project-"));
  process.on("exit", () => rmSync(project, { recursive: true }));
  const installed = join(project, "node_modules/riven");
  mkdirSync(installed, { recursive: true });
  for (const part of ["package.json", "dist", "docs/diagnostics"])
    cpSync(part, join(installed, part), { recursive: true });
  symlinkSync(resolve("node_modules"), join(installed, "node_modules"));
  for (const name of ["@types", ...packages])
    symlinkSync(resolve("node_modules", name), join(project, "node_modules", name));
  writeFileSync(join(project, "package.json"), JSON.stringify({ type: "module" }));
  return project;
}
