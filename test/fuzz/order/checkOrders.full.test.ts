import { BOUNDARY_CASES } from "./boundaryCases.ts";
import { checkComponents } from "./checkOrders.ts";

it("accepted boundary cases send the same messages in every order", async () => {
  const { accepted, wrong } = await checkComponents(BOUNDARY_CASES, 1, 300);
  expect(wrong).toEqual([]);
  expect(accepted).toBe(
    BOUNDARY_CASES.filter(({ expected }) => expected.every((line) => line.endsWith(" waits"))).length,
  );
});
