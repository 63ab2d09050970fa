import { SilenceWatch } from "../../../../runtime/tcp/process/silence.ts";
import { SILENCE_TICKS } from "../../../../runtime/tcp/transport/link.ts";

/** Three siblings that hear each other's reports, except over the links in `cut`. */
function siblings(stopsTogether: boolean) {
  const log = { isSyncing: false, counters: { syncs: 0 } };
  const faults = { cut: [] as string[], isBacklogged: false, logOfA: log };
  const watches = ["a", "b", "c"].map((name) => ({ name, watch: new SilenceWatch(stopsTogether) }));
  const after = (ticks: number): readonly (string | undefined)[] => {
    for (let tick = 0; tick < ticks; tick++) {
      for (const self of watches) {
        const others = watches
          .filter((other) => other !== self)
          .map(({ name, watch }) => {
            const report = faults.cut.includes([name, self.name].sort().join("")) ? undefined : watch.trouble;
            return { name, report, silentTicks: 0, isBacklogged: faults.isBacklogged };
          });
        self.watch.observe(1, others, self.name === "a" ? [log] : []);
      }
    }
    return watches.map(({ watch }) => watch.suspension);
  };
  return { faults, after };
}

const RUNNING = [undefined, undefined, undefined];

it("suspends the whole node while one link is cut, and resumes it afterwards", () => {
  const { faults, after } = siblings(true);
  faults.cut = ["ab"];
  expect(after(SILENCE_TICKS - 1)).toEqual(RUNNING);
  const suspended = ["its sibling b is silent", "its sibling a is silent", "its sibling a waits for b"];
  expect(after(1)).toEqual(suspended);
  expect(after(10_000)).toEqual(suspended);
  faults.cut = [];
  expect(after(2)).toEqual(RUNNING);
});

it("lets the other partitions of a single node continue until their queues are full", () => {
  const { faults, after } = siblings(false);
  faults.cut = ["ab", "ac"];
  expect(after(100)).toEqual(RUNNING);
  faults.isBacklogged = true;
  expect(after(1)).not.toContain(undefined);
  faults.cut = [];
  expect(after(2)).toEqual(RUNNING);
});

it.each([
  [true, "the disk of its sibling a is stalled"],
  [false, undefined],
])("counts a stalled disk as silence (stopsTogether: %s)", (stopsTogether, others) => {
  const { faults, after } = siblings(stopsTogether);
  faults.logOfA.isSyncing = true;
  expect(after(SILENCE_TICKS + 1)).toEqual([expect.stringMatching(/^its disk is stalled/), others, others]);
  faults.logOfA.counters.syncs++;
  expect(after(2)).toEqual(RUNNING);
});

it("tolerates a disk that is always busy but makes progress", () => {
  const { faults, after } = siblings(true);
  faults.logOfA.isSyncing = true;
  for (; faults.logOfA.counters.syncs < 5; faults.logOfA.counters.syncs++)
    expect(after(SILENCE_TICKS - 1)).toEqual(RUNNING);
});
