/** Renders the result of a repartitioning as text. */
import { type Colours, count, renderTable } from "../../../plugin/diagnostics/index.ts";
import { listWarnings, type RepartitionResult } from "../../cluster/repartition/repartition.ts";

export function renderRepartition({ moves, backup }: RepartitionResult, dryRun: boolean, colours: Colours): string {
  const rows = moves.map(({ component, from, to, entries, journalRecords }) => [
    component,
    String(from),
    String(to),
    entries.join(" "),
    String(journalRecords),
  ]);
  return [
    ...(rows.length === 0 ? [] : [renderTable([COLUMNS, ...rows])]),
    ...listWarnings(moves),
    conclusion(moves.length, backup, dryRun, colours),
  ].join("\n");
}

const COLUMNS = ["component", "from", "to partitions", "entries per partition", "journal records"];

function conclusion(moves: number, backup: string | undefined, dryRun: boolean, colours: Colours): string {
  if (dryRun) return moves === 0 ? "There is nothing to move." : "Nothing was changed: this was a dry run.";
  if (backup === undefined) return "There is nothing to move: every entry is already in the right partition.";
  const summary = `${count(moves, "component")} moved. The old data is in ${backup}; delete it once the system runs correctly.`;
  return colours.green(summary);
}
