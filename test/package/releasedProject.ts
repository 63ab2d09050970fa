/** Copies the programs and the data of the release into a project that has today's build installed. */
import { execFile } from "node:child_process";
import { cpSync, mkdtempSync, realpathSync, symlinkSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { promisify } from "node:util";
import { ensureBuild } from "../support/copyBuild.ts";
import { linkPackage, packageJson, root } from "./installPackage.ts";

export const RIVEN = join(root, packageJson.bin.riven);

/** Returns the folder of the project, which the caller removes. */
export function copyReleasedProject(): string {
  const project = realpathSync(mkdtempSync(join(tmpdir(), "riven-released-")));
  ensureBuild();
  cpSync(join(root, "test/fixtures/released"), project, { recursive: true });
  for (const name of ["tsx", "@types/node"]) linkPackage(project, name);
  symlinkSync(root, join(project, "node_modules/riven"), "junction");
  return project;
}

/** Runs Node, and returns its standard output. If it fails, the error includes all of its output. */
export async function runNode(cwd: string, ...args: readonly string[]): Promise<string> {
  try {
    // The limit ends a child that hangs, which would outlive its test.
    return (await promisify(execFile)(process.execPath, args, { cwd, timeout: 240_000, maxBuffer: Infinity })).stdout;
  } catch (error) {
    const { stdout, stderr } = error as { readonly stdout: string; readonly stderr: string };
    throw new Error(`node ${args.join(" ")} failed:\n${stdout}${stderr}`, { cause: error });
  }
}
