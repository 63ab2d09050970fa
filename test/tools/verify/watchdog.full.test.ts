import { On, peer, Role, type Ref } from "riven";
import { hasGaps, renderReach } from "../../../tools/cli/verify/renderReach.ts";
import { verifySystem, type Verification, type VerifyOptions } from "../../../tools/verify/index.ts";
import type { NodeClass } from "../../../runtime/system/system.ts";
import { instances, system } from "../../../runtime/system/declareSystem.ts";

@Role({ external: true })
abstract class Caller {
  abstract done(m: { n: number }): void;
}

type Work = (from: Ref<Caller>) => void;

const finish: Work = (from) => from.done({ n: 0 });
const spin: Work = () => {
  for (let i = 0; i >= 0;) i++;
};
const flood: Work = (from) => {
  for (;;) from.done({ n: 0 });
};
const hoard: Work = () => {
  for (const all = []; ;) all.push({ next: all.length });
};
const fail: Work = () => {
  throw new Error("out of order");
};

function workerOf(work: Work): NodeClass {
  @Role()
  class Worker {
    @On() run(_m: { times: number }, from: Ref<Caller>): void {
      work(from);
    }

    @On() unused(): void {
      finish.toString();
    }
  }
  return Worker;
}

function systemsOf(original: Work, rewritten: Work): Pick<VerifyOptions, "system" | "rewritten"> {
  const Worker = workerOf(original);
  class Driver extends Caller {
    private readonly worker = peer(() => Worker as new () => { run(m: { times: number }): void });

    request(): string {
      this.worker.run({ times: 1e300 });
      return "only";
    }

    done(): string {
      return "only";
    }
  }
  const main = { component: "main" };
  const routes = {
    components: { main: { partitions: 1, partitioned: false } },
    handlers: { run: main, unused: main },
    timers: {},
  };
  return {
    system: system({ name: "work", roles: [instances(Worker, 1)], clients: { driver: Driver } }),
    rewritten: { components: { Worker: { main: workerOf(rewritten) } }, routing: { roles: { Worker: routes } } },
  };
}

function verify(original: Work, rewritten: Work): Verification {
  return verifySystem({ ...systemsOf(original, rewritten), seeds: 1, clients: 1, operations: 1 });
}

describe("the watchdog", () => {
  it.each([
    ["loops", spin],
    ["sends", flood],
    ["allocates", hoard],
  ])("warns with the payload when the original also %s without bound", (_, work) => {
    const { violations, caveats } = verify(work, work);
    expect(violations).toEqual([]);
    expect(caveats).toMatchObject([{ kind: "runaway", handler: "Worker.run" }]);
    expect(caveats[0]?.summary).toContain("run({ times: 1e+300 })");
    // Termination skips `finally` blocks, but must not leave the host traps or the encoder active.
    expect(Date.now()).toBeGreaterThan(0);
    expect(verify(finish, finish).verdict).toBe("refines");
  });

  it("does not take a pause that does not recur, such as a garbage collection, for a runaway", () => {
    // The first pause ends the attempt without a guard, and the second ends one activation.
    let pauses = 2;
    const pausing: Work = (from) => (pauses-- > 0 ? spin : finish)(from);
    expect(verify(finish, pausing)).toMatchObject({ verdict: "refines", caveats: [] });
    expect(pauses).toBeLessThan(0);
  });

  it("reports a counterexample when only the rewritten handler does not end", () => {
    const { violations, caveats } = verify(finish, spin);
    expect(caveats).toEqual([]);
    expect(violations).toMatchObject([{ kind: "crash", summary: expect.stringContaining("did not end") as string }]);
  });
});

describe("the reach of a verification", () => {
  it("lists handlers that never ran, and handlers that threw", () => {
    const { reach } = verify(fail, fail);
    expect(hasGaps(reach)).toBe(true);
    expect(renderReach(reach, []).join("\n").replace(/\s+/g, " ")).toBe(
      " No run reached 2 handlers: Worker.unused, Caller.done. " +
        "help: a client in run.ts, or a test that `riven verify -- npm test` records, can send the messages that reach such a handler. Only `riven verify --faults` runs an `@OnRecover` handler. " +
        "Worker.run threw in all 1 activation, in the original too. " +
        "For example, worker-1 handled run({ times: 1e+300 }) from caller-1 and threw Error: out of order",
    );
  });
});
