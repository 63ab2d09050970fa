import { stateAt } from "../../../tools/viz/page/timeline/stateAt.ts";
import type { Recording } from "../../../tools/viz/run/recording.ts";
import { recordRun } from "../../../tools/viz/run/recordRun.ts";
import { verifySystem } from "../../../tools/verify/index.ts";
import rewritten from "../../../samples/voting/rewritten/index.ts";
import system from "../../../samples/voting/run.ts";
import { decisionsByBallot, numberedVoting } from "../../fixtures/verify/numberedVoting.ts";

const setup = { seed: 1, clients: 1, operations: 1, partitions: undefined, faults: false };

/** Lists the changed entries of `field` for each step that changes it. */
function history({ run, ...recording }: Recording, field: string): readonly (readonly string[])[] {
  return (run.steps ?? []).flatMap((step) => {
    const values = stateAt({ run, ...recording }, step).flatMap((instance) => instance.values);
    const changed = values.filter(({ path, changed: change }) => path.startsWith(`${field}[`) && change !== undefined);
    return changed.length === 0 ? [] : [changed.map(({ path, value }) => `${path}: ${value}`)];
  });
}

test("records the state changes of every step", () => {
  const recording = recordRun({ system, rewritten, setup });
  expect(recording.problem).toBeNull();
  const votes = history(recording, "votes");
  expect(votes.map((values) => values.map((value) => value.replace(/participant-\d/g, "p")))).toEqual([
    ['votes["client-1:0"]: Set { "p" }'],
    ['votes["client-1:0"]: Set { "p", "p" }'],
    ['votes["client-1:0"]: '], // // The entry is deleted after the decision.
  ]);
});

test("orders sends before deliveries, and ends with the client's response", () => {
  const { run } = recordRun({ system, rewritten, setup });
  expect(run.rows.filter(({ arrow }, row) => arrow?.row !== undefined && arrow.row >= row)).toEqual([]);
  expect(run.rows.map(({ name }) => name)).toEqual(
    expect.arrayContaining(["propose", "sendVote", "vote", "voted", "decided"]),
  );
  expect(run.rows.at(-1)).toMatchObject({ name: "decided" });
});

test("records a violation together with the original's run in the same order", () => {
  const wrong = { system: numberedVoting, rewritten: decisionsByBallot };
  const [violation] = verifySystem({ ...wrong, clients: 2, operations: 2, seeds: 50 }).violations;
  const seed = violation?.seed ?? -1;
  const { problem, run, original } = recordRun({ ...wrong, setup: { ...setup, seed, clients: 2, operations: 2 } });
  expect(problem).toMatchObject({ kind: violation?.kind, summary: violation?.summary });
  expect(run.rows.some(({ mark }) => mark !== undefined)).toBe(true);
  expect([...(original?.rows ?? []), ...(original?.remarks ?? [])]).not.toEqual([]);
});
