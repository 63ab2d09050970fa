import { checkFixture } from "../../support/fixtures.ts";

it("copies a base class that the role names through a namespace import", () => {
  const files = {
    "base.ts": "export abstract class Base { put(_: { key: string }): void {} }",
    "protocol.ts": `import { Ask, Role } from "riven";
      import * as api from "./base.ts";
      @Role({ external: true }) export abstract class Web {}
      @Role() export class Store extends api.Base {
        private readonly keys = new Set<string>();
        @Ask() override put({ key }: { key: string }): void { this.keys.add(key); }
      }`,
    "riven.plan.ts": `import { plan } from "riven";
      import { Store } from "./protocol.ts";
      export default [plan(Store, { main: { by: "key", into: 3 } })];`,
  };
  expect(checkFixture({ files }).errors).toEqual([]);
});
