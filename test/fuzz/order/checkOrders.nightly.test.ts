/** Unlike `npm run test:nightly -- fuzz-order`, also checks that the generator makes components worth testing. */
import { checkOrders } from "./checkOrders.ts";

it.each([1, 2, 3])("accepted components send the same messages in every order (seed %d)", async (seed) => {
  const { accepted, sending, wrong } = await checkOrders(seed, 200);
  expect(wrong).toEqual([]);
  expect(accepted).toBeGreaterThan(3);
  expect(sending).toBeGreaterThan(1);
});
