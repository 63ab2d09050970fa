/** A short run of `npm run test:long -- fuzz-order`. */
import { judgeComponents, judgeOrders } from "./judgeOrders.ts";
import { KNOWN } from "./known.ts";

it.each([1, 2, 3])("accepted components send the same messages in every order (seed %d)", (seed) => {
  const { accepted, sending, wrong } = judgeOrders(seed, 200);
  expect(wrong).toEqual([]);
  expect(accepted).toBeGreaterThan(3);
  expect(sending).toBeGreaterThan(1);
});

it("accepted regression cases send the same messages in every order", () => {
  const { accepted, wrong } = judgeComponents(KNOWN, 1, 300);
  expect(wrong).toEqual([]);
  expect(accepted).toBe(KNOWN.filter(({ found }) => found.every((line) => line.endsWith(" waits"))).length);
});
