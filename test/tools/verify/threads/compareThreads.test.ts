import { randomUUID } from "node:crypto";
import { setImmediate as nextTurn } from "node:timers/promises";
import type { PlainMethod, PlainService } from "../../../../decorators/plainService.ts";
import { partitionOf } from "../../../../runtime/index.ts";
import { encodeValue } from "../../../../runtime/recording/index.ts";
import { compareThreads } from "../../../../tools/verify/threads/compareThreads.ts";
import type { ServiceRecording } from "../../../../tools/verify/threads/job.ts";

type Methods = { readonly [method: string]: (key: string) => unknown };

type Emit = (event: readonly unknown[]) => void;

const KEYED: PlainMethod = {
  parameters: [{ name: "key", schema: { kind: "string" } }],
  route: { kind: "key", key: { path: ["key"] } },
};
const CREATES: PlainMethod = { parameters: [], route: { kind: "any" } };

/** Stands in for the threads with one object for each. A method named `create` draws a key of its own thread. */
function compare(
  create: (owns: (key: string) => boolean, emit: Emit) => Methods,
  recordings: readonly ServiceRecording[] = [],
) {
  const names = Object.keys(
    create(
      () => true,
      () => undefined,
    ),
  );
  const service: PlainService = {
    ...{
      role: undefined,
      keyed: [],
      parameters: [],
      definitions: {},
      ports: [],
      constants: [],
      sinks: [],
      classes: [],
    },
    ...(names.includes("create") && { drawsKeys: true }),
    methods: Object.fromEntries(names.map((name) => [name, name === "create" ? CREATES : KEYED])),
  };
  const start = (_: unknown, threads: number, emit: Emit) => {
    const instances = Array.from({ length: threads }, (_, index) =>
      create((key) => partitionOf(key, threads) === index, emit),
    );
    let turn = 0;
    const call = (name: string) => (key?: unknown) =>
      Promise.try(() =>
        instances[typeof key === "string" ? partitionOf(key, threads) : turn++ % threads]?.[name]?.(key as string),
      );
    return Promise.resolve({
      methods: Object.fromEntries(names.map((name) => [name, call(name)])),
      stop: () => (recordings.length === 0 ? Promise.resolve() : nextTurn().then(() => nextTurn())),
    });
  };
  return compareThreads({ service, start }, { recordings, generates: recordings.length === 0 });
}

function recordingOf(
  ...calls: readonly (readonly [method: string, args: unknown[], ids?: string[]])[]
): ServiceRecording {
  return {
    args: [],
    answers: [],
    calls: calls.map(([method, args, ids = []]) => ({ method, args: args.map(encodeValue), ids })),
  };
}

const sharedCounter = (): Methods => {
  let count = 0;
  return { take: () => ({ at: performance.now(), ticket: ++count }) };
};

it("finds shared state beside a timestamp, although the recording has one key", async () => {
  const { difference } = await compare(sharedCounter, [recordingOf(["take", ["queue-a"]])]);
  expect(difference?.calls).toEqual(["take('queue-a')", expect.stringMatching(/^take\('queue-[b-z]'\)$/)]);
  expect([difference?.onOne, difference?.onTwo]).toEqual([
    expect.stringContaining("ticket: 2"),
    expect.stringContaining("ticket: 1"),
  ]);
});

it("finds shared state with generated calls", async () => {
  expect((await compare(sharedCounter)).difference?.method).toBe("take");
});

it("ignores a value that is the same in the first runs on one thread only by chance", async () => {
  // The first object only lists the methods. The others are those of one thread, of two, of one, and so on.
  const draws = [0, 0, 1, 1, 0, 1, 1, 0, 1, 1, 1];
  const report = await compare(() => {
    const drawn = draws.shift();
    return { flip: () => drawn };
  });
  expect(report).toMatchObject({ difference: undefined, failure: undefined, generated: 6 });
});

describe("an event", () => {
  const recordings = [recordingOf(["take", ["queue-a"]], ["take", ["queue-a"]])];

  it.each([
    ["at once", (send: () => void) => send(), "emits"],
    ["after the reply", (send: () => void) => void setImmediate(send), "later emits"],
  ])("that is emitted %s reveals shared state", async (_, schedule, verb) => {
    const { difference } = await compare((_owns, emit) => {
      let count = 0;
      return { take: () => schedule(() => emit(["taken", { at: performance.now(), ticket: ++count }])) };
    }, recordings);
    expect([difference?.onOne, difference?.onTwo]).toEqual([
      expect.stringMatching(new RegExp(`^${verb} .*'taken'.*ticket: 2`)),
      expect.stringMatching(new RegExp(`^${verb} .*'taken'.*ticket: 1`)),
    ]);
  });

  it("that only one thread emits is a difference", async () => {
    const { difference } = await compare((_owns, emit) => {
      let count = 0;
      return { take: () => (++count === 2 ? emit(["full"]) : undefined) };
    }, recordings);
    expect([difference?.onOne, difference?.onTwo]).toEqual(["emits [ 'full' ]", "emits nothing"]);
  });

  it("has no order among those of other keys", async () => {
    const report = await compare((owns, emit) => {
      // On two threads, the events of one key overtake those of the other.
      const isSlow = !owns("queue-a");
      return { take: (key) => void setImmediate(() => (isSlow ? setImmediate(emit, [key]) : emit([key]))) };
    }, recordings);
    expect(report).toMatchObject({ difference: undefined, failure: undefined, recorded: 2 });
  });
});

describe("a drawn key", () => {
  const rooms = (owns: (key: string) => boolean): Methods => {
    const known = new Set<string>();
    return {
      create() {
        let id = randomUUID();
        while (!owns(id)) id = randomUUID();
        known.add(id);
        return { title: "a-long-title", id };
      },
      join(id) {
        if (!known.has(id)) throw new Error("There is no such room.");
      },
    };
  };
  const recorded = randomUUID();

  it.each([
    ["recorded", [recordingOf(["create", [], [recorded]], ["join", [recorded]])]],
    ["generated", []],
  ])("is passed to later %s calls", async (_, recordings) => {
    expect(await compare(rooms, recordings)).toMatchObject({ neverReturned: [], difference: undefined });
  });
});

it("names the methods that hang or always throw, and tests the others", async () => {
  jest.useFakeTimers();
  try {
    const report = compare(() => ({
      wait: () => new Promise(() => undefined),
      fail: () => Promise.reject(new Error("No.")),
      echo: (key) => key,
    }));
    await jest.runAllTimersAsync();
    expect(await report).toMatchObject({ neverReturned: ["wait", "fail"], generated: 12, difference: undefined });
  } finally {
    jest.useRealTimers();
  }
});
