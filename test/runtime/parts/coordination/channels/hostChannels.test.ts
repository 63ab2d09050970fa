import { PATIENCE_SECONDS } from "../../../../../runtime/parts/coordination/barriers/partitionGate.ts";
import { BACKLOG_LIMIT } from "../../../../../runtime/parts/coordination/channels/hostChannels.ts";
import { decodePayload } from "../../../../../runtime/wire/codec/payloadDecoder.ts";
import { deploy } from "../../../../../runtime/system/deploy.ts";
import type { HandlerRoute } from "../../../../../runtime/wire/routing/routingTable.ts";
import { createHub } from "./hosts.ts";
import { hub, rewrittenHub } from "./hub.ts";

describe("an acknowledged channel", () => {
  it("holds replies until the downstream component has applied the forwards", () => {
    const { main, shelf, acknowledge } = createHub("acknowledged");
    main.ask("put", { id: "a", n: 1 });
    const { forwards, answers } = main.take();
    expect([forwards.length, answers, main.host.counters.held]).toEqual([1, [], 1]);
    for (const forward of forwards) shelf.receive(forward);
    expect(main.take().answers).toEqual([]);
    acknowledge();
    expect(main.take().answers).toEqual(['done {"id":"a"}']);
    expect([main.channels.backlog, main.host.counters.held]).toEqual([0, 1]);
  });

  it("holds the output of later activations to any destination, and releases it in order", () => {
    const { main, shelf, acknowledge } = createHub("acknowledged");
    main.ask("put", { id: "a", n: 1 });
    main.ask("greet", { id: "b" });
    main.ask("put", { id: "c", n: 1 });
    main.ask("greet", { id: "d" });
    const [first, second] = main.take().forwards;
    if (first === undefined || second === undefined) throw new Error("There were two forwards.");
    shelf.receive(first);
    acknowledge();
    expect(main.take().answers).toEqual(['done {"id":"a"}', 'done {"id":"b"}']);
    shelf.receive(second);
    acknowledge();
    expect(main.take().answers).toEqual(['done {"id":"c"}', 'done {"id":"d"}']);
  });

  it("holds nothing while no forward is pending", () => {
    const { main } = createHub("acknowledged");
    main.ask("greet", { id: "a" });
    expect([main.take().answers, main.host.counters.held]).toEqual([['done {"id":"a"}'], 0]);
  });

  it("suppresses a forward whose bound is known to be covered", () => {
    const { main, shelf, acknowledge } = createHub("acknowledged");
    main.ask("raise", { id: "a", n: 5 });
    main.ask("raise", { id: "b", n: 5 });
    const { forwards } = main.take();
    expect(forwards).toHaveLength(2); // the first is not yet acknowledged
    for (const forward of forwards) shelf.receive(forward);
    acknowledge();
    main.take();
    main.ask("raise", { id: "c", n: 5 });
    main.ask("raise", { id: "d", n: 4 });
    expect(main.take()).toEqual({ forwards: [], answers: ['done {"id":"c"}', 'done {"id":"d"}'] });
    main.ask("raise", { id: "e", n: 6 });
    expect(main.take()).toMatchObject({ forwards: [{ handler: "lift" }], answers: [] });
  });

  it("acknowledges a forward once its writes are on stable storage", () => {
    const { main, shelf, acknowledge } = createHub("acknowledged", ["shelf"]);
    main.ask("put", { id: "a", n: 1 });
    for (const forward of main.take().forwards) shelf.receive(forward);
    expect(shelf.reports).toEqual([]);
    shelf.storage.endSync(shelf.storage.length);
    acknowledge();
    expect(main.take().answers).toEqual(['done {"id":"a"}']);
  });
});

