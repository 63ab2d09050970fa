import * as fc from "fast-check";
import { LENGTH_BYTES, LONGEST_REQUEST_ID } from "../../../runtime/batches/batchFormat.ts";
import { BatchWriter } from "../../../runtime/batches/batchWriter.ts";
import { NAMED_CLIENTS, type Numbering } from "../../../runtime/batches/numbering.ts";
import { printInstance, printLogical } from "../../../runtime/wire/address.ts";
import type { Cause } from "../../../runtime/wire/cause.ts";
import { MAX_FRAME_BYTES, MAX_PAYLOAD_BYTES, type Message } from "../../../runtime/wire/message.ts";
import { BatchReader, clerk, customer, deployment, main, messageWith, numbering } from "./batchReader.ts";

const BLOCK_BYTES = 64 * 1024;
const PATTERN = Buffer.from(Array.from({ length: 2 * BLOCK_BYTES }, (_, n) => n % 251));

/** Writes all frames before it reads the first, so that it would notice overwritten bytes. */
function write(turns: readonly (readonly Message[])[], causes?: Numbering["causes"]): readonly Uint8Array[] {
  const frames: Uint8Array[] = [];
  const writer = new BatchWriter({ ...numbering, causes }, (frame) => void frames.push(frame));
  for (const turn of turns) {
    for (const message of turn) writer.append(message);
    writer.seal();
    if (turn.length % 2 === 1) writer.shrink();
  }
  return frames;
}

function read(frames: readonly Uint8Array[], causes?: Numbering["causes"]): readonly Message[] {
  const reader = new BatchReader(causes);
  for (const frame of frames) reader.read(frame);
  return reader.messages;
}

function describeRoute({ destination, handler, from }: Message): string {
  return `${printLogical(from)} ${handler} ${printInstance(destination)}`;
}

function contentOf(message: Message): object {
  const { ask, stream, round, fragment, trace, expires } = message;
  const payload = Buffer.from(message.payload).toString("latin1");
  const hasDeadline = expires !== undefined;
  return { route: describeRoute(message), payload, ask, stream, round, fragment, trace, hasDeadline };
}

const optional = <T>(value: fc.Arbitrary<T>): fc.Arbitrary<T | undefined> =>
  fc.option(value, { nil: undefined, freq: 2 });
const uint16 = fc.nat({ max: 0xffff });
const count = fc.oneof(fc.integer({ min: 1, max: 300 }), fc.integer({ min: 1, max: Number.MAX_SAFE_INTEGER }));
const handler = fc.constantFrom(...deployment.handlers);
const clients = ["a", "b", "Zoë", "long".repeat(400)].map(customer);
const size = fc.oneof(
  { weight: 4, arbitrary: fc.nat({ max: 9 }) },
  { weight: 4, arbitrary: fc.nat({ max: 1100 }) },
  { weight: 1, arbitrary: fc.integer({ min: BLOCK_BYTES - 600, max: BLOCK_BYTES + 600 }) },
);
const route = {
  destination: fc.constantFrom(...deployment.instances, ...clients),
  from: fc.constantFrom(...deployment.nodes, ...clients.map(({ node }) => node)),
  handler,
  payload: fc.tuple(fc.nat({ max: 250 }), size).map(([start, length]) => PATTERN.subarray(start, start + length)),
};
const fragment = fc
  .record({ epoch: uint16, round: count, ordinal: count, partition: fc.nat({ max: 300 }), by: handler })
  .map((header) => ({ ...header, partitions: header.partition + 1 }));
const id = fc.string({ maxLength: LONGEST_REQUEST_ID, size: "max" });
const extensions = {
  ask: optional(fc.record({ component: uint16, partition: uint16, id })),
  expires: optional(fc.constantFrom(0, 1e9, Infinity)),
  fragment: optional(fragment),
  trace: optional(
    fc.constantFrom("", "-a=1", `-${"a".repeat(512)}`).map((state) => `${"0a".repeat(16)}-${"f9".repeat(8)}${state}`),
  ),
};
const forward = {
  destination: fc.constant(clerk),
  stream: fc.record({
    channel: fc.constantFrom("ordered" as const, "acknowledged" as const),
    sender: fc.constant(main.number),
  }),
  round: optional(count),
};
const message = fc
  .oneof(fc.record(route), fc.record({ ...route, ...extensions }), fc.record({ ...route, ...extensions, ...forward }))
  .map(messageWith);

afterEach(() => jest.restoreAllMocks());

it("carries every extension, and payloads from none to more than a block", async () => {
  await fc.assert(
    fc.property(fc.array(fc.array(message), { maxLength: 6 }), (turns) => {
      expect(read(write(turns)).map(contentOf)).toEqual(turns.flat().map(contentOf));
    }),
  );
});

