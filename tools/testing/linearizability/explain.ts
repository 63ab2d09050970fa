import type { CheckResult, Violation } from "./check.ts";
import type { Operation } from "./history.ts";
import type { Model, Step } from "./model.ts";
import { showValue } from "./plainValue.ts";
import { renderTimeline } from "./timeline.ts";

type ModelDescription<Input, Output> = Pick<Model<never, Input, Output>, "name" | "describe"> & {
  readonly step?: (state: never, input: Input, output: Output | undefined) => Step<unknown>;
};

/**
 * Formats a verdict and its evidence as text.
 *
 * @example
 * ```ts
 * const model = register<number>();
 * console.log(explainLinearizability(checkLinearizability(history, model), model));
 * ```
 */
export function explainLinearizability<Input, Output>(
  checked: CheckResult<Input, Output>,
  model: ModelDescription<Input, Output>,
): string {
  const { operations, partitions, steps } = checked.effort;
  const what = `${operations} ${operations === 1 ? "operation" : "operations"} on a ${model.name}`;
  const parts = partitions > 1 ? ` in ${partitions} partitions` : "";
  switch (checked.verdict) {
    case "linearizable":
      return `linearizable: ${what}${parts}.`;
    case "violated":
      return `not linearizable: ${what}${parts}. ${explainOutput(checked.violation, model)}\n\n${explainViolation(checked.violation, model)}`;
    case "budget exhausted": {
      const { undecided } = checked;
      const sizes = undecided.map((partition) => String(partition.operations.length)).slice(0, MAX_SIZES);
      const more = undecided.length > MAX_SIZES ? ", ..." : "";
      return (
        `not decided: ${what}${parts}. The budget was exhausted after ${steps} ${steps === 1 ? "step" : "steps"}; ` +
        `${undecided.length} of ${partitions} partitions are undecided (${sizes.join(", ")}${more} operations); all others are linearizable.`
      );
    }
  }
}

const MAX_SIZES = 8;

/** Names the operation at which the search failed, its output, and what the model expected. */
function explainOutput<Input, Output>(
  { next: { process, input, output }, states }: Violation<Input, Output>,
  { describe = describeAsJson, step }: ModelDescription<Input, Output>,
): string {
  const outcome = output === undefined ? "completed" : `returned ${showValue(output)}`;
  const operation = `${describe(input, undefined)} of process ${String(process)} ${outcome}`;
  const steps = states.map((state) => step?.(state as never, input, output));
  const expected = steps.flatMap((result) => (result && "expected" in result ? [showValue(result.expected)] : []));
  return expected.length > 0
    ? `${operation}, but the model expected ${[...new Set(expected)].join(" or ")}.`
    : `${operation}, which the model does not allow in the state ${states.map(showValue).join(" or ")}.`;
}

/** Formats a violation's witness and the point at which the search failed. */
function explainViolation<Input, Output>(
  { order, next, states, witness }: Violation<Input, Output>,
  model: ModelDescription<Input, Output>,
): string {
  const { describe = describeAsJson } = model;
  const show = ({ process, input, output }: Operation<Input, Output>): string =>
    `${describe(input, output)} of process ${String(process)}`;
  const { contradiction, open } = witness;
  return [
    "These operations have no valid order:",
    renderTimeline(contradiction, show),
    ...(open.length === 0
      ? []
      : [
          `Open operations, which may take effect at any later time or never, do not resolve the contradiction ` +
            `(${open.length}): ${open.slice(0, MAX_OPEN).map(show).join("; ")}${open.length > MAX_OPEN ? "; ..." : ""}.`,
        ]),
    `The longest valid order has ${order.length} operations; then ${show(next)} is impossible in ` +
      `${states.map(showValue).join(" and in ")}.`,
  ].join("\n\n");
}

const MAX_OPEN = 6;

function describeAsJson(input: unknown, output: unknown): string {
  return `${showValue(input)}${output === undefined ? "" : ` → ${showValue(output)}`}`;
}
