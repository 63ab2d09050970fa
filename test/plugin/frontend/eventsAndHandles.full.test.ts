/** The events and handles of a service that the abstract interpreter analyses, because it is durable or borrows. */
import { handlesOf } from "../../../decorators/schemaTests.ts";
import { describeHosted } from "../../../plugin/describe/describeServices.ts";
import { compileProject } from "../../../plugin/pipeline.ts";
import { openInMemory } from "../../support/openInMemory.ts";

function compile(members: string, options = "", top = "", base = "EventEmitter") {
  const open = openInMemory({
    "rooms.ts": `import { EventEmitter } from "node:events";
      import { Ask, Durable, Every, Service, sink } from "riven";
      import type { Pool, Socket } from "./drivers.d.ts";
      export type Connection = Pick<Socket, "send">;
      ${top}
      @Service(${options}) export class Rooms ${base && `extends ${base}`} {
        @Durable() private readonly counts = new Map<string, number>();
        @Ask() count(room: string): void { this.counts.set(room, (this.counts.get(room) ?? 0) + 1); }
        ${members}
      }`,
    "drivers.d.ts": `export declare class Socket { readyState: number; send(data: string, done?: (error?: Error) => void): void }
      export interface Pool { query(text: string): Promise<{ rows: string[] }> }`,
  });
  const result = compileProject(open);
  const problems = result.diagnostics
    .filter(({ severity }) => severity === "error")
    .map(({ code, message, label, scenario, help }) => [code, message, label, ...scenario, help].join(" "));
  const verdict = (problems.length > 0 ? problems : describeHosted("Rooms", result.protocol, result.rewrite)).join(
    "\n",
  );
  return { ...result, verdict, schema: result.schema?.roles["Rooms"] };
}

const ACCEPTED = /^Rooms is partitioned by room\b/;
const MEMBERS = `private readonly members = new Map<string, Set<Connection>>();
  @Ask() join(room: string, socket: Connection): void {
    this.members.set(room, (this.members.get(room) ?? new Set<Connection>()).add(socket));
  }`;
const BORROWS = '{ borrows: ["move"] }';
const move = (statement: string, parameter = ""): string => `@Ask() move(room: string, to: string, ${parameter}): void {
  this.counts.set(to, this.counts.get(room) ?? 0); this.counts.delete(room); ${statement} }`;
const bump = (
  statement: string,
  parameter = "",
): string => `@Ask() async bump(room: string, ${parameter}): Promise<void> {
  const count = (this.counts.get(room) ?? 0) + 1; this.counts.set(room, count); ${statement} }`;

