/** The accesses that the verifier attributes to continuations. It ignores their metrics and logs, whichever event resumes them. */
import { removeScratchFolder } from "../../support/fixtures.ts";
import { expectCaught, expectVerified } from "../../support/serverFixture.ts";

afterAll(removeScratchFolder);

const BY_ID = '{ main: { by: "id", into: 2 } }';
const STORE = `@Role() export class Store { @Ask() add(m: { id: string }): string { return m.id; } }`;

const WAITS = [
  ["a reply", "private readonly store = peer(() => Store);", "this.store.add(m)"],
  ["a timer", "", "new Promise((resolve) => setTimeout(resolve, 1))"],
  [
    "another handler",
    `private readonly waiting = new Map<string, () => void>();
    @On() wake(m: { id: string }): void { this.waiting.get(m.id)?.(); this.waiting.delete(m.id); }`,
    "new Promise<void>((resolve) => this.waiting.set(m.id, resolve))",
  ],
] as const;

const gauge = (members: string, wait: string, result: string): string => `private busy = 0; ${members}
  @Ask() async run(m: { id: string }): Promise<number> {
    this.busy++;
    try { await ${wait}; } finally { this.busy--; }
    return ${result};
  }`;

it.each(WAITS)("verifies a gauge around a wait for %s", async (_, members, wait) => {
  await expectVerified(gauge(members, wait, "0"), BY_ID, STORE);
});

it.each(WAITS)("catches a gauge that decides the result after a wait for %s", async (_, members, wait) => {
  await expectCaught(gauge(members, wait, "this.busy"), BY_ID, STORE);
});

describe("promise chains that start in the constructor", () => {
  const APART = '{ second: { moves: ["right"] } }';
  const queue = (
    handler: string,
    tail: string,
  ): string => `@On() ${handler}(m: { id: string }, from: Ref<Client>): void {
    this.${tail} = this.${tail}.then(() => new Promise((resolve) => setTimeout(resolve, 1))).then(() => { from.got({ text: m.id }); }); }`;
  const members = (
    second: string,
  ): string => `private a: Promise<void> = Promise.resolve(); private b: Promise<void> = Promise.resolve();
    ${queue("left", "a")} ${queue("right", second)}`;

  it("are independent if they share no promise", async () => {
    await expectVerified(members("b"), APART);
  });

  it("are caught if they share one", async () => {
    await expectCaught(members("a"), APART);
  });
});

describe("a promise of the constructor that all partitions await", () => {
  const awaiting = (promise: string, result: string): string => `private readonly ready = ${promise};
    @Durable() private readonly seen = new Set<string>();
    @Ask() async get(m: { id: string }): Promise<unknown> { this.seen.add(m.id); return ${result}; }`;

  it.each([
    ["Promise.resolve()", "await this.ready"],
    ["Promise.resolve({ n: 1 })", "(await this.ready).n"],
    ["new Promise<void>(() => {})", "Promise.race([this.ready, new Promise((resolve) => setTimeout(resolve, 1))])"],
  ])("may be `%s`", async (promise, result) => {
    await expectVerified(awaiting(promise, result), BY_ID);
  });

  it("is caught if they change its value", async () => {
    await expectCaught(awaiting("Promise.resolve({ n: 1 })", "(await this.ready).n++"), BY_ID);
  });
});

describe("a function that is stored under a drawn id", () => {
  const TOP = 'import { randomUUID } from "node:crypto";';
  const storing = (key: string): string => `private readonly counts = new Map<string, number>();
    private readonly actions = new Map<string, () => number>();
    @Ask() fire(m: { id: string }): number { return this.actions.get(m.id)?.() ?? 0; }
    @Ask() arm(m: { id: string; other: string }): { id: string } {
      const id = randomUUID(); this.counts.set(m.id, 1); this.actions.set(id, () => this.counts.get(${key}) ?? 0); return { id }; }`;

  it("may use the key of the message that has stored it", async () => {
    await expectVerified(storing("m.id"), BY_ID, TOP);
  });

  it("is caught if it uses another", async () => {
    await expectCaught(storing("m.other"), BY_ID, TOP);
  });
});
