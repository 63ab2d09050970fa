/** Renders the result of `riven plan`. */
import { count, renderTable, wrap, type Colours } from "../../../plugin/diagnostics/index.ts";
import type { PredictedComponent, PredictedPlan, Prediction, Suggestion } from "../../../plugin/internal.ts";
import { printPlace, type Span } from "../../../plugin/model/index.ts";
import { printComponent, printSpeedup } from "../../optimizer/describeAllocation.ts";

export interface RenderOptions {
  readonly showsCurve: boolean;
  /** Maps the path of a protocol file to the name that users see. */
  readonly name: (file: string) => string;
  readonly colours: Colours;
}

/** The most unused moves that are shown for a role. `--json` lists all of them. */
const ALTERNATIVES = 3;

const UPPER_BOUND =
  '"Up to" assumes that the blocking state is removed or gets the key. Replicating it behind a coordinator gains less.';

export function renderPrediction(prediction: Prediction, options: RenderOptions): string {
  const { best, existing, nodes, curve, suggestions, caveats } = prediction;
  const { showsCurve, colours } = options;
  const rows = curve.map(({ machines, speedup }) => [
    String(machines),
    speedup.toFixed(1),
    "█".repeat(Math.round((speedup / (curve.at(-1)?.speedup ?? 1)) * 30)).padEnd(30),
  ]);
  const sections = [
    showsCurve && curve.length > 1 ? renderTable([["machines", "speedup", ""], ...rows]) : "",
    [wrap(`${colours.bold(headline(prediction))} ${outlook(prediction)}`), renderComponents(best, colours)].join("\n"),
    [
      wrap(bottleneckOf(best)),
      ...best.components.flatMap(hotKeyOf).map((line) => wrap(line)),
      ...(best.machines === nodes ? [] : notChosen(prediction).map((line) => wrap(line, "", "  "))),
      ...(existing === null ? [] : [wrap(existingOf(existing, best))]),
    ].join("\n"),
    suggestions.map((suggestion, i) => renderSuggestion(suggestion, i, options)).join("\n"),
    [methodOf(prediction), ...(suggestions.some(({ fix }) => fix === null) ? [UPPER_BOUND] : []), ...caveats]
      .map((line) => colours.dim(wrap(line)))
      .join("\n"),
  ];
  return sections.filter((section) => section !== "").join("\n\n");
}

function headline({ best, nodes, budget, withMoreMachines }: Prediction): string {
  if (best.machines > nodes) return `Speedup ${printSpeedup(best)}.`;
  if (withMoreMachines !== null)
    return `No plan for ${count(budget, "machine")} is faster than the protocol as written.`;
  return "No legal rewrite relieves the bottleneck, so the protocol is fastest as written.";
}

function outlook({ withMoreMachines: more, best, nodes, oneAddress }: Prediction): string {
  if (more !== null)
    return `More machines would help: ${String(more.machines)}, for example, would give ${more.speedup.toFixed(1)}.`;
  return [
    ...(best.machines > nodes ? ["More machines would not help."] : []),
    ...(oneAddress ? ["--one-address keeps the handlers that clients call in one process."] : []),
  ].join(" ");
}

function renderComponents({ components }: PredictedPlan, { dim }: Colours): string {
  const rows = components.map(({ role, nodes, name, moves, by, partitions, load, microseconds }, i) => [
    components[i - 1]?.role === role ? "" : `${role} × ${String(nodes)}`,
    moves.length === 0 ? name : `${name}: ${abbreviate(moves, ", ")}`,
    by === null ? "" : `by ${by}, into ${String(partitions)}`,
    `${String(Math.round(load * 100))} %`,
    `${microseconds.toFixed(1)} µs`,
  ]);
  const table = [["role", "component", "partitions", "load", "per command"], ...rows];
  // The table aligns to the right, which suits only the last two columns.
  const padded = table.map((row) =>
    row.map((cell, i) => (i < 3 ? cell.padEnd(Math.max(...table.map((other) => other[i]?.length ?? 0))) : cell)),
  );
  const [head = "", ...lines] = renderTable(padded, "  ").split("\n");
  return [dim(head), ...lines].join("\n");
}

/** Lists up to three items, or else two and the number of the others. */
function abbreviate(items: readonly string[], separator: string): string {
  if (items.length <= 3) return items.join(separator);
  return `${items.slice(0, 2).join(separator)} and ${String(items.length - 2)} more`;
}

function bottleneckOf(plan: PredictedPlan): string {
  const handler = plan.components[plan.bottleneck]?.busiestHandler ?? null;
  return `Bottleneck: ${printComponent(plan, plan.bottleneck)}${handler === null ? "" : `, whose most expensive handler is \`${handler}\``}.`;
}

function hotKeyOf({ role, name, by, hotKey }: PredictedComponent): readonly string[] {
  if (hotKey === null) return [];
  const share = String(Math.round(hotKey.share * 100));
  return [
    `Hot key: ${share} % of the messages to ${role}.${name} have the same ${by ?? "key"}, ${JSON.stringify(hotKey.value)}.`,
  ];
}

function notChosen({ notChosen: unused, best }: Prediction): readonly string[] {
  return [...new Set(unused.map(({ role }) => role))].map((role) => {
    const moves = unused
      .filter((one) => one.role === role)
      .slice(0, ALTERNATIVES)
      .map((one) =>
        abbreviate(
          one.moves.map((move) => `\`${move}\``),
          " with ",
        ),
      );
    const why =
      best.components[best.bottleneck]?.role === role
        ? "The machines gain more in this plan."
        : `${role} is not the bottleneck.`;
    return `Not chosen: moving ${moves.join(", or ")}. ${why}`;
  });
}

function existingOf(existing: PredictedPlan, best: PredictedPlan): string {
  if (existing === best) return "The existing plan is this plan.";
  return `The existing plan: speedup ${printSpeedup(existing)}, limited by ${printComponent(existing, existing.bottleneck)}.`;
}

function renderSuggestion(
  { enables, blockers, hasMore, speedup, fix, nextBottleneck }: Suggestion,
  index: number,
  { name, colours }: RenderOptions,
): string {
  const place = (span: Span): string => printPlace({ ...span, file: name(span.file) });
  const gain = `${fix === null ? "allow a speedup of up to" : "give a speedup of"} ${speedup.toFixed(1)}`;
  const lead =
    blockers.length === 1
      ? "At least this prevents it:"
      : `These ${String(blockers.length)} things${hasMore ? " and others" : ""} prevent it together, the most used first:`;
  return [
    wrap(
      `${colours.bold(index === 0 ? "Next:" : "Or:")} ${enables} would ${gain}, limited by ${nextBottleneck}. ${lead}`,
      "",
      "  ",
    ),
    ...blockers.flatMap(({ message, span, code, help }) => [
      wrap(`${place(span)}: ${message} ${colours.dim(`(${code})`)}`, "  ", "    "),
      wrap(`help: ${help}`, "    ", "      "),
    ]),
    ...(fix === null ? [] : [wrap(`quick fix: ${fix}`, "    ", "      ")]),
  ].join("\n");
}

function methodOf({ workload, inFlight }: Prediction): string {
  const load =
    workload === null
      ? "The workload is generated clients, which call every handler equally often with a few invented keys; describe the real one in bench.ts."
      : `The workload is ${workload}.`;
  const how = "The figures are priced from a profile, so their error may exceed the range; riven bench measures them.";
  return `${load} The prediction assumes ${count(inFlight, "command")} in flight and one core per machine. ${how}`;
}
