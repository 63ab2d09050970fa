import { VALUES } from "./cases.ts";
import { examineRestarts } from "./examineRestarts.ts";

// The first seed of a value runs every use, so this also notices a row of the library that yields no valid call.
it("finds uses that reveal a restart, and the compiler predicts them", () => {
  const first = VALUES.indexOf("twice(m.small)");
  const results = [0, 1, 2].map((use) => examineRestarts(first + use * VALUES.length));
  expect(results.filter(({ kind }) => kind === "failed")).toEqual([]);
  expect(results.map(({ kind }) => kind)).toContain("restarts together");
});
