import type { Diagnostic } from "../../plugin/diagnostics/index.ts";

/** The result of a command, which `perform` prints as text or as JSON. */
export interface Outcome {
  readonly diagnostics?: readonly Diagnostic[];
  /** The absolute folder that the diagnostics' file names are relative to. */
  readonly root?: string;
  /** The text to print after the diagnostics. May be empty. */
  readonly text: string;
  /** The `result` key of the JSON output. Must be plain data. */
  readonly result: object | null;
  /** True if the command failed without an error diagnostic, for example because the output is out of date. */
  readonly failed?: boolean;
}

/** The exit codes, as documented in docs/reference/cli.md. */
export const ExitCode = { ok: 0, diagnostics: 1, usage: 2, bug: 70 } as const;

/** Errors fail a command; warnings and hints do not. */
export function exitCodeOf({ diagnostics = [], failed }: Outcome): number {
  const bad = failed === true || diagnostics.some(({ severity }) => severity === "error");
  return bad ? ExitCode.diagnostics : ExitCode.ok;
}
