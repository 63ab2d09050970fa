import * as fc from "fast-check";
import { ApplicationClient } from "../../../../../runtime/client/client.ts";
import { NotSent } from "../../../../../runtime/client/notSent.ts";
import type { Client } from "../../../../../runtime/client/clientTypes.ts";
import { nextTurn } from "../../../../../runtime/wire/asyncContext.ts";
import { ClientRuntime } from "../../../../../runtime/client/clientRuntime.ts";
import { clientBarriers } from "../../../../../runtime/parts/coordination/barriers/clientBarriers.ts";
import { NodeRuntime } from "../../../../../runtime/host/nodeRuntime.ts";
import { partitionOf } from "../../../../../runtime/wire/routing/partitionOf.ts";
import type { HandlerRoute, LevelRoute, RoleRoutes } from "../../../../../runtime/wire/routing/routingTable.ts";
import type { Deployment } from "../../../../../runtime/system/deployment.ts";
import { deploy } from "../../../../../runtime/system/deploy.ts";
import { printInstance, type DeployedInstance } from "../../../../../runtime/wire/address.ts";
import { MessageList } from "../../../../../runtime/wire/arrival.ts";
import type { Message } from "../../../../../runtime/wire/message.ts";
import { FENCE, FENCE_PASSED } from "../../../../../runtime/wire/reservedHandlers.ts";
import { directTransport, type Receive, type Transport } from "../../../../../runtime/wire/transport.ts";
import { ALL_PARTS } from "../../../../../runtime/parts/allParts.ts";
import { start } from "../../../../support/start.ts";
import { Network, select, until } from "../../../tcp/transport/network.ts";
import { buildPrices, KINDS, step, type Step } from "./prices.ts";
import { register, rewrittenRegister } from "./register.ts";
import { messageTo } from "../../../../support/messages.ts";

const prices = buildPrices();
const KEYS = [0, 1, 2, 3, 4, 5];
const puts = KEYS.map((key) => step("put", key));
const gets = KEYS.map((key) => step("get", key));
const scripts = fc.array(
  fc.tuple(fc.constantFrom(...KINDS), fc.nat(5), fc.nat(50)).map((args) => step(...args)),
  { minLength: 8, maxLength: 24 },
);
const turn = (): Promise<void> => new Promise((resolve) => nextTurn(resolve));

function resultsOfOriginal(steps: readonly Step[]): readonly unknown[] {
  const cache = new prices.Cache();
  return steps.map((one) => cache[one.kind](one));
}

const closers: (() => Promise<void>)[] = [];
afterEach(async () => {
  jest.useRealTimers();
  await Promise.all(closers.splice(0).map((close) => close()));
});

/** Runs the cache and a client as one process per instance, on ordered links that deliver only on request. */
class Links {
  readonly sent: Message[] = [];
  readonly log: string[] = [];
  readonly runtimes = new Map<number, NodeRuntime | ClientRuntime>();
  readonly client: Client<object>;
  readonly self: DeployedInstance;
  isDown = (_: DeployedInstance): boolean => false;
  lacksCredit = false;
  readonly #queues = new Map<string, Message[]>();
  readonly #receivers = new Map<number, Receive>();
  readonly #deployment: Deployment;

  /** @param ofClient The program of the client, if it has another routing table. */
  constructor(
    readonly program = prices,
    ofClient = program,
  ) {
    this.#deployment = deploy(program.system, program);
    const own = deploy(ofClient.system, ofClient);
    this.self = select(own, "Client")[0] as DeployedInstance;
    this.restart();
    const runtime = new ClientRuntime({
      deployment: own,
      parts: { barriers: clientBarriers, spans: () => undefined },
      log: (line) => this.log.push(line),
      transport: ({ receive, onAdmitted }) => this.#transportOf(this.self, receive, onAdmitted),
    });
    this.runtimes.set(this.self.number, runtime);
    closers.push(() => runtime.stop());
    this.client = new ApplicationClient(this.self, { runtime, close: () => runtime.stop() });
  }

