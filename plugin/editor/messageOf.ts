import { catalog } from "../diagnostics/catalog.ts";
import type { Diagnostic } from "../diagnostics/diagnostic.ts";

/** What, what would go wrong, and what to do: as the command line says it, without the pictures. */
export function messageOf({ code, message, scenario, help }: Diagnostic): string {
  const story = scenario.map((line, i) => `${String(i + 1)}. ${line}`);
  return [
    message,
    ...(story.length === 0 ? [] : [["What would go wrong:", ...story].join("\n")]),
    `What to do: ${help ?? catalog[code].help}`,
  ].join("\n\n");
}
