import * as fc from "fast-check";
import { OutgoingStream } from "../../../runtime/batches/outgoingStream.ts";
import { printLogical } from "../../../runtime/wire/address.ts";
import type { Message } from "../../../runtime/wire/message.ts";
import { FrameReader } from "../../../runtime/tcp/transport/frames.ts";
import { BatchReader, customer, messageWith, numbering } from "./batchReader.ts";

const senders = ["a", "b", "c"].map((id) => customer(id).node);

function describeMessage({ from, payload }: Message): string {
  return `${printLogical(from)} ${String(payload[0])} ${String(payload.length)}`;
}

/** A stream, a connection that may break, and a receiver. */
class Wire {
  readonly stream = new OutgoingStream(numbering);
  readonly sent: Message[] = [];
  readonly reader = new BatchReader();
  received = 0;
  #inFlight = Buffer.alloc(0);
  #frames = this.#connect();

  send(size: number): void {
    const { length } = this.sent;
    const from = senders[length % senders.length] as Message["from"];
    const message = messageWith({ from, payload: Buffer.alloc(size, length) });
    this.sent.push(message);
    this.stream.append(message);
  }

  write(frames = Infinity): void {
    const taken = Array.from({ length: Math.min(frames, this.stream.seal()) }, () => this.stream.take() as Uint8Array);
    this.#inFlight = Buffer.concat([this.#inFlight, ...taken]);
  }

  deliver(bytes = Infinity): void {
    this.#frames.push(this.#inFlight.subarray(0, bytes));
    this.#inFlight = this.#inFlight.subarray(bytes);
  }

  cut(): void {
    this.#inFlight = Buffer.alloc(0);
    this.#frames = this.#connect();
    expect(this.stream.resume(this.received)).toBe(true);
  }

  acknowledge(): void {
    expect(this.stream.acknowledge(this.received)).toBe(true);
  }

  expectAllToArrive(): void {
    this.write();
    this.deliver();
    this.acknowledge();
    expect(this.reader.messages.map(describeMessage)).toEqual(this.sent.map(describeMessage));
    expect([this.stream.bytes, this.stream.discard()]).toEqual([0, 0]);
  }

  #connect(): FrameReader {
    return new FrameReader(Infinity, ({ bytes }, start, end) => {
      const frame = bytes.subarray(start - 4, end);
      this.received += frame.length;
      this.reader.read(frame);
    });
  }
}

/** Returns a wire on which three batches, with five messages, are on their way. */
function loaded(): Wire {
  const wire = new Wire();
  for (const turn of [[1, 20], [3], [9, 2]]) {
    for (const size of turn) wire.send(size);
    wire.write();
  }
  return wire;
}

it("delivers exactly once and in order after a cut at any byte", () => {
  for (let bytes = loaded().stream.end; bytes >= 0; bytes--) {
    const wire = loaded();
    wire.deliver(bytes);
    wire.send(5);
    wire.cut();
    wire.expectAllToArrive();
  }
});

it("does so in any interleaving of sends, writes, acknowledgements and cuts", async () => {
  const amount = fc.oneof(fc.integer({ min: 1, max: 60 }), fc.integer({ min: 1, max: 70_000 }));
  const step = fc.oneof(
    { weight: 3, arbitrary: amount.map((size) => (wire: Wire) => wire.send(size)) },
    { weight: 2, arbitrary: fc.nat({ max: 3 }).map((frames) => (wire: Wire) => wire.write(frames)) },
    { weight: 2, arbitrary: amount.map((bytes) => (wire: Wire) => wire.deliver(bytes)) },
    fc.constant((wire: Wire) => wire.acknowledge()),
    fc.constant((wire: Wire) => wire.cut()),
    fc.constant((wire: Wire) => wire.stream.shrink()),
  );
  await fc.assert(
    fc.property(fc.array(step, { maxLength: 60, size: "max" }), (steps) => {
      const wire = new Wire();
      for (const take of steps) take(wire);
      wire.expectAllToArrive();
    }),
  );
});

it("refuses offsets inside a frame, before its acknowledged part, and beyond what it has written", () => {
  const wire = loaded();
  const { stream } = wire;
  wire.deliver(stream.end - 1);
  wire.acknowledge();
  wire.send(1);
  stream.seal();
  for (const offset of [0, wire.received - 1, wire.received + 1, stream.end, stream.end + 1, -1, NaN])
    expect([offset, stream.resume(offset), stream.acknowledge(offset)]).toEqual([offset, false, false]);
  wire.expectAllToArrive();
});

it("counts the messages that it discards, sealed or not", () => {
  const wire = loaded();
  wire.deliver(wire.stream.end - 1);
  wire.acknowledge();
  wire.send(1);
  expect([wire.stream.discard(), wire.stream.bytes, wire.stream.take()]).toEqual([3, 0, undefined]);
});
