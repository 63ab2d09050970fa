import rewritten from "../../../fixtures/counter/rewritten/index.ts";
import system from "../../../fixtures/counter/run.ts";
import { describeVersion, type Release } from "../../../../tools/cluster/deploy/diff.ts";
import { dropsDueMigration, findDueSteps } from "../../../../tools/cluster/deploy/dueSteps.ts";
import { planCluster } from "../../../../tools/cluster/deploy/planCluster.ts";

const program = { system, rewritten };
function release(build: string, partitions: number, id = "1"): Release {
  const file = planCluster(program, { partitions, id });
  return { ...describeVersion(program, file, build), file };
}
const running = release("first", 2);
const resharded = release("first", 3);

it("keeps a migration due through an unchanged and a changed version", () => {
  const due = { upgrade: { verdict: "stop everything" }, migrate: "migrate" };
  expect(findDueSteps([running, resharded], resharded)).toMatchObject({ ...due, from: [running] });
  expect(findDueSteps([running, resharded], release("second", 3))).toMatchObject({
    ...due,
    from: [running, resharded],
  });
});

it("has nothing due from the same version, or from another cluster", () => {
  expect(findDueSteps([running], running)).toEqual({ upgrade: { verdict: "no change", reasons: [] }, from: [] });
  expect(findDueSteps([running], release("first", 2, "2")).from).toEqual([]);
});

it("notices a bundle that omits a migration before it has been applied", () => {
  const migrating = { ...running, migration: "cents" };
  expect(dropsDueMigration([running, migrating], running)).toBe(true);
  expect(dropsDueMigration([running, migrating], migrating)).toBe(false);
  expect(dropsDueMigration([migrating], running)).toBe(false);
});
