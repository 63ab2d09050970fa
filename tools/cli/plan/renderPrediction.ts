/** Renders the result of `riven plan`. */
import { count, renderTable, wrap, type Colours } from "../../../plugin/diagnostics/index.ts";
import {
  describeClaim,
  printNetwork,
  type Limit,
  type PredictedComponent,
  type PredictedPlan,
  type Prediction,
  type Suggestion,
} from "../../../plugin/internal.ts";
import { TOLERANCE } from "../../performance/optimizer/allocate.ts";
import { printComponent, printSpeedup } from "../../performance/optimizer/describeAllocation.ts";
import { printMicroseconds } from "../../performance/printMicroseconds.ts";
import {
  placeOf,
  renderBlockedSteps,
  renderRefusals,
  renderRefusedStages,
  type RefusalStyle,
} from "./renderBlockedSteps.ts";
import { describeImbalance, describeWorkload, printShare } from "./renderThreads.ts";

export interface RenderOptions extends RefusalStyle {
  readonly showsCurve: boolean;
}

/** The most unused moves that are shown for a role. `--json` lists all of them. */
const ALTERNATIVES = 3;

const PAUSES =
  "A pause also lasts for the network's round trip, and for two syncs if the state is durable. Neither is priced.";

export function renderPrediction(prediction: Prediction, options: RenderOptions): string {
  const { best, original, existing, nodes, curve, blocked, limit, suggestions, caveats } = prediction;
  const { showsCurve, colours } = options;
  const rows = curve.map(({ machines, speedup }) => [
    String(machines),
    speedup.toFixed(1),
    printRate((original.throughput.total * speedup) / machines),
    "█".repeat(Math.round((speedup / (curve.at(-1)?.speedup ?? 1)) * 30)).padEnd(30),
  ]);
  const sections = [
    showsCurve && curve.length > 1 ? renderTable([["machines", "speedup", "commands/s for each", ""], ...rows]) : "",
    [wrap(`${colours.bold(headline(prediction))} ${outlook(prediction)}`), renderComponents(best, colours)].join("\n"),
    [
      wrap(bottleneckOf(best)),
      wrap(throughputOf(prediction)),
      ...best.components.flatMap(pausesOf),
      ...best.components.flatMap(hotKeyOf).map((line) => wrap(line)),
      ...best.components.flatMap(imbalanceOf).map((line) => wrap(line)),
      ...(best.machines === nodes ? [] : notChosen(prediction).map((line) => wrap(line, "", "  "))),
      ...(existing === null ? [] : existingOf(existing, best)),
    ].join("\n"),
    prediction.withMoreMachines === null ? renderClosest(prediction) : "",
    prediction.claim === undefined ? "" : renderClaim(prediction.claim, colours),
    renderRefusedStages(prediction, options),
    limit === null ? "" : renderLimit(limit, options),
    suggestions.map((suggestion, i) => renderSuggestion(suggestion, i, options)).join("\n"),
    blocked === null ? "" : renderBlockedSteps(blocked, best.speedup, options),
    [methodOf(prediction), ...(best.components.some(({ pauses }) => pauses.length > 0) ? [PAUSES] : []), ...caveats]
      .map((line) => colours.dim(wrap(line)))
      .join("\n"),
  ];
  return sections.filter((section) => section !== "").join("\n\n");
}

function renderClaim({ unordered, otherwise }: NonNullable<Prediction["claim"]>, { bold }: Colours): string {
  const alternative =
    otherwise.plans.length === 0
      ? "If it is false, no plan helps."
      : `If it is false, write this plan instead, whose speedup is ${otherwise.speedup.toFixed(1)}:`;
  return [
    wrap(`${bold("Check this claim.")} The plan reorders messages, and Riven has not proved that harmless:`),
    printNetwork(unordered).replace(/^/gm, "  "),
    wrap(`Check that ${describeClaim(unordered)}`),
    alternative,
    ...otherwise.plans.map((plan) => `  ${plan}`),
  ].join("\n");
}

function renderClosest({ closest }: Prediction): string {
  if (closest === undefined) return "";
  const { speedup, machines, plans, needsUnordered } = closest;
  const condition = needsUnordered ? ", if some messages need no order" : "";
  return [
    wrap(
      `The best legal plan that Riven found gives ${speedup.toFixed(1)} on ${count(machines, "machine")}${condition}:`,
    ),
    ...plans.map((plan) => `  ${plan}`),
  ].join("\n");
}

function headline({ best, nodes, budget, withMoreMachines }: Prediction): string {
  if (best.machines > nodes) return `Speedup ${printSpeedup(best)}.`;
  if (withMoreMachines !== null)
    return `No plan for ${count(budget, "machine")} is faster than the protocol as written.`;
  return "Riven found no plan that gains enough.";
}

