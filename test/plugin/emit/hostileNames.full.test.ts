/** The names that once broke a build. hostileNames.nightly.test.ts tries many more, in every place. */
import { checkFixture } from "../../support/fixtures.ts";
import { serverFixture } from "../../support/serverFixture.ts";
import { build, protocolWith } from "./hostileNames.ts";

it("builds and verifies roles and declarations that are named like globals", async () => {
  const files = protocolWith([
    { role: "Error", helper: "Symbol", constant: "Object", component: "test" },
    { role: "routing", helper: "Promise2", constant: "Promise" },
  ]);
  expect(await build(files)).toEqual([expect.stringMatching(/^(partly )?verified$/)]);
});

it.each([
  ["SERVER", "differ only in case"],
  ["constructor", "a member of every object"],
])("refuses a further role named %s", (name, message) => {
  const { files } = serverFixture(
    "@On() go(m: { k: string }): void {}",
    "{ main: {} }",
    `@Role() export class ${name} { @On() go(m: { k: string }): void {} }`,
  );
  expect(checkFixture({ files }).errors).toMatchObject([
    { code: "RVN133", message: expect.stringContaining(message) as unknown },
  ]);
});
