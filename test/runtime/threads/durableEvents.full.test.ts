/** The events, handles, sinks and errors of a durable service, which the abstract interpreter has analysed. */
import { AsyncLocalStorage } from "node:async_hooks";
import { subscribe, unsubscribe } from "node:diagnostics_channel";
import { mkdtempSync, readdirSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { inspect } from "node:util";
import { trace, type TracerProvider } from "@opentelemetry/api";
import { InvalidArgumentError } from "commander";
import { instances, service, start, stop, system, type RunningService } from "riven/runtime";
import { planCluster } from "../../../tools/cluster/deploy/planCluster.ts";
import { runInMemory } from "../../../tools/cluster/load/runInMemory.ts";
import { Chat, Lobby, type Archive } from "./chat/chat.ts";
import { Banned, heard, Members, printer } from "./chat/members.ts";
import rewritten from "./chat/rewritten/index.ts";

const ROOMS = Array.from({ length: 8 }, (_, n) => `room-${String(n)}`);
const TEXTS = Array.from({ length: 20 }, (_, n) => `line ${String(n)}.`);

let data: string;
const running: object[] = [];

beforeEach(() => {
  data = mkdtempSync(join(tmpdir(), "riven-events-"));
});

afterEach(async () => {
  await Promise.all(running.splice(0).map(stop));
  rmSync(data, { recursive: true });
});

async function openChat(store: Archive["store"] = () => Promise.resolve({ url: "" })): Promise<RunningService<Chat>> {
  const chat = await service(Chat, { args: [{ store }], data, threads: 2, log: () => undefined });
  running.push(chat);
  return chat;
}

function isOnDisk(text: string): boolean {
  return readdirSync(data, { recursive: true, withFileTypes: true })
    .filter((entry) => entry.isFile())
    .some(({ parentPath, name }) => readFileSync(join(parentPath, name)).includes(text));
}

it("freezes the state in a result and an event, and keeps the aliases of the result", async () => {
  const chat = await openChat();
  const heardLines: string[][] = [];
  chat.on("read", (lines) => heardLines.push(lines));
  await chat.say("hall", "hello");
  const { all, again, last } = await chat.read("hall");
  expect([all, again === all]).toEqual([["hello"], true]);
  expect([all, ...heardLines, last].map((lines) => Object.isFrozen(lines))).toEqual([true, true, false]);
});

it("delivers the events, calls and replies of a key in order, and after their writes", async () => {
  const chat = await openChat();
  const seen = new Map(ROOMS.map((room) => [room, [] as string[]]));
  const note = (room: string, kind: string, text: string): void =>
    void seen.get(room)?.push(`${kind} ${text}${isOnDisk(text) ? "" : " before its write"}`);
  chat.on("said", (room, { text }) => note(room, "event", text));
  for (const room of ROOMS) await chat.join(room, { send: (text) => note(room, "call", text) });
  const say = async (room: string, text: string): Promise<void> => {
    await chat.say(room, text);
    note(room, "reply", text);
  };
  await Promise.all(TEXTS.flatMap((text) => ROOMS.map((room) => say(room, `${room} ${text}`))));
  for (const [room, lines] of seen)
    expect(lines).toEqual(TEXTS.flatMap((text) => ["event", "call", "reply"].map((kind) => `${kind} ${room} ${text}`)));
});

it("keeps its data in a restart, but neither its handles nor the fields of the emitter", async () => {
  const sent: string[] = [];
  const connection = { send: (text: string): void => void sent.push(text) };
  const first = await openChat();
  for (const room of ROOMS) await Promise.all([first.join(room, connection), first.say(room, room)]);
  expect([await first.leave("room-0", connection), await first.leave("room-0", connection)]).toEqual([true, false]);
  await stop(first);
  expect([isOnDisk("lines"), isOnDisk("_events")]).toEqual([true, false]);

  const second = await openChat();
  const history: string[] = [];
  for (const room of ROOMS) await second.history(room, (text) => void history.push(text));
  const numbers: number[] = [];
  second.on("said", (_, { number }) => numbers.push(number));
  await second.say("room-1", "again");
  expect({ history, sent, numbers }).toEqual({ history: ROOMS, sent: ROOMS, numbers: [2] });
});

it("awaits a handle of its constructor in the caller's context, and adds no span to the caller's trace", async () => {
  const startSpan = jest.fn();
  const context = new AsyncLocalStorage<string>();
  trace.setGlobalTracerProvider({ getTracer: () => ({ startSpan }) } as unknown as TracerProvider);
  try {
    const chat = await openChat((room, lines) =>
      lines === 0
        ? Promise.reject(new RangeError("empty"))
        : Promise.resolve({ url: `${String(context.getStore())}/${room}` }),
    );
    await chat.say("a", "hello");
    expect(await context.run("ada", () => chat.save("a"))).toBe("ada/a");
    await expect(chat.save("b")).rejects.toThrow("empty");
    expect(startSpan).not.toHaveBeenCalled();
  } finally {
    trace.disable();
    context.disable();
  }
});

it("emits for the entries of all partitions, from a timer", async () => {
  const lobby = await service(Lobby, { data, threads: 2, log: () => undefined });
  running.push(lobby);
  await Promise.all(ROOMS.map((room) => lobby.open(room)));
  const counts = new Map(ROOMS.map((room) => [room, 0]));
  await new Promise<void>((resolve) => {
    lobby.on("open", (room) => {
      counts.set(room, (counts.get(room) ?? 0) + 1);
      if (Math.min(...counts.values()) === 3) resolve();
    });
  });
  expect(ROOMS.filter((room) => counts.get(room) === 0)).toEqual([]);
});

async function openMembers(threads: number, lines: string[] = []): Promise<RunningService<Members>> {
  const send = (): Promise<void> => Promise.reject(Object.assign(new InvalidArgumentError("bounced"), { box: 7 }));
  const log = (line: string): void => void lines.push(line);
  const members = await service(Members, { data, threads, ports: { mail: () => ({ send }) }, log });
  running.push(members);
  return members;
}

it("passes the calls of sinks to the application, from each partition and from the coordinator", async () => {
  const lines: string[] = [];
  const heardAfter = async (call: Promise<unknown>): Promise<unknown[]> => (await call, heard.splice(0));
  subscribe("joined", printer.hear);
  // The data keeps its two partitions, which then share a thread with their coordinator.
  for (const threads of [2, 1]) {
    const members = await openMembers(threads, lines);
    for (const name of ROOMS) {
      expect(await heardAfter(members.join(name))).toEqual(["join", ["audit", name], "hidden", name]);
      expect(await heardAfter(members.show(name))).toMatchObject([["field", { aliases: [name] }]]);
    }
    for (const name of ROOMS) await members.swap("room-0", name);
    expect(await members.shout("room-0", true)).toBe(true);
    expect(lines.join()).toContain("too large");
    await members.clear();
    await stop(members);
    expect(heard.splice(0).map(String).sort()).toEqual([...ROOMS.map(() => "field,swap"), "top,clear", "top,clear"]);
  }
  unsubscribe("joined", printer.hear);
});

it("calls a sink in the caller's context", async () => {
  const [members, context] = [await openMembers(2), new AsyncLocalStorage<string>()];
  const seen = new Set<unknown>();
  const hear = jest.spyOn(printer, "hear").mockImplementation(() => void seen.add(context.getStore()));
  await context.run("ada", () => members.join("a")).finally(() => hear.mockRestore());
  context.disable();
  expect([...seen]).toEqual(["ada"]);
});

it("sends errors whole, but for their private members and a port's classes", async () => {
  const members = await openMembers(2);
  const failureOf = (call: Promise<unknown>): Promise<unknown> => call.catch((error: unknown) => error);
  await members.join("a");
  heard.length = 0;
  const invalid = (await failureOf(members.check(""))) as AggregateError;
  expect(invalid.name).toBe("AggregateError");
  expect(invalid.errors).toEqual([expect.any(InvalidArgumentError)]);

  const banned = ((await failureOf(members.ban("a"))) as Error).cause as Banned;
  expect([banned instanceof Banned, [...banned.member.tags]]).toEqual([true, ["a"]]);
  expect(inspect(banned, { showHidden: true, depth: 5 })).not.toContain("a secret");

  const bounced = await failureOf(members.greet("a"));
  expect(bounced).toMatchObject({ message: "bounced", box: 7 });
  expect(bounced).not.toBeInstanceOf(InvalidArgumentError);

  const emitted: Error[] = [];
  members.on("failed", (error) => emitted.push(error));
  await members.complain("b");
  expect(emitted.map((error) => [String(error), String(error.cause)])).toEqual([
    ["RangeError: b", "TypeError: unknown"],
  ]);
});

it("is refused by a cluster, by start and by riven run", async () => {
  const refusal =
    /^Lobby extends EventEmitter, so it runs only on the threads of an application\. Start it with service/;
  const lobby = { ...system({ name: "lobby", roles: [instances(Lobby, 1)] }), schema: rewritten.schema };
  expect(() => planCluster({ system: lobby }, {})).toThrow(refusal);
  await expect(start({ system: lobby, data })).rejects.toThrow(refusal);
  await expect(runInMemory(lobby)).rejects.toThrow(refusal);
});
