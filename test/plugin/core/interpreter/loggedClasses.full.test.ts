import { codesOf } from "../../../support/serverFixture.ts";

it("analyses a listed class that only an earlier version can have stored in a durable field", () => {
  const store = (name: string, key: string): string => `export class ${name} implements Store {
    private readonly counts = new Map<string, number>();
    hit(key: string): number { const n = (this.counts.get(${key}) ?? 0) + 1; this.counts.set(${key}, n); return n; }
  }`;
  const top = `interface Store { hit(key: string): number } ${store("Total", '"all"')} ${store("Keyed", "key")}`;
  const check = (classes: string): readonly string[] =>
    codesOf(
      `@Durable({ classes: () => [${classes}] }) private readonly store: Store = new Keyed();
       @Ask() hit(m: { key: string }): number { return this.store.hit(m.key); }`,
      '{ main: { by: "key", into: 3 } }',
      top,
    );
  expect(["Keyed", "Keyed, Total", "Keyed, ...[Total]"].map(check)).toEqual([[], ["RVN301"], ["RVN301"]]);
});
