/** Runs the test of a service that the guide shows, with a user's default for threads. */
import { service } from "riven/runtime";
import { Sessions } from "./sessions/sessions.ts";

// The first start proves the class.
jest.setTimeout(120_000);
beforeAll(() => void (process.env["RIVEN_THREADS"] = ""));
afterEach(() => jest.useRealTimers());

test("forgets a session after a minute", async () => {
  jest.useFakeTimers();
  await using sessions = await service(Sessions);
  await sessions.open("ada");
  await jest.advanceTimersByTimeAsync(60_000);
  expect(await sessions.has("ada")).toBe(false);
});
