import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { ALL_PARTS } from "../../../runtime/parts/allParts.ts";
import { deploy } from "../../../runtime/system/deploy.ts";
import { nextTurn } from "../../../runtime/wire/asyncContext.ts";
import { UNLIMITED_TURN } from "../../../runtime/host/turnLimit.ts";
import { NodeRuntime } from "../../../runtime/host/nodeRuntime.ts";
import { ProcessClock } from "../../../runtime/parts/timers/processClock.ts";
import { readJournal } from "../../../runtime/parts/durable/durability/readJournal.ts";
import { runInMemory } from "../../../tools/cluster/load/runInMemory.ts";
import { MessageList } from "../../../runtime/wire/arrival.ts";
import { directTransport } from "../../../runtime/wire/transport.ts";
import type { DeployedInstance, DeployedNode } from "../../../runtime/wire/address.ts";
import { decodePayload } from "../../../runtime/wire/codec/payloadDecoder.ts";
import type { Message } from "../../../runtime/wire/message.ts";
import { register, rewrittenRegister } from "../parts/coordination/barriers/register.ts";
import { banking } from "./banking.ts";
import { saving } from "../parts/durable/durability/vault.ts";
import { messageTo } from "../../support/messages.ts";

const folder = mkdtempSync(join(tmpdir(), "riven-runtime-"));
afterAll(() => {
  rmSync(folder, { recursive: true });
});
const vault = { role: "Vault", id: "vault", component: "main", partition: 0 };
const quick = { clients: 2, inflight: 4, warmUpSeconds: 0, seconds: 0.1 };

describe("a process with durable instances", () => {
  it("recovers the state of the previous run", async () => {
    for (const runs of [1, 2, 3]) {
      const before = readJournal(folder, vault, "ledger").length;
      const { commands, processes } = await runInMemory(saving, { ...quick, data: folder });
      const after = readJournal(folder, vault, "ledger").length;
      expect([runs, processes[0]?.failures]).toEqual([runs, 0]);
      expect(after - before).toBeGreaterThanOrEqual(commands);
    }
  });

  it("has opened once the first record of its log is stable", async () => {
    const deployment = deploy(saving);
    const runtime = new NodeRuntime({
      parts: ALL_PARTS,
      deployment,
      instances: deployment.instances.filter(({ role }) => role === "Vault"),
      data: join(folder, "opened"),
      transport: (receive) => directTransport((messages) => receive(new MessageList(messages))),
      log: () => undefined,
    });
    const before = runtime.logs[0]?.counters.syncs;
    await runtime.opened();
    expect([before, runtime.logs[0]?.counters.syncs]).toEqual([0, 1]);
    await runtime.stop();
  });

  it("needs a data directory", () => {
    const deployment = deploy(saving);
    expect(
      () =>
        new NodeRuntime({
          parts: ALL_PARTS,
          deployment,
          instances: deployment.instances,
          transport: (receive) => directTransport((messages) => receive(new MessageList(messages))),
          log: () => undefined,
        }),
    ).toThrow("Vault has durable state, and needs a directory");
  });

  it("stores nothing for a system without durable state", async () => {
    const data = join(folder, "nothing");
    await runInMemory(banking, { ...quick, data });
    expect(readJournal(data, { ...vault, role: "Bank", id: "bank" }, "ledger")).toEqual([]);
  });
});

const turn = (): Promise<void> => new Promise((resolve) => nextTurn(resolve));

it("begins no round while a partition is disconnected, and then begins those of the deferred messages", async () => {
  jest.useFakeTimers();
  const deployment = deploy(register, { rewritten: rewrittenRegister({ timer: true }) });
  const instances = deployment.instances.filter(({ component }) => component === "coordinator");
  const from = deployment.nodes.find(({ role }) => role !== "Register") as DeployedNode;
  const sent: Message[] = [];
  let isDown = true;
  const runtime = new NodeRuntime({
    parts: ALL_PARTS,
    deployment,
    instances,
    log: () => undefined,
    transport: (receive) => {
      const open = messageTo(instances[0] as DeployedInstance, "open", from, { id: "a", epoch: 1 });
      setImmediate(() => receive(new MessageList([open])));
      return {
        ...directTransport((messages) => sent.push(...messages)),
        isDisconnected: ({ partition }) => isDown && partition === 1,
      };
    },
  });
  runtime.start();
  jest.advanceTimersByTime(1050);
  await turn();
  expect(sent).toEqual([]);
  isDown = false;
  runtime.wake();
  await turn(); // queues the deferred messages
  await turn();
  expect(sent.map(({ round }) => round)).toEqual([1, 1, 1]);
  jest.advanceTimersByTime(150);
  expect(sent.at(-1)?.round).toBe(2);
  jest.useRealTimers();
  await runtime.stop();
});

it("ends a host's turn when its batch is full, and keeps the order", async () => {
  const deployment = deploy(banking);
  const bank = deployment.instances.find(({ role }) => role === "Bank") as DeployedInstance;
  const from = deployment.nodes.find(({ role }) => role === "Customer") as DeployedNode;
  const ids = Array.from({ length: 3000 }, (_, n) => String(n));
  const batches: (readonly Message[])[] = [];
  const runtime = new NodeRuntime({
    parts: ALL_PARTS,
    deployment,
    instances: [bank],
    log: () => undefined,
    turnLimit: () => UNLIMITED_TURN,
    transport: (receive) => {
      receive(new MessageList(ids.map((id) => messageTo(bank, "deposit", from, { id, amount: 1 }))));
      return directTransport((batch) => batches.push(batch));
    },
  });
  runtime.start();
  batches.length = 0;
  await turn();
  await runtime.stop();
  expect(batches).toHaveLength(2);
  expect(batches.flat().map(({ payload }) => (decodePayload(payload) as { id: string }).id)).toEqual(ids);
});

describe("the clock of a process", () => {
  async function fired(use: (clock: ProcessClock) => void): Promise<readonly string[]> {
    const log: string[] = [];
    let end: () => void = () => undefined;
    const ended = new Promise<void>((resolve) => (end = resolve));
    const clock = new ProcessClock((handler, key) => {
      if (handler === "end") end();
      else log.push(`${handler} ${String(key)}`);
      return true;
    });
    use(clock);
    clock.set("end", undefined, 30); // timers fire in deadline order
    await ended;
    clock.stop();
    return log;
  }

  it("fires each timer once, by handler and key", async () => {
    expect(
      await fired((clock) => {
        clock.set("a", undefined, 1);
        clock.set("a", "k", 2);
        clock.set("b", "k", 3);
      }),
    ).toEqual(["a undefined", "a k", "b k"]);
  });

  it("resets and clears timers", async () => {
    expect(
      await fired((clock) => {
        clock.set("a", "k", 1);
        clock.set("b", "k", 3);
        clock.set("a", "k", 5);
        clock.set("c", "k", 1);
        clock.clear("c", "k");
        clock.clear("c", "other");
      }),
    ).toEqual(["b k", "a k"]);
  });

  it("fires nothing when it is stopped", () => {
    jest.useFakeTimers();
    try {
      const log: string[] = [];
      const clock = new ProcessClock((handler) => log.push(handler) > 0);
      clock.set("before", undefined, 5);
      jest.advanceTimersByTime(5);
      clock.set("after", undefined, 5);
      clock.stop();
      jest.advanceTimersByTime(1000);
      expect(log).toEqual(["before"]);
    } finally {
      jest.useRealTimers();
    }
  });
});
