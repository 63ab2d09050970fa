/** A protocol with one warning, and the helpers that the tests of the plugin share. */
import { readFileSync } from "node:fs";
import type {
  FileChanges,
  Place,
  ServerDiagnostic,
  TypeScriptServer,
} from "../../../../bench/editorLatency/typescriptServer.ts";

export const LEDGER = `import { On, Role } from "riven";

@Role()
export class Ledger {
  total = 0;

  @On() deposit(m: { amount: number }): void {
    this.total += m.amount;
  }
}
`;

export function logOptions(log: string): readonly string[] {
  return ["--logVerbosity", "terse", "--logFile", log];
}

/** Returns the id of the last analysis process that a server's log mentions. */
export function analysisProcessIn(log: string): number {
  return Number(
    [...readFileSync(log, "utf8").matchAll(/\[riven\] Started the analysis in process (\d+)/g)].at(-1)?.[1],
  );
}

export function fixesAt(
  server: TypeScriptServer,
  file: string,
  diagnostic: ServerDiagnostic | undefined,
): Promise<readonly { readonly description: string; readonly changes: readonly FileChanges[] }[]> {
  if (diagnostic === undefined) throw new Error("There is no diagnostic to fix.");
  const { start, end, code } = diagnostic;
  const range = { startLine: start.line, startOffset: start.offset, endLine: end.line, endOffset: end.offset };
  return server.request("getCodeFixes", { file, ...range, errorCodes: [code] });
}

/** Applies changes that all concern one file. */
export function applied(text: string, changes: readonly FileChanges[] = []): string {
  const offsetOf = ({ line, offset }: Place): number =>
    text.split("\n", line - 1).reduce((sum, one) => sum + one.length + 1, offset - 1);
  return changes
    .flatMap(({ textChanges }) => textChanges)
    .reduceRight(
      (changed, { start, end, newText }) => changed.slice(0, offsetOf(start)) + newText + changed.slice(offsetOf(end)),
      text,
    );
}
