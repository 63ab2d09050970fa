import { ambient } from "../../../../decorators/ambient.ts";
import { requireLoader } from "../../../../runtime/host/scope/requireLoader.ts";
import { checkFixture } from "../../../support/fixtures.ts";
import { serverFixture } from "../../../support/serverFixture.ts";

it.each([
  ["", "setTimeout(() => this.ids.delete(id), 5);", true],
  ["setInterval(() => this.ids.clear(), 5);", "", true],
  ["", "void (async () => this.ids.delete(id))();", true],
  ["", "structuredClone([id]);", true],
  ["", "const async = id, setTimeout = (text: string) => text; this.ids.add(setTimeout(async));", false],
])("decides by the schema whether a helper with `%s%s` needs a loader", (initially, later, isNeeded) => {
  const top = `export class Store { readonly ids = new Set<string>(); constructor() { ${initially} } add(id: string): void { this.ids.add(id); ${later} } }`;
  const members = "private readonly store = new Store(); @On() add(m: { id: string }): void { this.store.add(m.id); }";
  const { schema, errors } = checkFixture(serverFixture(members, "{ main: { into: 2 } }", top));
  expect([errors, ambient.isLoaded]).toEqual([[], undefined]);
  const start = (): void => requireLoader("Server", Object, schema?.roles["Server"]);
  if (isNeeded) expect(start).toThrow("without Riven's loader");
  else expect(start).not.toThrow();
});
