/** Services under a test runner that has not asked for real threads. */
import { createSecretKey } from "node:crypto";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as elapse } from "node:timers/promises";
import { instances, NotSent, OutcomeUnknown, service, start, stop, stopped, system } from "riven/runtime";
import { ambient } from "../../../decorators/ambient.ts";
import type { Pool, PoolComponent } from "../../../runtime/ahead/pool.ts";
import { PredictedFunction } from "../../../runtime/ahead/predictedFunction.ts";
import { Chat, Lobby } from "./chat/chat.ts";
import { heard, Members } from "./chat/members.ts";
import { LIMITS, Offers, printer, type Settings } from "./mocked/offers.ts";
import { Archive, Client, Shop } from "./tenants/protocol.ts";
import rewritten from "./tenants/rewritten/index.ts";

jest.mock("./mocked/rates.ts", () => ({ rateOf: () => 100 }));

const log = (): void => undefined;
let data: string;

beforeEach(() => {
  process.env["RIVEN_THREADS"] = "";
  data = mkdtempSync(join(tmpdir(), "riven-this-thread-"));
});

afterEach(() => {
  jest.useRealTimers();
  jest.restoreAllMocks();
  rmSync(data, { recursive: true });
});

describe("a plain service", () => {
  const open = (given: Partial<Settings> = {}) =>
    service(Offers, { args: [{ extras: new Map([["tea", 1]]), salt: Buffer.from([7]), ...given }], threads: 4, log });

  it("sees a mocked module, clock and random number, as its class does", async () => {
    jest.useFakeTimers({ now: 1000 });
    jest.spyOn(Math, "random").mockReturnValue(0.25);
    const offers = await open();
    const expired = jest.fn();
    offers.on("expired", expired);
    expect(await offers.offer("tea")).toStrictEqual({ price: 101, until: 61_000, luck: 0.25 });
    jest.advanceTimersByTime(60_000);
    expect([await offers.has("tea"), expired.mock.calls]).toEqual([false, [["tea"]]]);
    await stop(offers);
    await stopped(offers);
    await expect(offers.has("tea")).rejects.toThrow(NotSent);
  });

  it("lets a fake clock end a method that has awaited a handle, or pass its deadline", async () => {
    jest.useFakeTimers();
    const offers = await open();
    const outcomes = Promise.allSettled([1000, 9000].map((delay) => offers.wait("tea", () => Promise.resolve(delay))));
    await jest.advanceTimersByTimeAsync(9000);
    expect(await outcomes).toMatchObject([{ value: false }, { reason: expect.any(OutcomeUnknown) as unknown }]);
    await stop(offers);
  });

  it("stops although a call waits for a fake timer", async () => {
    jest.useFakeTimers();
    const offers = await open();
    const outcome = offers.wait("tea", () => Promise.resolve(1)).catch((error: unknown) => error);
    await stop(offers);
    expect(await outcome).toBeInstanceOf(OutcomeUnknown);
  });

  it("follows a method and a constant that are replaced while it runs", async () => {
    const offers = await open();
    jest.spyOn(Offers.prototype, "has").mockReturnValueOnce(true);
    jest.replaceProperty(LIMITS, "milliseconds", 1);
    expect([await offers.has("tea"), await offers.has("tea")]).toEqual([true, false]);
    await offers.offer("tea");
    // Only the constant's new value lets this loop end, and only if the calls leave room for real timers.
    while (await offers.has("tea"));
    await stop(offers);
  });

  it("copies, freezes and refuses as threads do", async () => {
    const extras = new Map([["tea", 1]]);
    const offers = await open({ extras, key: createSecretKey(Buffer.alloc(8)) });
    extras.clear();
    const offer = await offers.offer("tea");
    expect([offer.price, Object.isFrozen(offer)]).toEqual([101, true]);
    const bytes = new Uint8Array(100_000).fill(1);
    const described = offers.describe(bytes);
    bytes.fill(2);
    expect(await described).toEqual([true, "07", "secret", new Uint8Array(100_000).fill(1)]);
    await expect(offers.describe((() => 1) as never)).rejects.toThrow(NotSent);
    await stop(offers);
  });

  it("waits for a near timeout at its stop, and cancels its intervals", async () => {
    const [tick, expired] = [jest.spyOn(printer, "tick"), jest.fn()];
    jest.replaceProperty(LIMITS, "milliseconds", 20);
    const offers = await open();
    offers.on("expired", expired);
    await Promise.all([offers.watch("milk"), offers.offer("tea")]);
    await stop(offers);
    expect([expired.mock.calls, tick.mock.calls.length > 0]).toEqual([[["tea"]], true]);
    tick.mockClear();
    await elapse(5);
    expect(tick).not.toHaveBeenCalled();
  });
});

