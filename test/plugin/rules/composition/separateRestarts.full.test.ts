/** Varies a lease service whose partitions restart alone, and checks that the rule and the verifier agree. */
import { describePlan } from "../../../../plugin/describe/describePlan.ts";
import { compileInAnyOrder } from "../../../support/compileInAnyOrder.ts";
import type { InterceptorFactory } from "../../../../tools/simulator/index.ts";
import { verifySystem, type Workload } from "../../../../tools/verify/index.ts";
import { printVerification, removeScratchFolder, toChecked } from "../../../support/fixtures.ts";
import { loadGenerated } from "../../../support/generatedClients.ts";
import { openInMemory } from "../../../support/openInMemory.ts";
import * as mutants from "../../../support/runtimeMutants.ts";

const ALONE = 'main: { by: "name", into: 2, restart: "alone" }';
const LENDING = 'main: { by: "name", into: 2, restart: "alone", borrows: ["move"] }';
const DURABLE = `
  @Durable() private readonly tokens = new Map<string, number>();
  @Durable() private readonly fees = new Map<string, number>([["a", 1], ["b", 2], ["c", 3], ["d", 4]]);
  @Ask() next(m: { name: string }): number {
    const token = (this.tokens.get(m.name) ?? 0) + 1;
    this.tokens.set(m.name, token);
    this.fees.set(m.name, 2 * (this.fees.get(m.name) ?? 1));
    this.held.add(m.name);
    setTimeout(() => this.held.delete(m.name), 100);
    return token;
  }
  @OnRecover() recover(): void {
    for (const name of this.tokens.keys()) {
      this.held.add(name);
      for (const watcher of this.watchers) watcher.note({ name });
    }
  }`;
const REPLICA = `private limit = 0;
  @On() configure(m: { limit: number }): void { this.limit = m.limit; }
  @Ask() allows(m: { name: string }): number { return this.held.has(m.name) ? this.limit : -this.limit; }`;
const LOAN = "@Ask() move(m: { a: string; b: string }): void { this.held.delete(m.a); this.held.add(m.b); }";
const ANNOUNCE = `announce(): void { for (const watcher of this.watchers) watcher.note({ name: "all" }); }`;
const BROKEN_ROUND = /can forget it alone|still waiting for its coordinator/;

let builds = 0;

function build(members: string, components = ALONE, forceUnsafe = false) {
  const files = {
    "protocol.ts": `import { Ask, Durable, Every, Fifo, On, OnRecover, OnStart, peers, pure, Role, type Ref } from "riven";
      export const weigh = pure((text: string): number => text.length);
      @Role({ external: true }) export abstract class Client {}
      @Role() export class Watcher {
        private notes = 0;
        @On() note(m: { name: string }): void { this.notes += m.name.length; }
        @Ask() count(): number { return this.notes; }
      }
      @Role() export class Leases {
        private readonly watchers = peers(() => Watcher);
        private readonly held = new Set<string>();
        @Ask() take(m: { name: string }): boolean {
          if (this.held.has(m.name)) return false;
          this.held.add(m.name);
          return true;
        }
        ${members}
      }`,
    "riven.plan.ts": `import { plan } from "riven"; import { Leases, weigh } from "./protocol.ts";
      export default plan(Leases, { ${components} });`,
  };
  const result = compileInAnyOrder(openInMemory(files), { forceUnsafe, typeCheckOutput: false });
  const checked = toChecked(result);
  return {
    errors: checked.errors.map(({ code, label }) => `${code} ${label ?? ""}`),
    restarts: describePlan(result.rewrite)[0]?.restarts,
    async verify(interceptor?: InterceptorFactory, faults = true) {
      const { workloads, rewritten } = await loadGenerated({ name: `alone-${String(++builds)}`, files }, checked);
      const { system } = workloads[0] as Workload;
      return verifySystem({ system, rewritten, seeds: faults ? 150 : 20, faults, interceptor, maxSteps: 3000 });
    },
  };
}

afterAll(removeScratchFolder);

it.each([
  ["volatile state", "", ALONE],
  ["durable state with initial entries, timers and recovery", DURABLE, ALONE],
  [
    "a suspended handler",
    `@Ask() async audit(m: { name: string }): Promise<boolean> {
      for (const watcher of this.watchers) await watcher.count();
      return this.held.delete(m.name);
    }`,
    ALONE,
  ],
  [
    "a front",
    "@Ask() price(m: { name: string }): number { return weigh(m.name) + Number(this.held.has(m.name)); }",
    `${ALONE}, scale: { ahead: { price: (m) => weigh(m.name) }, into: 2 }`,
  ],
])("accepts and verifies partitions with %s", async (_, members, components) => {
  const built = build(members, components);
  expect(built.errors).toEqual([]);
  const result = await built.verify();
  expect(printVerification(result)).toMatch(/^refines/);
  expect(result.coverage.restarts).toBeGreaterThan(50);
});

it.each([
  ["RVN385 every partition has a replica of this field", REPLICA, ALONE],
  ["RVN385 this handler borrows state from all partitions", LOAN, LENDING],
  ["RVN385 this handler runs on all partitions", "@On() clear(): void { this.held.clear(); }", ALONE],
  ["RVN385 this acts for the whole node", `@OnStart() ${ANNOUNCE}`, ALONE],
  ["RVN385 this acts for the whole node", `@Every(100) ${ANNOUNCE}`, ALONE],
  [
    "RVN385 this acts for the whole node",
    `constructor() { setTimeout(() => this.announce(), 1); } private ${ANNOUNCE}`,
    ALONE,
  ],
  [
    "RVN385 this handler has an ordered channel",
    "private readonly seen = new Map<string, number>(); @Fifo() @On() see(m: { n: number }, from: Ref<Client>): void { this.seen.set(from.id, m.n); }",
    'main: { by: { take: "name", see: "from.id" }, into: 2, restart: "alone" }',
  ],
  ["RVN385 part of the role runs in `other`", `@On() ${ANNOUNCE}`, `${ALONE}, other: { moves: ["announce"] }`],
  ["RVN450 this has no effect", "", 'main: { restart: "alone" }'],
  ["RVN410 not a valid value", "", 'main: { into: 2, restart: "never" as "alone" }'],
])("refuses with %s: %s", (error, members, components) => {
  expect(build(members, components).errors).toEqual([error]);
});

it.each([
  ["a replica", REPLICA, BROKEN_ROUND],
  ["a loan", LOAN, BROKEN_ROUND],
  ["an announcement of each start", `@OnStart() ${ANNOUNCE}`, /has never run announce/],
])("finds a counterexample when %s is forced, but only with crashes", async (_, members, symptom) => {
  const forced = build(members, members === LOAN ? LENDING : ALONE, true);
  expect((await forced.verify(undefined, false)).verdict).toBe("refines");
  expect(printVerification(await forced.verify())).toMatch(symptom);
});

it.each(["skipsRecovery", "keepsTimers", "losesStableRecord", "sendsBeforeSync"] as const)(
  "catches a partition that %s",
  async (mutant) => {
    expect((await build(DURABLE).verify(mutants[mutant])).violations).toHaveLength(1);
  },
);

it("says which instances restart together", () => {
  expect(build("").restarts).toMatch(/^Each partition of Leases restarts alone/);
  expect(build("", "main: { into: 2 }").restarts).toMatch(/all partitions of main restart together.*"alone"/);
  expect(build(REPLICA, "main: { into: 2 }").restarts).toMatch(/main and coordinator restart together\.$/);
});
