import { compilePlan, examinePlan, Workbench } from "./examine.ts";
import { generateProtocol } from "./generate/generateProtocol.ts";

it("declares the network unordered for a plan that needs it, as the whole pipeline does", () => {
  const tree = generateProtocol(358953);
  const plan = { roles: [{ role: "Desk", components: [{ name: "part1", moves: ["claim"], by: "from.id", into: 3 }] }] };
  const bench = new Workbench(tree);
  const { compiled, failure } = examinePlan(tree, plan, { seeds: 10, faultySeeds: 0 }, () => bench.compile(plan));
  expect(failure).toBeUndefined();
  expect(compiled?.errors).toEqual([]);
  expect(compiled).toEqual(compilePlan(tree, plan));
});
