import { identifyingColumns, isEmpty } from "../../../../plugin/analysis/replication/partitionedState.ts";
import type { Term } from "../../../../plugin/model/term.ts";
import { readSource, roleOf } from "../../../support/protocolInMemory.ts";
import { column } from "../../../support/model.ts";
import { operatorNamed } from "../../../support/operators.ts";

const STORE = roleOf(
  readSource(`
interface Row { readonly slot: number; readonly value: number }
const made = (n: number): Row => ({ slot: n, value: n + 1 });

@Role()
export class Store {
  private readonly whole = new Map<number, Row>();
  private readonly spread = new Map<number, Row>();
  private readonly twice = new Map<number, Row>();
  private readonly named = new Map<number, Row>();
  private readonly computed = new Map<number, Row>();
  private emptied = new Map<number, Row>();
  private readonly tags = new Set<number>();
  private readonly counts = new Map<number, number>();

  @On() put(m: Row & { more: Row }): void {
    this.whole.set(m.slot, m);
    this.spread.set(m.slot, { ...m });
    this.twice.set(m.slot, { ...m, ...m.more });
    this.named.set(m.slot, { slot: m.slot, value: m.value });
    const row = made(m.slot);
    this.computed.set(row.slot, row);
    this.emptied.set(m.slot, m);
    this.tags.add(m.slot);
    this.counts.set(m.slot, m.value);
  }
  @On() clear(): void { this.emptied = new Map(); }
}`).protocol,
  "Store",
);

it.each([
  ["whole", ["slot"]],
  ["spread", ["slot"]],
  ["twice", []],
  ["named", ["slot"]],
  ["computed", ["slot"]],
  ["emptied", ["slot"]],
  ["tags", []],
  ["counts", []],
])("finds that entries of `%s` hold their key in %s", (field, expected) => {
  expect(identifyingColumns(STORE, field)).toEqual(expected);
});

const pure = (name: string, ...args: readonly Term[]): Term => ({
  kind: "pure",
  op: operatorNamed(name, args.length),
  args,
  injective: false,
});

it.each<[string, Term, boolean]>([
  ["{}", { kind: "record", spreads: [], fields: {} }, true],
  ["{ a: m.a }", { kind: "record", spreads: [], fields: { a: column("a") } }, false],
  ["new Map()", pure("map"), true],
  ["new Set()", pure("set"), true],
  ["new Set([m.all])", pure("set", column("all")), false],
  ["now()", pure("now"), false],
  ["m.all", column("all"), false],
])("tests whether %s is empty", (_what, term, expected) => {
  expect(isEmpty(term)).toBe(expected);
});
