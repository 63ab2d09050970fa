/** The names that once broke a build. hostileNames.nightly.test.ts tries many more, in every place. */
import { checkFixture } from "../../support/fixtures.ts";
import { codesOf, serverFixture } from "../../support/serverFixture.ts";
import { build, protocolWith } from "./hostileNames.ts";

it("builds and verifies roles and declarations that are named like globals", async () => {
  const files = protocolWith([
    { role: "Error", helper: "Symbol", constant: "Object", component: "test" },
    { role: "Object", key: "routing", helper: "Promise2", constant: "Promise", handler: "zähle" },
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

it.each([
  ["RVN109", "private __proto__ = 0; @On() go(m: { k: string }): void { this.__proto__++; }"],
  ["RVN112", "@On() __proto__(m: { k: string }): void {}"],
])("refuses a member named __proto__ with %s", (code, members) => {
  expect(codesOf(members, "{ main: {} }")).toContain(code);
});

it.each([
  ["const $riven = 1;", ["RVN133"]],
  ["const globalThis = { region: 1 };", ["RVN133"]],
  ["declare const globalThis: { region?: number }; const names = { $riven: 1 };", []],
])("reserves the names of the loader: %s", (top, codes) => {
  expect(codesOf("@On() go(m: { k: string }): void {}", "{ main: {} }", top)).toEqual(codes);
});
