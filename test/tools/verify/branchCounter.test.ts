import { runInNewContext } from "node:vm";
import { BranchCounter } from "../../../tools/verify/branches.ts";
import { probeBranches } from "../../../plugin/loader/probeBranches.ts";

it("does not count the code that runs after a covered activation was terminated", () => {
  const counter = new BranchCounter();
  probeBranches("function f(a) { if (a) return 1; }", "a.ts", counter.sites);
  const reachAll = (): void => counter.sites.forEach((_, site) => counter.probe(site, true));
  expect(() => void runInNewContext("counter.cover(() => { for (;;); })", { counter }, { timeout: 20 })).toThrow(
    "timed out",
  );
  reachAll();
  counter.cover(() => undefined);
  expect(counter.branches.total).toBe(0);
  counter.cover(reachAll);
  expect(counter.branches.unreached).toMatchObject([{ text: "a", never: "false" }]);
});
