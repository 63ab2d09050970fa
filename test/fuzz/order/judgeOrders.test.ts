/** What is taken for insensitive to the order of its inputs is, on made-up components; `npm run test:long -- fuzz-order` goes on for longer. */
import { judgeComponents, judgeOrders } from "./judgeOrders.ts";
import { KNOWN } from "./known.ts";

it.each([1, 2, 3])("sends the same in every order, seed %d", (seed) => {
  const { accepted, sending, wrong } = judgeOrders(seed, 200);
  expect(wrong).toEqual([]);
  expect(accepted).toBeGreaterThan(3);
  expect(sending).toBeGreaterThan(1);
});

it("sends the same in every order, when it is of the known ones that are accepted", () => {
  const { accepted, wrong } = judgeComponents(KNOWN, 1, 300);
  expect(wrong).toEqual([]);
  expect(accepted).toBe(KNOWN.filter(({ found }) => found.every((line) => line.endsWith(" waits"))).length);
});
