/** The verifier ignores the metrics and logs of a continuation, whichever event resumes it. */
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
