import { AsyncLocalStorage } from "node:async_hooks";
import { NotSent, service, stop, type RunningService } from "riven/runtime";
import { Closed, heard, Money, Rooms, Summary, type Board, type Store } from "./plain/rooms.ts";

const IDS = ["lobby", "7", "attic", "3", "cellar", "hall", "yard", "roof"];
const tenant = new AsyncLocalStorage<string>();
const directory = { nameOf: (user: string) => Promise.resolve(`${user} of ${String(tenant.getStore())}`) };

let lines: string[];
let rooms: RunningService<Rooms>;
let store: Store & AsyncDisposable;
let saved: string[];

beforeEach(async () => {
  [lines, saved] = [[], []];
  store = {
    save: (room) => Promise.resolve(`${room} ${String(saved.push(room))} ${String(tenant.getStore())}`),
    [Symbol.asyncDispose]: jest.fn(),
  };
  const log = (line: string): void => void lines.push(line);
  rooms = await service(Rooms, { args: [directory], ports: { store: () => store }, threads: 2, log });
  await Promise.all(IDS.map((id) => rooms.open(id)));
});

afterEach(() => stop(rooms));

it("answers calls that span keys as the plain class does, in the order of pipelined calls", async () => {
  const plain = new Rooms(directory);
  for (const id of IDS) plain.open(id);
  const script = (target: Rooms | RunningService<Rooms>): unknown[] => [
    ...IDS.flatMap((id, index) => Array.from({ length: 1 + (index % 3) }, () => target.move(id))),
    target.lobby(),
    target.close("attic"),
    target.open("attic"),
    target.close("3"),
    target.lobby(),
    target.count(),
    target.busiest(5),
    target.closeEmpty(),
    target.count(),
  ];
  expect(await Promise.all(script(rooms))).toEqual(script(plain));
});

it("gathers an entry that holds one object twice", async () => {
  await Promise.all(IDS.map((id) => rooms.play(id)));
  expect(await rooms.sumTurns()).toBe(IDS.length);
});

it("returns a result that holds one object twice", async () => {
  const { players, turn } = await rooms.deal("hall", 2);
  expect(players.indexOf(turn)).toBe(2);
});

it("replies to a call that spans keys after the calls that all its threads have made", async () => {
  const send = jest.fn();
  await Promise.all(IDS.map((id) => rooms.sit(id, "ada", { send })));
  for (let round = 0; round < 50; round++) {
    send.mockClear();
    await rooms.announce("closing");
    expect(send).toHaveBeenCalledTimes(IDS.length);
  }
});

it("takes no result from a callback that returns nothing, although another callback has one", async () => {
  const called = Promise.withResolvers<string>();
  await rooms.fetch("hall", () => Promise.resolve(4));
  await rooms.later("hall", 0, (text) => (called.resolve(text), () => "no data"));
  await called.promise;
  expect([await rooms.move("hall"), lines.filter((line) => line.includes("failed"))]).toEqual([5, []]);
});

it("waits for an async function that is passed as a void callback, where the class does", async () => {
  const work = jest.fn(async () => [await rooms.move("hall"), await rooms.move("hall")]) as () => void;
  expect(await rooms.lock("hall", work)).toBe(2);
  await rooms.run("hall", work);
  expect(await rooms.move("hall")).toBe(3);
  await expect(rooms.lock("hall", () => void JSON.parse("{"))).rejects.toThrow(/JSON/);
});

it("stops after the work of the thread pool, beside an interval", async () => {
  const done = jest.fn();
  await rooms.tick("hall");
  await rooms.hash("hall", done);
  await stop(rooms);
  expect(done).toHaveBeenCalledTimes(1);
});

it("spreads drawn keys over the threads, and finds each again", async () => {
  const ids = await Promise.all(IDS.map(() => rooms.create()));
  expect((await rooms.lobby()).map(({ id }) => id)).toEqual([...IDS, ...ids]);
  await Promise.all(ids.map((id) => rooms.close(id)));
  expect(await rooms.count()).toBe(IDS.length);
});

it("keeps the order of a key's events and replies, for a caller that subscribes after an await", async () => {
  const seen: string[] = [];
  const subscribe = async (): Promise<void> => {
    await rooms.move("hall");
    rooms.on("moved", (_, move) => seen.push(`event ${String(move)} for ${String(tenant.getStore())}`));
  };
  const move = (name: string): Promise<unknown> =>
    tenant.run(name, () => rooms.move("hall").then((count) => seen.push(`reply ${String(count)}`)));
  await Promise.all([subscribe(), move("a"), move("b")]);
  expect(seen).toEqual(["event 2 for a", "reply 2", "event 3 for b", "reply 3"]);
});

it("runs a call's microtasks before the next call", async () => {
  expect(await Promise.all([rooms.defer("hall"), rooms.move("hall")])).toEqual([undefined, 101]);
});

