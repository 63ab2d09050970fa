import { findUniqueKey } from "../../../../plugin/analysis/uniqueness/uniqueKeys.ts";
import { handlerOf, readSource, roleOf } from "../../../support/protocolInMemory.ts";

/** The body of a handler that stores an entry in `table`, and the body of another handler. */
type Case = readonly [creating: string, other?: string];

const UNIQUE: Record<string, Case> = {
  "a counter, before it grows": ["this.table.set(this.next++, m.id);"],
  "a counter, after it has grown": ["this.next += 2; this.table.set(this.next, m.id);"],
  "a counter that another handler also raises": ["this.table.set(++this.next, m.id);", "this.next += 1;"],
  "a counter behind a string": ["this.table.set(`${m.id}:${this.next++}`, m.id);"],
  "a counter that grows under the same condition": ["if (m.n > 0) this.table.set(this.next++, m.id);"],
  "a mark": ["if (this.seen.has(m.id)) return; this.seen.add(m.id); this.table.set(m.id, m.other);"],
  "a mark on a segment of the key": [
    "if (this.seen.has(m.id)) return; this.seen.add(m.id); this.table.set(`${m.n}/${m.id}`, m.other);",
  ],
  "a random id": ["this.table.set(crypto.randomUUID(), m.id);"],
};

const REPEATING: Record<string, Case> = {
  "a counter that stands still": ["this.table.set(this.next, m.id);", "this.next += 1;"],
  "a counter that grows only sometimes": ["if (m.n > 0) this.next += 1; this.table.set(this.next, m.id);"],
  "a counter that is reset": ["this.table.set(this.next++, m.id);", "this.next = 0;"],
  "a counter that is lowered": ["this.table.set(this.next++, m.id);", "this.next -= 1;"],
  "a counter that grows by a column": ["this.next += m.n; this.table.set(this.next, m.id);"],
  "a counter that grows in a loop": ["for (const _ of m.id) this.next++; this.table.set(this.next, m.id);"],
  "a remainder of a counter": ["this.table.set(this.next++ % 8, m.id);"],
  "a counter plus a column": ["this.table.set(this.next++ + m.n, m.id);"],
  "a counter without a separator": ["this.table.set(`${m.id}${this.next++}`, m.id);"],
  "a mark that is never set": ["if (!this.seen.has(m.id)) this.table.set(m.id, m.other);", "this.seen.add(m.id);"],
  "a mark that is set only sometimes": [
    "if (this.seen.has(m.id)) return; if (m.n > 0) this.seen.add(m.id); this.table.set(m.id, m.other);",
  ],
  "a mark on another column": ["if (this.seen.has(m.id)) return; this.seen.add(m.id); this.table.set(m.other, m.id);"],
  "a mark that tells 0 from -0": [
    "const k = `${1 / m.n}`; if (this.seen.has(k)) return; this.seen.add(k); this.table.set(m.n, m.id);",
  ],
  "a mark that is cleared": [
    "if (this.seen.has(m.id)) return; this.seen.add(m.id); this.table.set(m.id, m.other);",
    "this.seen.clear();",
  ],
  "a mark whose set is replaced": [
    "if (this.seen.has(m.id)) return; this.seen.add(m.id); this.table.set(m.id, m.other);",
    "this.seen = new Set();",
  ],
  "a mark that an inexact handler deletes": [
    "if (this.seen.has(m.id)) return; this.seen.add(m.id); this.table.set(m.id, m.other);",
    "try { this.seen.delete(m.id); BigInt(m.id); } catch { this.next = 1; }",
  ],
  "a mark in the table itself": ["if (!this.table.has(m.id)) this.table.set(m.id, m.other);"],
  "a random number": ["this.table.set(Math.random(), m.id);"],
};

const cases = Object.entries({ ...UNIQUE, ...REPEATING });
const MESSAGE = "m: { id: string; other: string; n: number }";
const { protocol } = readSource(
  cases
    .map(
      ([, [creating, other = ""]], i) => `@Role() export class Node${String(i)} {
  private next = 0;
  private seen = new Set<string>();
  private readonly table = new Map<string | number, string>();
  @On() create(${MESSAGE}): void { ${creating} }
  @On() other(${MESSAGE}): void { ${other} }
}`,
    )
    .join("\n"),
);

it.each(cases.map(([name], i) => [name, name in UNIQUE, i] as const))("%s is unique: %s", (_, isUnique, i) => {
  const name = `Node${String(i)}`;
  const { effects = [] } = handlerOf(roleOf(protocol, name), "create").body ?? {};
  const ids = effects.filter((effect) => effect.kind === "write" && effect.cell.field === "table").map(({ id }) => id);
  expect(ids).toHaveLength(1);
  expect(findUniqueKey(roleOf(protocol, name), "create", ids, ["table"]) !== undefined).toBe(isUnique);
});
