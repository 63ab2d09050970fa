import * as fc from "fast-check";
import { SmallSet } from "../../../runtime/parts/membrane/smallSet.ts";

// Includes the special cases of Set equality: NaN equals itself, and -0 equals 0.
const member = fc.oneof(fc.integer({ min: 0, max: 30 }), fc.constantFrom(Number.NaN, -0, undefined, "0", null));

it("matches a Set in membership and order at any size", async () => {
  await fc.assert(
    fc.property(fc.array(member, { maxLength: 60 }), (members) => {
      const few = new SmallSet<unknown>();
      const set = new Set<unknown>();
      for (const one of members) {
        expect(few.has(one)).toBe(set.has(one));
        few.add(one);
        set.add(one);
        expect(few.has(one)).toBe(true);
        expect(few.size).toBe(set.size);
      }
      expect([...few].map((one) => (Object.is(one, -0) ? 0 : one))).toEqual([...set]);
    }),
  );
});
