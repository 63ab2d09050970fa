import { Parking } from "../../../../../runtime/parts/coordination/channels/parking.ts";

it("remembers only the most recent arrivals", () => {
  const parking = new Parking<string>(2);
  for (const key of [1, 2, 3, 4]) parking.recordArrival("pending", key);
  expect([1, 2, 3, 4, "4"].map((key) => parking.hasArrived("pending", key))).toEqual([false, false, true, true, false]);
});
