import { Turns } from "../../../../tools/performance/measure/turns.ts";

it("runs one member at a time, in rotation, once all have arrived", async () => {
  const turns = new Turns(3);
  const events: string[] = [];
  const member = async (name: string, count: number): Promise<void> => {
    events.push(`${name} arrives`);
    for (let turn = 0; turn < count; turn++) {
      await turns.take();
      events.push(`${name} begins`);
      await new Promise(setImmediate);
      events.push(`${name} ends`);
    }
    turns.leave();
  };
  const early = [member("a", 2), member("b", 1)];
  await new Promise(setImmediate);
  await Promise.all([...early, member("c", 3)]);
  const turnsOf = (names: string): string[] => names.split("").flatMap((name) => [`${name} begins`, `${name} ends`]);
  expect(events).toEqual(["a arrives", "b arrives", "c arrives", ...turnsOf("abcacc")]);
});

it("does not wait for a member that fails before its first turn", async () => {
  const turns = new Turns(2);
  const turn = turns.take();
  turns.leave();
  await expect(turn).resolves.toBeUndefined();
});