describe("an unresponsive receiver", () => {
  it("makes the sender shed and log input without dropping forwards", () => {
    const { main, shelf, acknowledge } = createHub("ordered");
    let n = 0;
    for (; main.channels.backlog < BACKLOG_LIMIT; n++) main.ask("put", { id: "a", n });
    expect(main.channels.isFull).toBe(false);
    main.tick(PATIENCE_SECONDS + 1);
    const { forwards } = main.take();
    expect([forwards.length, main.channels.isFull]).toEqual([n, true]);
    main.log.length = 0;
    main.ask("put", { id: "b", n: 1 });
    expect([main.take(), main.host.counters.shed]).toEqual([{ forwards: [], answers: [] }, 1]);
    expect(main.log).toEqual([expect.stringMatching(/dropped message put, because \d+ bytes wait for a sibling/)]);
    for (const forward of forwards.slice(0, 10)) shelf.receive(forward);
    acknowledge();
    main.ask("put", { id: "c", n: 1 });
    expect(main.take().forwards).toHaveLength(1);
  });

  it("is logged once for each stall", () => {
    const { main, shelf, acknowledge } = createHub("acknowledged");
    for (const id of ["a", "b"]) main.ask("put", { id, n: 1 });
    main.tick(5);
    expect(main.log).toEqual([]);
    main.tick(20);
    expect(main.log).toEqual([
      expect.stringContaining("Hub/hub#main.0: Hub/hub#shelf.0 has not acknowledged 2 forwards for 5 seconds."),
    ]);
    shelf.receive(...main.take().forwards);
    acknowledge();
    main.tick(10);
    expect(main.log).toHaveLength(1);
    main.ask("put", { id: "c", n: 1 });
    main.tick(10);
    expect(main.log).toHaveLength(2);
  });
});

describe("a full instance", () => {
  it("applies forwards, but acknowledges them only once it has room again", () => {
    const { main, shelf } = createHub("ordered");
    // The main component stands in the middle of a chain, whose shelf also forwards to it.
    const stream = { channel: "ordered", sender: shelf.host.instance.number } as const;
    const id = "x".repeat(2 ** 22);
    while (main.channels.backlog < BACKLOG_LIMIT) main.ask("put", { id, n: 1 });
    main.tick(PATIENCE_SECONDS + 1);
    const { forwards } = main.take();
    main.receive(main.messageOf("greet", { id: "a" }).with({ stream }));
    main.tick(1);
    expect([main.take().answers, main.reports]).toEqual([['done {"id":"a"}'], []]);
    shelf.receive(...forwards.slice(0, 2));
    main.receive(...shelf.reports);
    expect(main.reports.map(({ payload }) => decodePayload(payload))).toEqual([
      [main.host.instance.number, "ordered", 1],
    ]);
  });
});

