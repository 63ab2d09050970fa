/** Renders the result of `riven verify --exact` for the terminal. */
import { count, wrap, type Colours } from "../../../plugin/diagnostics/index.ts";
import type { ContainmentCounterexample, ExactCheck, ExactVerification } from "../../verify/index.ts";
import { renderRejected, renderUnreached, HOW_TO_EXERCISE } from "./renderReach.ts";

export function renderExact(
  { verdict, checks, unreachedHandlers, rejected }: ExactVerification,
  system: string,
  colours: Colours,
): string {
  const last = checks.at(-1);
  const found = last?.containment.counterexample;
  const unverified = `${colours.red("not verified")} ${colours.bold(system)}`;
  const gaps = [...renderUnreached("handler", unreachedHandlers), ...renderRejected(rejected)];
  switch (verdict) {
    case "refines":
      return [
        `${colours.green(gaps.length === 0 ? "verified" : "partly verified")} ${colours.bold(system)}: the rewritten system refines the original under every schedule.`,
        ...checks.map(renderCheck),
        ...gaps.map((gap) => wrap(gap, "  ", "    ")),
        ...(unreachedHandlers.length > 0
          ? ["help: use more --operations, or write a client in run.ts that reaches them."]
          : []),
      ].join("\n");
    case "counterexample":
      return last === undefined || found === undefined ? unverified : renderCounterexample(last, found, colours);
    case "bound reached":
      return [
        `${unverified}: the search reached a bound without a violation.`,
        ...checks.map(renderCheck),
        "help: raise --seconds, or use fewer --clients or --operations.",
      ].join("\n");
    case "nothing exercised":
      return [
        wrap(`${unverified}: no operation completes on a rewritten path.`),
        wrap(HOW_TO_EXERCISE),
        ...renderRejected(rejected),
      ].join("\n");
  }
}

function renderCheck({ configuration, containment: { coverage, bound } }: ExactCheck): string {
  const { pairs, rewrittenStates, originalStates, largestSet, depth } = coverage;
  const size = `${count(rewrittenStates, "rewritten state")}, ${count(originalStates, "original state")} (at most ${largestSet} per history), ${count(pairs, "pair")}`;
  const extent =
    bound === undefined
      ? `all runs, up to ${count(depth, "step")}`
      : `all runs of up to ${count(depth, "step")}, stopped at ${bound}`;
  return `  ${nameOf(configuration)}: ${extent}; ${size}`;
}

function nameOf({ clients, operations, salt }: ExactCheck["configuration"]): string {
  return `${count(clients, "client")} with ${count(operations, "operation")}, routing salt ${salt}`;
}

function renderCounterexample(
  { configuration }: ExactCheck,
  { kind, summary, steps, instead }: ContainmentCounterexample,
  colours: Colours,
): string {
  const path = steps.map(({ description, event }, i) =>
    [
      wrap(`${i + 1}. ${description}`, "  ", "     "),
      ...(event === undefined ? [] : [colours.dim(wrap(`event: ${event}`, "     ", "       "))]),
    ].join("\n"),
  );
  return [
    `${colours.red("violated")} ${colours.bold(kind)}, ${nameOf(configuration)}\n${wrap(summary)}`,
    path.join("\n"),
    instead.length === 0
      ? "The original can produce no further event."
      : [
          "The original can produce these events instead:",
          ...instead.map((event) => wrap(`- ${event}`, "  ", "    ")),
        ].join("\n"),
    "This configuration has no shorter counterexample.",
  ].join("\n\n");
}
