/** The fuzzer of the links. A peer completes its handshake, and then sends a damaged batch to a process with hosts. */
import * as fc from "fast-check";
import { BATCH_HEADER_BYTES, LENGTH_BYTES } from "../../../../runtime/batches/batchFormat.ts";
import { BatchWriter } from "../../../../runtime/batches/batchWriter.ts";
import { numberingOf } from "../../../../runtime/batches/numbering.ts";
import type { Deployment } from "../../../../runtime/system/deployment.ts";
import { deploy } from "../../../../runtime/system/deploy.ts";
import { printLogical, type DeployedInstance } from "../../../../runtime/wire/address.ts";
import { encodePayload } from "../../../../runtime/wire/codec/payloadEncoder.ts";
import { createMessage, type Extensions, type Message } from "../../../../runtime/wire/message.ts";
import {
  ACKNOWLEDGEMENT,
  CHANNEL_CONTROLS,
  WATERMARK,
  WATERMARK_PASSED,
} from "../../../../runtime/wire/reservedHandlers.ts";
import { ComparisonLimit } from "../../../../runtime/tcp/transport/comparisonLimit.ts";
import { frameOf } from "../../../../runtime/tcp/transport/frames.ts";
import { byTier } from "../../../support/tier.ts";
import { hub, rewrittenHub } from "../../parts/coordination/channels/hub.ts";
import { banking, rewrittenBanking } from "../../host/banking.ts";
import { closed, handshake, introduce, Network, select, send, until, type TestProcess } from "./network.ts";

interface Scene {
  readonly deployment: Deployment;
  readonly peer: string;
  readonly target: string;
  readonly handler: string;
  /** A sibling may send internal messages, in the name of any node. */
  readonly isSibling?: boolean;
  readonly extensions: readonly Extensions[];
}

const bank = deploy(banking, { rewritten: rewrittenBanking, clients: 2 });
const hubs = deploy(hub, { rewritten: rewrittenHub("ordered") });
const [MAIN, SHELF] = ["Hub/hub#main.0", "Hub/hub#shelf.0"];
const stream = { channel: "ordered", sender: instanceOf(hubs, MAIN).number } as const;
const request = { ask: { component: 0, partition: 0, id: "r" }, expires: Infinity };
const trace = `${"a".repeat(32)}-${"b".repeat(16)}`;
const fragment = { epoch: 0, round: 1, ordinal: 1, partition: 0, partitions: 2, by: "deposit" };

const CLIENT: Scene = {
  deployment: bank,
  peer: "Customer/customer-1#main.0",
  target: "Bank",
  handler: "deposit",
  extensions: [{}, request, { trace }],
};
const SERVER: Scene = { ...CLIENT, peer: "Auditor", extensions: [{}, request, { fragment }] };
const SIBLING: Scene = {
  deployment: hubs,
  peer: MAIN,
  target: SHELF,
  handler: "store",
  isSibling: true,
  extensions: [{ stream }, { stream, round: 1 }, { stream, trace }],
};

function instanceOf(deployment: Deployment, name: string): DeployedInstance {
  return select(deployment, name)[0] as DeployedInstance;
}

function messageOf({ deployment, peer, target, handler }: Scene, extensions: Extensions): Message {
  const [destination, from] = [instanceOf(deployment, target), instanceOf(deployment, peer).node];
  const payload = encodePayload({ id: "a", amount: 1, n: 1 });
  return createMessage({ destination, handler, from, payload, ...extensions });
}

/** Returns the body of one batch. */
function bodyOf({ deployment }: Scene, messages: readonly Message[]): Buffer {
  const frames: Uint8Array[] = [];
  const writer = new BatchWriter(numberingOf(deployment, []), (frame) => void frames.push(frame));
  for (const message of messages) writer.append(message);
  writer.seal();
  return Buffer.concat(frames).subarray(LENGTH_BYTES);
}

let network: Network;
beforeEach(() => {
  network = new Network();
  // This limit hangs up after a long pause or garbage collection in a handshake. A real peer would dial again.
  jest.spyOn(ComparisonLimit.prototype, "run").mockImplementation((_certificate, compare) => compare());
});
afterEach(() => {
  jest.restoreAllMocks();
  return network.close();
});

async function startTarget({ deployment, peer, target }: Scene): Promise<TestProcess> {
  const started = await network.start(deployment, target, { withHosts: true });
  const instances = select(deployment, peer);
  if (instances[0]?.role !== "Customer") network.place({ name: peer, instances, address: undefined });
  return started;
}