  /** Begins a new incarnation of the cache, and loses the messages in flight. */
  restart(): void {
    this.#queues.clear();
    for (const instance of select(this.#deployment, "Cache")) this.#open(instance);
  }

  /** Tells the client that its links have been reset. */
  reset(): void {
    this.runtimes.get(this.self.number)?.fences?.forget(select(this.#deployment, "Cache"));
  }

  call(steps: readonly Step[], deadline = 600_000): Promise<unknown[]> {
    const cache = this.client.at(this.program.Cache, "cache", { deadline });
    return Promise.all(steps.map((one) => cache[one.kind](one)));
  }

  /** Delivers messages until none is left, from the links that `choose` picks. */
  async run(choose = (): number => 0): Promise<void> {
    for (;;) {
      await turn();
      const ready = [...this.#queues.values()].filter(([first]) => first && !this.isDown(first.destination));
      const message = ready.at(choose() % ready.length)?.shift();
      if (message === undefined) return;
      this.#receivers.get(message.destination.number)?.(new MessageList([message]));
    }
  }

  #transportOf(instance: DeployedInstance, receive: Receive, onSent?: (message: Message) => void): Transport {
    const enqueue = (messages: readonly Message[]): void => {
      for (const message of messages) {
        const link = [instance.number, message.destination.number].join();
        this.#queues.set(link, [...(this.#queues.get(link) ?? []), message]);
        this.sent.push(message);
        onSent?.(message);
      }
    };
    this.#receivers.set(instance.number, receive);
    return {
      ...directTransport(enqueue),
      isDisconnected: (member) => this.isDown(member),
      wouldHold: () => this.lacksCredit,
    };
  }

  #open(instance: DeployedInstance): void {
    const runtime = new NodeRuntime({
      parts: ALL_PARTS,
      deployment: this.#deployment,
      instances: [instance],
      log: (line) => this.log.push(line),
      onStorageFailure: ({ message }) => this.log.push(message),
      transport: (receive) => this.#transportOf(instance, receive),
    });
    this.runtimes.set(instance.number, runtime);
    closers.push(() => runtime.stop());
    runtime.start();
  }
}

it("is tested on every kind of route", () => {
  const { handlers } = prices.rewritten.routing.roles["Cache"] ?? {};
  expect(handlers).toMatchObject({
    clear: { replicated: {} },
    size: { replicated: { sends: { reply: { sealed: [{}] } } } },
    raise: { escalates: expect.any(String) as string, level: { field: "floor" } },
    bump: { level: { by: "m.n > 45 ? Infinity : -Infinity" } },
    copy: { borrows: {} },
  });
});

describe("a client with many calls in flight", () => {
  it("gets the results of the original, whichever links are slow", async () => {
    await fc.assert(
      fc.property(scripts, fc.iterator(fc.nat(11), { minLength: Infinity }), async (script, choices) => {
        const links = new Links();
        const results = links.call([...script, ...gets]);
        await links.run(() => choices.next().value as number);
        expect(await results).toEqual(resultsOfOriginal([...script, ...gets]));
      }),
      { numRuns: 60 },
    );
  });

  it("needs no fence between keyed messages, or after a reply", async () => {
    const links = new Links();
    for (const steps of [[...puts, ...gets], [step("size")], gets]) await Promise.all([links.call(steps), links.run()]);
    expect(links.sent.filter(({ handler }) => handler === FENCE)).toEqual([]);
  });

  it("is fenced only at the coordinator if the network is declared unordered", async () => {
    const links = new Links(buildPrices('export const network = "unordered";'));
    const results = links.call([
      ...KEYS.map((key) => step("raise", key, key)),
      step("clear"),
      step("put"),
      step("size"),
    ]);
    expect(links.sent.map(({ handler }) => handler)).toEqual(KEYS.map(() => "raise"));
    await links.run();
    expect((await results).at(-1)).toBe(1);
  });

  it("goes on after a new incarnation has lost its message and its fence", async () => {
    jest.useFakeTimers();
    const links = new Links();
    const results = links.call([step("clear"), ...puts, step("size")]);
    await turn();
    expect(links.sent.map(({ handler }) => handler)).toEqual(["clear", FENCE]);
    links.restart();
    jest.advanceTimersByTime(1000);
    await links.run();
    expect((await results).at(-1)).toBe(6);
  });

  it("withdraws a round that lacks a partition at its deadline, and then reaches the others", async () => {
    jest.useFakeTimers();
    const links = new Links();
    await Promise.all([links.call([step("put", 0, 7), step("get")]), links.run()]);
    const owner = links.sent[0]?.destination.partition;
    links.isDown = ({ role, component, partition }) => role === "Cache" && component === "main" && partition !== owner;
    const cleared = links.call([step("clear")], 6000).catch((error: unknown) => error);
    const read = links.call([step("get")]);
    jest.advanceTimersByTime(6100);
    await links.run();
    expect([await cleared, await read]).toEqual([expect.any(NotSent), [7]]);
    expect(links.log).toEqual([expect.stringContaining("2 messages to Cache/cache have waited at a fence")]);
  });
});

describe("a sender that predicts escalation", () => {
  const raises = (n: number, kind: Step["kind"] = "raise"): Step[] => KEYS.map((key) => step(kind, key, n));

  /** Returns the results of some steps, and the number of their fences. The newest link delivers first. */
  async function run(links: Links, steps: readonly Step[]) {
    links.sent.length = 0;
    const [results] = await Promise.all([links.call(steps), links.run(() => -1)]);
    return { results, fences: links.sent.filter(({ handler }) => handler === FENCE).length };
  }

  /** Returns links whose client has had the level 20 confirmed by every partition. */
  async function confirmed(...programs: ConstructorParameters<typeof Links>): Promise<Links> {
    const links = new Links(...programs);
    await run(links, [...raises(20), ...raises(20)]);
    return links;
  }

  /** Returns the prices that puts store after a rise of the floor, which they add. */
  async function pricesAfter(links: Links, rise: Step): Promise<unknown[]> {
    const { results } = await run(links, [rise, ...puts, ...gets]);
    return results.slice(-gets.length);
  }

  function withLevel(handler: string, level: Partial<LevelRoute>): typeof prices {
    const { routing } = prices.rewritten;
    const cache = routing.roles["Cache"] as RoleRoutes;
    const route = cache.handlers[handler] as HandlerRoute;
    const forged = { ...route, level: { ...(route.level as LevelRoute), ...level } };
    const roles = { ...routing.roles, Cache: { ...cache, handlers: { ...cache.handlers, [handler]: forged } } };
    return { ...prices, rewritten: { ...prices.rewritten, routing: { ...routing, roles } } };
  }

  const all = (price: number): number[] => KEYS.map(() => price);

  it("needs no fence up to a confirmed level, or for a payload that fails its guard", async () => {
    const links = await confirmed();
    expect((await run(links, [...raises(20), ...gets, ...raises(3), ...raises(45, "bump")])).fences).toBe(0);
  });

  it.each([
    [step("raise", 0, 21), 21],
    [{ ...step("raise"), n: Infinity }, Infinity],
    [step("bump", 0, 46), 21],
  ])("keeps the order after %j", async (rise, floor) => {
    expect(await pricesAfter(await confirmed(), rise)).toEqual(all(floor));
  });

  it("would reorder its messages after a wrong prediction", async () => {
    const links = await confirmed(prices, withLevel("raise", { of: () => 0 }));
    expect(await pricesAfter(links, step("raise", 0, 21))).toContain(20);
  });

  it("does not predict for a partition of another version", async () => {
    const links = await confirmed(prices, withLevel("raise", { of: () => 0, by: "0" }));
    expect(await pricesAfter(links, step("raise", 0, 21))).toEqual(all(21));
  });

  it.each([NaN, "1", null])("takes the level %p for wide", async (level) => {
    const links = await confirmed(prices, withLevel("raise", { of: () => level as number }));
    expect(await pricesAfter(links, step("raise", 0, 21))).toEqual(all(21));
  });

  it("gets no mark for messages that have thrown before they raised the field", async () => {
    const links = await confirmed();
    const failing = raises(30).map((raise) => ({ ...raise, a: -1 }));
    await run(links, [...failing, ...failing]);
    expect(await pricesAfter(links, step("raise", 0, 30))).toEqual(all(30));
  });

  it("cannot probe the field with messages that throw", async () => {
    const links = await confirmed();
    await run(links, [step("bump", 0, 46), ...raises(21).map((raise) => ({ ...raise, a: -1 }))]);
    expect((await run(links, raises(21))).fences).toBeGreaterThan(0);
  });

  it("would reorder its messages after a restart, unless it forgot its marks", async () => {
    const [unaware, aware] = [await confirmed(), await confirmed()];
    unaware.restart();
    expect(await pricesAfter(unaware, step("raise", 0, 20))).toContain(0);
    aware.restart();
    aware.reset();
    expect(await pricesAfter(aware, step("raise", 0, 20))).toEqual(all(20));
  });

  it("ignores the marks of a fence that left before a reset", async () => {
    const links = new Links();
    await run(links, [...raises(20), ...raises(20)]);
    const answers = links.sent.filter(({ handler }) => handler === FENCE_PASSED);
    links.restart();
    links.reset();
    links.runtimes.get(links.self.number)?.transport.send(answers);
    await links.run();
    expect(await pricesAfter(links, step("raise", 0, 20))).toEqual(all(20));
  });

  it("fences a message that waits for credit, and so may reach the next incarnation", async () => {
    const links = await confirmed();
    links.lacksCredit = true;
    links.restart();
    expect(await pricesAfter(links, step("raise", 0, 20))).toEqual(all(20));
  });

  it("cannot store NaN in the field", async () => {
    await expect(new Links().call([step("raise", 0, NaN)])).rejects.toThrow("NaN");
  });

  it("stops a partition on which a covered message escalates", async () => {
    const links = new Links(withLevel("raise", { of: () => 0 }));
    await run(links, [step("raise", 0, 1)]);
    expect(links.log).toEqual([expect.stringContaining("raise has escalated, although its level rules that out")]);
  });

  it("stops the partitions whose field falls", async () => {
    const links = new Links(withLevel("bump", { field: "credit" }));
    await run(links, [step("bump", 0, 46)]);
    expect(links.log[0]).toContain("credit has fallen");
  });

  it("forgets its marks when a link over TCP is reset, and knows which messages that link would hold", async () => {
    const network = new Network();
    closers.push(() => network.close());
    const deployment = deploy(prices.system, prices);
    const first = await network.start(deployment, "Cache", { withHosts: true });
    await network.start(deployment, "Server");
    const client = await network.start(deployment, "Client", { withHosts: true });
    await network.join();
    const sender = client.instances[0] as DeployedInstance;
    const partitions = first.instances.filter(({ component }) => component === "main");
    const messages = [...raises(20), ...raises(20)].map((raise) =>
      messageTo(partitions[partitionOf(raise.key, partitions.length)] as DeployedInstance, "raise", sender.node, raise),
    );
    const isFenced = async (): Promise<boolean> => {
      client.runtime?.send(sender, messages);
      const { held = 0 } = client.runtime ?? {};
      await until(() => client.runtime?.held === 0);
      return held > 0;
    };
    expect([await isFenced(), await isFenced()]).toEqual([true, false]);
    first.transport.abort();
    await until(() => client.transport.wouldHold(messages[0] as Message));
    await network.start(deployment, "Cache", { withHosts: true, incarnation: 2 });
    await network.join();
    expect([await isFenced(), await isFenced()]).toEqual([true, false]);
  });
});

it("exerts back-pressure at a fence, and omits messages only for a failed receiver", async () => {
  jest.useFakeTimers();
  const links = new Links();
  await links.call([step("put")]);
  const runtime = links.runtimes.get(links.self.number) as ClientRuntime;
  const large = (links.sent[0] as Message).with({ payload: new Uint8Array(2 ** 20) });
  void links.call([step("clear")]);
  for (const message of Array<Message>(70).fill(large)) runtime.send(links.self, message);
  expect(runtime.held).toBeGreaterThan(70 * 2 ** 20);
  jest.advanceTimersByTime(2000);
  runtime.send(links.self, large);
  expect([runtime.held, links.log]).toEqual([0, []]);
  links.isDown = ({ partition }) => partition === 1;
  runtime.send(links.self, large);
  expect(links.log).toEqual([expect.stringContaining("dropped message")]);
});

it("lets a server's round expire while a partition is down, and then reaches the others", async () => {
  jest.useFakeTimers();
  const links = new Links();
  await Promise.all([links.call([step("size"), step("get")]), links.run()]);
  const server = select(deploy(prices.system, prices), "Server")[0] as DeployedInstance;
  const [size, get] = ["size", "get"].map((handler) =>
    links.sent.find((one) => one.handler === handler)?.with({ from: server.node, expires: undefined }),
  ) as [Message, Message];
  links.isDown = ({ component, partition }) => component === "main" && partition !== get.destination.partition;
  links.sent.length = 0;
  const runtime = links.runtimes.get(links.self.number) as ClientRuntime;
  for (const message of [size, get]) runtime.send(server, message);
  jest.advanceTimersByTime(60_000);
  expect(links.sent).toEqual([]);
  runtime.send(server, get);
  expect(links.sent).toEqual([get]);
});

describe("a role as the sender", () => {
  async function connect() {
    const started = await start(prices);
    closers.push(() => started.stop());
    return started.connect(prices.Client).at(prices.Server, "server");
  }

  it.each([
    ["refills a cache that it has cleared", [step("clear"), ...puts], 6],
    ["clears what it has put", [step("clear"), ...puts, step("clear")], 0],
  ])("%s", async (_, steps, size) => {
    const server = await connect();
    expect(await server.run({ steps, last: step("size") })).toBe(size);
  });

  it("keeps its order while the first message waits for a sync", async () => {
    const server = await connect();
    await Promise.all([server.reset(step("clear")), ...puts.map((put) => server.fill(put))]);
    expect(await server.run({ steps: [], last: step("size") })).toBe(6);
  });
});

it("keeps the order over TCP", async () => {
  const network = new Network();
  closers.push(() => network.close());
  const deployment = deploy(register, { rewritten: rewrittenRegister() });
  const servers = select(deployment, "Register");
  for (const one of servers) await network.start(deployment, printInstance(one), { withHosts: true });
  const { runtime, instances, received } = await network.start(deployment, "Editor", { withHosts: true });
  await network.join();
  const sender = instances[0] as DeployedInstance;
  const send = (to: number, handler: string, epoch: number): void => {
    runtime?.send(sender, [
      messageTo(servers[to] as DeployedInstance, handler, sender.node, { id: "a", key: "k", epoch }),
    ]);
  };
  const epochs = Array.from({ length: 30 }, (_, i) => i + 1);
  for (const epoch of epochs) {
    send(3, "open", epoch);
    send(0, "write", epoch);
  }
  const answers = (): Message[] => received.filter(({ handler }) => ["written", "rejected"].includes(handler));
  await until(() => answers().length === epochs.length);
  expect(answers().map(({ handler }) => handler)).toEqual(epochs.map(() => "written"));
});