describe("an ordered channel", () => {
  it("holds the receiver's unrelated output until the records of earlier forwards are stable", () => {
    const { main, shelf } = createHub("ordered", ["highest"]);
    main.ask("put", { id: "a", n: 1 });
    main.ask("raise", { id: "b", n: 1 });
    for (const forward of main.take().forwards) shelf.receive(forward);
    shelf.ask("fetch", { id: "a" });
    expect(shelf.take().answers).toEqual([]);
    shelf.storage.endSync(shelf.storage.length);
    expect(shelf.take().answers).toEqual(['found {"id":"a","n":1}']);
  });

  it("applies forwards in order, and holds no output", () => {
    const { main, shelf, acknowledge } = createHub("ordered");
    for (const id of ["a", "b", "c"]) main.ask("put", { id, n: 1 });
    const { forwards, answers } = main.take();
    expect(answers).toHaveLength(3);
    for (const forward of forwards) shelf.receive(forward);
    shelf.ask("tell", null);
    expect(shelf.take().answers).toEqual(['found {"id":"a b c","n":0}']);
    acknowledge();
    expect(main.channels.backlog).toBe(0);
  });

  it("sends nothing and leaves no gap after an oversized forward, although the handler catches its error", () => {
    const { main, shelf } = createHub("ordered");
    main.ask("put", { id: "huge", n: 1 });
    expect(main.take()).toEqual({ forwards: [], answers: [] });
    main.ask("put", { id: "c", n: 1 });
    for (const forward of main.take().forwards) shelf.receive(forward);
    shelf.ask("tell", null);
    expect(shelf.take().answers).toEqual(['found {"id":"c","n":0}']);
  });

  it("keeps the forwards of a handler that throws, and continues after a forward that throws", () => {
    const { main, shelf, acknowledge } = createHub("ordered");
    main.ask("put", { id: "a", n: -1 });
    main.ask("put", { id: "evil", n: 1 });
    main.ask("put", { id: "c", n: 1 });
    for (const forward of main.take().forwards) shelf.receive(forward);
    shelf.ask("tell", null);
    expect(shelf.take().answers).toEqual(['found {"id":"a evil c","n":0}']);
    acknowledge();
    expect([main.log, shelf.log, main.channels.backlog]).toEqual([["Error: negative"], ["Error: evil"], 0]);
  });

  it("counts a forward that it cannot deliver, so that later acknowledgements stay right", () => {
    const { main, shelf, acknowledge } = createHub("ordered");
    for (const id of ["a", "b"]) main.ask("put", { id, n: 1 });
    const stranger = { role: "Writer", id: "stranger", number: -1 };
    shelf.receive(...main.take().forwards.map((forward, n) => (n === 0 ? forward.with({ from: stranger }) : forward)));
    acknowledge();
    expect([shelf.log, main.channels.backlog]).toEqual([[expect.stringContaining("not part of this system")], 0]);
  });

  it("acknowledges the forwards of a turn with one message", () => {
    const { main, shelf, acknowledge } = createHub("ordered");
    for (const id of ["a", "b", "c"]) main.ask("put", { id, n: 1 });
    shelf.receive(...main.take().forwards);
    expect(shelf.reports).toHaveLength(1);
    acknowledge();
    expect(main.channels.backlog).toBe(0);
  });
});

