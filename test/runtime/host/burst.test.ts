/** A process must do the same with a batch whether or not it takes the messages in bursts. */
import * as fc from "fast-check";
import { After, Durable, On, Role, timers, type Ref } from "../../../decorators/index.ts";
import { ambient } from "../../../decorators/ambient.ts";
import type { HandlerSchema, ProtocolSchema } from "../../../decorators/schema.ts";
import { LENGTH_BYTES } from "../../../runtime/batches/batchFormat.ts";
import { BatchWriter } from "../../../runtime/batches/batchWriter.ts";
import { numberingOf } from "../../../runtime/batches/numbering.ts";
import { PeerAddresses, type Peer } from "../../../runtime/batches/peerAddresses.ts";
import { ReceivedBatch } from "../../../runtime/batches/receivedBatch.ts";
import { nextTurn } from "../../../runtime/wire/asyncContext.ts";
import { NodeRuntime } from "../../../runtime/host/nodeRuntime.ts";
import type { Parts } from "../../../runtime/host/interfaces/parts.ts";
import type { RoleRoutes } from "../../../runtime/wire/routing/routingTable.ts";
import type { Deployment } from "../../../runtime/system/deployment.ts";
import { deploy } from "../../../runtime/system/deploy.ts";
import { instances, system } from "../../../runtime/system/declareSystem.ts";
import { printInstance, type DeployedInstance } from "../../../runtime/wire/address.ts";
import { ByteBlock } from "../../../runtime/wire/codec/block.ts";
import { decodePayload } from "../../../runtime/wire/codec/payloadDecoder.ts";
import type { Message } from "../../../runtime/wire/message.ts";
import { directTransport } from "../../../runtime/wire/transport.ts";
import { ALL_PARTS } from "../../../runtime/parts/allParts.ts";
import { messageTo } from "../../support/messages.ts";
import { banking, rewrittenBanking } from "./banking.ts";

const ACTS = ["throw", "return", "timer", "unsendable", "unstorable"] as const;

interface Order {
  readonly act: string;
}

@Role({ external: true })
abstract class Guest {
  abstract served(m: { total: unknown }): void;
}

class Silent extends Guest {
  request(): undefined {
    return undefined;
  }
  served(): void {}
}

@Role()
class Waiter {
  @Durable() stored = new Map<string, unknown>();
  total = 0;
  private readonly timers = timers<"late">();

  @On() order({ act }: Order, from: Ref<Guest>): unknown {
    from.served({ total: ++this.total });
    this.stored.set(from.id, act === "unstorable" ? () => 0 : this.total);
    if (act === "throw") throw new Error("spilled");
    if (act === "timer") this.timers.late.set(60_000, from.id);
    if (act === "unsendable") from.served({ total: () => 0 });
    return act === "return" ? this.total : undefined;
  }

  @On() pay(_m: Order, from: Ref<Guest>): void {
    from.served({ total: -this.total });
  }

  @After("late") late(): void {}
}

const ORDER: HandlerSchema = {
  payload: { kind: "object", properties: [{ name: "act", schema: { kind: "string" } }] },
  senders: ["Guest"],
};
const SERVED: HandlerSchema = { senders: ["Waiter"] };
const role = { parameters: [], durable: {} };
const schema: ProtocolSchema = {
  roles: {
    Guest: { ...role, external: true, handlers: { served: SERVED } },
    Waiter: { ...role, external: false, handlers: { order: ORDER, pay: ORDER } },
  },
  definitions: {},
};
const restaurant = system({ name: "restaurant", roles: [instances(Waiter, 1)], clients: { driver: Silent } });

/** Keeps the log in memory, and syncs at once. */
function partsWith(records: Uint8Array[]): Parts {
  const log = {
    recover: () => [],
    append: (record: Uint8Array) => records.push(Uint8Array.from(record)),
    snapshot: () => undefined,
    sync: (done: () => void) => done(),
    close: () => Promise.resolve(),
  };
  return { ...ALL_PARTS, durable: { ...ALL_PARTS.durable, openLog: () => log } } as unknown as Parts;
}

interface Scene {
  readonly deployment: Deployment;
  readonly receiver: DeployedInstance;
  readonly peer: Peer;
  readonly messages: readonly Message[];
  /** The number of messages in a turn of the process. */
  readonly turn?: number;
}

