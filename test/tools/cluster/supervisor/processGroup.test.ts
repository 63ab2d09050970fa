import { ProcessGroup } from "../../../../tools/cluster/supervisor/processGroup.ts";

describe("the failure of a crew", () => {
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

  it("is the end of a process, and not that others cannot reach it", async () => {
    group.failAfterGracePeriod(new Error("cannot join"));
    group.fail(new Error("ended unexpectedly"));
    jest.runAllTimers();
    await expect(outcome()).rejects.toThrow("ended unexpectedly");
  });

  it("is that a process cannot be reached when nothing else comes to light", async () => {
    group.failAfterGracePeriod(new Error("cannot join"));
    jest.runAllTimers();
    await expect(outcome()).rejects.toThrow("cannot join");
  });
});
