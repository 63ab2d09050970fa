/** Keys that pass through a copy or through JSON. */
import { removeScratchFolder } from "../../../support/fixtures.ts";
import { expectTwins, expectServiceVerified, type Service, type Twins } from "../../../support/keyedService.ts";

afterAll(removeScratchFolder);

const keyed = (key: string): Service => ({
  body: `this.counts.set(${key}, m.n); return this.counts.has(JSON.stringify([m.k, "a"]));`,
});

const copied = (copy: string, key: string): Service => ({
  top: "interface Order { owner: string; lines: { n: number }[] }",
  fields: "private readonly orders = new Map<string, Order>();",
  body: `const order: Order = ${copy}(this.orders.get(m.k) ?? { owner: m.k, lines: [] })${copy.includes("(") ? ")" : ""};
    for (const line of order.lines) line.n++;
    order.lines.push({ n: m.n }); order.owner = "all"; this.orders.set(${key}, order); return order.lines;`,
});

it.each<Twins>([
  [
    "a random id in a compound key",
    keyed("JSON.stringify([m.k, randomUUID()])"),
    keyed("JSON.stringify([randomUUID(), m.k])"),
    "RVN3",
  ],
  ["a clone", copied("structuredClone", "m.k"), copied("structuredClone", "order.owner"), "RVN3"],
  [
    "a copy through JSON",
    copied("JSON.parse(JSON.stringify", "m.k"),
    copied("JSON.parse(JSON.stringify", "order.owner"),
    "RVN3",
  ],
  [
    "a segment of any type beside the key",
    keyed("JSON.stringify([m.k, m.n > 0 ? undefined : JSON.parse(m.k)])"),
    keyed("JSON.stringify([m.n > 0 ? undefined : JSON.parse(m.k), m.k])"),
    "RVN3",
  ],
  [
    "a segment of any type, unless it is spread",
    keyed("JSON.stringify([m.k, m.k.split(',')])"),
    { body: "this.counts.set(JSON.stringify([...String(m.n).split('1'), m.k, ...m.k.split(',')]), 1); return 0;" },
    "RVN3",
  ],
])("accepts %s, and reports its twin", expectTwins);

it.each([["segment-of-any-type", keyed("JSON.stringify([m.k, m.n > 0 ? undefined : [m.n]])")]])(
  "verifies the rewrite of %s",
  expectServiceVerified,
);
