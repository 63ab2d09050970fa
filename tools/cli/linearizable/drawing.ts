import { describer, renderHistoryAsSvg, type CheckResult, type Model } from "../../linearizability/index.ts";

/** Larger diagrams are unreadable, and slow to render in a browser. */
const MAX_OPERATIONS = 400;

/** Draws a verdict as an SVG document. Returns undefined if the history is too large or undecided. */
export function drawVerdict(
  checked: CheckResult<unknown, unknown>,
  model: Model<unknown, unknown, unknown>,
): string | undefined {
  const describe = describer(model);
  switch (checked.verdict) {
    case "violated": {
      const { contradiction, open } = checked.violation.witness;
      const operations = [...contradiction, ...open.slice(0, Math.max(0, MAX_OPERATIONS - contradiction.length))];
      if (operations.length > MAX_OPERATIONS) return undefined;
      return renderHistoryAsSvg(operations, {
        describe,
        marked: contradiction,
        title: `Not a linearizable ${model.name}`,
      });
    }
    case "linearizable": {
      const [first] = checked.linearizations;
      if (first === undefined || checked.linearizations.length > 1 || first.order.length > MAX_OPERATIONS)
        return undefined;
      return renderHistoryAsSvg(first.order, { describe, order: first.order, title: `A linearizable ${model.name}` });
    }
    case "budget exhausted":
      return undefined;
  }
}
