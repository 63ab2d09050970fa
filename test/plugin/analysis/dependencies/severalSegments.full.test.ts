/** Routing keys that are functions of several segments of a compound key. */
import { checkFixture, openFixture, removeScratchFolder } from "../../../support/fixtures.ts";
import { verifyGenerated } from "../../../support/generatedClients.ts";

afterAll(removeScratchFolder);

const KEY = "`${m.view}/${m.slot}`";
const SHARED = '@Determines(["view", "slot"], "shard", { sharedWith: ["echo"] })';

function tally(name: string, { declaration = SHARED, key = KEY, echoed = key, by = '"shard"' }: Variant) {
  const count = (text: string): string => `const key = ${text};
    const count = (this.counts.get(key) ?? 0) + 1;
    this.counts.set(key, count);
    for (const observer of this.observers) observer.counted({ key, count });`;
  const files = {
    "protocol.ts": `import { ${declaration === "" ? "" : "Determines,"} Every, On, peer, peers, Role, type Ref } from "riven";
export interface Vote { view: number; slot: number; shard: string }
@Role({ external: true }) export abstract class Observer { abstract counted(m: { key: string; count: number }): void; }
@Role() export class Source {
  private readonly tally = peer(() => Tally);
  private readonly shards = ["a", "b", "c", "d"];
  private ticks = 0;
  @Every(10) tick(): void {
    const round = this.ticks++ % 2;
    for (const [view, slot] of [[0, 1], [1, 0], [1, 2], [2, 1], [1, 11], [11, 1]] as const) {
      const vote = { view: view + round, slot, shard: this.shards[(view + round + 2 * slot) % 4] ?? "" };
      this.tally.vote(vote);
      this.tally.echo(vote);
    }
  }
}
@Role() export class Tally {
  private readonly observers = peers(() => Observer);
  private readonly counts = new Map<string, number>();
  ${declaration} @On() vote(m: Vote, _from: Ref<Source>): void { ${count(key)} }
  @On() echo(m: Vote, _from: Ref<Source>): void { ${count(echoed)} }
}`,
    "riven.plan.ts": `import { plan } from "riven";
import { Tally } from "./protocol.ts";
export default [plan(Tally, { main: { by: ${by}, into: 3 } })];`,
  };
  return { name: name.replaceAll(/\W+/g, "-"), files };
}

interface Variant {
  readonly declaration?: string;
  readonly key?: string;
  /** The key in the second handler. */
  readonly echoed?: string;
  readonly by?: string;
}

it.each<[string, Variant]>([
  ["a column that both segments determine", {}],
  ["the sum of both segments", { declaration: "", by: "(m: { view: number; slot: number }) => m.view + m.slot" }],
])("partitions by %s", async (name, variant) => {
  const fixture = tally(name, variant);
  const checked = checkFixture(fixture);
  expect(checked.errors).toEqual([]);
  const { counterexample, runs } = await verifyGenerated(fixture, checked, 3000);
  expect(counterexample).toBeUndefined();
  expect(runs).toBeGreaterThan(0);
});

it.each<[string, Variant]>([
  ["swaps the segments in one handler", { echoed: "`${m.slot}/${m.view}`" }],
  ["has no separator", { key: "`${m.view}${m.slot}`" }],
  ["omits a segment", { key: "`${m.view}/`" }],
])("refuses a key that %s, and the verifier refutes it", async (name, variant) => {
  const fixture = tally(name, variant);
  const check = openFixture(fixture);
  expect(check(false).errors.map(({ code }) => code)).toEqual([expect.stringMatching(/^RVN3/)]);
  expect((await verifyGenerated(fixture, check(true), 30_000)).counterexample).toBeDefined();
});

it.each<[string, Variant]>([
  ["a dependency that only one handler declares", { declaration: '@Determines(["view", "slot"], "shard")' }],
  [
    "a function that tells 0 from -0",
    { declaration: "", by: "(m: { view: number; slot: number }) => m.view / m.slot" },
  ],
])("refuses %s", (name, variant) => {
  expect(checkFixture(tally(name, variant)).errors.map(({ code }) => code)).toEqual([expect.stringMatching(/^RVN3/)]);
});

/** A counter whose first handler receives strings, and whose second receives `type`. */
function counter(key: string, type: string) {
  const count = (name: string, segment: string): string => `@On() ${name}(m: { a: ${segment}; b: ${segment} }): void {
    const key = ${key};
    this.counts.set(key, (this.counts.get(key) ?? 0) + 1);
  }`;
  const files = {
    "protocol.ts": `import { injective, On, pure, Role } from "riven";
export type Segment = string | number;
export const path = injective((a: Segment, b: Segment): string => JSON.stringify([a, b]));
export const shard = pure((a: Segment, b: Segment): string => String(1 / Number(a)) + String(b));
@Role() export class Counter {
  private readonly counts = new Map<string, number>();
  ${count("put", "string")}
  ${count("echo", type)}
}`,
    "riven.plan.ts": `import { plan } from "riven";
import { Counter, shard, type Segment } from "./protocol.ts";
export default [plan(Counter, { main: { by: (m: { a: Segment; b: Segment }) => shard(m.a, m.b), into: 3 } })];`,
  };
  return { name: "counter", files };
}

it.each([
  ["path(m.a, m.b)", "string", []],
  ["JSON.stringify([m.a, m.b])", "string", []],
  ["path(m.a, m.b)", "number", [expect.stringMatching(/^RVN3/)]],
])("decides a function that may tell 0 from -0 for the key %s, if a later handler has a %s", (key, type, codes) => {
  expect(checkFixture(counter(key, type)).errors.map(({ code }) => code)).toEqual(codes);
});
