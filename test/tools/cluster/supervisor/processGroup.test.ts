import { ProcessGroup } from "../../../../tools/cluster/supervisor/processGroup.ts";

describe("a failing process group", () => {
  let group: ProcessGroup;

  beforeEach(() => {
    group = new ProcessGroup();
  });

  afterEach(async () => {
    await group.stop();
  });

  const outcome = (): Promise<never> => group.unlessFailed(new Promise<never>(() => undefined));

  it("reports the first failure, because later ones are its consequences", async () => {
    group.fail(new Error("ended unexpectedly"));
    group.fail(new Error("cannot be started"));
    await expect(outcome()).rejects.toThrow("ended unexpectedly");
  });

  it("reports a failure even if the awaited work has finished", async () => {
    group.fail(new Error("ended unexpectedly"));
    await expect(group.unlessFailed(Promise.resolve())).rejects.toThrow("ended unexpectedly");
  });
});
