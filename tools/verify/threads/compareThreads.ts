/**
 * Tests a plain service by running the same calls on one thread, which is the plain class, and on two. This finds state
 * that keys share behind the proof's back:
 *
 *     const next = counter();                  // each thread has its own
 *     @Ask() take(queue: string) { return next(); }
 *
 * Each event is compared with those of the call that has caused it, so only the order within a key counts.
 * Real clocks and random sources make results differ too, so a difference counts only if it survives several repetitions.
 */
import { inspect, types } from "node:util";
import { availableCores } from "../../../runtime/index.ts";
import { errorText } from "../../errorText.ts";
import type { Difference, ThreadTestJob, ThreadTestReport } from "./job.ts";
import { runScenario, type Outcome, type Run, type Subject } from "./runScenario.ts";
import { generatedScenario, recordedScenario, tryGenerating, type Scenario } from "./scenarios.ts";

/** In milliseconds: for the calls of all first runs together, and for a single call. */
const [BUDGET, PATIENCE] = [800, 1000];
/** The other runs make only calls that have returned before, so this limit is for a busy machine. */
const LONG_PATIENCE = 5000;
/** A result that is one of two by chance passes for a difference once in 100,000 times. */
const REPETITIONS = 8;
const LONGEST_PAUSE = 20;

export async function compareThreads(
  subject: Subject,
  { recordings, generates }: Pick<ThreadTestJob, "recordings" | "generates">,
): Promise<Omit<ThreadTestReport, "inputs">> {
  const { service } = subject;
  const answers = recordings.flatMap((recording) => recording.answers);
  const generated = generates ? tryGenerating(() => generatedScenario(service, answers)) : undefined;
  const recorded = recordings.map((recording) => recordedScenario(recording, service));
  const scenarios = [...recorded, ...(generated === undefined ? [] : [generated])];
  const [hanging, returned] = [new Set<string>(), new Set<string>()];
  const counts = { recorded: 0, generated: 0 };
  let failure: string | undefined;
  const differences: (Difference | undefined)[] = [];
  // Most of the time goes to starting threads. But runs with real I/O would disturb each other.
  const lanes = generates ? availableCores() : 1;
  const test = async (scenario: Scenario): Promise<void> => {
    const { made, run } = await runFirst(subject, scenario, hanging, BUDGET * Math.min(1, lanes / scenarios.length));
    differences.push(await findDifference(subject, made, run));
    for (const [index, { method, isRepeated }] of made.calls.entries()) {
      if ("value" in (run.outcomes[index]?.result ?? {})) returned.add(method);
      if (isRepeated !== true) counts[scenario === generated ? "generated" : "recorded"] += 1;
    }
  };
  const pending = scenarios.values();
  const testPending = async (): Promise<void> => {
    for (const scenario of pending) {
      if (differences.some(Boolean)) return;
      await test(scenario).catch((error: unknown) => (failure ??= errorText(error)));
    }
  };
  await Promise.all(Array.from({ length: lanes }, testPending));
  const neverReturned = Object.keys(service.methods).filter((method) => !returned.has(method));
  return { ...counts, neverReturned, failure, difference: differences.find(Boolean) };
}

/** Runs a scenario on one thread, and returns the part of it that ends in time. It adds to the methods that hang. */
async function runFirst(
  subject: Subject,
  scenario: Scenario,
  hanging: Set<string>,
  budget: number,
): Promise<{ readonly made: Scenario; readonly run: Run }> {
  for (;;) {
    const calls = scenario.calls.filter(({ method }) => !hanging.has(method));
    const run = await runScenario(subject, { ...scenario, calls }, { threads: 1, budget, patience: PATIENCE });
    if (run.hung === undefined) return { made: { ...scenario, calls: calls.slice(0, run.outcomes.length) }, run };
    hanging.add(run.hung.method);
  }
}

