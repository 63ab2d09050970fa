import { compileProject } from "../../../plugin/pipeline.ts";
import { openInMemory } from "../../support/openInMemory.ts";

const COMPARE = "@Ask() f(m: { i: string; j: string }): boolean { return this.at(m.i) < this.at(m.j); }";
const REVOKE = `private revoked = 0;
  @Ask() revoke(_: object): void { this.revoked = Date.now(); }
  @Ask() f(m: { k: string }): boolean { return this.at(m.k) > this.revoked; }`;
const LIST = "@Ask() f(_: object): number { return [...this.rows.values()].filter(({ n }) => n > 0).length; }";
const SWEEP = "@Every(1000) f(): void { for (const [k, v] of this.rows) if (v.at < Date.now()) this.rows.delete(k); }";

it.each([
  ["a comparison of two keys", true, "performance.now() + 5", COMPARE],
  ["a replicated time", true, "Date.now()", REVOKE],
  ["two keys without readings", false, "m.k.length", COMPARE],
  ["one key", false, "Date.now()", "@Ask() f(m: { k: string }): number { return Date.now() - this.at(m.k); }"],
  ["a list without the readings", false, "Date.now()", LIST],
  ["a sweep", false, "Date.now()", SWEEP],
])("for %s, the hint is %s", (_, isGiven, value, members) => {
  const project = openInMemory({
    "protocol.ts": `import { Ask, Every, Role } from "riven";
      @Role({ external: true }) export abstract class Client {}
      @Role() export class Server {
        private readonly rows = new Map<string, { at: number; n: number }>();
        private at(k: string): number { return this.rows.get(k)?.at ?? 0; }
        @Ask() put(m: { k: string }): void { this.rows.set(m.k, { at: ${value}, n: 1 }); }
        ${members}
      }`,
    "riven.plan.ts": `import { plan } from "riven";
      import { Server } from "./protocol.ts";
      export default plan(Server, { main: { by: "k", into: 2${members === COMPARE ? ', borrows: ["f"]' : ""} } });`,
  });
  const found = compileProject(project).diagnostics.filter(({ severity }) => severity !== "warning");
  expect(found.map(({ code }) => code)).toEqual(isGiven ? ["RVN390"] : []);
});
