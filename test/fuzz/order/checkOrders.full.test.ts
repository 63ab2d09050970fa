/** A short run of `npm run test:long -- fuzz-order`. */
import { nightlyOnly } from "../../support/tier.ts";
import { checkComponents, checkOrders } from "./checkOrders.ts";
import { BOUNDARY_CASES } from "./boundaryCases.ts";

it.each([1, ...nightlyOnly(2, 3)])("accepted components send the same messages in every order (seed %d)", (seed) => {
  const { accepted, sending, wrong } = checkOrders(seed, 200);
  expect(wrong).toEqual([]);
  expect(accepted).toBeGreaterThan(3);
  expect(sending).toBeGreaterThan(1);
});

it("accepted boundary cases send the same messages in every order", () => {
  const { accepted, wrong } = checkComponents(BOUNDARY_CASES, 1, 300);
  expect(wrong).toEqual([]);
  expect(accepted).toBe(
    BOUNDARY_CASES.filter(({ expected }) => expected.every((line) => line.endsWith(" waits"))).length,
  );
});
