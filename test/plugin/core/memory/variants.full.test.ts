import { removeScratchFolder } from "../../../support/fixtures.ts";
import { codesOf, expectCaught, expectVerified } from "../../../support/serverFixture.ts";

afterAll(removeScratchFolder);

const BY_ID = '{ main: { by: "id", into: 2 } }';
const TOP = 'export type Command = { op: "set"; key: string } | { op: "noop" };';

describe("a union in the state", () => {
  const reading = (
    statements: string,
  ): string => `private readonly last = new Map<string, Command>(); private total = 0;
    @Ask() put(m: { id: string; commands: Command[] }): void { for (const one of m.commands) this.last.set(m.id, one); }
    @Ask() use(m: { id: string; commands: Command[] }): number {
      let command: any = this.last.get(m.id);
      if (!command || command.op !== "set") return 0;
      ${statements}
      return command.key === undefined ? ++this.total : 0; }`;

  it("is narrowed by a test of its discriminant", async () => {
    await expectVerified(reading(""), BY_ID, TOP);
  });

  it.each([
    "this.put(m); command = this.last.get(m.id);",
    "for (const one of m.commands) command = one;",
    "await Promise.resolve().then(() => this.put(m)); command = this.last.get(m.id);",
  ])("is no longer narrowed after `%s`", async (statements) => {
    await expectCaught(reading(statements).replace(/use(.*): number/, "async use$1: Promise<number>"), BY_ID, TOP);
  });
});

it("forgets the discriminant of an argument that the constructor changes", () => {
  const members = (statement: string): string => `private total = 0;
    constructor(private readonly last: Map<string, Command>) { for (const one of last.values()) { ${statement} } }
    @Ask() use(m: { id: string }): number {
      const command: any = this.last.get(m.id);
      if (!command || command.op !== "set") return 0;
      const result = command.key === undefined ? ++this.total : 0;
      this.last.delete(m.id);
      return result; }`;
  expect(codesOf(members(""), BY_ID, TOP)).toEqual([]);
  expect(codesOf(members('one.op = "set";'), BY_ID, TOP)).toEqual(["RVN301"]);
});

it("does not keep the discriminant of a constant after the branch that has loaded it", async () => {
  const members = `private total = 0; private readonly seen = new Set<string>();
    @Ask() use(m: { id: string; plans: { paid: true; coupon: string }[] }): number {
      if (this.seen.has(m.id)) return 0;
      this.seen.add(m.id);
      let plan: { paid: boolean; coupon?: string } = FREE;
      for (const one of m.plans) plan = one;
      if (!plan.paid) Boolean(plan.paid);
      return plan.coupon ? ++this.total : 0; }`;
  await expectCaught(members, BY_ID, "export const FREE = { paid: false };");
});
