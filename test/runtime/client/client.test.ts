import { context, trace, type Span, type SpanContext, type TracerProvider } from "@opentelemetry/api";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { On, peers, Role, type Ref } from "riven";
import { instances, NotSent, OutcomeUnknown, system, type EmbeddedSystem } from "riven/runtime";
import { start } from "../../support/start.ts";
import * as counter from "../../fixtures/counter/protocol.ts";
import counterRewrite from "../../fixtures/counter/rewritten/index.ts";
import counterSystem from "../../fixtures/counter/run.ts";
import * as voting from "../../../samples/voting/protocol.ts";
import votingRewrite from "../../../samples/voting/rewritten/index.ts";
import votingSystem from "../../../samples/voting/run.ts";

@Role({ external: true })
abstract class Caller {
  abstract yes(m: { id: string; times: number }): void;
  abstract no(m: { id: string; reason: string }): void;
}

@Role()
class Oracle {
  private readonly asked = new Map<string, number>();
  private readonly callers = peers(() => Caller);

  @On() ask(m: { id: string; ignore: number }, from: Ref<Caller>): void {
    const times = (this.asked.get(m.id) ?? 0) + 1;
    this.asked.set(m.id, times);
    if (m.ignore < 0) from.no({ id: m.id, reason: "negative" });
    else if (times > m.ignore) from.yes({ id: m.id, times });
  }

  @On() announce(m: { id: string }): void {
    for (const caller of this.callers) caller.yes({ id: m.id, times: 0 });
  }
}

class Driver extends Caller {
  request(): undefined {}
  yes(): void {}
  no(): void {}
}

const oracle = system({ name: "oracle", roles: [instances(Oracle, ["o"])], clients: { driver: Driver } });
const byId = { answers: ["yes", "no"], by: "id" } as const;
let running: EmbeddedSystem;
afterEach(() => running.stop());

describe("a call", () => {
  beforeEach(async () => {
    running = await start({ system: oracle });
  });

  it("resolves with the answer that has its key, whose kind narrows the payload", async () => {
    const client = running.connect(Caller);
    const answers = await Promise.all(
      [-1, 0].map((ignore) => client.call(Oracle, "o", "ask", { id: String(ignore), ignore }, byId)),
    );
    expect(answers.map((answer) => (answer.kind === "no" ? answer.payload.reason : answer.payload.times))).toEqual([
      "negative",
      1,
    ]);
    expect(answers[0]?.from).toEqual({ role: "Oracle", id: "o" });
  });

  it("is checked by the compiler", () => {
    const client = running.connect(Caller);
    const misuses = () => [
      // @ts-expect-error -- the role has no such handler
      client.call(Oracle, "o", "tell", { id: "a", ignore: 0 }, byId),
      // @ts-expect-error -- the payload lacks a property
      client.call(Oracle, "o", "ask", { id: "a" }, byId),
      // @ts-expect-error -- the client has no such message
      client.call(Oracle, "o", "ask", { id: "a", ignore: 0 }, { answers: ["maybe"], by: "id" }),
      // @ts-expect-error -- the answer does not have that property
      client.call(Oracle, "o", "ask", { id: "a", ignore: 0 }, { answers: ["yes"], by: "ignore" }),
    ];
    expect(misuses).toBeDefined();
  });

  it("is sent once unless resend is set", async () => {
    const client = running.connect(Caller);
    await expect(client.call(Oracle, "o", "ask", { id: "a", ignore: 1 }, { ...byId, deadline: 20 })).rejects.toThrow(
      OutcomeUnknown,
    );
    const answer = await client.call(Oracle, "o", "ask", { id: "a", ignore: 3 }, { ...byId, resend: 1 });
    expect(answer.payload).toEqual({ id: "a", times: 4 });
  });

  it("has an unknown outcome if it is aborted or closed after it has left, and otherwise is not sent", async () => {
    const client = running.connect(Caller);
    const ask = (id: string, signal?: AbortSignal) =>
      client.call(Oracle, "o", "ask", { id, ignore: 9 }, { ...byId, signal });
    const controller = new AbortController();
    const calls = [ask("a", controller.signal), ask("a"), ask("b")];
    controller.abort("enough");
    calls.push(ask("c", controller.signal));
    void client.close();
    calls.push(ask("d"));
    expect(
      (await Promise.allSettled(calls)).map((one) => (one.status === "rejected" ? String(one.reason) : "")),
    ).toEqual([
      "OutcomeUnknown: ask to Oracle/o was sent, but it was aborted before an answer arrived.",
      "NotSent: ask to Oracle/o was not sent: another call with the same id is waiting for yes.",
      "OutcomeUnknown: ask to Oracle/o was sent, but the client was closed before an answer arrived.",
      "NotSent: ask to Oracle/o was not sent: it was aborted.",
      "NotSent: ask to Oracle/o was not sent: the client is closed.",
    ]);
  });

  it("names the nodes if its destination does not exist", async () => {
    await expect(running.connect(Caller).send(Oracle, "p", "announce", { id: "a" })).rejects.toThrow(
      "there is no such node; there are o.",
    );
  });
});

