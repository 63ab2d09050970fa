import { ProcessGroup } from "../../../../tools/cluster/supervisor/processGroup.ts";

describe("a failing process group", () => {
  let group: ProcessGroup;

  beforeEach(() => {
    jest.useFakeTimers();
    group = new ProcessGroup();
  });

  afterEach(async () => {
    jest.useRealTimers();
    await group.stop();
  });

  const outcome = (): Promise<never> => group.unlessFailed(new Promise<never>(() => undefined));

  it("reports the exit of a process instead of the resulting connection errors", async () => {
    group.failAfterGracePeriod(new Error("cannot join"));
    group.fail(new Error("ended unexpectedly"));
    jest.runAllTimers();
    await expect(outcome()).rejects.toThrow("ended unexpectedly");
  });

  it("reports an unreachable process when no exit is observed", async () => {
    group.failAfterGracePeriod(new Error("cannot join"));
    jest.runAllTimers();
    await expect(outcome()).rejects.toThrow("cannot join");
  });
});
