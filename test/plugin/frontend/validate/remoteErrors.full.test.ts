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
  [CHARGE, "error instanceof AggregateError", true],
  [CHARGE, "m instanceof Declined", false],
  ["this.bank.note(m);", "error instanceof Declined", false],
  [`${CHARGE} if (m.id === "") throw new Declined();`, "error instanceof Declined", false],
])("after `%s`, refuses `%s`: %s", (block, test, isRefused) => {
  const members = `private readonly bank = peer(() => Bank);
    @Ask() async pay(m: { id: string }): Promise<boolean> { try { ${block} return true; } catch (error) { return ${test}; } }`;
  const { diagnostics } = compileProject(
    openInMemory(serverFixture(members, '{ main: { by: "id", into: 2 } }', TOP).files),
  );
  expect(diagnostics.map(({ code }) => code)).toEqual(isRefused ? ["RVN174"] : []);
});

it("follows an error through helpers and callbacks, and sees that both roles may throw it", () => {
  const protocol = `import { Ask, Role, peer } from "riven";
    class Declined extends Error {}
    class Malformed extends Error {}
    function check(id: string): void { if (id === "") throw new Malformed(); }
    function isDeclined(error: unknown): boolean {
      return error instanceof Declined; // refused
    }
    @Role() export class Bank { @Ask() async charge(m: { id: string }): Promise<void> { if (m.id === "x") throw new Declined(); } }
    @Role() export class Shop {
      private readonly bank = peer(() => Bank);
      private charge(id: string): Promise<void> { return this.bank.charge({ id }); }
      @Ask() async viaHelpers(m: { id: string }): Promise<boolean> {
        try { await this.charge(m.id); return true; } catch (error) { return isDeclined(error); }
      }
      @Ask() viaCallback(m: { id: string }): Promise<boolean> {
        return this.bank.charge(m).then(() => true).catch((error: unknown) => error instanceof Declined); // refused
      }
      @Ask() async viaResults(m: { id: string }): Promise<boolean> {
        const results = await Promise.allSettled([this.bank.charge(m)]);
        return results.some((result) => result.status === "rejected" && result.reason instanceof Declined); // refused
      }
      @Ask() async viaVariables(m: { id: string }): Promise<boolean> {
        const charged = this.bank.charge(m);
        let failure: unknown;
        try { await charged; } catch (error) { failure = error; }
        return failure instanceof Declined; // refused
      }
      @Ask() async onBothSides(m: { id: string }): Promise<boolean> {
        try { if (m.id === "y") throw new Declined(); await this.bank.charge(m); return true; }
        catch (error) { return error instanceof Declined; } // refused
      }
      @Ask() async onlyHere(m: { id: string }): Promise<boolean> {
        try { check(m.id); await this.bank.charge(m); return true; } catch (error) { return error instanceof Malformed; }
      }
    }`;
  const { diagnostics } = compileProject(openInMemory({ "protocol.ts": protocol }));
  const lines = protocol.split("\n");
  const refused = diagnostics
    .filter(({ code, severity }) => code === "RVN174" && severity === "error")
    .map(({ span }) => lines[span.line - 1]);
  expect(refused).toEqual(lines.filter((line) => line.endsWith("// refused")));
});

it("accepts a test for an error that only a callback of the same role throws", () => {
  const retrying = (name: string, type: string, work: string): string => `@Role() export class ${name} {
    private readonly db = port<Db>("db"); private readonly bank = peer(() => Bank);
    private async retry(work: () => Promise<unknown>): Promise<boolean> {
      try { await this.db.save(); await work(); return true; } catch (error) { return error instanceof ${type}; }
    }
    @Ask() add(m: { id: string }): Promise<boolean> { return this.retry(async () => { ${work} }); } }`;
  const roles = [
    retrying("Local", "Invalid", 'if (m.id === "") throw new Invalid();'),
    retrying("Voting", "AggregateError", "await quorum(1, [this.bank.charge(m)]);"),
    retrying("Asking", "Declined", 'if (m.id === "") throw new Declined(); await this.bank.charge(m);'),
    retrying("Saving", "Conflict", 'if (m.id === "") throw new Conflict();'),
  ];
  const top = `import { Ask, Role, peer, port, quorum } from "riven";
    class Invalid extends Error {} class Declined extends Error {} class Conflict extends Error {}
    export interface Db { save(): Promise<void> }
    export const db: Db = { save: () => Promise.reject(new Conflict()) };
    @Role() export class Bank { @Ask() charge(m: { id: string }): void { if (m.id === "x") throw new Declined(); } }`;
  const protocol = [top, ...roles].map((code) => code.replaceAll("\n", " ")).join("\n");
  const { diagnostics } = compileProject(openInMemory({ "protocol.ts": protocol }));
  const errors = diagnostics.filter(({ severity }) => severity === "error");
  expect(errors.map(({ code, span }) => [code, span.line])).toEqual([
    ["RVN174", 4],
    ["RVN174", 5],
  ]);
});
