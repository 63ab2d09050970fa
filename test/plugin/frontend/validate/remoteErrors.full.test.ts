import { openInMemory } from "../../../support/openInMemory.ts";
import { compileProject } from "../../../../plugin/pipeline.ts";
import { serverFixture } from "../../../support/serverFixture.ts";

const TOP = `class Declined extends Error {}
  export class Expired extends Error {}
  @Role({ external: true, asks: ["charge"] })
  export abstract class Bank { abstract charge(m: { id: string }): Promise<void>; abstract note(m: { id: string }): void; }`;
const CHARGE = "await this.bank.charge(m);";

it.each([
  [CHARGE, "error instanceof Declined", true],
  [CHARGE, "error instanceof RangeError", false],
  [CHARGE, "error instanceof Expired", false],
  ["await Promise.all([this.bank.charge(m)]);", "!(error instanceof Declined)", true],
  [CHARGE, "error instanceof Error", false],
  ["await Promise.any([this.bank.charge(m)]);", "error instanceof AggregateError", false],
  [CHARGE, "m instanceof Declined", false],
  ["this.bank.note(m);", "error instanceof Declined", false],
  [`${CHARGE} if (m.id === "") throw new Declined();`, "error instanceof Declined", false],
])("after `%s`, warns of `%s`: %s", (block, test, warns) => {
  const members = `private readonly bank = peer(() => Bank);
    @Ask() async pay(m: { id: string }): Promise<boolean> { try { ${block} return true; } catch (error) { return ${test}; } }`;
  const { diagnostics } = compileProject(
    openInMemory(serverFixture(members, '{ main: { by: "id", into: 2 } }', TOP).files),
  );
  expect(diagnostics.map(({ code }) => code)).toEqual(warns ? ["RVN174"] : []);
});
