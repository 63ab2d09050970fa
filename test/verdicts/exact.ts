/**
 * Model-checks trace containment for the accepted fixtures and for the forced rewrites of the refused ones.
 *
 *     npm run test:long -- exact --only '^locks' --seconds 20 --clients 2 --operations 3 --crashes 1
 *
 * Prints each verdict with the size of its search; `--show` also prints counterexamples. Exits with code 1 if an accepted
 * fixture, or one marked `not shown`, has a counterexample.
 */
import { parseArgs } from "node:util";
import type { ContainmentCounterexample } from "../../tools/verify/exhaustive/containmentVerdict.ts";
import { verifyExactly, type ExactVerification } from "../../tools/verify/exhaustive/verifyExactly.ts";
import {
  removeScratchFolder,
  checkFixture,
  hasSystem,
  loadBoth,
  readFixtures,
  type Fixture,
} from "../support/fixtures.ts";

const { values } = parseArgs({
  options: {
    only: { type: "string", default: "." },
    kind: { type: "string", multiple: true, default: ["accepted", "refused", "not shown"] },
    clients: { type: "string", default: "2" },
    operations: { type: "string", default: "2" },
    salts: { type: "string", default: "3" },
    crashes: { type: "string", default: "0" },
    seconds: { type: "string", default: "10" },
    show: { type: "boolean", default: false },
  },
});

type Kind = "accepted" | "refused" | "not shown";

const only = new RegExp(values.only);
const tally = new Map<string, number>();
for (const fixture of readFixtures().filter(hasSystem)) {
  const kind = kindOf(fixture);
  if (!only.test(fixture.name) || !values.kind.includes(kind)) continue;
  const start = performance.now();
  const { verdict, details } = await modelCheck(fixture, kind);
  const seconds = ((performance.now() - start) / 1000).toFixed(1);
  process.stdout.write(`${kind} | ${fixture.name} | ${verdict} | ${details} | ${seconds} s\n`);
  tally.set(`${kind}: ${verdict}`, (tally.get(`${kind}: ${verdict}`) ?? 0) + 1);
  if (verdict === "counterexample" && kind !== "refused") process.exitCode = 1;
}
removeScratchFolder();
process.stdout.write([...tally].map(([outcome, count]) => `${outcome}: ${count}\n`).join(""));

function kindOf({ expectation }: Fixture): Kind {
  if (expectation.kind === "accepted") return "accepted";
  return expectation.notShown === undefined ? "refused" : "not shown";
}

async function modelCheck(
  fixture: Fixture,
  kind: Kind,
): Promise<{ readonly verdict: string; readonly details: string }> {
  const checked = checkFixture(fixture, kind !== "accepted");
  if (checked.files.length === 0) return { verdict: "cannot be built", details: "" };
  try {
    const verification = verifyExactly({
      ...(await loadBoth(fixture, checked)),
      clients: Number(values.clients),
      operations: Number(values.operations),
      salts: Number(values.salts),
      crashes: Number(values.crashes),
      bounds: { milliseconds: 1000 * Number(values.seconds) },
    });
    return { verdict: verification.verdict, details: summarize(verification) };
  } catch (error) {
    const [message = ""] = String(error).split("\n");
    return { verdict: "cannot be run", details: message };
  }
}

function summarize({ checks }: ExactVerification): string {
  const complete = checks.filter(({ containment }) => containment.coverage.isComplete);
  const last = checks.at(-1);
  if (last === undefined) return "";
  const { configuration, containment } = last;
  const { coverage, counterexample } = containment;
  const { pairs, subsumed, rewrittenStates, originalStates, sets, largestSet, depth } = coverage;
  return [
    `${complete.length} of ${checks.length} complete`,
    `${configuration.clients} x ${configuration.operations} salt ${configuration.salt}`,
    `${pairs} pairs (${subsumed} subsumed)`,
    `${rewrittenStates} and ${originalStates} states`,
    `${sets} sets up to ${largestSet}`,
    `depth ${depth}`,
    ...(counterexample === undefined ? [] : [explain(counterexample)]),
  ].join(", ");
}

function explain({ kind, steps, instead }: ContainmentCounterexample): string {
  if (!values.show) return kind;
  return [
    kind,
    ...steps.map(({ description, event }) => `    ${description}${event === undefined ? "" : `   >> ${event}`}`),
    ...instead.map((event) => `    instead: ${event}`),
  ].join("\n");
}
