import { withFullLoad, type Recordable } from "../../../../tools/performance/bench/capacity.ts";
import { chooseCores } from "../../../../tools/performance/measure/cores.ts";

const CONDITIONS = {
  inFlight: 2048,
  recordingSeconds: 4,
  warmUpSeconds: 1,
  replaySeconds: 1,
  progress: () => undefined,
};

it.each([
  ["once if that reaches the full load", (): number => 2048, [1, 2048]],
  ["again if the first recording was too short", (seconds: number): number => Math.min(2048, 100 * seconds), [2, 2048]],
  ["at most twice", (): number => 25, [2, 25]],
])("records a system %s", async (_, inFlightAfter, expected) => {
  let recordings = 0;
  const system: Recordable = {
    name: "slow",
    withRecording: ({ recordingSeconds }, use) => {
      recordings++;
      return use({ commands: 1, failedShare: 0, processes: [], inFlight: inFlightAfter(recordingSeconds) });
    },
  };
  const used: number[] = [];
  await withFullLoad(system, { ...CONDITIONS, cores: chooseCores() }, ({ inFlight }) =>
    Promise.resolve(void used.push(inFlight)),
  );
  expect([recordings, ...used]).toEqual(expected);
});