describe.each([
  ["a client", CLIENT],
  ["a server", SERVER],
  ["a sibling", SIBLING],
])("a batch from %s", (_, scene) => {
  const { deployment, peer, isSibling = false } = scene;
  const messages = scene.extensions.map((extensions) => messageOf(scene, extensions));
  const valid = bodyOf(scene, messages);
  let target: TestProcess;
  let incarnation = 0;
  beforeEach(async () => {
    target = await startTarget(scene);
  });

  /** Sends a batch as a new incarnation, and returns the messages that the target has read, and whether it hung up. */
  async function offer(body: Uint8Array): Promise<{ read: readonly Message[]; isRefused: boolean }> {
    const socket = await network.intruder(target);
    incarnation++;
    await introduce(socket, handshake(deployment, peer, { incarnation, token: String(incarnation) }));
    const link = [...target.transport.links].find((candidate) => candidate.peer.name === peer);
    socket.write(frameOf(body));
    while (link?.isConnected === true && link.streams.handled === 0) await new Promise(setImmediate);
    const isRefused = link?.isConnected === false;
    if (isRefused) await closed(socket);
    else link?.disconnect();
    // The others have come from the instances of the target.
    const read = target.received.splice(0).filter(({ block }) => Buffer.from(block.bytes).includes(Buffer.from(body)));
    return { read, isRefused };
  }

  it("is read if it is whole", async () => {
    const { read, isRefused } = await offer(valid);
    expect([read.length, isRefused]).toEqual([messages.length, false]);
  });

  it("closes the connection if it is truncated", async () => {
    const property = fc.property(fc.nat({ max: valid.length - 1 }), async (length) => {
      expect((await offer(valid.subarray(0, length))).isRefused).toBe(true);
    });
    await fc.assert(property, { numRuns: byTier({ standard: 25, nightly: 500 }) });
  });

  it("is read entirely or closes the connection if it is mutated, and never exceeds the rights of its sender", async () => {
    const own = select(deployment, peer).map(printLogical);
    // Small values are the numbers of other handlers, nodes and instances.
    const change = fc.tuple(fc.nat({ max: valid.length - 1 }), fc.oneof(fc.nat({ max: 12 }), fc.nat({ max: 255 })));
    const property = fc.property(fc.array(change, { minLength: 1, maxLength: 3 }), async (changes) => {
      const body = Buffer.from(valid);
      for (const [position, byte] of changes) body[position] = byte;
      const { read, isRefused } = await offer(body);
      if (!isRefused) expect(read).toHaveLength(body.readUInt16LE(BATCH_HEADER_BYTES - 2));
      for (const { destination } of read) expect(target.instances).toContain(destination);
      for (const { destination, from, handler, stream: forward } of isSibling ? [] : read) {
        const isInternal = deployment.roles.get(destination.role)?.handlers.get(handler)?.internal === true;
        expect([own.includes(printLogical(from)), isInternal, forward]).toEqual([true, false, undefined]);
      }
    });
    await fc.assert(property, { numRuns: byTier({ standard: 100, nightly: 2000 }) });
  });

  if (isSibling) return;

  it("is refused for any other sender, and for an internal handler", async () => {
    const genuine = messageOf(scene, {});
    const strangers = deployment.nodes.filter((node) => !select(deployment, peer).some((own) => own.node === node));
    const forged = [...strangers.map((from) => genuine.with({ from })), genuine.with({ handler: "confirm" })];
    for (const message of forged) expect(await offer(bodyOf(scene, [message]))).toEqual({ read: [], isRefused: true });
  });
});

it.each(CHANNEL_CONTROLS)("refuses %s from a client", async (handler) => {
  const shelf = await network.start(hubs, SHELF, { withHosts: true });
  const writers = await network.start(hubs, "Writer");
  await network.join();
  send(writers, shelf, handler, [stream.sender, "ordered", 1]);
  await until(() => shelf.log.length > 0);
  expect([shelf.log[0], shelf.received]).toEqual([expect.stringContaining("on the internal channel"), []]);
});

it.each([
  [ACKNOWLEDGEMENT, {}],
  [WATERMARK, {}],
  [WATERMARK_PASSED, { stream }],
])("drops a malformed %s of a sibling", async (handler, extensions) => {
  const [main, shelf] = [await network.start(hubs, MAIN), await network.start(hubs, SHELF, { withHosts: true })];
  await network.join();
  const values = [null, [], [99, "ordered", 1], [stream.sender, "other", 1], [stream.sender, "ordered", "1"]];
  const payloads = [Uint8Array.of(0xff), ...values.map((value) => encodePayload(value))];
  main.transport.send(payloads.map((payload) => messageOf(SIBLING, extensions).with({ handler, payload })));
  main.flush();
  await until(() => shelf.log.length === payloads.length);
  expect(new Set(shelf.log)).toEqual(new Set([`${SHELF}: dropped message ${handler}, because it is malformed.`]));
});

it("handles nothing of a server after a malformed batch, which counts as lost after a restart", async () => {
  const [target, auditors] = [await network.start(bank, "Bank"), await network.start(bank, "Auditor")];
  await network.join();
  const handlersOf = ({ received }: TestProcess): readonly string[] => received.map(({ handler }) => handler);
  const [before, internal] = [messageOf(SERVER, {}), messageOf(SERVER, {}).with({ handler: "confirm" })];
  auditors.transport.send([before, internal, before]);
  auditors.flush();
  await until(() => target.log.length > 0);
  send(auditors, target, "deposit", "after the gap");
  await until(() => target.log.length > 2);
  expect([handlersOf(target), target.transport.flow.budget.used]).toEqual([["deposit"], 0]);

  target.transport.abort();
  const restarted = await network.start(bank, "Bank", { incarnation: 2 });
  network.place();
  await until(() => auditors.transport.counters.dropped === 4);
  send(auditors, restarted, "deposit", "anew");
  await until(() => restarted.received.length === 1);
});