it("rejects only the call that changes a built-in, among those of one turn", async () => {
  const mark = (group: string, isLater?: boolean): Promise<unknown> =>
    rooms.mark("hall", group, isLater).catch((error: unknown) => String(error));
  const refusal: unknown = expect.stringContaining("changed a built-in");
  const calls = [mark("a"), mark("constructor"), mark("b"), mark("constructor", true), mark("c")];
  expect(await Promise.all(calls)).toEqual([undefined, refusal, undefined, undefined, undefined]);
});

it("gives a thread one proxy for each handle, whose calls run in the caller's context", async () => {
  const sent: string[] = [];
  const connection = { send: (text: string): void => void sent.push(text) };
  const sit = (name: string): Promise<boolean> => tenant.run(name, () => rooms.sit("hall", "ada", connection));
  expect([await sit("a"), await sit("b")]).toEqual([true, false]);
  expect(sent).toEqual(["ada of a sits", "ada of b sits"]);
  await expect(rooms.sit("hall", "ada", 2 as never)).rejects.toThrow(NotSent);
});

it("keeps the class of an immutable instance in arguments, results and events", async () => {
  const paid: Money[] = [];
  rooms.on("paid", (pot) => paid.push(pot));
  await rooms.pay("hall", new Money(5));
  const pot = await rooms.pay("hall", new Money(2));
  expect([pot.plus(pot).cents, paid.map((money) => money instanceof Money)]).toEqual([14, [true, true]]);
});

it("keeps the class of an instance without methods", async () => {
  expect(await rooms.summarise("hall")).toStrictEqual(new Summary());
});

it("delivers an error whole, with the frames of the method", async () => {
  const error = (await rooms.close("none").catch((thrown: unknown) => thrown)) as Closed;
  expect([error instanceof Closed, error.message, Object.keys(error)]).toEqual([true, "none is closed.", ["room"]]);
  const { errors } = error.cause as AggregateError;
  expect([error.cause instanceof AggregateError, errors[0] instanceof RangeError]).toEqual([true, true]);
  expect(error.stack).toContain("rooms.ts");
});

it("freezes the copy of an object of the state, because a write to it would be lost", async () => {
  const { names, seen } = await rooms.tag("hall", "new");
  expect(() => names.push("vip")).toThrow(/not extensible/);
  expect(() => seen.add("vip")).toThrow(/would be lost/);
  expect(seen).toEqual(new Set());
});

it("freezes only the parts of a new result that are objects of the state", async () => {
  await rooms.tag("hall", "new");
  const list = await rooms.tagsOf("hall");
  expect([list, list[0], list[0]?.names].map((part) => Object.isFrozen(part))).toEqual([false, false, true]);
});

it("refuses writes to the state in an event and in a handle's call, and to its dates", async () => {
  const boards: Board[] = [];
  rooms.on("drawn", (board, fresh) => boards.push(board) + fresh.push(2));
  boards.push(await rooms.draw("hall", (board) => void boards.push(board)));
  expect(boards.map((board) => Object.isFrozen(board))).toEqual([true, true, true]);
  for (const { since } of boards) {
    expect(() => since.setFullYear(2000)).toThrow(/would be lost/);
    expect(since).toEqual(new Date(0));
  }
});

it("refuses one call after a write to a typed array of the state", async () => {
  const { cells } = await rooms.draw("hall", () => undefined);
  await rooms.move("hall");
  cells[0] = 1;
  await expect(rooms.move("hall")).rejects.toThrow(/changed a typed array that it got from draw/);
  expect(await rooms.move("hall")).toBe(2);
});

it("has a clock that moves within a call", async () => {
  expect(await rooms.spin(3)).toBe(true);
});

it("passes the calls of sinks and the console's lines to the application before the reply", async () => {
  const log = jest.spyOn(console, "log").mockReturnValue();
  await rooms.note("hall").finally(() => expect(log.mock.calls).toEqual([["noted hall"]]));
  log.mockRestore();
  expect(heard.splice(0)).toEqual([
    { id: "hall", error: expect.objectContaining({ room: "hall" }) as unknown },
    "hall++",
  ]);
});

it("stops after the timeouts, but not the intervals, and leaves the port's object alone", async () => {
  const done = jest.fn();
  await rooms.tick("hall");
  await rooms.failLater("hall");
  await tenant.run("a", () => rooms.later("hall", 100, done));
  await stop(rooms);
  expect([done.mock.calls, store[Symbol.asyncDispose]]).toEqual([[["hall 1 a"]], expect.any(Function)]);
  expect(store[Symbol.asyncDispose]).not.toHaveBeenCalled();
  expect(lines.join("\n")).toMatch(/a continuation failed.*hall is closed/);
});