/** Returns all that the receiver shows of handling one batch, and the number of messages that it took in bursts. */
async function play({ deployment, receiver, peer, messages, turn = 7 }: Scene, takesBursts: boolean) {
  const numbering = numberingOf(deployment, [receiver]);
  const source = { peer, addresses: new PeerAddresses(numbering, peer), hasEnded: false, onMalformed: jest.fn() };
  const seen = { sent: [] as unknown[], lines: [] as string[], results: [] as unknown[], records: [] as Uint8Array[] };
  const describe = ({ destination, handler, payload }: Message): unknown => [
    printInstance(destination),
    handler,
    decodePayload(payload),
  ];
  let skipped = 0;
  const runtime = new NodeRuntime({
    parts: partsWith(seen.records),
    deployment,
    instances: [receiver],
    data: "unused",
    turnLimit: () => ({ interval: turn, isOver: () => true }),
    log: (line) => seen.lines.push(line.replace(/\n.*/s, "")),
    onResult: (_, result) => seen.results.push(result),
    onStorageFailure: ({ message }) => seen.lines.push(message),
    transport: (receive) => {
      const writer = new BatchWriter(numbering, (frame) => {
        const batch = new ReceivedBatch(source, new ByteBlock(frame), LENGTH_BYTES, frame.length, () => undefined);
        const peek = batch.peek.bind(batch);
        const skip = batch.skip.bind(batch);
        batch.peek = (message) => takesBursts && peek(message);
        batch.skip = () => {
          skipped++;
          skip();
        };
        receive(batch);
      });
      for (const message of messages) writer.append(message);
      writer.seal();
      return directTransport((batch) => seen.sent.push(...batch.map(describe)));
    },
  });
  runtime.start();
  do await new Promise<void>(nextTurn);
  while (runtime.depth > 0);
  expect(ambient.scope).toBe(globalThis);
  await runtime.stop();
  expect(source.onMalformed).not.toHaveBeenCalled();
  return { shown: { ...seen, counters: runtime.counters, handled: runtime.handled }, skipped };
}

async function compare(scene: Scene): Promise<Awaited<ReturnType<typeof play>>> {
  const inBursts = await play(scene, true);
  expect(inBursts.shown).toEqual((await play(scene, false)).shown);
  return inBursts;
}

describe("the messages of clients", () => {
  const deployment = deploy(restaurant, { schema, clients: 3 });
  const [receiver, ...guests] = deployment.instances as readonly [DeployedInstance, ...DeployedInstance[]];
  const sceneOf = (messages: readonly Message[]): Scene => {
    return { deployment, receiver, peer: { name: "guests", instances: guests, kind: "client" }, messages };
  };
  const order = (act: unknown, guest = 0, handler = "order"): Message =>
    messageTo(receiver, handler, (guests[guest] as DeployedInstance).node, { act });

  it("form one burst although their senders differ", async () => {
    const { shown, skipped } = await compare(sceneOf([0, 1, 2, 0, 1, 2].map((guest) => order("add", guest))));
    // The first message of each guest follows its name.
    expect(skipped).toBe(3);
    expect(shown.sent.at(-1)).toEqual([printInstance(guests[2] as DeployedInstance), "served", { total: 6 }]);
  });

  it("are each validated", async () => {
    const { shown } = await compare(sceneOf([order("add"), order("add"), order(7), order("add")]));
    expect([shown.sent.length, shown.lines]).toEqual([3, [expect.stringContaining("payload.act")]]);
  });

  it("end their burst when the batch of the turn is full", async () => {
    const messages = Array.from({ length: 2500 }, () => order("add"));
    const { shown } = await compare({ ...sceneOf(messages), turn: 5000 });
    expect([shown.sent.length, shown.records.length]).toEqual([2500, 2]);
  });

  it("have the same effects through failures, faults, results and timers", async () => {
    const act = fc.oneof({ weight: 4, arbitrary: fc.constant("add") }, fc.constantFrom<unknown>(...ACTS, 7));
    const handler = fc.constantFrom("order", "order", "order", "pay");
    const message = fc.tuple(act, fc.nat({ max: 2 }), handler).map((parts) => order(...parts));
    await fc.assert(
      fc.property(fc.array(message, { maxLength: 24, size: "max" }), async (messages) => {
        await compare(sceneOf(messages));
      }),
    );
  });
});

it("acknowledges each forward of a burst", async () => {
  const bank = rewrittenBanking.routing.roles["Bank"] as RoleRoutes;
  const handlers = { ...bank.handlers, confirm: { component: "clerk", internal: true, channel: "ordered" } } as const;
  const rewritten = { ...rewrittenBanking, routing: { roles: { Bank: { ...bank, handlers } } } };
  const deployment = deploy(banking, { rewritten });
  const [main, receiver] = deployment.instances as readonly [DeployedInstance, DeployedInstance];
  const customer = (deployment.instances.at(-1) as DeployedInstance).node;
  const stream = { channel: "ordered", sender: main.number } as const;
  const confirm = (id: string): Message => messageTo(receiver, "confirm", customer, { id, balance: 1 }, { stream });
  const peer: Peer = { name: "main", instances: [main], kind: "sibling" };
  const { shown, skipped } = await compare({ deployment, receiver, peer, messages: ["a", "b", "c"].map(confirm) });
  expect(skipped).toBe(2);
  expect(shown.sent.at(-1)).toEqual([printInstance(main), expect.any(String), [receiver.number, "ordered", 3]]);
});
