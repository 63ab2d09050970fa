/** States what a passed verification did not exercise. */
import { count, wrap } from "../../../plugin/diagnostics/index.ts";
import type { Totals } from "../../verify/campaign/campaign.ts";
import { neverCompleted, printHandler } from "../../verify/completion.ts";
import type { Caveat, Reach, Rejected } from "../../verify/index.ts";

/** More names than this are counted, not listed; `--json` has all of them. */
const MAX_NAMES = 8;

export const HOW_TO_EXERCISE =
  "help: make the clients of run.ts issue operations that complete and reach several instances of a node. Try more --operations or more keys.";

/** Grades a verification that has found no counterexample. */
export function gradeOf(totals: Totals): "verified" | "partly verified" | "not verified" {
  const { runs, reach, caveats, unfinishedRuns, endedEarly } = totals;
  if (runs === 0 || reach === undefined || neverCompleted(reach).length > 0) return "not verified";
  const isPartial = hasGaps(reach) || caveats.length > 0 || unfinishedRuns > 0 || endedEarly === true;
  return isPartial ? "partly verified" : "verified";
}

/** Names the handlers that only threw, as a clause. Returns undefined if there are none. */
export function describeFailing({ reach }: Totals): string | undefined {
  const names = neverCompleted(reach).map(({ handler }) => printHandler(handler));
  return names.length === 0 ? undefined : `${new Intl.ListFormat("en").format(names)} never completed`;
}

/** Returns one indented item for everything that a verification has left unchecked. */
export function renderGaps({ unfinishedRuns, endedEarly, skipsInvariants, reach, caveats }: Totals): readonly string[] {
  const unfinished = `  ${count(unfinishedRuns, "run")} did not become quiescent, and could not be compared.`;
  return [
    ...(unfinishedRuns > 0 ? [unfinished] : []),
    ...(endedEarly ? ["  Slow or runaway activations ended the verification before its last run."] : []),
    ...(skipsInvariants ? ["  The invariants were not checked, because that needs a driver in run.ts."] : []),
    ...(reach === undefined ? [] : renderReach(reach, caveats)),
  ];
}

/** Tests whether a branch, handler, forward or partition never ran, a handler never succeeded, or a message was rejected. */
export function hasGaps(reach: Reach): boolean {
  const { unreachedHandlers, unreachedForwards, unreachedPartitions, rejected, branches } = reach;
  const unreached = unreachedHandlers.length + unreachedForwards.length + unreachedPartitions.length;
  return (
    unreached + (branches?.unreached.length ?? 0) > 0 || rejected !== undefined || neverCompleted(reach).length > 0
  );
}

/** Returns one indented item for each gap, failing handler and caveat. */
export function renderReach(reach: Reach, caveats: readonly Caveat[]): readonly string[] {
  const failing = reach.handlers
    .filter(({ failures }) => failures > 0)
    .map(({ handler, activations, failures, failsInStage, example = "" }) => {
      const share = failures === activations ? "all" : `${String(failures)} of`;
      const orStage = failsInStage ? ", or a stage that it calls," : "";
      const subject = printHandler(handler).replace(/^in /, "In ") + orStage;
      // A handler that always throws leaves its remaining code untested.
      const meaning =
        failures < activations ? " That is the protocol's own behaviour, and no fault of the rewrite." : "";
      return `${subject} threw in ${share} ${count(activations, "activation")}, in the original too.${meaning} For example, ${example}`;
    });
  return [
    ...renderUnreached("handler", reach.unreachedHandlers),
    ...renderUnreached("forward", reach.unreachedForwards),
    ...renderUnreached("partition", reach.unreachedPartitions),
    ...(reach.unreachedHandlers.length > 0
      ? [
          "help: a client in run.ts, or a test that `riven verify -- npm test` records, can send the messages that reach such a handler. Only `riven verify --faults` runs an `@OnRecover` handler.",
        ]
      : []),
    ...failing,
    ...renderRejected(reach.rejected),
    ...caveats.map(renderCaveat),
  ]
    .map((item) => wrap(item, "  ", "    "))
    .concat(renderBranches(reach));
}

function renderBranches({ branches }: Reach): readonly string[] {
  if (branches === undefined || branches.total === 0) return [];
  const { total, unreached } = branches;
  const rest = unreached.length - MAX_NAMES;
  return [
    `  The runs reached ${String(total - unreached.length)} of ${count(total, "branch", "branches")}.${unreached.length > 0 ? " A client in run.ts may reach the others:" : ""}`,
    ...unreached
      .slice(0, MAX_NAMES)
      .map(
        ({ file, line, column, text, never }) =>
          `    ${[file, line, column].join(":")}: \`${text}\` was never ${never}`,
      ),
    ...(rest > 0 ? [`    and ${String(rest)} more, which --json lists`] : []),
  ];
}

/** Returns one item that lists `names`, if there are any. */
export function renderUnreached(noun: string, names: readonly string[]): readonly string[] {
  const more = names.length > MAX_NAMES ? `, and ${String(names.length - MAX_NAMES)} more` : "";
  return names.length === 0
    ? []
    : [`No run reached ${count(names.length, noun)}: ${names.slice(0, MAX_NAMES).join(", ")}${more}.`];
}

/** Returns one item about the rejected messages, if there were any. */
function renderRejected(rejected: Rejected | undefined): readonly string[] {
  if (rejected === undefined) return [];
  return [`Input validation rejected ${count(rejected.messages, "message")}. For example, ${rejected.example}`];
}

function renderCaveat({ kind, handler, summary }: Caveat): string {
  switch (kind) {
    case "runaway":
      return `warning: ${handler} was too slow or did not end, in the original too. The watchdog stopped it after ${summary}.`;
    case "host call":
      return `warning: Runs were discarded, because ${summary}`;
    case "loading":
      return `warning: The simulated processes had to share one copy of the modules and run.ts. ${summary}`;
    case "isolation":
      return `warning: ${summary}`;
    case "unfired timer":
      return `${summary} The verifier does not run such work, which may change only the package's own objects.`;
    case "assumption":
      return `Runs were discarded, because generated clients violated an assumption: ${summary}`;
  }
}
