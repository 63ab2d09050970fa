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

it("describes a class of an ambient module as one of a package", () => {
  const members = `private readonly seen = new Set<string>();
    constructor(registry: Registry) { sink(registry); }
    @On() put(m: { id: string }): void { this.seen.add(m.id); }`;
  const { files } = serverFixture(
    members,
    "{ main: { into: 2 } }",
    'import { sink } from "riven"; import { Registry } from "meters";',
  );
  const declarations = { "meters.d.ts": 'declare module "meters" { export class Registry { clear(): void } }' };
  const { schema } = checkFixture({ files: { ...files, ...declarations } });
  expect(schema?.roles["Server"]?.parameters).toMatchObject([{ schema: { type: "Registry", isOfPackage: true } }]);
});

it.each([
  ["id: string; extra?: unknown", []],
  ["id: string; close(): void", ["RVN121"]],
  ["id: string } export declare namespace Account { function create(): Account", []],
  ["id: string } export declare const Account: { parse(text: string): Account", []],
  ["id: string } export declare const Account: { new (): Account", ["RVN121"]],
])("checks a package's interface { %s } by its members", (members, codes) => {
  const { files } = serverFixture(
    "@On() put(_m: { account: Account }): void {}",
    "{}",
    'import type { Account } from "accounts";',
  );
  const all = {
    "protocol.ts": files["protocol.ts"] ?? "",
    "node_modules/accounts/index.d.ts": `export interface Account { ${members} }`,
  };
  expect(checkFixture({ files: all }).errors.map(({ code }) => code)).toEqual(codes);
});
