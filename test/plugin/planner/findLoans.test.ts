import { applyEdits } from "../../../plugin/diagnostics/applyEdits.ts";
import { isError, type Diagnostic } from "../../../plugin/diagnostics/diagnostic.ts";
import { compileProject } from "../../../plugin/pipeline.ts";
import { openInMemory } from "../../support/openInMemory.ts";
import { serverFixture } from "../../support/serverFixture.ts";

const BANK = `private readonly balances = new Map<string, { cents: number }>();
  @Ask() open(m: { id: string }): void { this.balances.set(m.id, { cents: 0 }); }`;
const MOVE = `@Ask() move(m: { source: string; target: string }): void {
  this.balances.set(m.target, { cents: this.balances.get(m.source)?.cents ?? 0 }); }`;
const RICHEST = `@Ask() richest(): number {
  let most = 0; for (const { cents } of this.balances.values()) most = Math.max(most, cents); return most; }`;
const OLDEST = "@Ask() oldest(): string { return [...this.balances.keys()].join(); }";

function refusalsOf(files: Readonly<Record<string, string>>, fixes = false): readonly Diagnostic[] {
  return compileProject(openInMemory(files), { emit: false, fixes }).diagnostics.filter(isError);
}

it.each([
  ["without `borrows`", "", '["move", "richest"]'],
  ["that `borrows` lacks", ', borrows: ["move"]', '["move", "richest"]'],
])("refuses a loan %s, with its price and a fix that only the author may choose", (_, option, names) => {
  const { files } = serverFixture(BANK + MOVE + RICHEST, `{ main: { by: { open: "id" }, into: 2${option} } }`);
  const refusal = refusalsOf(files, true).at(-1);
  expect(refusal?.help).toContain(`write \`borrows: ${names}\``);
  expect(refusal?.scenario).toContain(
    "with a loan, every `richest` would pause all partitions and borrow `balances`. That copies all of `balances`.",
  );
  const fix = refusal?.fixes.find(({ title }) => title.startsWith("Let "));
  expect(fix?.addsAssumption).toBe(true);
  const plan = applyEdits(files["riven.plan.ts"] ?? "", fix?.edits ?? []);
  expect(refusalsOf({ ...files, "riven.plan.ts": plan })).toEqual([]);
});

it("does not say that a loan of two entries copies their collection", () => {
  const [refusal] = refusalsOf(serverFixture(BANK + MOVE, "{ main: { into: 2, borrows: [] } }").files);
  expect(refusal?.message).toContain("`move` needs a loan, and `borrows` does not name it");
  expect(refusal?.scenario[0]).toMatch(/^with a loan, every `move` .* borrow `balances\[m\.\w+, m\.\w+\]`\.$/);
});

it("offers no loan that would be refused too", () => {
  const refusal = refusalsOf(serverFixture(BANK + OLDEST, '{ main: { by: "id", into: 2 } }').files).at(-1);
  expect(refusal?.help).not.toContain("borrows");
});