describe("a message that needs an entry", () => {
  it("is parked until a forward creates the entry", () => {
    const { main, shelf } = createHub("ordered");
    shelf.ask("fetch", { id: "a" });
    shelf.ask("fetch", { id: "b" });
    shelf.ask("fetch", { id: "a" });
    expect([shelf.take().answers, shelf.channels.parked.length, shelf.host.counters.parked]).toEqual([[], 3, 3]);
    main.ask("put", { id: "a", n: 7 });
    for (const forward of main.take().forwards) shelf.receive(forward);
    expect(shelf.take().answers).toEqual(['found {"id":"a","n":7}', 'found {"id":"a","n":7}']);
    expect([shelf.channels.parked.length, shelf.host.counters.parked]).toEqual([1, 3]);
    shelf.ask("fetch", { id: "a" });
    expect(shelf.take().answers).toEqual(['found {"id":"a","n":7}']);
  });

  it("wakes when the forward creates the entry and then throws", () => {
    const { main, shelf } = createHub("ordered");
    shelf.ask("fetch", { id: "evil" });
    main.ask("put", { id: "evil", n: 1 });
    for (const forward of main.take().forwards) shelf.receive(forward);
    expect([shelf.take().answers, shelf.channels.parked.length]).toEqual([['found {"id":"evil","n":1}'], 0]);
  });

  it("stays parked when the forward does not create the entry", () => {
    const { main, shelf } = createHub("ordered");
    shelf.ask("fetch", { id: "late" });
    const rounds = [1, 2].map((n) => {
      main.ask("put", { id: "late", n });
      for (const forward of main.take().forwards) shelf.receive(forward);
      return shelf.take().answers;
    });
    expect(rounds).toEqual([[], ['found {"id":"late","n":2}']]);
  });

  it("is never dropped, and shares one request for a watermark with all others", () => {
    const { main, shelf, acknowledge } = createHub("ordered");
    for (let n = 0; n < 70_000; n++) shelf.ask("fetch", { id: String(n) });
    expect(shelf.channels.backlog).toBeGreaterThan(70_000);
    expect(shelf.reports).toHaveLength(1);
    main.ask("put", { id: "0", n: 1 });
    // The first request covers one message, and the second all that were parked meanwhile.
    for (let exchanges = 0; exchanges < 2; exchanges++) {
      acknowledge();
      shelf.receive(...main.take().forwards);
    }
    expect([shelf.take().answers, shelf.host.counters.parkedInVain]).toEqual([['found {"id":"0","n":1}'], 69_999]);
    expect(shelf.channels.backlog).toBe(0);
  });

  it("waits for a slow forward, but for no later one", () => {
    const { main, shelf, acknowledge } = createHub("ordered");
    for (const id of ["slow", "b"]) main.ask("put", { id, n: 1 });
    shelf.receive(...["slow", "later"].map((id) => shelf.messageOf("fetch", { id })));
    acknowledge();
    expect(shelf.channels.parked.length).toBe(2);
    main.ask("put", { id: "later", n: 2 });
    shelf.receive(...main.take().forwards);
    expect([shelf.take().answers, shelf.channels.parked.length]).toEqual([['found {"id":"slow","n":1}'], 0]);
  });

  it("ignores a watermark that was requested before it arrived, and asks again", () => {
    const { main, shelf, acknowledge } = createHub("ordered");
    shelf.ask("fetch", { id: "a" });
    acknowledge();
    shelf.ask("fetch", { id: "b" });
    shelf.receive(...main.take().forwards);
    expect(shelf.channels.parked.length).toBe(1);
    acknowledge();
    shelf.receive(...main.take().forwards);
    expect(shelf.channels.parked.length).toBe(0);
    acknowledge();
    expect(main.channels.backlog).toBe(0);
  });

  it("fails instead of parking when it is malformed", () => {
    const { shelf } = createHub("ordered");
    shelf.receive(shelf.messageOf("fetch", null).with({ payload: Uint8Array.of(0xff) }));
    expect([shelf.host.counters.failures, shelf.host.counters.parked]).toEqual([1, 0]);
  });
});

describe("a crash", () => {
  it.each([
    ["at either end of a stateful channel restarts the node", "ordered", true],
    ["at a stateless end of a stateless channel does not restart the node", undefined, false],
  ] as const)("%s", (_, channel, expected) => {
    const { main, shelf } = createHub(channel);
    expect([main.host.hasVolatileState, shelf.host.hasVolatileState]).toEqual([expected, true]);
  });

  it("involves no channel state in a system without channels", () => {
    expect(createHub(undefined).main.host.channels).toBeUndefined();
  });
});

describe("a routing table", () => {
  const table = rewrittenHub("acknowledged");
  const withRoute = (change: Partial<HandlerRoute>, handler: string): (() => unknown) => {
    const role = table.routing.roles["Hub"];
    const route = role?.handlers[handler];
    if (role === undefined || route === undefined) throw new Error(`The hub has ${handler}.`);
    const handlers = { ...role.handlers, [handler]: { ...route, ...change } };
    return () => deploy(hub, { rewritten: { ...table, routing: { roles: { Hub: { ...role, handlers } } } } });
  };

  it.each<[string, Partial<HandlerRoute>, RegExp]>([
    ["put", { channel: "ordered" }, /Hub\.put has a channel, and is not internal/],
    ["store", { channel: "lossy" as never }, /Hub\.store has the unknown channel lossy\. Build it again/],
    ["put", { wakes: [] }, /Hub\.put wakes messages, and is not internal/],
    ["lift", { channel: "ordered" }, /Hub\.lift has a bound, and its channel is not acknowledged/],
    [
      "store",
      { parks: { field: "shelf", key: () => 1, from: [] } },
      /Hub\.store waits for an entry, and has a channel/,
    ],
  ])("is rejected when inconsistent: %s", (handler, change, reason) => {
    expect(withRoute(change, handler)).toThrow(reason);
  });
});
