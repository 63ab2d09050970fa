import { sink } from "../../../../decorators/index.ts";
import { withoutHostCalls, withHostTraps } from "../../../../tools/simulator/host/hostCalls.ts";
import { currentGuard, withTimeLimit, withWatchdog } from "../../../../tools/simulator/host/watchdog.ts";

it("executes a long run of short activations once, as soon as its campaign is known to have such runs", () => {
  let executions = 0;
  const longRun = (): void => {
    executions += 1;
    const guard = currentGuard(() => undefined);
    // The watchdog works by the clock, so the run must outlast the limit of one activation.
    for (const end = performance.now() + 500; performance.now() < end;) guard?.(() => undefined);
  };
  const campaign = {};
  withWatchdog(longRun, campaign);
  executions = 0;
  withWatchdog(longRun, campaign);
  expect(executions).toBe(1);
});

it("finds no runaway if each attempt pauses in another activation, as for garbage collections of a large heap", () => {
  let executions = 0;
  const pause = (): void => {
    for (const end = performance.now() + 500; performance.now() < end;);
  };
  const pausingRun = (): string => {
    executions += 1;
    const guard = currentGuard(() => undefined);
    for (let position = 1; position < executions; position++) guard?.(() => undefined);
    guard?.(pause);
    return "ended";
  };
  expect(withWatchdog(pausingRun)).toBe("ended");
});

it("lets sinks work again after it has terminated a simulation", () => {
  const hang = (): void => {
    for (;;);
  };
  expect(withHostTraps(() => withTimeLimit(20, () => withoutHostCalls(hang)))).toBeUndefined();
  const lines: string[] = [];
  sink(lines).push("logged");
  expect(lines).toEqual(["logged"]);
});
