/** Repeats the pure calls of a recording on workers, which have loaded only their component. */
import { availableCores } from "../host/availableCores.ts";
import { describeValues } from "./describeValues.ts";
import { Pool, type PoolComponent } from "./pool.ts";
import { digestOfText, restoreOperands, type AheadEntry } from "./recordedCalls.ts";
import { decodeResult, type PoolAnswer } from "./workerProtocol.ts";

type Violation = Extract<AheadEntry, { kind: "violation" }>;

const PATIENCE_MILLISECONDS = 60_000;

/** Returns the first difference for each function. A call that a worker does not answer is computed in place, and is none. */
export async function replayCalls(entries: readonly AheadEntry[]): Promise<readonly Violation[]> {
  const pool = new Pool(availableCores());
  const problems = new Map<string, string>();
  const failures = new Map<string, string>();
  const components = new Map<string, PoolComponent>();
  for (const entry of entries.filter((each) => each.kind === "component"))
    components.set(entry.id, { ...entry, onFailure: (reason) => void failures.set(entry.id, reason) });
  const replays = entries
    .filter((entry) => entry.kind === "pure")
    .map(async ({ component, name, operands, result }) => {
      const answer = await new Promise<PoolAnswer>((finish) => {
        const task = { patience: PATIENCE_MILLISECONDS, finish };
        pool.call(components.get(component) as PoolComponent, name, restoreOperands(operands), task);
      });
      const failure = failures.get(component);
      if (failure !== undefined) problems.set(name, `its component does not load on a worker: ${failure}`);
      if (typeof answer === "string") return;
      if (digestOfText(describeValues([decodeResult(answer)]) ?? "") !== result)
        problems.set(name, "a worker with another time zone computes another result than the program did");
    });
  await Promise.all(replays);
  return [...problems].map(([subject, problem]) => ({ kind: "violation", subject, problem }));
}
