import { isEmptyPlan, isUneditedPlan } from "../../plugin/describe/printPlan.ts";
import { applyEdits } from "../../plugin/diagnostics/applyEdits.ts";
import { isAutomatic } from "../../plugin/diagnostics/diagnostic.ts";
import { UNORDERED } from "../../plugin/model/requestedPlan.ts";
import { compileProject } from "../../plugin/pipeline.ts";
import { planFile, suggestUnordered } from "../../plugin/withPlan.ts";
import { openInMemory } from "../support/openInMemory.ts";
import { roleOf } from "../support/protocolInMemory.ts";

const protocolWith = (members: string, gateway: string): string => `
import { Ask, On, Role, peer } from "riven";
export interface Row { key: number; value: number }
@Role({ external: true }) export abstract class Client {}
@Role() export class Gateway {
  private readonly server = peer(() => Server);
  ${gateway}
}
@Role() export class Server {
  private readonly rows = new Map<number, number>();
  @On() put(m: Row): void { this.rows.set(m.key, m.value); }
  @Ask() get(m: Row): number { return this.rows.get(m.key) ?? 0; }
  ${members}
}`;
const planWith = (components: string): string =>
  `import { plan } from "riven"; import { Server } from "./protocol.ts";\nexport default plan(Server, { ${components} });\n`;

function compile(members: string, plan: string, gateway = "") {
  const open = openInMemory({ "protocol.ts": protocolWith(members, gateway), "riven.plan.ts": plan });
  const { diagnostics, protocol } = compileProject(open, { emit: false });
  return {
    open,
    protocol,
    found: diagnostics.filter(({ code, severity }) => severity === "error" || /^RVN38[01]/.test(code)),
  };
}

const BY_KEY = 'main: { by: "key", into: 3 }';

describe("with another server", () => {
  const messagesOf = (members: string, gateway: string): readonly string[] =>
    compile(members, planWith(BY_KEY), gateway).found.map(({ message }) => message);
  const pass = (body: string): string => `@On() pass(m: Row): void { ${body} }`;
  const LOOP = "for (let key = 0; key < m.key; key++)";
  const [PUT, WIPE] = ["this.server.put({ key, value: 0 });", "this.server.wipe({});"];
  it.each([
    [pass(`${LOOP} { ${PUT} ${WIPE} }`), ["a loop waits at a fence between `put` and `wipe`"]],
    [pass(`${LOOP} ${PUT} ${LOOP} ${WIPE}`), []],
    [pass(`${LOOP} { ${PUT} ${PUT} } ${WIPE}`), []],
  ])("hints only at a loop that alternates keyed and replicated messages: %#", (gateway, hints) => {
    expect(messagesOf("@On() wipe(_: object): void { this.rows.clear(); }", gateway)).toEqual(hints);
  });
});

describe("the declaration", () => {
  const members = `private highest = 0;
    @On() raise(m: Row): void { if (m.value > this.highest + m.key) this.highest = m.value; this.rows.set(m.key, this.highest); }`;
  const plan = planWith('main: { by: "key", into: 3, borrows: ["raise"] }');

  it("is a fix that only the author applies", () => {
    const fixes = compile(members, plan).found.flatMap((one) => one.fixes);
    expect(fixes.filter(isAutomatic)).toEqual([]);
    expect(compile(members, applyEdits(plan, fixes[0]?.edits ?? [])).found).toEqual([]);
  });

  it.each(["", UNORDERED])("neither fixes nor hides the hint at a loop: %j", (declaration) => {
    const gateway =
      "@On() load(m: { rows: Row[] }): void { for (const row of m.rows) { this.server.put(row); this.server.wipe({}); } }";
    const { open, protocol, found } = compile(
      "@On() wipe(_: object): void { this.rows.clear(); }",
      planWith(BY_KEY) + declaration,
      gateway,
    );
    expect(found).toMatchObject([{ code: "RVN381", fixes: [{ title: "Disable RVN381 for this line" }] }]);
    expect(suggestUnordered(open, protocol, undefined)).toEqual([]);
  });

  it("has one value", () => {
    expect(compile(members, `${plan}export const network = "any";`).found).toMatchObject([{ code: "RVN410" }]);
  });

  it("does not make a plan without components worth protecting", () => {
    const texts = [`export default []\n${UNORDERED}`, `${UNORDERED}\nexport default [];`, plan + UNORDERED];
    expect(texts.map(isEmptyPlan)).toEqual([true, true, false]);
  });

  it.each([false, true])("is suggested for a new plan, and kept only if the author wrote it: %s", (isDeclared) => {
    const { open, protocol } = compile(members, isDeclared ? plan + UNORDERED : plan);
    const roles = [{ role: roleOf(protocol, "Server"), components: [{ name: "main", into: 2, borrows: ["raise"] }] }];
    const file = planFile(open, protocol, { summary: [], roles });
    expect([file.text.includes(UNORDERED), isUneditedPlan(file.text)]).toEqual([isDeclared, true]);
    expect(suggestUnordered(open, protocol, file)).toEqual(isDeclared ? [] : [expect.stringContaining(UNORDERED)]);
  });
});
