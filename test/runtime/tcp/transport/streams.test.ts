import {
  HAS_ASK,
  HAS_CAUSE,
  HAS_DEADLINE,
  HAS_FRAGMENT,
  HAS_ROUND,
  HAS_STREAM,
  LENGTH_BYTES,
  NAME_ENTRY,
} from "../../../../runtime/batches/batchFormat.ts";
import { NAMED_CLIENTS } from "../../../../runtime/batches/numbering.ts";
import { takeMessages, type Arrival } from "../../../../runtime/wire/arrival.ts";
import { ByteBlock } from "../../../../runtime/wire/codec/block.ts";
import { Streams } from "../../../../runtime/tcp/transport/streams.ts";
import { clerk, deployment, main, messageWith, numbering } from "../../batches/batchReader.ts";
import { batch, entry, nameEntry, uint16s } from "../../batches/rawBatches.ts";

const header = { handler: deployment.handlers.indexOf("confirm"), to: clerk.number, from: main.node.number };
const plain = entry(header);
const named = nameEntry(0, "Customer", "a");
const extended = (flags: number, ...parts: readonly Uint8Array[]): Uint8Array =>
  batch([entry({ ...header, flags }, ...parts)], { hasRequests: true });
const counts = (...values: readonly number[]): Uint8Array => new Uint8Array(Float64Array.from(values).buffer);
const ask = (id: string, length = id.length): Buffer => Buffer.from([0, 0, 0, 0, length, ...Buffer.from(id, "latin1")]);
const stream = uint16s(1, main.number);

let streams: Streams;
let problems: string[];
beforeEach(() => {
  problems = [];
  const events = { onHandled: () => undefined, onMalformed: ({ message }: Error) => void problems.push(message) };
  streams = new Streams(numbering, { name: "main", instances: [main], kind: "sibling" }, events);
});

function receive(frame: Uint8Array): Arrival {
  const arrival = streams.openBatch(new ByteBlock(frame), LENGTH_BYTES, frame.length);
  streams.noteBatch(frame.length - LENGTH_BYTES, arrival.size);
  return arrival;
}

/** Returns the number of messages. */
function handle(arrival: Arrival): number {
  const { length } = takeMessages(arrival);
  arrival.finish();
  return length;
}

it.each<readonly [string, Uint8Array, RegExp]>([
  ["a truncated header", batch([plain.subarray(0, -1)]), /cut off/],
  ["a length below that of a header", batch([Buffer.alloc(12)]), /cut off/],
  ["a negative length", batch([Buffer.alloc(12, 0xfe)]), /cut off/],
  ["fewer messages than announced", batch([], { messages: 1 }), /cut off/],
  ["more messages than announced", batch([plain], { messages: 0 }), /more messages than it announces/],
  ["three names in a row", batch([named, named, named, plain]), /names without a message/],
  ["a name that is no payload", batch([entry({ ...header, handler: NAME_ENTRY }, Buffer.of(0xff))]), /malformed name/],
  ["a name beyond the slots", batch([nameEntry(NAMED_CLIENTS, "Customer", "a")]), /not that of a client/],
  ["an unknown extension", extended(0x8000), /unknown extension/],
  ["an unannounced request", batch([entry({ ...header, flags: HAS_ASK }, ask("a"))]), /unannounced request/],
  ["a request id that is cut off", extended(HAS_ASK, ask("a", 5)), /cut off/],
  ["a request id that is not ASCII", extended(HAS_ASK, ask("ä")), /malformed reply address/],
  ["a request id that is too long", extended(HAS_ASK, ask("a".repeat(65))), /malformed reply address/],
  ["a truncated deadline", extended(HAS_DEADLINE, uint16s(1)), /cut off/],
  ["an unknown channel", extended(HAS_STREAM, uint16s(9, main.number)), /names no channel/],
  ["a forward of another instance", extended(HAS_STREAM, uint16s(1, clerk.number)), /forged sender/],
  ["a round without a forward", extended(HAS_ROUND, counts(1)), /round outside a channel/],
  ["the round 0", extended(HAS_STREAM | HAS_ROUND, stream, counts(0)), /invalid count/],
  ["the round NaN", extended(HAS_STREAM | HAS_ROUND, stream, counts(NaN)), /invalid count/],
  ["a fragment of no partition", extended(HAS_FRAGMENT, counts(0, 1, 1), uint16s(2, 2, 0)), /partition 2 of only 2/],
  ["a fragment of no handler", extended(HAS_FRAGMENT, counts(0, 1, 1), uint16s(0, 2, 99)), /names no handler/],
  ["a truncated fragment", extended(HAS_FRAGMENT, counts(0, 1, 1), uint16s(0, 2)), /cut off/],
  ["a cause", extended(HAS_CAUSE, uint16s(0, 0)), /only threads exchange/],
])("refuses a batch with %s", (_, frame, reason) => {
  expect([handle(receive(frame)), problems]).toEqual([0, [expect.stringMatching(reason)]]);
});

it("reads and confirms nothing after a malformed entry, so that no gap goes unnoticed", () => {
  const good = batch([plain]);
  const arrivals = [good, batch([plain, entry({ ...header, handler: 99 }), plain]), good].map(receive);
  expect([arrivals.map(handle), problems.length]).toEqual([[1, 1, 0], 1]);
  expect([streams.received, streams.handled]).toEqual([good.length, good.length]);
  expect(() => receive(good)).toThrow("names no handler");
});

it("confirms a control frame only after the batches before it", () => {
  const frame = batch([plain]);
  const [first, second] = [receive(frame), receive(frame)];
  streams.noteControl(10);
  expect(streams.handled).toBe(0);
  handle(first);
  expect([streams.handled, streams.handledMessages]).toEqual([frame.length, 1]);
  handle(second);
  expect([streams.handled, streams.handledMessages]).toEqual([streams.received, 2]);
});

it("gives up the large block of a busy link once that is idle", () => {
  const { queue } = streams;
  const blockOfNext = (): number | undefined => {
    queue.append(messageWith({}));
    queue.seal();
    return queue.take()?.buffer.byteLength;
  };
  for (let n = 0; n < 4000; n++) {
    blockOfNext();
    if (n % 1000 === 0 && queue.acknowledge(queue.end)) streams.tick();
  }
  expect(blockOfNext()).toBe(64 * 1024);
  queue.acknowledge(queue.end);
  streams.tick();
  streams.tick();
  expect(blockOfNext()).toBe(1024);
});
