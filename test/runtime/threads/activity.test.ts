import { Activity, noteActivity } from "../../../runtime/threads/activity.ts";

function watch(eachSecond: (note: ReturnType<typeof noteActivity>, second: number) => void): readonly string[] {
  const activity = new Activity("Thread 2 of Bank");
  const note = noteActivity(activity.memory, (method) => activity.learn(method));
  return Array.from({ length: 20 }, (_, second) => {
    eachSecond(note, second);
    return activity.look() ?? [];
  }).flat();
}

it("names a thread that stays in a method, once", () => {
  const lines = watch((note, second) => {
    if (second < 3) note(second === 2 ? "audit" : "deposit");
  });
  expect(lines).toEqual(["Thread 2 of Bank is stuck in audit, which has run for 5 seconds. Its other calls wait."]);
});

it("names neither a busy thread nor an idle one", () => {
  expect(watch((note) => note("deposit"))).toEqual([]);
  expect(watch((note, second) => note(second === 0 ? "deposit" : undefined))).toEqual([]);
});
