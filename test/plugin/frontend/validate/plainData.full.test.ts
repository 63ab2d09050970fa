/** Replies and durable fields hold only what the runtime can encode and restore. */
import { compileProject } from "../../../../plugin/pipeline.ts";
import { codesOf, COUNT, filesOf, type Service } from "../../../support/keyedService.ts";
import { openInMemory } from "../../../support/openInMemory.ts";

it("reports a reply that is not plain data", () => {
  const replying = (member: string): Service => ({
    top: `class Price { cents = 1; ${member} }`,
    fields: "@Ask() async price(m: { k: string }) { return { price: new Price() }; }",
    body: `${COUNT} return 0;`,
  });
  expect([codesOf(replying("")), codesOf(replying("half() { return this.cents / 2; }"))]).toEqual([[], ["RVN121"]]);
});

it.each([
  ["counting(this.rows)", ["RVN187"]],
  ["(id: string) => counting(this.rows)(id)", []],
])("checks a durable helper for the closure `%s`", (closure, codes) => {
  const top = `export class Rows { private readonly ids = new Set<string>(); add(id: string) { this.ids.add(id); } }
    const counting = (rows: Rows) => (id: string) => rows.add(id);`;
  const fields = `@Durable() private readonly rows = new Rows(); private readonly count = ${closure};`;
  expect(codesOf({ top, fields, body: "return this.count(m.k);" })).toEqual(codes);
});

it.each([
  ["Item, Items", 1],
  ["type Item, Items", 0],
  ["Items", 0],
])("offers to list a durable class only if it is a value in scope: `%s`", (names, fixes) => {
  const items = `export class Item { size(): number { return 1; } }
    export class Items { private readonly all = new Map<string, Item>(); add(id: string) { this.all.set(id, new Item()); } }`;
  const top = `import { ${names} } from "./items.ts";`;
  const files = filesOf({
    top,
    fields: "@Durable() private readonly items = new Items();",
    body: "return this.items.add(m.k);",
  });
  const { diagnostics } = compileProject(openInMemory({ ...files, "items.ts": items }));
  expect(diagnostics.find(({ code }) => code === "RVN181")?.fixes).toHaveLength(fixes);
});
