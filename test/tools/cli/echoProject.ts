/** A small protocol in a temporary project that resolves "riven" to this repository. */
import { cpSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { repository, riven, type CommandResult } from "./riven.ts";

export const folder = mkdtempSync(join(tmpdir(), "riven-echo-"));
cpSync(join(repository, "test", "package", "echo"), folder, { recursive: true });
const tsconfig = { extends: join(repository, "tsconfig.json"), compilerOptions: { types: [] } };
writeFileSync(join(folder, "tsconfig.json"), JSON.stringify(tsconfig));
afterAll(() => rmSync(folder, { recursive: true }));

export const inFolder = (...argv: readonly string[]): Promise<CommandResult> => riven(argv, { cwd: folder });
export const json = ({ out }: CommandResult): unknown => JSON.parse(out);
