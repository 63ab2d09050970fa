import { applySource, codesOf, componentOf, textAt } from "../../../support/protocolInMemory.ts";
import { expectVerified } from "../../../support/serverFixture.ts";

const ferry = (bought: string, boarding: string, more = ""): string => `
@Role({ external: true }) export abstract class Driver {
  abstract open(m: { car: string }): void;
  abstract sold(m: { n: number }): void;
}
@Role() export class Ferry {
  private sold = 0;
  private readonly permits = new Map<string, boolean>();
  private readonly checked = new Map<string, boolean>();
  @On() buy(m: { car: string }, from: Ref<Driver>): void {
    this.sold += 1;
    this.permits.set(${bought}, true);
    from.sold({ n: this.sold });
  }
  @On() board(m: { car: string }, from: Ref<Driver>): void { if (this.permits.has(${boarding})) from.open({ car: m.car }); }
  ${more}
}`;

it("wakes a parked message only for forwards that create its entry", () => {
  const check = "@On() check(m: { car: string }): void { this.sold -= 1; this.checked.set(m.car, true); }";
  const applied = applySource(
    ferry("m.car", "m.car", check),
    'plan(Ferry, { ramp: { moves: ["permits", "checked", "board"] } })',
  );
  expect(codesOf(applied)).toEqual([]);
  const car = [{ kind: "column", path: ["car"] }];
  const { forwards, parks } = componentOf(applied, "Ferry", "ramp");
  expect(parks).toEqual({ board: { field: "permits", key: car } });
  expect(forwards.map(({ handler, wakes }) => [handler, wakes])).toEqual([
    ["buy", [{ field: "permits", key: car }]],
    ["check", undefined],
  ]);
});

it.each([
  [
    "a direct input also creates the entry",
    "m.car",
    "m.car",
    "@On() grant(m: { car: string }): void { this.permits.set(m.car, true); }",
    ', "grant"',
  ],
  ["the entry is read under a key that the runtime cannot compute", "m.car", "m.car.padEnd(m.car.length)", "", ""],
  ["the entry is written under a key that the runtime cannot compute", "m.car.padEnd(m.car.length)", "m.car", "", ""],
])("refuses to park if %s", (_why, bought, boarding, more, moves) => {
  const applied = applySource(
    ferry(bought, boarding, more),
    `plan(Ferry, { ramp: { moves: ["permits", "board"${moves}] } })`,
  );
  expect(applied.diagnostics.map(({ code, span }) => [code, textAt(applied.protocol, span)])).toEqual([
    ["RVN220", `this.permits.has(${boarding})`],
  ]);
});

it.each([
  ["{ o?: { id: string } }", "if (m.o) this.open.add(lower(m.o.id));", "m.id"],
  ["{ items: { id: string }[] }", "if (m.items[0]) this.open.add(m.items[0].id);", "m.id"],
  ["{ items: { id: string }[] }", "this.open.add(m.items[0]?.id);", "m.id"],
  ["{ id?: string }", "this.open.add(m.id);", "m.byName.first?.id"],
])("parks and wakes if a part of the key is missing: %s, `%s`, `%s`", (type, write, key) =>
  expectVerified(
    `private count = 0; private readonly open = new Set<string | undefined>();
    @On() begin(m: ${type}, from: Ref<Client>): void { ${write} from.got({ text: String(this.count++) }); }
    @On() check(m: { id?: string; byName: Record<string, { id: string }> }, from: Ref<Client>): void {
      if (this.open.has(${key})) from.got({ text: "open" });
    }`,
    '{ gate: { moves: ["check", "open"] } }',
    "export const lower = pure((text: string) => text.toLowerCase());",
  ),
);
