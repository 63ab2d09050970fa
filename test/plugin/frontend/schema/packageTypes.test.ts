import { checkFixture } from "../../../support/fixtures.ts";
import { serverFixture } from "../../../support/serverFixture.ts";

it("describes a class of a package as such, even if the project extends it", () => {
  const { files } = serverFixture(
    `private readonly seen = new Set<string>();
    constructor(registry: Registry) { sink(registry); }
    @On() put(m: { id: string }): void { this.seen.add(m.id); }`,
    "{ main: { into: 2 } }",
    `import { sink } from "riven"; import { Registry } from "meters"; export class Prefixed extends Registry {}`,
  );
  const declarations = { "node_modules/meters/index.d.ts": "export declare class Registry { clear(): void }" };
  const { schema } = checkFixture({ files: { ...files, ...declarations } });
  expect(schema?.roles["Server"]?.parameters).toMatchObject([{ schema: { type: "Registry", isOfPackage: true } }]);
});
