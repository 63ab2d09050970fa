/** Modules that import each other run in an order that depends on the first import, which must stay that of the original. */
import { checkFixture } from "../../../support/fixtures.ts";
import { serverFixture } from "../../../support/serverFixture.ts";

function firstImport(b: string): string | undefined {
  const { files } = serverFixture(
    "@On() go(m: { k: string }, from: Ref<Client>): void { from.got({ text: m.k + B }); } @On() idle(m: { k: string }): void {}",
    '{ reader: { moves: ["go"] } }',
    'import { A } from "./a.ts"; import { B } from "./b.ts"; export const FIRST = A;',
  );
  const a = 'import { B } from "./b.ts"; export var A: number = (B ?? 0) + 1;';
  const checked = checkFixture({ files: { ...files, "a.ts": a, "b.ts": b } });
  expect(checked.errors).toEqual([]);
  return checked.files.find(({ path }) => path === "rewritten/index.ts")?.text.match(/^import .*/m)?.[0];
}

describe("the entry point", () => {
  it("loads the roles' modules first if other modules form a cycle", () => {
    const b = 'import { A } from "./a.ts"; export var B: number = (A ?? 0) + 10;';
    expect(firstImport(b)).toBe('import "../protocol.ts";');
  });

  it("does not load them for a cycle of types", () => {
    const b = 'import type { A } from "./a.ts"; export var B: typeof A = 10;';
    expect(firstImport(b)).not.toContain("protocol");
  });
});
