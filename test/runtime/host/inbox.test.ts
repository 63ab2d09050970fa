import { setImmediate as turn } from "node:timers/promises";
import { Inbox, type Recipient } from "../../../runtime/host/inbox.ts";
import { turnsByCpuTime } from "../../../runtime/host/turnLimit.ts";
import { unlistedInstance } from "../../../runtime/wire/address.ts";
import { MessageList, type Arrival } from "../../../runtime/wire/arrival.ts";
import type { Message } from "../../../runtime/wire/message.ts";
import { messageTo } from "../../support/messages.ts";

const instance = unlistedInstance("R", "r");

/** The handler of each message is its number. */
function messagesOf(numbers: readonly number[]): readonly Message[] {
  return numbers.map((n) => messageTo(instance, String(n), instance.node, null));
}

function batch(...numbers: readonly number[]): Arrival {
  return new MessageList(messagesOf(numbers));
}

function recipient(handle: (n: number) => unknown, endTurn: () => unknown): Recipient {
  return {
    handle: ({ handler }) => {
      handle(Number(handler));
      return false;
    },
    postpones: () => false,
    endTurn: () => void endTurn(),
  };
}

/** Creates an open inbox whose messages each cost a fixed CPU time, and records the messages of each turn. */
function filled(count: number, microseconds: number): { inbox: Inbox; turns: number[][] } {
  const turns: number[][] = [];
  const handled: number[] = [];
  let cpu = 0;
  const inbox = new Inbox(
    recipient(
      (to) => {
        handled.push(to);
        cpu += microseconds;
      },
      () => turns.push(handled.splice(0)),
    ),
    turnsByCpuTime((milliseconds) => {
      const end = cpu + milliseconds * 1000;
      return () => cpu >= end;
    }),
  );
  // Batches of seven make turns end inside them.
  const sevenMessages = messagesOf([0, 1, 2, 3, 4, 5, 6]);
  for (let queued = 0; queued < count; queued += 7) inbox.push(new MessageList(sevenMessages.slice(0, count - queued)));
  inbox.open();
  return { inbox, turns };
}

describe("an inbox with many messages", () => {
  it.each([
    ["one turn for cheap messages", 1, [800]],
    ["several turns for expensive messages", 20, [300, 300, 200]],
    ["at most eight turns", 1e6, [100, 100, 100, 100, 100, 100, 100, 100]],
  ])("takes %s", async (_, microseconds, lengths) => {
    const { inbox, turns } = filled(800, microseconds);
    while (inbox.depth > 0) await turn();
    expect(turns.map(({ length }) => length)).toEqual(lengths);
  });

  it("finishes them before later arrivals", async () => {
    const { inbox, turns } = filled(20, 1000);
    await turn();
    inbox.push(batch(20));
    expect(inbox.depth).toBe(13);
    while (inbox.depth > 0) await turn();
    expect(turns.flat()).toEqual([...Array.from({ length: 20 }, (_, n) => n % 7), 20]);
  });

  it("does not yield to input while overloaded", async () => {
    const { inbox, turns } = filled(200_000, 1000);
    await turn();
    expect([inbox.depth, turns.length]).toEqual([0, 1]);
  });

  it("discards the rest when closed", async () => {
    const { inbox, turns } = filled(20, 1000);
    await turn();
    inbox.close();
    await turn();
    expect([inbox.depth, turns.flat().length]).toEqual([0, 8]);
  });
});

describe("an inbox", () => {
  it("handles all queued messages in one turn, and ends the turn once", async () => {
    const log: string[] = [];
    const inbox = new Inbox(
      recipient(
        (to) => log.push(`handle ${String(to)}`),
        () => log.push("end"),
      ),
    );
    inbox.open();
    inbox.push(batch(1));
    inbox.push(batch(2));
    expect([inbox.depth, log]).toEqual([2, []]);
    await turn();
    expect([inbox.depth, log]).toEqual([0, ["handle 1", "handle 2", "end"]]);
  });

  it("defers new arrivals to the next turn, so that I/O can run", async () => {
    const log: string[] = [];
    const inbox = new Inbox(
      recipient(
        (to) => {
          log.push(`handle ${String(to)}`);
          if (to < 3) inbox.push(batch(to + 1));
        },
        () => log.push("end"),
      ),
    );
    inbox.open();
    inbox.push(batch(1));
    await turn();
    expect(log).toEqual(["handle 1", "end"]);
    await turn();
    await turn();
    expect(log).toEqual(["handle 1", "end", "handle 2", "end", "handle 3", "end"]);
  });

  it("handles no messages before it is opened or after it is closed", async () => {
    const log: string[] = [];
    const inbox = new Inbox(
      recipient(
        (to) => log.push(`handle ${String(to)}`),
        () => log.push("end"),
      ),
    );
    inbox.push(batch(1));
    inbox.wake();
    await turn();
    expect(log).toEqual([]);
    inbox.open();
    await turn();
    expect(log).toEqual(["handle 1", "end"]);
    inbox.push(batch(2));
    inbox.close();
    await turn();
    expect(log.filter((line) => line.startsWith("handle"))).toEqual(["handle 1"]);
  });

  it("runs a turn when there is only output to flush", async () => {
    let ends = 0;
    const inbox = new Inbox(
      recipient(
        () => undefined,
        () => ends++,
      ),
    );
    inbox.open();
    await turn();
    ends = 0;
    inbox.wake();
    inbox.wake();
    await turn();
    expect(ends).toBe(1);
  });
});

