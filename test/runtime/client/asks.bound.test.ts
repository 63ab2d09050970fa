/** Requests between an application, two roles and an external service, in one process and over TLS. */
import { Ask, On, peer, Role, type Ref } from "riven";
import { instances, NotSent, OutcomeUnknown, system, type Client as Connected } from "riven/runtime";
import { start } from "../../../runtime/embedded/start.ts";
import type { ProtocolSchema } from "../../../decorators/schema.ts";
import { LocalCluster } from "../tcp/process/localCluster.ts";

@Role({ external: true, asks: ["confirm"] })
abstract class Client {
  abstract confirm(m: { text: string }): Promise<{ ok: boolean }>;
}

@Role()
class Speller {
  @Ask() upper(m: { text: string }): string {
    if (m.text === "") throw Object.assign(new RangeError("The text is empty."), { code: "EMPTY" });
    return m.text.toUpperCase();
  }

  @Ask({ parameters: ["words", "separator"] }) join(words: readonly string[], separator = "-"): string {
    return words.join(separator);
  }
}

@Role()
class Desk {
  private readonly speller = peer(() => Speller);
  private separator: string | undefined;

  @Ask() async submit(m: { text: string }, from: Ref<Client>): Promise<{ text: string }> {
    if (m.text === "forbidden") throw new Error("The text is forbidden.");
    const text = await this.speller.upper(m);
    await new Promise((resolve) => setImmediate(resolve));
    const { ok } = await from.confirm({ text });
    return { text: ok ? text : m.text };
  }

  @Ask({ parameters: ["text", "times"] }) repeat(text: string, times = 2): Promise<string> {
    return this.speller.join(Array<string>(times).fill(text), this.separator);
  }

  @On({ parameters: ["separator"] }) separate(separator?: string): void {
    this.separator = separator;
  }

  @Ask({ parameters: ["value"] }) print(value: unknown): string {
    return JSON.stringify(value);
  }

  @Ask() find(m: { text: string }): { text: string } {
    return new Map<string, { text: string }>().get(m.text) as { text: string };
  }

  @Ask({ deadline: 50 }) never(): Promise<void> {
    return new Promise(() => undefined);
  }
}

const record = (name: string, kind: "string" | "boolean") =>
  ({ kind: "object", properties: [{ name, schema: { kind } }] }) as const;
const text = record("text", "string");
const repetition = {
  kind: "object",
  properties: [...text.properties, { name: "times", schema: { kind: "number" }, optional: true }],
} as const;
const role = { external: false, parameters: [], durable: {} };
const schema: ProtocolSchema = {
  definitions: {},
  roles: {
    Client: {
      ...role,
      external: true,
      handlers: { confirm: { payload: text, reply: record("ok", "boolean"), senders: ["Desk"] } },
    },
    Speller: {
      ...role,
      handlers: {
        upper: { payload: text, reply: { kind: "string" }, senders: ["Desk"] },
        join: { payload: { kind: "unknown" }, reply: { kind: "string" }, senders: ["Desk"] },
      },
    },
    Desk: {
      ...role,
      handlers: {
        submit: { payload: text, reply: text, senders: ["Client"] },
        find: { payload: text, reply: text, senders: ["Client"] },
        repeat: { payload: repetition, reply: { kind: "string" }, senders: ["Client"] },
        print: { payload: { kind: "unknown" }, reply: { kind: "string" }, senders: ["Client"] },
        separate: { payload: { kind: "unknown" }, senders: ["Client"] },
        never: { reply: { kind: "undefined" }, senders: ["Client"] },
      },
    },
  },
};
const program = { system: system({ name: "desk", roles: [instances(Desk, ["desk"]), instances(Speller, 1)], schema }) };

type Opened = readonly [client: Connected<Client>, close: () => Promise<void>];

async function embedded(): Promise<Opened> {
  const running = await start({ ...program, log: () => undefined });
  return [running.connect(Client), () => running.stop()];
}

async function overTls(): Promise<Opened> {
  const cluster = await LocalCluster.plan(program);
  await cluster.up();
  return [await cluster.connect(Client), () => cluster.close()];
}

