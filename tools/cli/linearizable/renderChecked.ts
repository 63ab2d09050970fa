/** Renders the verdict on a history as text. */
import type { Colours } from "../../../plugin/diagnostics/index.ts";
import { explain, type CheckResult, type Model } from "../../linearizability/index.ts";

export function renderChecked(
  checked: CheckResult<unknown, unknown>,
  model: Model<unknown, unknown, unknown>,
  colours: Colours,
): string {
  const text = explain(checked, model);
  const end = text.indexOf(":");
  const colour = checked.verdict === "linearizable" ? colours.green : colours.red;
  return colour(text.slice(0, end)) + text.slice(end);
}