async function findDifference(subject: Subject, scenario: Scenario, first: Run): Promise<Difference | undefined> {
  const expected = first.outcomes.map(flatten);
  let suspects = expected.flatMap((parts, call) => [...parts.keys()].map((path) => ({ call, path })));
  let pause = 0;
  let onTwo = first;
  const keep = async (threads: number, isEqual: boolean): Promise<Run> => {
    const calls = scenario.calls.slice(0, (suspects.at(-1)?.call ?? -1) + 1);
    const run = await runScenario(subject, { ...scenario, calls }, { threads, pause, patience: LONG_PATIENCE });
    const actual = [...run.outcomes, ...(run.hung === undefined ? [] : [HUNG])].map(flatten);
    suspects = suspects.filter(({ call, path }) => {
      const part = actual[call]?.get(path);
      // The number of a timer's events depends on the length of the run.
      const isComparable = path.startsWith("later") ? part !== undefined : call < actual.length;
      return isComparable && (part === expected[call]?.get(path)) === isEqual;
    });
    return run;
  };
  for (let repetition = 0; repetition < REPETITIONS && suspects.length > 0; repetition += 1) {
    // A timer may always fire between two calls on two threads, and never on one. Slow calls reveal that.
    pause = repetition === 2 ? Math.min(LONGEST_PAUSE, Math.ceil(Math.max(first.slowest, onTwo.slowest))) : 0;
    onTwo = await keep(2, false);
    if (suspects.length > 0) await keep(1, true);
  }
  const [found] = suspects;
  if (found === undefined) return undefined;
  const calls = scenario.calls.slice(0, found.call + 1);
  return {
    method: calls.at(-1)?.method ?? "",
    calls: calls.map(({ method, args }) => `${method}(${args.map(print).join(", ")})`),
    onOne: printOutcome(first.outcomes[found.call], found.path),
    onTwo: printOutcome(onTwo.outcomes[found.call], found.path),
  };
}

const HUNG: Outcome = { result: { error: "no result" }, events: [], later: [] };

/** Lists the parts of an outcome by their paths, so that a timestamp in a result does not hide its other properties. */
function flatten({ result, events, later }: Outcome): ReadonlyMap<string, string> {
  const parts = new Map<string, string>();
  const visit = (value: unknown, path: string, outer: readonly unknown[]): void => {
    const children = outer.includes(value) ? undefined : childrenOf(value);
    parts.set(
      path,
      children === undefined ? inspect(value, WHOLE).replaceAll(DRAWN_UUID, "") : `${String(children.length)} parts`,
    );
    for (const [index, child] of children?.entries() ?? []) visit(child, `${path}.${String(index)}`, [...outer, value]);
  };
  visit(result, "result", []);
  visit(events, "events", []);
  for (const [index, event] of later.entries()) visit(event, `later.${String(index)}`, []);
  return parts;
}

/** Such a value always differs, and learning that would take another run. */
const DRAWN_UUID = /[\da-f]{8}-[\da-f]{4}-4[\da-f]{3}-[\da-f]{4}-[\da-f]{12}/g;
const WHOLE = { maxStringLength: null, maxArrayLength: null };

function childrenOf(value: unknown): readonly unknown[] | undefined {
  if (typeof value !== "object" || value === null || ArrayBuffer.isView(value) || types.isDate(value)) return undefined;
  return Array.isArray(value) || types.isMap(value) || types.isSet(value)
    ? Array.from<unknown>(value)
    : Object.entries(value);
}

/** @param path The part that has differed; see `flatten`. */
function printOutcome(outcome: Outcome | undefined, path: string): string {
  if (outcome === undefined) return "never returns";
  const { result, events, later } = outcome;
  const [part, index] = path.split(".");
  if (part === "later") return `later emits ${print(later[Number(index)])}`;
  if (part === "events") return `emits ${events.map(print).join(" and ") || "nothing"}`;
  return "value" in result ? `returns ${print(result.value)}` : `throws ${result.error}`;
}

function print(value: unknown): string {
  return inspect(value, { depth: 4, breakLength: Infinity, compact: true, maxStringLength: 80, maxArrayLength: 10 });
}
