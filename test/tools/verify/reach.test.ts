import { checkFixture, removeScratchFolder } from "../../support/fixtures.ts";
import { verifyGenerated } from "../../support/generatedClients.ts";
import { serverFixture } from "../../support/serverFixture.ts";

afterAll(removeScratchFolder);

it("counts a rejection for the request that waited, and not for the handler or the timer that woke it", async () => {
  const members = `private waiting = new Map<string, (reason: string) => void>();
    @Ask() wait(m: { id: string }): Promise<void> {
      return new Promise((_, reject) => { this.waiting.set(m.id, reject); setTimeout(() => reject("late"), 9); });
    }
    @Ask() deny(m: { id: string }): void { this.waiting.get(m.id)?.("denied"); }`;
  const fixture = serverFixture(members, '{ main: { by: "id", into: 2 } }');
  const { reach } = await verifyGenerated(fixture, checkFixture(fixture), 1500);
  const failed = (reach?.handlers ?? []).filter(({ failures }) => failures > 0);
  expect(new Set(failed.map(({ handler }) => handler))).toEqual(new Set(["Server.wait"]));
});
