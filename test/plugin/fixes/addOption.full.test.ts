import { applyEdits } from "../../../plugin/diagnostics/applyEdits.ts";
import { planSteps } from "../../../plugin/editor/engine/planSteps.ts";
import { compileProject } from "../../../plugin/pipeline.ts";
import { openInMemory } from "../../support/openInMemory.ts";

function bank(options: string): string {
  return `import { Ask, Service } from "riven";
@Service(${options})
export class Bank {
  private readonly balances = new Map<string, number>();
  @Ask() balance(name: string): number { return this.balances.get(name) ?? 0; }
  @Ask() copy(name: string, to: string): void { this.balances.set(to, this.balances.get(name) ?? 0); }
}`;
}

it.each([
  ["", '{ borrows: ["copy"] }'],
  ["{}", '{ borrows: ["copy"] }'],
  ['{ by: "name", }', '{ by: "name", borrows: ["copy"], }'],
])("adds an option to @Service(%s), and offers no fix that needs a plan", (before, after) => {
  const { diagnostics } = compileProject(openInMemory({ "protocol.ts": bank(before) }), { fixes: true });
  const fixed = diagnostics.flatMap(({ fixes }) => fixes.map(({ edits }) => applyEdits(bank(before), edits)));
  expect([...new Set(fixed)]).toEqual([bank(after)]);
});

it("offers a service no step of a plan", () => {
  const text = bank("").replace(
    /@Ask\(\) copy.*/,
    "private readonly names = new Set<string>(); @Ask() add(name: string): void { this.names.add(name); }",
  );
  const open = openInMemory({ "protocol.ts": text });
  const result = compileProject(open, { emit: false });
  expect(result.diagnostics).toEqual([]);
  expect(planSteps(open, result, "protocol.ts", text.indexOf("add("), {})).toEqual([]);
});
