import { Poller } from "../../../runtime/threads/poller.ts";

const TURN_MILLISECONDS = 0.01;

/** Plays an event loop, and returns for each wait the number of turns that polling has caused. */
function turnsOf(waits: readonly number[]): readonly number[] {
  let time = 0;
  const turns: (() => void)[] = [];
  const poller = new Poller(
    () => time,
    (turn) => turns.push(turn),
  );
  return waits.map((wait) => {
    const arrival = time + wait;
    let count = 0;
    poller.expectArrival();
    for (; turns.length > 0 && time < arrival; count++) {
      time += TURN_MILLISECONDS;
      turns.shift()?.();
    }
    time = arrival;
    poller.noteArrival();
    turns.shift()?.();
    expect(turns).toEqual([]);
    return count;
  });
}

const repeated = (times: number, wait: number): readonly number[] => new Array<number>(times).fill(wait);
const countPolls = (turns: readonly number[]): number => turns.filter((count) => count > 0).length;

it("polls for every answer that comes soon", () => {
  expect(countPolls(turnsOf(repeated(100, 0.03)))).toBe(100);
});

it("stops polling for an answer that stays away, so that the thread can sleep or end", () => {
  expect(turnsOf([60_000])[0]).toBeLessThan(20);
});

it("hardly polls for slow answers, and resumes when they become fast", () => {
  const turns = turnsOf([...repeated(2000, 1), ...repeated(1000, 0.03)]);
  expect(countPolls(turns.slice(0, 2000))).toBeLessThan(20);
  expect(countPolls(turns.slice(-400))).toBe(400);
});
