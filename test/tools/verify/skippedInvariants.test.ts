/** Generated clients check no invariant, which the report must say. */
import { checkFixture } from "../../support/fixtures.ts";
import { verifyGenerated } from "../../support/generatedClients.ts";
import { serverFixture } from "../../support/serverFixture.ts";

it.each([
  ["@Invariant() static never(): boolean { return false; }", true],
  ["", undefined],
])("reports whether a role with the members %j has unchecked invariants", async (invariant, expected) => {
  const members = `private readonly seen = new Set<string>(); ${invariant}
    @Ask() see(m: { key: string }): boolean { const was = this.seen.has(m.key); this.seen.add(m.key); return was; }`;
  const fixture = serverFixture(members, '{ main: { by: "key", into: 2 } }', 'import { Invariant } from "riven";');
  expect((await verifyGenerated(fixture, checkFixture(fixture), 200)).skipsInvariants).toBe(expected);
});
