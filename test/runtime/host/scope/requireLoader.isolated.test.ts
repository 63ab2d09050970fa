import { ambient } from "../../../../decorators/ambient.ts";
import type { RoleClass } from "../../../../decorators/binding.ts";
import { requireLoader } from "../../../../runtime/host/scope/requireLoader.ts";
import { checkFixture } from "../../../support/fixtures.ts";
import { serverFixture } from "../../../support/serverFixture.ts";

// The class is compiled here, because the test's own loader would bind it.
// oxlint-disable-next-line typescript/no-implied-eval
const classOf = (members: string): RoleClass => (new Function(`return class { ${members} }`) as () => RoleClass)();

it("rejects an async method that no loader has bound", () => {
  expect(() => requireLoader("Server", classOf("async go() {}"), false)).toThrow("without Riven's loader");
});

it("accepts a variable that is named async", () => {
  expect(requireLoader("Server", classOf("go(m) { const async = m.n; return async in m; }"), false)).toBe(false);
});

it.each([
  ["", "setTimeout(() => this.ids.delete(id), 5);", true],
  ["setInterval(() => this.ids.clear(), 5);", "", true],
  ["", "", false],
])("decides by the schema whether a helper with `%s%s` needs a loader", (initially, later, isNeeded) => {
  const top = `export class Store { readonly ids = new Set<string>(); constructor() { ${initially} } add(id: string): void { this.ids.add(id); ${later} } }`;
  const members = "private readonly store = new Store(); @On() add(m: { id: string }): void { this.store.add(m.id); }";
  const { schema, errors } = checkFixture(serverFixture(members, "{ main: { into: 2 } }", top));
  expect([errors, ambient.isLoaded]).toEqual([[], undefined]);
  const start = (): unknown => requireLoader("Server", classOf(""), "unknown", schema?.roles["Server"]);
  if (isNeeded) expect(start).toThrow("without Riven's loader");
  else expect(start).not.toThrow();
});