function outlook({ withMoreMachines: more, best, nodes, oneAddress, suggestions }: Prediction): string {
  if (more !== null)
    return `More machines would help: ${String(more.machines)}, for example, would give ${more.speedup.toFixed(1)}.`;
  return [
    ...(best.machines > nodes && suggestions.length === 0 ? ["More machines would not help."] : []),
    ...(oneAddress ? ["--one-address keeps the handlers that clients call in one process."] : []),
  ].join(" ");
}

function renderComponents({ components }: PredictedPlan, { dim }: Colours): string {
  const rows = components.map(({ role, nodes, name, moves, by, partitions, load, microseconds }, i) => [
    components[i - 1]?.role === role ? "" : `${role} × ${String(nodes)}`,
    moves.length === 0 ? name : `${name}: ${abbreviate(moves, ", ")}`,
    by === null ? "" : `by ${by}, into ${String(partitions)}`,
    printShare(load),
    `${printMicroseconds(microseconds)} µs`,
  ]);
  const table = [["role", "component", "partitions", "load", "per command"], ...rows];
  const [head = "", ...lines] = renderTable(table, "  ", 3).split("\n");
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

function throughputOf({ best, original, nodes }: Prediction): string {
  const [after, before] = [best.throughput, original.throughput];
  const rates = `${printRate(after.total)} commands/s, or ${printRate(after.perProcess)} for each process`;
  const asWritten = ` (as written: ${printRate(before.total)} and ${printRate(before.perProcess)})`;
  return `Throughput: ${rates}${best.machines === nodes ? "" : asWritten}.`;
}

/** A prediction is too rough for a third digit. */
function printRate(perSecond: number): string {
  return Number(perSecond.toPrecision(2)).toLocaleString("en-US");
}

function hotKeyOf({ role, name, by, hotKey }: PredictedComponent): readonly string[] {
  if (hotKey === null) return [];
  const { share, value } = hotKey;
  const messages = `${printShare(share)} of the messages to ${role}.${name}`;
  return [`Hot key: ${messages} have the same ${by ?? "key"}, ${JSON.stringify(value)}.`];
}

function imbalanceOf({ role, name, partitions, imbalance }: PredictedComponent): readonly string[] {
  return imbalance === undefined ? [] : [describeImbalance(`${role}.${name}`, partitions, imbalance)];
}

function notChosen({ notChosen: unused, best }: Prediction): readonly string[] {
  return [...Map.groupBy(unused, ({ role }) => role)].map(([role, own]) => {
    const moves = own.slice(0, ALTERNATIVES).map((one) =>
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

function existingOf(existing: PredictedPlan, best: PredictedPlan): readonly string[] {
  if (existing === best) return ["The existing plan is this plan."];
  const { speedup, components, bottleneck } = existing;
  const summary = `The existing plan: speedup ${printSpeedup(existing)}, limited by ${printComponent(existing, bottleneck)}.`;
  if (speedup * TOLERANCE >= 1) return [wrap(summary)];
  return [wrap(`${summary} That is slower than no plan.`), ...components.flatMap(pausesOf)];
}

function pausesOf({ role, name, pauses }: PredictedComponent): readonly string[] {
  const lines = pauses.map(({ handler, rounds, share, entries }) => {
    if (rounds === 0) return `  ${handler}: never in the profile`;
    const rate =
      rounds > 0.5
        ? `${rounds.toFixed(1)} times per command`
        : `once in ${String(Number((1 / rounds).toPrecision(2)))} commands`;
    const loan = entries === 0 ? "" : `, borrowing ${String(entries)} ${entries === 1 ? "entry" : "entries"}`;
    return `  ${handler}: ${rate}${loan}, for ${printShare(share)} of the time`;
  });
  return lines.length === 0 ? [] : [`These handlers pause all partitions of ${role}.${name}:`, ...lines];
}

function renderLimit({ message, help = "", refusal, span }: Limit, options: RenderOptions): string {
  if (refusal === null) return wrap(`Limit: ${message} (${placeOf(span, options)}). ${help}`.trimEnd(), "", "  ");
  return `Limit: the compiler refuses to partition it.\n\n${renderRefusals([refusal], options)}`;
}

function renderSuggestion(
  { change, span, plan, speedup, nextBottleneck }: Suggestion,
  index: number,
  options: RenderOptions,
): string {
  const lead = options.colours.bold(index === 0 ? "Next:" : "Or:");
  const gain = `Riven has tried that: this plan then gives ${speedup.toFixed(1)}, limited by ${nextBottleneck}.`;
  return `${wrap(`${lead} ${placeOf(span, options)}: ${change} ${gain}`, "", "  ")}\n  ${plan}`;
}

function methodOf({ workload, inFlight }: Prediction): string {
  const how = "The figures are priced from a profile, so their error may exceed the range; riven bench measures them.";
  const choice = `Of the plans within ${((TOLERANCE - 1) * 100).toFixed(0)} % of the fastest, Riven prefers the one with the fewest processes.`;
  return `${describeWorkload(workload)} The prediction assumes ${count(inFlight, "command")} in flight and one core per machine. ${choice} ${how}`;
}
