import { riven } from "./riven.ts";

it("reports progress without a terminal, but at most every 20 s", async () => {
  let seconds = 0;
  const { err } = await riven(["check", "samples/voting"], { uptime: () => (seconds += 15) });
  expect(err).toMatch(/^\[30 s\] .+\n(\[60 s\] .+\n)?/);
  expect(err).not.toContain("[45 s]");
});

it("prints the diagnostics without testing fixes once a check has taken long", async () => {
  const folder = "test/fixtures/protocols/dependencies/refused/ambiguous-compound-key/words-joined-with-a-colon";
  const fixesAfter = async (seconds: number): Promise<boolean> =>
    (await riven(["check", folder], { uptime: () => seconds })).out.includes("\nfix: ");
  expect([await fixesAfter(0), await fixesAfter(100)]).toEqual([true, false]);
});