describe.each([embedded, overTls])("a request (%p)", (open) => {
  let [client, close] = [] as unknown as Opened;
  beforeAll(async () => ([client, close] = await open()));
  afterAll(() => close());
  const submit = (text: string): Promise<{ text: string }> =>
    client.ask(Desk, "desk", "submit", { text }, { deadline: 60_000 });

  it("passes separate arguments to a handler that lists its parameters", async () => {
    const desk = client.at(Desk, "desk", { deadline: 60_000 });
    expect(await desk.repeat("a")).toBe("a-a");
    expect(await client.ask(Desk, "desk", "repeat", ["b", 3], { deadline: 60_000 })).toBe("b-b-b");
    expect(await desk.find({ text: "a" })).toBeUndefined();
    await expect(desk.separate()).resolves.toBeUndefined();
    // @ts-expect-error -- the second parameter is a number
    await expect(desk.repeat("a", "3")).rejects.toThrow(/payload\.times/);
  });

  it("passes an array to a handler with one listed parameter as that argument", async () => {
    const options = { deadline: 60_000 };
    expect(await client.at(Desk, "desk", options).print([1, 2])).toBe("[1,2]");
    expect(await client.ask(Desk, "desk", "print", [1, 2], options)).toBe("[1,2]");
    await client.send(Desk, "desk", "separate", undefined);
  });

  it("resolves with the reply of a handler that asks a role and the application", async () => {
    const remove = client.answer("confirm", ({ text }) => Promise.resolve({ ok: text !== "B" }));
    expect(await Promise.all(["a", "b", "c"].map(submit))).toEqual([{ text: "A" }, { text: "b" }, { text: "C" }]);
    remove();
    await expect(submit("a")).rejects.toThrow(/does not answer confirm/);
  });

  it("rejects with the error of a handler two requests away", async () => {
    await expect(submit("")).rejects.toMatchObject({
      name: "RangeError",
      message: "The text is empty.",
      code: "EMPTY",
    });
  });

  it("rejects a reply of the wrong type, and tolerates undeclared properties", async () => {
    client.answer("confirm", () => ({ ok: 1 }) as never);
    await expect(submit("a")).rejects.toThrow(/reply of Client\/.* to confirm is invalid: reply.ok is 1, but must be/);
    client.answer("confirm", () => null as never);
    await expect(submit("a")).rejects.toThrow("add `| null` to the type of the result.");
    client.answer("confirm", () => ({ ok: true, more: 1 }));
    expect(await submit("a")).toEqual({ text: "A" });
  });

  it("gives the application a missing entry that the type of the reply omits", async () => {
    expect(await client.ask(Desk, "desk", "find", { text: "a" }, { deadline: 60_000 })).toBeUndefined();
  });

  it("fails with NotSent when it is invalid, and with OutcomeUnknown at the handler's deadline", async () => {
    await expect(submit(1 as never)).rejects.toThrow(NotSent);
    const late = client.ask(Desk, "desk", "never", undefined);
    await expect(late).rejects.toThrow(OutcomeUnknown);
    await expect(late).rejects.toThrow("the deadline of 50 ms passed");
  });
});

it("types a request to a generic role", async () => {
  @Role()
  class Echo<T> {
    @Ask() echo(m: { value: T }): T {
      return m.value;
    }
  }
  const handlers = { echo: { payload: { kind: "unknown" }, reply: { kind: "unknown" }, senders: ["Client"] } } as const;
  const echoing = {
    definitions: {},
    roles: { Client: { ...role, external: true, handlers: {} }, Echo: { ...role, handlers } },
  };
  const running = await start({
    system: system({ name: "echo", roles: [instances(Echo, ["echo"])], schema: echoing }),
  });
  await expect(running.connect(Client).ask(Echo, "echo", "echo", { value: 1 })).resolves.toBe(1);
  await running.stop();
});

it("logs a handler's bug although rejected requests have exhausted their share of the log", async () => {
  const lines: string[] = [];
  const running = await start({ ...program, log: (line) => lines.push(line) });
  const desk = running.connect(Client).at(Desk, "desk", { deadline: 60_000 });
  for (const text of [...Array<string>(30).fill("forbidden"), ""]) await desk.submit({ text }).catch(() => undefined);
  await running.stop();
  expect(lines.filter((line) => line.includes("The text is forbidden."))).toHaveLength(20);
  expect(lines).toContainEqual(expect.stringContaining("RangeError: The text is empty."));
});
