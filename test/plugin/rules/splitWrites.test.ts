import { compileProject } from "../../../plugin/pipeline.ts";
import { openInMemory } from "../../support/openInMemory.ts";

const [ADD, WAIT, DELETE] = ["this.all.add(m.id);", "await this.bank.charge(m);", "this.all.delete(m.id);"];
const HELPER = `private async pay(m: { id: string }) { ${WAIT} ${DELETE} }`;

it.each([
  [true, ADD + WAIT + DELETE, ""],
  [true, `${ADD} try { ${WAIT} } catch { ${DELETE} }`, ""],
  [true, `${ADD} await this.pay(m);`, HELPER],
  [true, `${ADD} void this.pay(m);`, HELPER],
  [true, `const order = { paid: false }; this.orders.set(m.id, order); ${WAIT} order.paid = true;`, ""],
  [true, `const one = this.orders.get(m.id); if (!one) return; one.paid = false; ${WAIT} one.paid = true;`, ""],
  [false, ADD + WAIT + DELETE, "@OnRecover() undo(): void { this.all.clear(); }"],
  [false, `const order = { paid: false }; this.orders.set(m.id, order); order.paid = true; ${WAIT}`, ""],
  [false, WAIT + ADD + DELETE, ""],
  [false, `this.seen.add(m.id); ${WAIT} ${ADD}`, ""],
  [false, `${ADD} await Promise.resolve(); ${DELETE}`, ""],
  [false, `if (m.id === "") { ${ADD} return; } ${WAIT} ${DELETE}`, ""],
  [false, `${ADD} void (async () => { ${WAIT} })(); ${DELETE}`, ""],
])("finds it %s that a crash can split the durable writes of `%s` %s", (warns, body, members) => {
  const protocol = `import { Ask, Durable, OnRecover, peer, Role } from "riven";
    @Role({ external: true, asks: ["charge"] })
    export abstract class Bank { abstract charge(m: { id: string }): Promise<boolean>; }
    @Role() export class Shop {
      private readonly bank = peer(() => Bank);
      private readonly seen = new Set<string>();
      @Durable() private readonly all = new Set<string>();
      @Durable() private readonly orders = new Map<string, { paid: boolean }>();
      @Ask() async buy(m: { id: string }): Promise<void> { ${body} } ${members} }`;
  const { diagnostics } = compileProject(openInMemory({ "protocol.ts": protocol }), { emit: false });
  expect(diagnostics.map(({ code }) => code)).toEqual(warns ? ["RVN167"] : []);
});

it.each([
  ["", ["error RVN167"]],
  ["// riven-disable-next-line RVN167", ["error RVN167", "warning RVN151"]],
  ["// riven-disable-next-line RVN167 -- a stale id does no harm", []],
])("is an error that only a comment with a reason disables: %s", (comment, expected) => {
  const protocol = `import { Durable, On, Role } from "riven";
    @Role() export class Shop {
      @Durable() private readonly all = new Set<string>();
      @On() async buy(m: { id: string }): Promise<void> { ${ADD}
        ${comment}
        await new Promise((resolve) => setTimeout(resolve, 10)); ${DELETE} } }`;
  const { diagnostics } = compileProject(openInMemory({ "protocol.ts": protocol }), { emit: false });
  expect(diagnostics.map(({ severity, code }) => `${severity} ${code}`)).toEqual(expected);
});
