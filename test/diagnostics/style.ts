import { catalog } from "../../plugin/diagnostics/catalog.ts";
import type { Diagnostic } from "../../plugin/diagnostics/diagnostic.ts";

const MAX_HEADLINE_LENGTH = 100;

/** Lists the ways in which a diagnostic departs from the house style. */
export function styleViolations({ code, message, label = catalog[code].label }: Diagnostic): readonly string[] {
  const violations = {
    [`the headline has ${String(message.length)} characters`]: message.length > MAX_HEADLINE_LENGTH,
    "the headline has several lines": message.includes("\n"),
    "the headline ends with a period": message.endsWith("."),
    "the headline quotes truncated code": message.includes("…"),
    "the span has no label": label === "",
  };
  return Object.keys(violations).filter((violation) => violations[violation]);
}
