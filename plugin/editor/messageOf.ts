import { diagnostics } from "../diagnostics/codes.ts";
import type { Finding } from "../diagnostics/diagnostic.ts";

/** What, what would go wrong, and what to do: as the command line says it, without the pictures. */
export function messageOf({ code, message, scenario, advice }: Finding): string {
  const story = scenario.map((line, i) => `${String(i + 1)}. ${line}`);
  return [
    message,
    ...(story.length === 0 ? [] : [["What would go wrong:", ...story].join("\n")]),
    `What to do: ${advice ?? diagnostics[code].remedy}`,
  ].join("\n\n");
}
