import { MaintenanceRefusal } from "../../repartition/refusal.ts";
import type { ExchangeResult } from "../../../runtime/index.ts";
import type { Context } from "../context.ts";
import { withUsageErrors } from "../../usageError.ts";
import type { Outcome } from "../outcome.ts";

/** Runs a command that rewrites a data directory, and reports its result or its refusal. */
export async function maintainData<Result extends ExchangeResult>(
  { io, colours }: Context,
  dryRun: boolean,
  work: () => Promise<Result>,
  render: (result: Result) => string,
): Promise<Outcome> {
  try {
    const result = await withUsageErrors(work);
    const { finished } = result;
    const earlier =
      finished === undefined
        ? ""
        : `Completed an earlier command that was interrupted. The old data is in ${finished}.\n`;
    return {
      diagnostics: [],
      root: io.cwd,
      text: earlier + render(result),
      result: { dryRun, refused: null, ...result },
    };
  } catch (error) {
    if (!(error instanceof MaintenanceRefusal)) throw error;
    const unchanged = error.message.includes(UNCHANGED) ? "" : `\n${UNCHANGED}`;
    const text = `${colours.red("refused")} ${error.message}${unchanged}`;
    return { diagnostics: [], root: io.cwd, text, result: { dryRun, refused: error.message }, failed: true };
  }
}

const UNCHANGED = "Nothing was changed.";
