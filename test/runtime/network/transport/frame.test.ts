import fc from "fast-check";
import type { Acknowledgement, Stamp } from "../../../../runtime/kernel/wire/stamp.ts";
import {
  FrameBuffer,
  FrameError,
  FrameReader,
  MAX_HANDLERS,
  readFrame,
  type Frame,
  type FrameFragment,
} from "../../../../runtime/network/transport/frame.ts";

const number = fc.oneof(fc.nat({ max: 300 }), fc.nat({ max: MAX_HANDLERS - 1 }));
const channel = fc.constantFrom("repeatable" as const, "ordered" as const, "acknowledged" as const);
const sequence = fc.oneof(fc.integer({ min: 1, max: 300 }), fc.integer({ min: 1, max: Number.MAX_SAFE_INTEGER }));
const stamp: fc.Arbitrary<Stamp> = fc.record({ channel, sender: number, sequence });
const acknowledgement: fc.Arbitrary<Acknowledgement> = fc.record({
  channel,
  sender: number,
  receiver: number,
  sequence,
});
const message = {
  kind: fc.constant("message" as const),
  handler: number,
  to: number,
  from: number,
  payload: fc.uint8Array({ maxLength: 100 }),
  ask: fc.option(fc.record({ component: number, partition: number, id: fc.string({ maxLength: 64, size: "max" }) }), {
    nil: undefined,
  }),
};
const fragment: fc.Arbitrary<FrameFragment> = fc
  .record({
    epoch: number,
    round: sequence,
    ordinal: sequence,
    partition: number,
    more: fc.nat({ max: 20 }),
    by: number,
  })
  .map(({ more, ...rest }) => ({ ...rest, partitions: rest.partition + 1 + more }));
const [nothing, round] = [fc.constant(undefined), fc.option(sequence, { nil: undefined })];
const frame: fc.Arbitrary<Frame> = fc.oneof(
  fc.record({ ...message, stamp: nothing, round: nothing, fragment: fc.option(fragment, { nil: undefined }) }),
  fc.record({ ...message, stamp, round, fragment: nothing }),
  fc.record({ kind: fc.constant("acknowledgement" as const), acknowledgement }),
  fc.record({ kind: fc.constant("control" as const), content: fc.uint8Array().map((bytes) => Buffer.from(bytes)) }),
);

function write(frames: readonly Frame[]): Buffer {
  const buffer = new FrameBuffer(16);
  for (const one of frames) {
    if (one.kind === "acknowledgement") buffer.appendAcknowledgement(one.acknowledgement);
    else if (one.kind === "control") buffer.appendControl(one.content);
    else buffer.appendMessage(one.handler, one.to, one.from, one.payload, one);
  }
  return buffer.contents();
}

/** Splits bytes into chunks, cycling through the given sizes. Without sizes, returns one chunk. */
function cut(bytes: Buffer, sizes: readonly number[]): Buffer[] {
  const pieces: Buffer[] = [];
  let position = 0;
  for (let i = 0; position < bytes.length; i++) {
    const size = sizes.length === 0 ? bytes.length : (sizes[i % sizes.length] ?? 1);
    pieces.push(bytes.subarray(position, position + size));
    position += size;
  }
  return pieces;
}

/** Returns the frame with a copy of its payload. */
function detached(one: Frame): Frame {
  return one.kind === "message" ? { ...one, payload: Uint8Array.from(one.payload) } : one;
}

describe("frames", () => {
  it("round-trip however the stream is chunked", () => {
    fc.assert(
      fc.property(
        fc.array(frame, { maxLength: 20 }),
        fc.array(fc.integer({ min: 1, max: 40 }), { maxLength: 5 }),
        (frames, sizes) => {
          const read: Frame[] = [];
          const reader = new FrameReader(1024, (bytes, start, end) => {
            read.push(detached(readFrame(bytes, start, end)));
          });
          for (const piece of cut(write(frames), sizes)) reader.push(piece);
          expect(read).toEqual(frames);
        },
      ),
    );
  });

  it("are rejected for their size before the body arrives", () => {
    const reader = new FrameReader(100, () => undefined);
    expect(() => {
      reader.push(Uint8Array.from([0, 0, 0, 101]));
    }).toThrow(FrameError);
  });

  it.each([
    ["a truncated header", []],
    ["a truncated header", [0x80]],
    ["a truncated header", [1, 2, 0x80]],
    ["an overlong varint", [0xff, 0xff, 0xff, 0xff, 0xff]],
    ["a truncated sequence number", [0xfc, 0x7f, 0x80]],
    ["the sequence number 0", [0xfc, 0x7f, 0, 0, 0, 0, 0]],
    ["an endless sequence number", [0xfc, 0x7f, ...new Array<number>(9).fill(0xff), 1]],
    ["a forward without a message", [0xfc, 0x7f, 1, 0]],
    ["a round without a forward", [0xfb, 0x7f, 1, 3, 0, 0]],
    ["the round 0", [0xfb, 0x7f, 0, 0xfc, 0x7f, 1, 0, 0, 0, 0]],
    ["a fragment from a nonexistent partition", [0xfa, 0x7f, 0, 1, 1, 2, 2, 0, 0, 0, 0]],
    ["a truncated fragment header", [0xfa, 0x7f, 0, 1, 1, 0, 2]],
    ["a request id that is cut off", [0xf8, 0x7f, 0, 0, 5, 0x61]],
    ["a request id that is not ASCII", [0xf8, 0x7f, 0, 0, 1, 0xe4, 0, 0, 0]],
    ["a request id that is too long", [0xf8, 0x7f, 0, 0, 65, ...new Array<number>(65).fill(0x61), 0, 0, 0]],
    ["a reply address without a message", [0xf8, 0x7f, 0, 0, 1, 0x61]],
    ["a truncated acknowledgement", [0xff, 0x7f, 0, 1, 0]],
    ["an acknowledgement on an unknown channel", [0xff, 0x7f, 9, 1, 0, 0]],
    ["a first varint above all markers", [0x80, 0x80, 0x01, 0, 0]],
  ])("are rejected with %s", (_, bytes) => {
    expect(() => readFrame(Uint8Array.from(bytes), 0, bytes.length)).toThrow(FrameError);
  });
});
