import type { ComponentHostOptions } from "../../../runtime/host/hostOptions.ts";
import { deploy } from "../../../runtime/system/deploy.ts";
import { decodePayload } from "../../../runtime/wire/codec/payloadDecoder.ts";
import type { Message } from "../../../runtime/wire/message.ts";
import { Stage } from "../parts/async/stage.ts";
import { HubComponent } from "../parts/coordination/channels/hosts.ts";
import { hub, rewrittenHub } from "../parts/coordination/channels/hub.ts";

/** Creates a stage that records the values in each batch. */
function batching(options: ConstructorParameters<typeof Stage>[0] = {}): { stage: Stage; batches: unknown[][] } {
  const batches: unknown[][] = [];
  const valueOf = ({ payload }: Message): unknown => (decodePayload(payload) as { value: unknown }).value;
  const stage = new Stage({ ...options, emit: (batch) => batches.push(batch.map(valueOf)) });
  return { stage, batches };
}

describe("a turn", () => {
  it("sends the messages of all its activations as one batch, in their order, when it ends", () => {
    const { stage, batches } = batching();
    stage.host.turns.within(() => {
      for (const n of [0, 2, 4]) stage.act((_, say) => [n, n + 1].forEach(say));
      expect(batches).toEqual([]);
    });
    stage.act((_, say) => say(6));
    stage.act(() => undefined);
    expect(batches).toEqual([[0, 1, 2, 3, 4, 5], [6]]);
  });

  it("holds its batch, and all later ones, until its last record is stable", () => {
    const { stage, batches } = batching({ isSlow: true });
    stage.host.turns.within(() => {
      stage.act((_, say) => say("before"));
      stage.act(({ stored }) => stored.set("a", { n: 1 }));
    });
    stage.act((_, say) => say("after"));
    expect([batches, stage.host.turns.unsynced > 0]).toEqual([[], true]);
    stage.sync();
    expect([batches, stage.host.turns.unsynced]).toEqual([[["before"], ["after"]], 0]);
  });

  it("does not wait for the records of a later turn", () => {
    const { stage, batches } = batching({ isSlow: true });
    const positions = ["a", "b"].map((key) => {
      stage.act(({ stored }, say) => {
        stored.set(key, { n: 1 });
        say(key);
      });
      return stage.disk.length;
    });
    stage.disk.endSync(positions[0] ?? 0);
    expect(batches).toEqual([["a"]]);
  });

  it("is full after many messages, or a few large ones, and the next begins empty", () => {
    const { stage } = batching();
    const { turns } = stage.host;
    const fill = (value: string): number =>
      turns.within(() => {
        let sent = 0;
        for (; !turns.isFull; sent++) stage.act((_, say) => say(value));
        return sent;
      });
    expect(fill("")).toBeGreaterThan(2000);
    expect(fill("x".repeat(2 ** 16))).toBe(8);
  });
});

describe("a fault in the middle of a turn", () => {
  const deployment = deploy(hub, { rewritten: rewrittenHub("acknowledged") });

  /** Returns a watchdog that aborts the handler with this ordinal, after it has run. The constructor has the first. */
  function failingAt(ordinal: number): ComponentHostOptions["guard"] {
    let runs = 0;
    return (run) => {
      const result = run();
      if (runs++ === ordinal) throw new Error("a fault");
      return result;
    };
  }

  it("discards only the messages of its activation", () => {
    const { stage, batches } = batching();
    stage.host.turns.within(() => {
      stage.act((_, say) => say("first"));
      // The log cannot store a function.
      stage.act(({ stored }, say) => {
        say("undone");
        stored.set("a", { n: 1, extra: () => 0 });
      });
      stage.act((_, say) => say("third"));
    });
    expect([batches, stage.failures.map(({ isRolledBack }) => isRolledBack)]).toEqual([[["first", "third"]], [true]]);
  });

  it.each([
    ["a further forward", false],
    ["a watermark", true],
  ])("that stops the instance leaves its forward unacknowledged, although %s follows", (_, parks) => {
    const onCrash = jest.fn();
    const main = new HubComponent(deployment, "main");
    // Any fault stops an instance whose state is untracked.
    const shelf = new HubComponent(deployment, "shelf", { tracksAll: false, guard: failingAt(2), onCrash });
    for (const id of ["a", "b"]) main.ask("put", { id, n: 1 });
    if (parks) shelf.ask("fetch", { id: "absent" });
    else main.ask("put", { id: "c", n: 1 });
    main.receive(...shelf.reports.splice(0));
    const { forwards } = main.take();
    shelf.receive(...forwards);
    main.receive(...shelf.reports);
    expect([forwards.length, onCrash.mock.calls.length, main.take().answers]).toEqual([3, 1, ['done {"id":"a"}']]);
  });
});
