import * as fc from "fast-check";
import { ProcessClock } from "../../../../runtime/parts/timers/processClock.ts";
import { setLongInterval } from "../../../../runtime/host/longInterval.ts";

describe("timers of an instance stopped at a barrier", () => {
  beforeEach(() => {
    jest.useFakeTimers();
  });
  afterEach(() => {
    jest.useRealTimers();
  });

  function clockOf(instance = { stopped: false }): { readonly clock: ProcessClock; readonly tried: string[] } {
    const tried: string[] = [];
    const clock = new ProcessClock((handler, key) => {
      tried.push(`${handler} ${String(key)}`);
      return !instance.stopped;
    });
    return { clock, tried };
  }

  it("support delays beyond Node's maximum timeout", () => {
    const month = 30 * 24 * 3_600_000;
    const { clock, tried } = clockOf();
    clock.set("once", undefined, 2 * month);
    setLongInterval(() => tried.push("every"), month + 2);
    jest.advanceTimersByTime(month);
    expect(tried).toEqual([]);
    jest.advanceTimersByTime(month - 5);
    expect(tried).toEqual(["every"]);
    jest.advanceTimersByTime(10);
    expect(tried).toEqual(["every", "once undefined", "every"]);
  });

  it("are deferred without polling, and then fire in order", () => {
    const instance = { stopped: true };
    const { clock, tried } = clockOf(instance);
    for (const key of ["a", "b", "c"]) clock.set("late", key, 10);
    jest.advanceTimersByTime(60_000);
    expect(tried).toEqual(["late a", "late b", "late c"]);
    expect(jest.getTimerCount()).toBe(0);
    clock.clear("late", "b");
    clock.set("late", "c", 10);
    clock.catchUp();
    expect(tried.splice(0)).toEqual(["late a", "late b", "late c", "late a"]);
    instance.stopped = false;
    clock.catchUp();
    clock.catchUp();
    expect(tried).toEqual(["late a"]);
    jest.advanceTimersByTime(10);
    expect(tried).toEqual(["late a", "late c"]);
  });

  it("do not fire when an earlier handler has cleared them", () => {
    const tried: string[] = [];
    let stopped = true;
    const clock = new ProcessClock((handler, key) => {
      if (stopped) return false;
      tried.push(`${handler} ${String(key)}`);
      clock.clear("late", "b");
      return true;
    });
    clock.set("late", "a", 1);
    clock.set("late", "b", 1);
    jest.advanceTimersByTime(1);
    stopped = false;
    clock.catchUp();
    clock.stop();
    expect(tried).toEqual(["late a"]);
  });
});

describe("timers of a busy instance", () => {
  beforeEach(() => {
    jest.useFakeTimers();
  });
  afterEach(() => {
    jest.useRealTimers();
  });

  interface Step {
    readonly kind: "set" | "clear" | "wait";
    readonly key: string;
    readonly milliseconds: number;
  }

  const step = fc.record({
    kind: fc.constantFrom<Step["kind"]>("set", "set", "clear", "wait"),
    key: fc.constantFrom("a", "b", "c", "d"),
    milliseconds: fc.constantFrom(0, 1, 5, 20, 21),
  });

  it("fire once at their deadlines, as individual timeouts would", async () => {
    await fc.assert(
      fc.property(fc.array(step, { maxLength: 40 }), (steps) => {
        const fired: string[] = [];
        const due = new Map<string, number>();
        const clock = new ProcessClock((_handler, key = "") => {
          fired.push(`${key} ${String(performance.now())}`);
          return true;
        });
        for (const { kind, key, milliseconds } of steps) {
          if (kind === "set") {
            clock.set("late", key, milliseconds);
            due.set(key, performance.now() + milliseconds);
          } else if (kind === "clear") {
            clock.clear("late", key);
            due.delete(key);
          } else {
            const until = performance.now() + milliseconds;
            const expected = [...due].filter(([, time]) => time <= until).map(([one, time]) => [one, time] as const);
            for (const [one] of expected) due.delete(one);
            jest.advanceTimersByTime(milliseconds);
            const times = fired.splice(0).map((text) => text.split(" "));
            expect(times.map(([one]) => one).sort()).toEqual(expected.map(([one]) => one).sort());
            for (const [one, time] of times) {
              const dueTime = expected.find(([other]) => other === one)?.[1] ?? NaN;
              expect(Math.abs(Number(time) - dueTime)).toBeLessThanOrEqual(1);
            }
          }
        }
        clock.stop();
        expect(jest.getTimerCount()).toBe(0);
      }),
    );
  });

  it("count their delays from the end of the turn that has set them, with one reading of the clock", () => {
    const fired: (string | undefined)[] = [];
    const clock = new ProcessClock((_handler, key) => fired.push(key) > 0);
    const now = performance.now.bind(performance);
    let spent = 0;
    const reading = jest.spyOn(performance, "now").mockImplementation(() => now() + spent);
    clock.beginTurn();
    clock.set("late", "first", 10);
    spent = 6;
    clock.set("late", "second", 10);
    spent = 8;
    clock.endTurn();
    expect(reading).toHaveBeenCalledTimes(1);
    jest.advanceTimersByTime(7);
    expect(fired).toEqual([]);
    jest.advanceTimersByTime(3);
    expect(fired).toEqual(["first", "second"]);
    reading.mockRestore();
  });

  it("keep no timeout for each delay that they have had", () => {
    const clock = new ProcessClock(() => true);
    for (let milliseconds = 1000; milliseconds < 1100; milliseconds++) clock.set("election", undefined, milliseconds);
    expect(jest.getTimerCount()).toBe(1);
    clock.stop();
  });

  it("can reset themselves, and fire once per setting", () => {
    const tried: number[] = [];
    const clock = new ProcessClock((handler, key) => {
      tried.push(performance.now());
      clock.set(handler, key, 10);
      return true;
    });
    const begun = performance.now();
    clock.set("beat", undefined, 10);
    jest.advanceTimersByTime(35);
    clock.stop();
    jest.advanceTimersByTime(100);
    expect(tried.map((time) => time - begun)).toEqual([10, 20, 30]);
  });
});

it("keeps the process alive only while a timer is pending", () => {
  const timeouts = (): number => process.getActiveResourcesInfo().filter((name) => name === "Timeout").length;
  const [clock, before] = [new ProcessClock(() => true), timeouts()];
  for (const key of ["a", "b"]) {
    clock.set("late", key, 60_000);
    expect(timeouts()).toBe(before + 1);
    clock.clear("late", key);
    expect(timeouts()).toBe(before);
  }
  clock.stop();
});