describe("events", () => {
  it("keep the base class, and reach the schema", () => {
    const { verdict, schema, files } = compile(bump('this.emit("bumped", room, { count });'));
    expect(verdict).toMatch(ACCEPTED);
    expect(schema?.emits).toBe(true);
    expect(files.map(({ text }) => text).join()).toMatch(/class RoomsMain extends EventEmitter/);
  });

  it.each([
    ["a continuation", bump('await Promise.resolve(); count > 1 && this.emit("bumped", ...[room, count]);')],
    ["a method, with an error", bump('this.emit("failed", new Error(room, { cause: new RangeError(`${count}`) }));')],
    ["a timer", bump('setTimeout(() => this.emit("late", this.counts.get(room)), 5);')],
    ["a class with a `#` field", `#seen = new Set<string>(); ${bump('this.#seen.add(room); this.emit("seen");')}`],
    ["a periodic loop", '@Every(50) tick(): void { for (const [room, n] of this.counts) this.emit("tick", room, n); }'],
    [
      "a loop in a timer of the constructor",
      'constructor() { super(); setInterval(() => { for (const room of this.counts.keys()) this.emit("tick", room); }, 50); }',
    ],
  ])("may leave from %s", (_, members) => {
    expect(compile(members).verdict).toMatch(ACCEPTED);
  });

  it("may leave from a base class of the project", () => {
    const top = 'class Base extends EventEmitter { protected tell(room: string): void { this.emit("told", room); } }';
    expect(compile(bump("this.tell(room);"), "", top, "Base").verdict).toMatch(ACCEPTED);
  });

  it("may leave from the methods that do not borrow", () => {
    expect(compile(bump('this.emit("bumped");') + move(""), BORROWS).verdict).toMatch(ACCEPTED);
  });

  it.each([
    [bump('this.on("bumped", () => undefined);'), /^RVN196 a service cannot use `on`/],
    [bump('(this as any).once("bumped", () => undefined);'), /`once` of the service's `EventEmitter`/],
    [bump('if (this.emit("bumped")) this.counts.delete(room);'), /^RVN196 .* the result of `emit`/],
    [bump('super.emit("bumped");'), /^RVN196 a service cannot use `emit`/],
    [bump('super["emit"]("bumped");'), /^RVN196 a service cannot use `super/],
    [bump('const base: EventEmitter = this; if (base.emit("bumped")) return;'), /the result of `emit`, which depends/],
    ["override emit(): boolean { return true; }", /^RVN196 a service cannot override `emit`/],
    ['constructor() { super(); this.emit("ready"); }', /`emit` in a constructor/],
    [bump('this.emit("bumped", { undo: () => this.counts.delete(room) });'), /an event that may carry a function/],
    [bump('this.emit("error", new Error(room, { cause: () => count }));'), /an event that may carry a function/],
    [bump('this.emit("error", new Error(room, { cause: this.counts }));'), /^RVN3/],
    [bump("throw new Error(room, { cause: new Error(room, { cause: this.counts }) });"), /^RVN3/],
    [bump('this.emit("bumped", this);'), /an event that may carry/],
    [bump('this.emit("joined", socket);', "socket: Connection"), /an event that may carry a handle/],
    [bump('this.emit("other", this.counts.get(`${room}/old`));'), /^RVN30/],
    ['@Ask() clear(): void { this.counts.clear(); this.emit("cleared"); }', /^RVN196 `clear` runs on every thread/],
  ])("are refused in case %#", (members, expected) => {
    expect(compile(members).verdict).toMatch(expected);
  });

  it("are refused in a method that borrows", () => {
    expect(compile(move('this.emit("moved", to);'), BORROWS).verdict).toMatch(/^RVN196 `move` borrows/);
  });

  it("are not those of a service that computes ahead, and listens to itself", () => {
    const options = "{ ahead: { count: (room) => room } }";
    expect(compile(bump('this.emit("bumped");'), options).schema?.emits).toBe(true);
    expect(compile(bump('this.on("bumped", () => undefined);'), options).schema?.emits).toBeUndefined();
    const listen = 'const listen = (emitter: EventEmitter): unknown => emitter.on("bumped", () => undefined);';
    expect(compile(bump("listen(this);"), options, listen).schema).not.toHaveProperty("emits");
  });
});

describe("handles", () => {
  const check = (members: string, options = ""): ReturnType<typeof compile> => compile(members, options, "", "");

  it("are kept in volatile state, and are sent as numbers", () => {
    const { verdict, schema } = check(`${MEMBERS}
      @Ask() leave(room: string, socket: Connection): void { this.members.get(room)?.delete(socket); }
      ${bump("for (const socket of this.members.get(room) ?? []) sink(socket).send(String(count));")}`);
    expect(verdict).toMatch(ACCEPTED);
    expect(schema?.handlers["join"]?.payload).toMatchObject({
      properties: [{ name: "room" }, { name: "socket", schema: { kind: "number" }, handle: { send: "void" } }],
    });
  });

  it.each([
    ["an optional callback", bump("sink(done)(count);", "done?: (count: number) => void")],
    [
      "a promise",
      '@Ask() async load(room: string, pool: Pool) { this.counts.set(room, (await pool.query("")).rows.length); }',
    ],
    ["the only argument", '@Ask() greet(socket: Connection): void { sink(socket).send("hello"); }'],
    ["a void method that is awaited", bump("await done(count);", "done: (count: number) => void")],
    [
      "a stored function",
      `private readonly watchers = new Map<string, (count: number) => void>();
       @Ask() watch(room: string, tell: (count: number) => void): void { this.watchers.set(room, sink(tell)); }
       ${bump("this.watchers.get(room)?.(count);")}`,
    ],
    [
      "called in a periodic loop",
      `constructor(private readonly log: Connection) {}
       @Every(50) ping(): void { for (const room of this.counts.keys()) sink(this.log).send(room); }`,
    ],
  ])("may be %s", (_, members) => {
    expect(check(members).verdict).toMatch(ACCEPTED);
  });

  it("reach a constructor only if it cannot be analysed otherwise", () => {
    const handles = (members: string): unknown => {
      const { verdict, schema } = check(members);
      expect(verdict).toMatch(ACCEPTED);
      return schema && handlesOf(schema);
    };
    expect(handles(`constructor(private readonly pool: Pool) {} ${bump("await this.pool.query(room);")}`)).toEqual([
      { member: "constructor", name: "pool", handle: { query: "promise" } },
    ]);
    const withDefault = "constructor(private readonly log: (text: string) => void = () => undefined) {}";
    expect(handles(withDefault + bump("this.log(room);"))).toEqual([]);
    const inSink = "private readonly log; constructor(log: Connection) { this.log = sink(log); }";
    const { parameters } = check(inSink + bump("this.log.send(room);")).schema ?? {};
    expect(parameters).toEqual([{ name: "log", schema: expect.anything() as unknown, sink: { send: "void" } }]);
  });

  it.each([
    [bump("void socket;", "socket: Socket"), /^RVN121/],
    [bump("void options;", "options: { name: string; socket: Connection }"), /^RVN121/],
    [
      bump("tell(() => undefined);", "tell: (undo: () => void) => void"),
      /a call of a handle that may carry a function/,
    ],
    [bump("if ((socket as Socket).readyState) return;", "socket: Connection"), /`readyState` on a handle/],
    [bump("this.counts.set(room, Object.keys(socket).length);", "socket: Connection"), /^RVN/],
    [bump("(tell as any).count = count;", "tell: () => void"), /^RVN/],
    [bump("this.counts.set(room, socket as any);", "socket: Connection"), /a handle/],
    [
      `@Durable() private readonly kept = new Map<string, { socket: Connection }>();
       ${bump("this.kept.set(room, { socket });", "socket: Connection")}`,
      /^RVN122 the durable field/,
    ],
    ["@Ask() echo(socket: Connection): Connection { return socket; }", /^RVN121 the reply/],
    ["@Ask() echo(socket: Connection): unknown { return socket; }", /a handle/],
    [
      `constructor(private readonly socket: Connection) { socket.send(""); } ${bump("this.socket.send(room);")}`,
      /a call of a handle in a constructor/,
    ],
    [
      `private readonly names = new Map<Connection, string>();
       @Ask() name(socket: Connection, name: string): void { this.names.set(socket, name); }`,
      /^RVN/,
    ],
    [
      `private log: Connection | undefined; @Ask() attach(log: Connection): void { this.log = log; }
       ${bump("this.log?.send(room);")}`,
      /^RVN/,
    ],
  ])("are refused in case %#", (members, expected) => {
    expect(check(members).verdict).toMatch(expected);
  });

  it("are neither lent nor passed to a method that borrows", () => {
    expect(check(MEMBERS + move(""), BORROWS).verdict).toMatch(ACCEPTED);
    expect(check(MEMBERS + move("this.members.delete(to);"), BORROWS).verdict).toMatch(/^RVN/);
    expect(check(move("", "_socket: Connection"), BORROWS).verdict).toMatch(/^RVN196 .* cannot take a handle/);
  });
});