it("handles no message in a turn that was scheduled before the inbox closed", async () => {
  const { inbox, turns } = filled(1, 1);
  inbox.close();
  inbox.push(batch(1));
  await turn();
  expect(turns).toEqual([]);
});

it("takes another turn if ending one has made more work due", async () => {
  let turns = 0;
  const inbox: Inbox = new Inbox(
    recipient(
      () => undefined,
      () => {
        if (++turns < 3) inbox.wake();
      },
    ),
  );
  inbox.open();
  for (let i = 0; i < 5; i++) await turn();
  expect(turns).toBe(3);
});

it("holds all messages behind one whose results are due, and takes no turn until it is woken", async () => {
  const { inbox, turns } = filled(0, 0);
  const queued: number[] = [];
  const ready = new Set([0, 2]);
  inbox.lookahead = {
    push: ({ handler }) => void queued.push(Number(handler)),
    prepareHead: () => ready.has(queued[0] ?? 0),
    shift: () => void queued.shift(),
    clear: () => void queued.splice(0),
  };
  inbox.push(batch(0, 1, 2));
  for (let n = 0; n < 3; n++) await turn();
  expect([turns, inbox.depth]).toEqual([[[0]], 2]);
  ready.add(1);
  inbox.wake();
  await turn();
  expect([turns, queued]).toEqual([[[0], [1, 2]], []]);
});

describe("a batch", () => {
  /** Opens an inbox that logs what it does. Output leaves after the message 1, and `isFull` tells whether room is left. */
  function open(isFull: (log: readonly string[], arrival: Arrival) => boolean = () => false) {
    const log: string[] = [];
    const postponed: Arrival[] = [];
    const inbox = new Inbox({
      handle: ({ handler }) => log.push(handler) > 0 && handler === "1",
      postpones: (arrival) => isFull(log, arrival) && postponed.push(arrival) > 0,
      endTurn: () => undefined,
    });
    inbox.open();
    return { inbox, log, postponed };
  }

  it("is finished once, after its last message, even if it has none", async () => {
    const { inbox, log } = open();
    for (const numbers of [[0, 1, 2], [], [3]])
      inbox.push(new MessageList(messagesOf(numbers), () => log.push("finish")));
    await turn();
    expect(log).toEqual(["0", "1", "2", "finish", "finish", "3", "finish"]);
  });

  it("is taken away, unfinished, when its output has used up the room", async () => {
    const { inbox, log, postponed } = open(({ length }) => length > 0);
    inbox.push(new MessageList(messagesOf([0, 1, 2, 3]), () => log.push("finish")));
    await turn();
    expect([log, postponed.map(({ size }) => size), inbox.depth]).toEqual([["0", "1"], [2], 0]);
  });

  it("leaves the depth right when its rest is malformed", async () => {
    const { inbox, log } = open();
    const malformed = {
      size: 5,
      hasRequests: false,
      caller: undefined,
      next: () => void (malformed.size = 0),
      peek: () => false,
      skip: () => undefined,
      finish: () => log.push("finish"),
    };
    inbox.push(malformed);
    inbox.push(batch(0));
    await turn();
    expect([log, inbox.depth]).toEqual([["finish", "0"], 0]);
  });

  it("keeps its caller under a lookahead, which skips it if it is postponed", async () => {
    const caller = { hasEnded: false };
    const { inbox, log, postponed } = open((_, arrival) => arrival.caller === caller);
    const queued: string[] = [];
    inbox.lookahead = {
      push: ({ handler }) => void queued.push(handler),
      prepareHead: () => true,
      shift: () => void queued.shift(),
      clear: () => undefined,
    };
    inbox.push(new MessageList(messagesOf([2, 3]), undefined, caller));
    inbox.push(batch(4));
    await turn();
    expect([log, postponed.length, queued]).toEqual([["4"], 1, []]);
  });
});
