import { runInNewContext } from "node:vm";
import { PROBE, probeBranches } from "../../../plugin/loader/probeBranches.ts";
import { BranchCounter } from "../../../tools/verify/branches.ts";

it.each([
  ["return n > 0 && n < 100 ? 1 : 2", ["n < 100 false"]],
  ["if (n >= 0) return!n || 3", ["n >= 0 false"]],
  ["switch (n) { case 0: case 1: n && n++; break; case 7: return 1 } return n", ["case 7: return 1 run"]],
  ["try { return [n].map((x) => ({ x })) } catch {}", ["{} run"]],
  ["for (const x of []) n++\nfor (const x of [1]) n && n++\nreturn n", ["n++ run"]],
  ["while (true) return n ?? unused()", ["unused() run"]],
])("keeps the meaning of `%s`, and names its unreached branches", (body, expected) => {
  const source = `function unused(n) { return n ? 1 : 2 }\n(function (n) {${body}})`;
  const counter = new BranchCounter();
  const run = (text: string, n: number): unknown =>
    runInNewContext(`${text}(${String(n)})`, { [PROBE]: counter.probe });
  const probed = probeBranches(source, "a.ts", counter.sites);
  for (const n of [0, 1]) expect(counter.cover(() => run(probed, n))).toEqual(run(source, n));
  run(probed, 100); // outside an activation of the original
  expect(counter.branches.unreached.map(({ text, never }) => `${text} ${never}`)).toEqual(expected);
});