describe("a hosted service", () => {
  const archive = { store: (room: string, lines: number) => Promise.resolve({ url: `${room}/${String(lines)}` }) };
  const ROOMS = ["a", "b", "c", "d", "e", "f"];

  it("shares its directory with real threads", async () => {
    for (const [round, threads] of ["real", "", "real"].entries()) {
      process.env["RIVEN_THREADS"] = threads;
      const chat = await service(Chat, { args: [archive], data, threads: round === 0 ? 3 : 1, log });
      expect(await Promise.all(ROOMS.map((room) => chat.say(room, "hi")))).toEqual(ROOMS.map(() => round + 1));
      await stop(chat);
    }
  });

  it("has events, handles and spies under a fake clock", async () => {
    jest.useFakeTimers();
    const chat = await service(Chat, { args: [archive], data, threads: 2, log });
    const [said, send, long] = [jest.fn(), jest.fn(), "x".repeat(5000)];
    const spy = jest.spyOn(Chat.prototype, "join");
    chat.on("said", said);
    await chat.join("a", { send });
    await chat.say("a", long);
    expect([said.mock.calls, send.mock.calls]).toEqual([[["a", { number: 1, text: long }]], [[long]]]);
    expect([await chat.save("a"), (await chat.read("a")).all, spy.mock.calls.length]).toEqual(["a/1", [long], 1]);
    jest.spyOn(Chat.prototype, "save").mockResolvedValue("stub");
    expect(await chat.save("a")).toBe("stub");
    await stop(chat);
  });

  it("runs its periodic timer by the fake clock", async () => {
    jest.useFakeTimers();
    const lobby = await service(Lobby, { data, threads: 2, log });
    const open = jest.fn();
    lobby.on("open", open);
    await lobby.open("a");
    await jest.advanceTimersByTimeAsync(50);
    await stop(lobby);
    expect(open).toHaveBeenCalledTimes(2);
  });

  it("calls its sinks and borrows, once in each of two runs", async () => {
    for (const name of ["ada", "bob"]) {
      heard.length = 0;
      const members = await service(Members, { data, threads: 2, ports: { mail: () => ({}) }, log });
      await members.join(name);
      await members.swap(name, "eve");
      await stop(members);
      expect(heard).toEqual(["join", ["audit", name], "hidden", ["field", "swap"]]);
    }
  });

  it("fails as a whole when a stub uses the key of another partition", async () => {
    const chat = await service(Chat, { args: [archive], data, threads: 2, log });
    jest.spyOn(Chat.prototype, "say").mockImplementation(function (this: Chat) {
      return ROOMS.flatMap((room) => this.read(room).all).length;
    });
    void chat.say("a", "hi").catch(() => undefined);
    await expect(stopped(chat)).rejects.toThrow("Chat has stopped, because");
    await stop(await service(Chat, { args: [archive], data, log }));
  });

  it("names both ways out if it needs a loader and has none", async () => {
    jest.replaceProperty(ambient, "isLoaded", undefined);
    await expect(service(Chat, { args: [archive], data, log })).rejects.toThrow(
      /riven\/transformer.*RIVEN_THREADS=real/,
    );
  });
});

it("runs a system that has the option threads on the fake clock", async () => {
  jest.useFakeTimers();
  const note = jest.fn();
  const shop = system({ name: "shop", roles: [instances(Shop, ["s"]), instances(Archive, ["a"])] });
  const running = await start({ system: shop, rewritten, threads: 2, data, ports: { audit: () => ({ note }) }, log });
  await running.connect(Client).send(Archive, "a", "remind", { tenant: "a" });
  await elapse(30);
  expect(note).not.toHaveBeenCalledWith("from a named timer", "a");
  await jest.advanceTimersByTimeAsync(1000);
  await running.stop({ drain: true });
  expect(note).toHaveBeenCalledWith("from a named timer", "a");
});

it.each([
  ["", 0],
  ["real", 1],
])("gives a pure call to a worker only on request, as with %j", (threads, calls) => {
  process.env["RIVEN_THREADS"] = threads;
  const call = jest.fn();
  new PredictedFunction("double", false, {} as PoolComponent, { call } as unknown as Pool).request([1]);
  expect(call).toHaveBeenCalledTimes(calls);
});
