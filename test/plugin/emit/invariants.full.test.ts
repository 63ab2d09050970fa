import { checkFixture, readFixture } from "../../support/fixtures.ts";

test("a component contains neither the role's invariants nor declarations that only they use", () => {
  const { errors, files } = checkFixture(readFixture("locks-with-an-invariant"));
  expect(errors).toEqual([]);
  const keeper = files.find(({ path }) => path.endsWith("lock-server.keeper.ts"))?.text ?? "";
  expect(keeper).toContain("acquire(");
  const code = files.filter(({ path }) => !path.endsWith(".map")).map(({ text }) => text);
  for (const word of ["Invariant", "Snapshot", "holdersHaveTokens", "EXPLANATION", "isToken"])
    expect(code.filter((text) => text.includes(word))).toEqual([]);
});