it("shows the same messages and faults in bursts as one by one, also in a damaged batch", async () => {
  const outcomeOf = (frame: Uint8Array, takesBursts: boolean): unknown => {
    const reader = new BatchReader(undefined, takesBursts);
    try {
      return [reader.read(frame), reader.messages.map(contentOf)];
    } catch (error) {
      return [String(error), reader.messages.map(contentOf)];
    }
  };
  const repeated = fc.tuple(message, fc.array(route.from, { maxLength: 3 })).map(([first, senders]) => {
    const short = first.with({ payload: first.payload.subarray(0, 9) });
    return [short, ...senders.flatMap((from) => [short, short.with({ from })])];
  });
  const damage = fc.array(fc.tuple(fc.nat(), fc.oneof(fc.nat({ max: 5 }), fc.nat({ max: 255 }))), { maxLength: 2 });
  await fc.assert(
    fc.property(fc.array(repeated, { maxLength: 4 }), damage, (bursts, changes) => {
      for (const frame of write([bursts.flat()])) {
        for (const [position, byte] of changes) frame[position % frame.length] = byte;
        expect(outcomeOf(frame, true)).toEqual(outcomeOf(frame, false));
      }
    }),
  );
});

it("copies the bytes of a payload that would be NaN as a double", () => {
  const payload = Buffer.from("010000000000f07f".repeat(3) + "ff".repeat(11), "hex");
  expect(read(write([[messageWith({ payload })]])).map((copy) => Buffer.from(copy.payload))).toEqual([payload]);
});

it("gives each frame its length and the number of its messages, also for more than 65,535 in a turn", () => {
  const reader = new BatchReader();
  const writer = new BatchWriter(numbering, (frame, messages) => {
    expect([Buffer.from(frame).readUInt32BE(), reader.read(frame)]).toEqual([frame.length - LENGTH_BYTES, messages]);
  });
  const empty = messageWith({});
  for (let n = 0; n < 70_000; n++) writer.append(empty);
  writer.seal();
  expect(reader.messages).toHaveLength(70_000);
});

it("fits the largest payload into a frame, whatever precedes it", () => {
  const ask = { component: 0, partition: 0, id: "i".repeat(LONGEST_REQUEST_ID) };
  const from = customer("long".repeat(400)).node;
  const largest = messageWith({ from, ask, expires: 0, payload: Buffer.alloc(MAX_PAYLOAD_BYTES) });
  const frames = write([[messageWith({ payload: Buffer.alloc(700) }), largest, messageWith({})]]);
  expect(Math.max(...frames.map(({ length }) => length))).toBeLessThan(MAX_FRAME_BYTES);
  expect(read(frames).map((arrived) => arrived.size)).toEqual([700, MAX_PAYLOAD_BYTES, 0]);
});

it("counts a deadline from the arrival, because machines need not agree on the time", () => {
  const now = jest.spyOn(performance, "now").mockReturnValue(1000);
  const frames = write([[400, 1250].map((expires) => messageWith({ expires }))]);
  now.mockReturnValue(50);
  expect(read(frames).map(({ expires }) => expires)).toEqual([50, 300]);
});

it("passes a cause through its slot between threads, and omits it elsewhere", () => {
  const cause: Cause = { hold: () => cause, release: () => undefined };
  const causes = { toSlot: () => 70_000, fromSlot: (slot: number) => (slot === 70_000 ? cause : undefined) };
  const turns = [[messageWith({ cause })]];
  expect([read(write(turns, causes), causes)[0]?.cause, read(write(turns))[0]?.cause]).toEqual([cause, undefined]);
});

it.each([0, 1])("names more clients than it has slots, after %i other names", (offset) => {
  const regular = customer("regular");
  const strangers = Array.from({ length: NAMED_CLIENTS / 2 + 10 }, (_, n) => [n, -n - 1].map(String).map(customer));
  const first = Array.from({ length: offset }, () => messageWith({ from: customer("first").node }));
  const others = strangers.flatMap(([destination = regular, { node } = regular]) => [
    messageWith({ destination, from: node }),
    messageWith({ destination: regular, from: node }),
  ]);
  const sent = [...first, ...others];
  const arrived = read(write([sent]));
  expect(arrived.map(describeRoute).join()).toBe(sent.map(describeRoute).join());
});

it("keeps names that end a block, or fill a batch, for the message in the next", () => {
  const sizes = new Set<number>();
  for (let filling = 660; filling < 780; filling++) {
    const named = messageWith({ destination: customer("to"), from: customer("from").node, payload: PATTERN });
    const sent = [messageWith({ payload: PATTERN.subarray(0, filling) }), named];
    const reader = new BatchReader();
    for (const frame of write([sent])) sizes.add(reader.read(frame));
    expect(reader.messages.map(describeRoute)).toEqual(sent.map(describeRoute));
  }
  expect([...sizes].sort((a, b) => a - b)).toEqual([0, 1]);
});

it("names a client once, although each of its messages has another object for it", () => {
  const toFresh = (): Message => messageWith({ destination: customer("a") });
  const regular = toFresh();
  const [frame] = write([[toFresh(), toFresh(), toFresh()]]);
  expect(frame).toEqual(write([[regular, regular, regular]])[0]);
});

it("leaves no trace of a message whose writing has thrown", () => {
  const causes = {
    toSlot: (): never => {
      throw new RangeError("Maximum call stack size exceeded");
    },
    fromSlot: () => undefined,
  };
  const frames: Uint8Array[] = [];
  const writer = new BatchWriter({ ...numbering, causes }, (frame) => void frames.push(frame));
  const whole = messageWith({ payload: PATTERN.subarray(0, 20) });
  for (const message of [whole, whole]) {
    expect(() => writer.append(whole.with({ trace: "x", cause: {} as Cause }))).toThrow(RangeError);
    writer.append(message);
  }
  writer.seal();
  expect(read(frames).map(contentOf)).toEqual([whole, whole].map(contentOf));
});