describe("a protocol that iterates over its clients", () => {
  it("reaches those that are listed", async () => {
    running = await start({ system: oracle, clients: { Caller: ["x", "y"] } });
    const clients = [running.connect(Caller), running.connect(Caller)];
    const heard = clients.map(
      (client) => new Promise((resolve) => client.on("yes", ({ id }) => resolve(`${client.id} ${id}`))),
    );
    await clients[0]?.send(Oracle, "o", "announce", { id: "news" });
    expect(await Promise.all(heard)).toEqual(["x news", "y news"]);
    expect(() => running.connect(Caller, { id: "z" })).toThrow("There is no Caller z. There are: x, y.");
  });

  it("fails with the fix if they are not listed", async () => {
    const logged = new Promise((log) => {
      void start({ system: oracle, log }).then((started) =>
        (running = started).connect(Caller).send(Oracle, "o", "announce", { id: "a" }),
      );
    });
    expect(await logged).toMatch(/announce failed.*iterates over the nodes of Caller.*List their ids/);
  });
});

describe("an embedded system without a load driver", () => {
  const program = { system: counterSystem, rewritten: counterRewrite };
  const increment = async (name: unknown): Promise<number> => {
    const client = running.connect(counter.Client);
    return client.ask(counter.Counters, "counters", "increment", { name: name as string });
  };

  it("accepts an object of a wider type", async () => {
    running = await start(program);
    const wider = { name: "a", title: "" };
    expect(await running.connect(counter.Client).ask(counter.Counters, "counters", "increment", wider)).toBe(1);
  });

  it("keeps durable state in its partitions across starts", async () => {
    const data = mkdtempSync(join(tmpdir(), "riven-embedded-"));
    for (const expected of [1, 2]) {
      running = await start({ ...program, data });
      expect(await Promise.all(["a", "b", "c", "d"].map(increment))).toEqual([expected, expected, expected, expected]);
      await expect(start({ ...program, data })).rejects.toThrow("Another run uses the data");
      await running.stop();
    }
    rmSync(data, { recursive: true });
  });

  it("does not send an ill-typed payload", async () => {
    running = await start(program);
    await expect(increment(1)).rejects.toThrow(NotSent);
    await expect(increment(1)).rejects.toThrow("payload.name is 1, but must be a string");
  });
});

it("records one span for each fragment of a sampled call, and none for another call", async () => {
  const spans: { name: string; id: string; parent: string | undefined }[] = [];
  let isSampled = false;
  const startSpan = (name: string, _: unknown, parent = context.active()): Span => {
    const spanId = String(spans.length + 1).padStart(16, "0");
    const spanContext: SpanContext = { traceId: "a".repeat(32), spanId, traceFlags: Number(isSampled) };
    spans.push({ name, id: spanId, parent: trace.getSpanContext(parent)?.spanId });
    return trace.wrapSpanContext(spanContext);
  };
  trace.setGlobalTracerProvider({ getTracer: () => ({ startSpan }) } as unknown as TracerProvider);
  running = await start({ system: votingSystem, rewritten: votingRewrite });
  const client = running.connect(voting.Client);
  const propose = (id: string) =>
    client.call(
      voting.Leader,
      "leader",
      "propose",
      { id, payload: new Uint8Array() },
      { answers: ["decided"], by: "id" },
    );
  await propose("unsampled");
  expect(spans.splice(0)).toHaveLength(1);
  isSampled = true;
  await propose("sampled");
  trace.disable();
  const pathOf = (id: string | undefined): readonly string[] =>
    spans.filter((span) => span.id === id).flatMap(({ name, parent }) => [...pathOf(parent), name]);
  expect(spans).toHaveLength(10);
  expect(pathOf(spans.at(-1)?.id)).toEqual([
    "Leader.propose",
    "Leader.propose",
    "Leader.sendVote",
    "Participant.vote",
    "Leader.voted",
    "Client.decided",
  ]);
});
