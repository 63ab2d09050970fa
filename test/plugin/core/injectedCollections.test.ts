/** A collection that the constructor receives may be listed on all partitions if it arrives empty. */
import { removeScratchFolder } from "../../support/fixtures.ts";
import { expectVerified } from "../../support/serverFixture.ts";

afterAll(removeScratchFolder);

it.each([
  ["Map<string, number> = new Map()", "this.all.set(m.id, 1)", "this.all.size"],
  ["Set<string>", "this.all.add(m.id)", "this.all.size"],
  ["Record<string, number> = {}", "this.all[m.id] = 1", "Object.keys(this.all).length"],
])("verifies a role that counts an injected `%s` with generated arguments", async (type, put, size) => {
  const members = `constructor(private readonly all: ${type}) {}
    @Ask() put(m: { id: string }): void { ${put}; }
    @Ask() size(): number { return ${size}; }`;
  await expectVerified(members, '{ main: { by: "id", into: 3 } }');
});
