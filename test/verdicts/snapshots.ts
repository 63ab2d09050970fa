/** Snapshots of the refused fixtures' diagnostics. One file holds a section for each fixture beside it. */
import { existsSync, readFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { helpOf, labelOf, type Diagnostic } from "../../plugin/diagnostics/diagnostic.ts";
import { renderDiagnostic } from "../../plugin/diagnostics/render.ts";
import { styleViolations } from "../diagnostics/style.ts";
import { fixtureFolder } from "../support/fixtureFolders.ts";
import type { Fixture } from "../support/fixtures.ts";

/** Matches truncated code, and the notation in which the analyses print their terms. One help has a placeholder. */
const UNREADABLE = /(?<!`pure\(\(x: Data\) => )…|that was forwarded\(|\$\{\}|\bpart \d+ of\b|\bof\(|\[object Object\]/;

export function snapshotFile(name: string): string {
  return join(dirname(fixtureFolder(name)), "diagnostics.txt");
}

export function renderSnapshot({ name, files }: Fixture, errors: readonly Diagnostic[]): string {
  const sources = { text: (file: string) => files[file], name: (file: string) => file };
  return [`==== ${name} ====`, ...errors.map((error) => renderDiagnostic(error, sources))].join("\n\n");
}

export function readSnapshot(name: string): string | undefined {
  const file = snapshotFile(name);
  const sections = existsSync(file) ? readFileSync(file, "utf8").split(/^(?===== )/m) : [];
  return sections.find((section) => section.startsWith(`==== ${name} ====`))?.trimEnd();
}

export function findStyleViolations(errors: readonly Diagnostic[]): readonly string[] {
  return errors.flatMap((error) => {
    const others = [...error.related, ...(error.otherRefusals ?? [])].map(({ message }) => message);
    const unreadable = [error.message, labelOf(error), ...others, ...error.scenario, helpOf(error)]
      .filter((text) => UNREADABLE.test(text))
      .map((text) => `truncated code or internal notation: ${text}`);
    return [...styleViolations(error), ...unreadable].map((violation) => `${error.code}: ${violation}`);
  });
}
