import * as fc from "fast-check";
import { Backlogs, LIMIT_BYTES } from "../../../runtime/threads/backlogs.ts";

function charged(bytes: readonly number[]): Backlogs {
  const backlogs = new Backlogs(bytes.length);
  for (const [thread, own] of bytes.entries()) backlogs.charge(thread, own);
  return backlogs;
}

it("pauses no thread below the limit, and never the one with the most input", async () => {
  const loads = fc.array(fc.nat(3 * LIMIT_BYTES), { minLength: 2, maxLength: 6 });
  await fc.assert(
    fc.property(loads, (bytes) => {
      const backlogs = charged(bytes);
      const greatest = Math.max(...bytes);
      expect(backlogs.mustPause(bytes.indexOf(greatest))).toBe(false);
      expect(backlogs.isOverloaded).toBe(greatest > LIMIT_BYTES);
      for (const [thread, own] of bytes.entries())
        if (own <= LIMIT_BYTES) expect(backlogs.mustPause(thread)).toBe(greatest > LIMIT_BYTES);
    }),
  );
});

it("lets held output stop the application, but no worker, whose input may release it", () => {
  const backlogs = new Backlogs(2);
  new Backlogs(2, backlogs.memory).setHeld(0, 2 * LIMIT_BYTES);
  expect([backlogs.isOverloaded, backlogs.mustPause(1)]).toEqual([true, false]);
});

it("is empty again once every batch has been discharged", () => {
  const backlogs = charged([1, 1000]);
  backlogs.discharge(0, 1);
  expect(backlogs.isEmpty).toBe(false);
  backlogs.discharge(1, 1000);
  expect(backlogs.isEmpty).toBe(true);
});
