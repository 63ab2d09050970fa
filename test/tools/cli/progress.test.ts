import { riven } from "./riven.ts";

it("reports progress without a terminal, but at most every 20 s", async () => {
  let seconds = 0;
  const { err } = await riven(["check", "samples/voting"], { uptime: () => (seconds += 15) });
  expect(err).toMatch(/^\[30 s\] .+\n(\[60 s\] .+\n)?/);
  expect(err).not.toContain("[45 s]");
});
