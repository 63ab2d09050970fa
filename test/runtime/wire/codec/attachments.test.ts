import { receiveAttachments, releaseAttachments } from "../../../../runtime/wire/codec/attachments.ts";
import { ByteBlock, bytesOf, forInspection, type Encoded } from "../../../../runtime/wire/codec/block.ts";
import { MessageCodec } from "../../../../runtime/wire/codec/messageCodec.ts";
import { encodePayload } from "../../../../runtime/wire/codec/payloadEncoder.ts";
import { PayloadTooLarge } from "../../../../runtime/wire/codec/payloadError.ts";
import { UNRESTRICTED } from "../../../../runtime/wire/codec/payloadRules.ts";

const ATTACHING = { ...UNRESTRICTED, attaches: true };
const LONG = 2_048;
const TEXT = "a".repeat(LONG);

/** The short values contain the bytes of a tag. */
const around = (long: unknown): object => ({
  tag: Uint8Array.of(0xd9, 0xff, 0xf0, 0),
  long,
  more: [0xd9fff000, 0.5, long],
});

function trainedOn(payload: unknown, codec = new MessageCodec()): MessageCodec {
  for (let i = 0; i < 40; i++) codec.write(payload, UNRESTRICTED);
  return codec;
}

/** Copies a payload as a message to another thread does. */
function transferred({ block, start, end }: Encoded, isReadOnce = false): Encoded {
  const attached = (block.attached ?? []).map((value) => value.slice());
  return {
    block: new ByteBlock(block.bytes.slice(start, end)).withAttached(attached, isReadOnce),
    start: 0,
    end: end - start,
  };
}

const isEqual = (a: Uint8Array, b: Uint8Array): boolean => Buffer.compare(a, b) === 0;

describe.each<[string, unknown]>([
  ["text", TEXT],
  ["text that is not ASCII", "ż".repeat(40_000)],
  ["text with a lone surrogate", `${TEXT}\ud83d`],
  ["a Uint8Array", new Uint8Array(LONG).fill(7)],
  ["a Buffer", Buffer.alloc(70_000, 7)],
])("%s", (_, long) => {
  const payload = around(long);
  const ordinary = encodePayload(payload);

  it.each([false, true])("is sent beside the payload (generated: %p)", (isGenerated) => {
    const codec = isGenerated ? trainedOn(payload) : new MessageCodec();
    const { encoded } = codec.writeChecked(payload, ATTACHING);
    expect([encoded.end - encoded.start < 50, encoded.block.attached?.length, codec.isProven]).toEqual([
      true,
      2,
      isGenerated,
    ]);
    expect(isEqual(bytesOf(encoded), ordinary)).toBe(true);
    expect(isEqual(encodePayload(codec.readUntrusted(transferred(encoded), 0)), ordinary)).toBe(true);
    expect(codec.isProven).toBe(isGenerated);
    const alone = { ...encoded, block: new ByteBlock(encoded.block.bytes) };
    expect(() => codec.read(alone)).toThrow("unknown tag");
  });

  it("meets the size limit of its ordinary encoding", () => {
    const write = (maxBytes: number): Encoded => new MessageCodec().write(payload, { ...ATTACHING, maxBytes });
    expect(() => write(ordinary.length)).not.toThrow();
    expect(() => write(ordinary.length - 1)).toThrow(PayloadTooLarge);
    expect(new MessageCodec().write(1, ATTACHING).block.attached).toBeUndefined();
  });
});

it("attaches keys of collections, but no name of a property", () => {
  const payload = { [TEXT]: new Map([[TEXT, new Set([TEXT])]]) };
  for (const codec of [new MessageCodec(), trainedOn({}, trainedOn({ a: TEXT }))]) {
    const encoded = transferred(codec.write(payload, ATTACHING));
    expect([encoded.block.attached?.length, codec.read(encoded, false)]).toEqual([2, payload]);
  }
});

it("attaches a repeated text each time", () => {
  const codec = trainedOn({ text: TEXT });
  const payload = { text: "b".repeat(LONG) };
  for (let i = 0; i < 2; i++) expect(codec.read(codec.write(payload, ATTACHING))).toEqual(payload);
});

it("shows a decoding neither the changes of the sender, nor those of an earlier handler", () => {
  const codec = new MessageCodec([]);
  const sent = new Uint8Array(LONG);
  const encoded = codec.write(sent, ATTACHING);
  sent[0] = 1;
  (codec.read(encoded) as Uint8Array)[1] = 1;
  expect(isEqual(codec.read(encoded) as Uint8Array, new Uint8Array(LONG))).toBe(true);
  const once = transferred(encoded, true);
  expect(codec.read(once)).toBe(once.block.attached?.[0]);
});

describe("the shared copy of a byte array", () => {
  const codec = new MessageCodec();
  const write = (byte: number, length = 3 * LONG): Encoded => ({
    ...codec.write(new Uint8Array(length).fill(byte), ATTACHING),
  });
  const memoryOf = ({ block }: Encoded): ArrayBufferLike | undefined =>
    (block.attached?.[0] as Uint8Array | undefined)?.buffer;
  const describeBytes = (value: unknown): readonly unknown[] => {
    const bytes = value as Uint8Array;
    return [...new Set(bytes), bytes.buffer.byteLength, bytes.buffer instanceof SharedArrayBuffer];
  };

  /** Returns the function with which the receiver takes the array. */
  function post({ block: { attached = [] } }: Encoded): () => unknown {
    const posted = [...attached];
    releaseAttachments(attached);
    return () => receiveAttachments(posted)[0];
  }

  it("is overwritten only after it has been posted and received", () => {
    const [waiting, first] = [write(1), write(2)];
    const memory = memoryOf(first);
    const receiveFirst = post(first);
    const receiveSecond = post(write(3));
    const received = receiveFirst();
    const third = write(4, 3 * LONG - 1);
    expect(memoryOf(third)).toBe(memory);
    expect([codec.read(waiting), received, receiveSecond(), post(third)()].map(describeBytes)).toEqual([
      [1, 3 * LONG, false],
      [2, 3 * LONG, false],
      [3, 3 * LONG, false],
      [4, 3 * LONG - 1, false],
    ]);
  });

  it("is decoded in place only for inspection", () => {
    const encoded = write(1);
    expect(codec.read(forInspection(encoded))).toBe(encoded.block.attached?.[0]);
    expect(describeBytes(codec.read(encoded))).toEqual([1, 3 * LONG, false]);
  });

  it("cannot be read by its sender once it has been posted", () => {
    const encoded = write(1);
    post(encoded)();
    expect(() => codec.read(encoded)).toThrow("an attachment is missing");
    expect(() => bytesOf(encoded)).toThrow("lacks one of its attachments");
  });

  it("gives way to an ordinary copy when too much memory is shared", () => {
    const length = 2 ** 22;
    const written = Array.from({ length: 9 }, (_, index) => write(index, length));
    expect(written.filter((encoded) => memoryOf(encoded) instanceof SharedArrayBuffer).length).toBeLessThan(9);
    expect(written.map((encoded) => (post(encoded)() as Uint8Array).at(-1))).toEqual([...written.keys()]);
  });
});
