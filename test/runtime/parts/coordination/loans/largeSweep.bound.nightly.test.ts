import { setImmediate as nextTurn } from "node:timers/promises";
import { compileBothForms } from "../../../../support/bothForms.ts";
import { readFixture } from "../../../../support/fixtures.ts";

it("expires a session beside more than fit one message", () =>
  compileBothForms(readFixture("loan-outgrows-its-limit"))("rewritten", async (running) => {
    const profile = "x".repeat(1000);
    const tokens = Array.from({ length: 20_000 }, (_, n) => String(n));
    await Promise.all(tokens.map((token) => running.ask("Server.open", { token, profile, ttl: 3_600_000 })));
    await running.ask("Server.open", { token: "brief", profile, ttl: 10 });
    while (running.log.length === 0 && (await running.ask("Server.isValid", { token: "brief" })) === true)
      await nextTurn();
    expect(running.log).toEqual([]);
    expect(await running.ask("Server.stats")).toEqual({ expired: 1 });
  }));
